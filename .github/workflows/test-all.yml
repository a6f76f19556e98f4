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
