name: Release

on:
  push:
    tags: ['v[0-9]*']

permissions:
  contents: read

jobs:
  ci:
    uses: ./.github/workflows/ci.yml

  packages:
    strategy:
      matrix:
        include:
          - { arch: amd64, runner: ubuntu-24.04 }
          - { arch: arm64, runner: ubuntu-24.04-arm }
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 90
    container:
      # The test on Debian 11 mounts file systems in namespaces of its own.
      image: debian:12
      options: --privileged --init
    env:
      ARCH: ${{ matrix.arch }}
      OUT: artifacts/release
    defaults:
      run:
        shell: bash
    steps:
      - name: Install the build tools
        run: |
          apt-get update -q
          apt-get install -y -q --no-install-recommends binutils bzip2 ca-certificates curl gcc git iproute2 libc6-dev libicu72 lintian \
            mypy procps python3 python3-setuptools python3-venv python3-wheel python3-wheel-whl rpm zlib1g-dev
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
      - uses: actions/setup-dotnet@v4
        with:
          dotnet-version: 10.0.x
      - uses: actions/setup-node@v4
        with:
          node-version: 20
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
          generate-run-shell: false
      - name: Check that the tag is the version
        run: |
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
          test "v$(packaging/version.sh)" = "$GITHUB_REF_NAME"
      - name: Build the packages
        run: packaging/build.sh "$OUT" "$ARCH"
      - name: Test the packages
        run: |
          unpacked=$(mktemp -d)
          tar -xf "$OUT"/mgrp-*.tar.gz -C "$unpacked" --strip-components=1
          packaging/check_symbols.py "$unpacked" 2.28
          lintian --fail-on error "$OUT"/*.deb
          tests/assets/packaging/published.sh "$unpacked/mgrp"
          tests/assets/packaging/rpm.sh "$OUT"
          tests/assets/packaging/old-linux.sh "$OUT"
      - name: Build and test the .NET tool and the SDKs
        if: matrix.arch == 'amd64'
        run: |
          packaging/build.sh "$OUT" tool sdks
          tests/assets/packaging/authors.sh "$OUT" "$(mktemp -d)"
          tests/assets/packaging/pip-from-git.sh
      - name: Remove the files that the amd64 job also builds
        if: matrix.arch == 'arm64'
        run: rm "$OUT"/{*_all.deb,*.noarch.rpm,Containerfile}
      - uses: actions/upload-artifact@v4
        with:
          name: packages-${{ matrix.arch }}
          path: |
            ${{ env.OUT }}
            !${{ env.OUT }}/index
            !${{ env.OUT }}/SHA256SUMS
          if-no-files-found: error

  images:
    needs: packages
    strategy:
      matrix:
        include:
          - { arch: amd64, runner: ubuntu-24.04, archive: x64 }
          - { arch: arm64, runner: ubuntu-24.04-arm, archive: arm64 }
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 30
    env:
      ARCH: ${{ matrix.arch }}
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@v4
      - uses: actions/download-artifact@v4
        with:
          name: packages-${{ matrix.arch }}
          path: out
      - name: Install podman
        run: |
          sudo apt-get update -q
          sudo apt-get install -y -q podman
          mkdir images
      - name: Build and test the image without Ceph
        run: |
          image=mgrp:$GITHUB_REF_NAME
          podman build -t "$image" -f packaging/Containerfile.standalone out
          podman run --rm -v "$PWD/tests/assets:/assets:ro" --workdir /tmp --entrypoint bash "$image" \
            -c '. /assets/packaging/steps.sh; dev_up mgrp; mgrp run checkup; dev_down'
          podman save "$image" | gzip > "images/mgrp-image-${GITHUB_REF_NAME#v}-$ARCH.tar.gz"
      - name: Build and test the Ceph image
        if: vars.CEPH_IMAGE != ''
        env:
          BASE: ${{ vars.CEPH_IMAGE }}
          ARCHIVE: ${{ matrix.archive }}
        run: |
          image=mgrp-ceph:$GITHUB_REF_NAME
          podman build --build-arg "BASE=$BASE" --build-arg "ARCH=$ARCHIVE" -t "$image" -f packaging/Containerfile out
          podman run --rm --entrypoint ceph-mgr "$image" --version | grep -F "${GITHUB_REF_NAME#v}"
          podman save "$image" | gzip > "images/mgrp-ceph-image-${GITHUB_REF_NAME#v}-$ARCH.tar.gz"
      - uses: actions/upload-artifact@v4
        with:
          name: images-${{ matrix.arch }}
          path: images
          if-no-files-found: error

  publish:
    needs: [ci, packages, images]
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v4
        with:
          pattern: '{packages,images}-*'
          merge-multiple: true
      - name: Attach the files and their checksums to the release
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: |
          files=(*)
          sha256sum -- "${files[@]}" > SHA256SUMS
          gh release create "$GITHUB_REF_NAME" --verify-tag --generate-notes -- "${files[@]}" SHA256SUMS
