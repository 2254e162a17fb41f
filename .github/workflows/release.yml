name: Release

on:
  workflow_dispatch:

permissions:
  contents: read

jobs:
  version:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      tag: ${{ steps.version.outputs.tag }}
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # The tags show whether this version is already released.
      - id: version
        run: |
          version=$(MGRP_RELEASE=1 packaging/version.sh)
          echo "tag=v$version" >> "$GITHUB_OUTPUT"

  ci:
    needs: version
    uses: ./.github/workflows/ci.yml

  # It uploads the artifact "packages", so the files that are published are those that were tested.
  qualify:
    needs: [version, ci]
    uses: ./.github/workflows/qualify.yml
    with:
      release: true

  images:
    needs: [version, qualify]
    strategy:
      matrix:
        include:
          - { arch: amd64, runner: ubuntu-24.04, archive: x64 }
          - { arch: arm64, runner: ubuntu-24.04-arm, archive: arm64 }
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 30
    env:
      ARCH: ${{ matrix.arch }}
      TAG: ${{ needs.version.outputs.tag }}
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
          image=mgrp:$TAG
          podman build -t "$image" -f packaging/Containerfile.standalone out
          podman run --rm -v "$PWD/tests/assets:/assets:ro" --workdir /tmp --entrypoint bash "$image" \
            -c '. /assets/packaging/steps.sh; dev_up mgrp; mgrp run checkup; dev_down'
          podman save "$image" | gzip > "images/mgrp-image-${TAG#v}-$ARCH.tar.gz"
      - name: Build and test the Ceph image
        if: vars.CEPH_IMAGE != ''
        env:
          BASE: ${{ vars.CEPH_IMAGE }}
          ARCHIVE: ${{ matrix.archive }}
        run: |
          image=mgrp-ceph:$TAG
          podman build --build-arg "BASE=$BASE" --build-arg "ARCH=$ARCHIVE" -t "$image" -f packaging/Containerfile out
          podman run --rm --entrypoint ceph-mgr "$image" --version | grep -F "${TAG#v}"
          podman save "$image" | gzip > "images/mgrp-ceph-image-${TAG#v}-$ARCH.tar.gz"
      - uses: actions/upload-artifact@v6
        with:
          name: images-${{ matrix.arch }}
          path: images
          if-no-files-found: error

  publish:
    needs: [version, ci, qualify, images]
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v7
        with:
          pattern: '{packages,images-*}'
          merge-multiple: true
      - name: Tag the commit, and publish the files with their checksums
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
          TAG: ${{ needs.version.outputs.tag }}
        run: |
          sha256sum --check --strict SHA256SUMS
          # A release has no directories. The index refers to its packages by file name, so they can move together.
          mv index/* .
          rm -r index SHA256SUMS
          files=(*)
          sha256sum -- "${files[@]}" > SHA256SUMS
          gh release create "$TAG" --target "$GITHUB_SHA" --generate-notes -- "${files[@]}" SHA256SUMS
