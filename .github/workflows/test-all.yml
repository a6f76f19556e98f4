name: test-all
on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:
permissions:
  contents: read
jobs:
  test-all:
    uses: ./.github/workflows/test.yml
    with: {target: test-all}
  audit:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-java@v6
        with: {distribution: temurin, java-version: 25, cache: maven}
      - uses: actions/setup-go@v7
        with: {go-version: stable, cache: false}
      - run: make audit
