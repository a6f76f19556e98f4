name: test
on:
  push:
    branches: [main]
  pull_request:
  # test-all.yml and release.yml run the same job with another target.
  workflow_call:
    inputs:
      target: {type: string, required: true}
permissions:
  contents: read
concurrency:
  group: ${{ github.workflow }}-${{ inputs.target }}-${{ github.ref }}
  cancel-in-progress: true
jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        lanes:
          - quick
          - lint-java lint-shell lint-python lint-go simulations chart page
          - agents search releases faults
          - unit-slow python released-clients
          - operator
          - pods
          - spring-boot operator-oldest
          - pods-oldest
        exclude:
          - lanes: ${{ !inputs.target && 'spring-boot operator-oldest' || '' }}
          - lanes: ${{ !inputs.target && 'pods-oldest' || '' }}
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ inputs.target && 300 || 90 }}
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0                # the last release is built from the history
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - uses: actions/setup-go@v7
        with:
          go-version: stable
          cache: false
      # With it, Kubernetes is downloaded instead of compiled.
      - uses: mamba-org/setup-micromamba@v3
        with: {init-shell: none, post-cleanup: none}
      # Only 14 GB are promised, and Kubernetes' build takes half of that.
      - if: inputs.target
        run: sudo rm -rf /usr/local/lib/android /usr/share/dotnet
      # e2e/kube needs this module, which the runners do not load.
      - if: startsWith(matrix.lanes, 'pods')
        run: sudo modprobe br_netfilter
      - uses: actions/cache/restore@v6
        id: tools
        with:
          path: |
            ~/.cache/ringrift
            ~/.cache/ringrift-kube/bin
            ~/.cache/ringrift-kube/versions
          key: tools-${{ runner.arch }}-${{ strategy.job-index }}-${{ hashFiles('e2e/kube/**', 'hack/**') }}
          restore-keys: tools-${{ runner.arch }}-${{ strategy.job-index }}-
      # Root for namespaces and mounts, with this user's tools and caches. Maven asks the system for root's home, not HOME.
      - run: sudo env "HOME=$HOME" "PATH=$PATH" "JAVA_HOME=$JAVA_HOME" "MAVEN_OPTS=-Duser.home=$HOME" .ci/run "$TARGET" "$LANES"
        env:
          TARGET: ${{ inputs.target || 'test' }}
          LANES: ${{ matrix.lanes }}
      # This user saves the caches and logs, and may not read all that root has written.
      - if: always()
        run: sudo chown -R "$(id -u)" ~/.cache ~/.m2 .
      - if: always() && steps.tools.outputs.cache-hit != 'true'
        uses: actions/cache/save@v6
        with:
          path: |
            ~/.cache/ringrift
            ~/.cache/ringrift-kube/bin
            ~/.cache/ringrift-kube/versions
          key: ${{ steps.tools.outputs.cache-primary-key }}
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: logs-${{ strategy.job-index }}
          path: |
            target/test/*.log
            e2e/target/e2e/
  # As a newcomer runs them: without root, on kind where Docker runs, and in the local mode on macOS.
  newcomer:
    if: ${{ !inputs.target }}
    strategy:
      fail-fast: false
      matrix:
        runner: [ubuntu-24.04, macos-15]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-java@v6
        with: {distribution: temurin, java-version: 25, cache: maven}
      - uses: actions/setup-go@v7
        with: {go-version: stable, cache: false}
      - run: make demo && make demo-down
      # macOS cannot run the tests that need Linux.
      - run: make test STRICT=${{ runner.os == 'Linux' && '1' || '' }}
