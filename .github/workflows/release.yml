name: Release

on:
  push:
    tags: ['v[0-9]*']

permissions:
  contents: read

jobs:
  version:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    steps:
      - uses: actions/checkout@v5
      - name: Check that the tag is the version
        run: test "v$(packaging/version.sh)" = "$GITHUB_REF_NAME"

  ci:
    needs: version
    uses: ./.github/workflows/ci.yml

  # It uploads the artifact "packages", so the files that are published are those that were tested.
  qualify:
    needs: version
    uses: ./.github/workflows/qualify.yml

  images:
    needs: qualify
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
      - uses: actions/checkout@v5
      - uses: actions/download-artifact@v7
        with:
          name: packages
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
      - uses: actions/upload-artifact@v6
        with:
          name: images-${{ matrix.arch }}
          path: images
          if-no-files-found: error

  publish:
    needs: [ci, qualify, images]
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v7
        with:
          pattern: '{packages,images-*}'
          merge-multiple: true
      - name: Attach the files and their checksums to the release
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: |
          rm -r index SHA256SUMS
          files=(*)
          sha256sum -- "${files[@]}" > SHA256SUMS
          gh release create "$GITHUB_REF_NAME" --verify-tag --generate-notes -- "${files[@]}" SHA256SUMS
