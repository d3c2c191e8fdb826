name: Full check

on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:
  workflow_call:

permissions:
  contents: read

jobs:
  check:
    runs-on: ubuntu-latest
    timeout-minutes: 300
    container:
      image: swift:6.3-bookworm
      # A skipped test fails in CI, and some need cgroups, mounts and containers. Others need an init that reaps orphans.
      options: --privileged --cgroupns=host --init --tmpfs /dev/shm:rw,exec,size=6g
    steps:
      # The last release is built from the history.
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
      # The checkout belongs to another user than the container's.
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: ./scripts/packages bzip2
      # It installs Helm, Kubernetes and actionlint, which Debian does not have.
      - uses: mamba-org/setup-micromamba@v2
      - uses: actions/cache@v4
        with:
          key: released-${{ hashFiles('Tests/OldData/README.md') }}
          path: .build-released
      - run: make check
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: results
          include-hidden-files: true
          path: |
            .build/test-results
            .build/console
