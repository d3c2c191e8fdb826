name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:

permissions:
  contents: read

jobs:
  check:
    name: make ${{ matrix.targets }}
    runs-on: ubuntu-latest
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        targets: [lint build-tools, test, test-e2e, test-system]
    container:
      image: swift:6.3-bookworm
      # A skipped test fails in CI, and some need cgroups, mounts and containers. Others need an init that reaps orphans.
      options: --privileged --cgroupns=host --init --tmpfs /dev/shm:rw,exec,size=6g
    steps:
      - uses: actions/checkout@v4
      - run: ./testnet/packages bzip2
      # It installs Helm, Kubernetes and actionlint, which Debian does not have.
      - if: matrix.targets == 'test-system'
        uses: mamba-org/setup-micromamba@v2
      - run: make ${{ matrix.targets }}
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: results-${{ strategy.job-index }}
          include-hidden-files: true
          path: |
            .build/test-results
            .build/console
