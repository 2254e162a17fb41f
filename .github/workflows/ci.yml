name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

# The image is Debian 12, whose Ceph packages are 16.2, with git.
jobs:
  lint:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    container: buildpack-deps:bookworm-scm
    steps:
      - uses: actions/checkout@v5
      - uses: ./.github/actions/setup
      - run: .ci/lint
      - name: Check the workflows
        run: |
          micromamba create -y -p /tmp/actionlint --override-channels -c conda-forge actionlint
          /tmp/actionlint/bin/actionlint

  # The README's test command, as an unprivileged user without Ceph.
  quick:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-dotnet@v5
        with:
          dotnet-version: 11.0.x
      - uses: actions/cache@v5
        with:
          path: ~/.nuget/packages
          key: nuget-${{ hashFiles('Directory.Packages.props', 'global.json') }}
      - run: env -u CI dotnet test

  test:
    strategy:
      fail-fast: false
      matrix:
        part: [interop, other]
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    container:
      image: buildpack-deps:bookworm-scm
      # The tests mount file systems, and some need a /tmp that is not an overlay.
      options: --privileged --init --volume /tmp
    steps:
      - uses: actions/checkout@v5
      - uses: ./.github/actions/setup
      - uses: ./.github/actions/ceph
      - run: .ci/run ${{ matrix.part }}
      - if: failure()
        uses: actions/upload-artifact@v6
        with:
          name: test-results-${{ matrix.part }}
          path: artifacts/results

  native:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    container:
      image: buildpack-deps:bookworm-scm
      options: --privileged --init
    steps:
      - uses: actions/checkout@v5
      - uses: ./.github/actions/setup
      - run: apt-get install -y -q --no-install-recommends binutils clang zlib1g-dev
      - run: .ci/native
