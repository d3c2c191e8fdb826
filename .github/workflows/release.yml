name: Release

on:
  push:
    tags: ['v*']

permissions:
  contents: read

jobs:
  check:
    uses: ./.github/workflows/check.yml

  # The full check runs on x86-64. This is what each commit gets there.
  check-arm64:
    runs-on: ubuntu-24.04-arm
    timeout-minutes: 120
    container:
      image: swift:6.3-bookworm
      # A skipped test fails in CI, and some need cgroups and mounts. Others need an init that reaps orphans.
      options: --privileged --cgroupns=host --init --tmpfs /dev/shm:rw,exec,size=6g
    steps:
      - uses: actions/checkout@v4
      - run: .ci/run ci-packages build-tests test test-commit

  build:
    strategy:
      matrix:
        # The files that are the same for every processor are taken from the first.
        include:
          - {processor: amd64, runner: ubuntu-latest, files: dist}
          - {processor: arm64, runner: ubuntu-24.04-arm, files: dist/*arm64*}
    runs-on: ${{ matrix.runner }}
    container:
      image: swift:6.3-bookworm
      # Building the images needs mounts and cgroups, and storage that is not an overlay itself.
      options: --privileged --cgroupns=host --volume /var/lib/containers
    steps:
      - uses: actions/checkout@v4
      - run: ./scripts/packages maven && echo ROTA_MAVEN=1 >>"$GITHUB_ENV"
      - run: ROTA_REGISTRY="ghcr.io/${GITHUB_REPOSITORY,,}" make artifacts
        shell: bash
      - name: Check that the tag names this version
        run: test "$(bin/rota version)" = "rota ${GITHUB_REF_NAME#v}"
      - uses: actions/upload-artifact@v4
        with:
          name: dist-${{ matrix.processor }}
          path: ${{ matrix.files }}

  draft:
    needs: [check, check-arm64, build]
    runs-on: ubuntu-latest
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v4
      - uses: actions/download-artifact@v4
        with:
          pattern: dist-*
          merge-multiple: true
          path: dist
      - name: Add the files for arm64 to the checksums
        run: cd dist && sha256sum -- *arm64* >>SHA256SUMS && sha256sum --check SHA256SUMS
      - name: Create a draft of the release, with its section of the changelog
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          awk -v version="${GITHUB_REF_NAME#v}" '/^## / { is_wanted = $2 == version; next } is_wanted' CHANGELOG.md >notes.md
          echo "The Helm chart is \`oci://ghcr.io/${GITHUB_REPOSITORY,,}/charts/rota\`." >>notes.md
          gh release create "$GITHUB_REF_NAME" --draft --verify-tag --notes-file notes.md dist/*
