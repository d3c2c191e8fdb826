name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  lint:
    runs-on: ubuntu-latest
    container: swift:6.3-bookworm
    steps:
      - uses: actions/checkout@v4
      - run: .ci/run lint

  build:
    runs-on: ubuntu-latest
    container: swift:6.3-bookworm
    steps:
      - uses: actions/checkout@v4
      - run: .ci/run build-tests
      # An artifact would lose the files' modes.
      - run: tar -cf programs.tar -C .build/debug/ rota rota-node rota-master protocol-worker rotaPackageTests.xctest
      - uses: actions/upload-artifact@v4
        with:
          name: programs
          path: programs.tar
          retention-days: 1

  test:
    name: make ${{ matrix.part }}
    needs: build
    runs-on: ubuntu-latest
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        part: [test, test-commit]
    container:
      image: swift:6.3-bookworm
      # A skipped test fails in CI, and some need cgroups and mounts. Others need an init that reaps orphans.
      options: --privileged --cgroupns=host --init --tmpfs /dev/shm:rw,exec,size=6g
    env:
      ROTA_PROGRAMS: .build/debug
    steps:
      - uses: actions/checkout@v4
      - uses: actions/download-artifact@v4
        with:
          name: programs
      - run: mkdir -p .build/debug && tar -xf programs.tar -C .build/debug && rm programs.tar
      - run: .ci/run ci-packages ${{ matrix.part }}
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: results-${{ matrix.part }}
          include-hidden-files: true
          path: |
            .build/test-results
            .build/console
