name: release
on:
  push:
    tags: ['v*']
permissions:
  contents: read
env:
  RINGRIFT_REGISTRY: ghcr.io/${{ github.repository_owner }}
  RINGRIFT_REPOSITORY: ${{ github.server_url }}/${{ github.repository }}
jobs:
  test-all:
    uses: ./.github/workflows/test.yml
    with: {target: test-all}
  # An image is trained on the kind of machine that it runs on: each on its own.
  images:
    strategy:
      matrix:
        include:
          - {arch: amd64, runner: ubuntu-24.04}
          - {arch: arm64, runner: ubuntu-24.04-arm}
    runs-on: ${{ matrix.runner }}
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-java@v6
        with: {distribution: temurin, java-version: 25, cache: maven}
      - run: hack/release images
      - uses: actions/upload-artifact@v7
        with: {name: 'images-${{ matrix.arch }}', path: dist/}
  publish:
    needs: [test-all, images]
    runs-on: ubuntu-24.04
    permissions:
      contents: write
      packages: write
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-java@v6
        with: {distribution: temurin, java-version: 25, cache: maven}
      - uses: actions/setup-go@v7
        with: {go-version: stable, cache: false}
      - run: hack/release files
      - uses: actions/download-artifact@v8
        with: {pattern: 'images-*', path: dist, merge-multiple: true}
      - run: hack/release sums
      - run: hack/release push
        env:
          REGISTRY_USER: ${{ github.actor }}
          REGISTRY_PASSWORD: ${{ secrets.GITHUB_TOKEN }}
      # A new package on ghcr.io can be private. Make it public in its settings, and run this job again.
      - run: hack/release public
      - run: gh release create "$GITHUB_REF_NAME" --verify-tag --generate-notes dist/*
        env:
          GH_TOKEN: ${{ github.token }}
