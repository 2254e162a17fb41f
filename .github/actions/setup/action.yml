name: Set up
description: Installs .NET, Node.js and micromamba in a Debian 12 container, and restores the NuGet and npm caches.

runs:
  using: composite
  steps:
    - shell: bash
      run: |
        git config --global --add safe.directory "$GITHUB_WORKSPACE"
        apt-get update -q
        apt-get install -y -q --no-install-recommends bzip2 jq libicu72 procps python3 sudo zstd
    - uses: actions/setup-dotnet@v5
      with:
        dotnet-version: 11.0.x
    - uses: actions/setup-node@v5
      with:
        node-version: 26
    - uses: mamba-org/setup-micromamba@v2
      with:
        micromamba-binary-path: /usr/local/bin/micromamba
        init-shell: none
        generate-run-shell: false
    - uses: actions/cache@v5
      with:
        path: |
          ~/.nuget/packages
          ~/.npm
        key: dependencies-${{ github.job }}-${{ hashFiles('Directory.Packages.props', 'global.json', '**/package-lock.json') }}
        restore-keys: dependencies-${{ github.job }}-
