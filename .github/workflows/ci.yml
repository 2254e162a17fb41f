name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    container:
      # .ci/run needs root on Debian 12, whose Ceph packages are 16.2. It mounts /proc in chroots for the newer releases.
      image: debian:12
      options: --privileged --init
    steps:
      - name: Install the base tools
        run: |
          apt-get update -q
          apt-get install -y -q --no-install-recommends ca-certificates curl git jq libicu72 procps python3 sudo
      - uses: actions/checkout@v4
      - uses: actions/setup-dotnet@v4
        with:
          dotnet-version: 10.0.x
      - uses: actions/setup-node@v4
        with:
          node-version: 20
      - name: Build, lint and test
        run: |
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
          .ci/run
      - name: Upload the test results
        if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: test-results
          path: artifacts/results

  native:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    container:
      image: debian:12
      options: --privileged --init
    steps:
      - name: Install the base tools and the C toolchain
        run: |
          apt-get update -q
          apt-get install -y -q --no-install-recommends binutils ca-certificates clang curl git libicu72 python3 zlib1g-dev
      - uses: actions/checkout@v4
      - uses: actions/setup-dotnet@v4
        with:
          dotnet-version: 10.0.x
      - uses: actions/setup-node@v4
        with:
          node-version: 20
      - name: Publish and test the native executables
        run: |
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
          .ci/native
