name: Qualify

on:
  schedule:
    - cron: '17 2 * * 6'
  workflow_dispatch:
  workflow_call:
    inputs:
      release:
        description: Run the gate on packages with the final version, instead of the campaign.
        type: boolean

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  packages:
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    container:
      image: buildpack-deps:bookworm-scm
      options: --privileged --init
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # The version counts the commits.
      - uses: ./.github/actions/setup
      - run: .ci/install packaging
      - run: packaging/build.sh artifacts/packages amd64 arm64 tool sdks
        env:
          MGRP_RELEASE: ${{ inputs.release && '1' || '' }}
      - uses: actions/upload-artifact@v6
        with:
          name: packages
          path: artifacts/packages
          if-no-files-found: error

  # The chroots are not cached here, so that this job tests the newest point releases of Ceph.
  shard:
    needs: packages
    strategy:
      fail-fast: false
      matrix:
        number: [1, 2, 3, 4, 5, 6, 7, 8]
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    container:
      image: buildpack-deps:bookworm-scm
      # The tests mount overlays, whose files cannot be stored on the container's own overlay.
      options: --privileged --init --volume /tmp
    env:
      SHARD: ${{ matrix.number }}/${{ strategy.job-total }}
      RESULTS: results-${{ github.run_id }}-${{ matrix.number }}
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # The upgrade steps build earlier releases.
      - uses: ./.github/actions/setup
      - uses: actions/download-artifact@v7
        with:
          name: packages
          path: artifacts/packages
      - name: Restore the results of this job's last attempt
        uses: actions/cache/restore@v5
        with:
          path: artifacts/qualify/*/results.json
          key: ${{ env.RESULTS }}-${{ github.run_attempt }}
          restore-keys: ${{ env.RESULTS }}-
      - if: inputs.release
        run: .ci/qualify --packages artifacts/packages --shard "$SHARD"
      - if: ${{ !inputs.release }}
        run: .ci/campaign --packages artifacts/packages --shard "$SHARD" --seed "$((GITHUB_RUN_ID % 1000000))"
        timeout-minutes: 340
      - if: always()
        uses: actions/cache/save@v5
        with:
          path: artifacts/qualify/*/results.json
          key: ${{ env.RESULTS }}-${{ github.run_attempt }}
      - if: always()
        uses: actions/upload-artifact@v6
        with:
          name: ${{ env.RESULTS }}-${{ github.run_attempt }}
          path: |
            artifacts/qualify/*/results.json
            artifacts/qualify/*/logs

  # .ci/qualify can only emulate arm64.
  arm64:
    needs: packages
    runs-on: ubuntu-24.04-arm
    timeout-minutes: 60
    container:
      image: buildpack-deps:bookworm-scm
      options: --privileged --init --volume /tmp
    steps:
      - uses: actions/checkout@v5
      - uses: ./.github/actions/setup
      - uses: actions/download-artifact@v7
        with:
          name: packages
          path: artifacts/packages
      - run: apt-get install -y -q --no-install-recommends binutils cpio gcc iproute2 libc6-dev lintian rpm
      - name: Test the packages
        run: |
          rm artifacts/packages/{*_amd64.deb,*.x86_64.rpm,*-linux-x64.tar.gz}
          unpacked=$(mktemp -d)
          tar -xf artifacts/packages/mgrp-*-linux-arm64.tar.gz -C "$unpacked" --strip-components=1
          lintian --fail-on error artifacts/packages/*.deb
          tests/assets/packaging/published.sh "$unpacked/mgrp"
          tests/assets/packaging/rpm.sh artifacts/packages
          tests/assets/packaging/old-linux.sh artifacts/packages
