name: Ceph 20.2
description: Restores the chroot from the cache, or creates it. The cache keeps CI on one point release for a month.

runs:
  using: composite
  steps:
    - id: month
      shell: bash
      run: date -u +month=%Y-%m >> "$GITHUB_OUTPUT"
    # An archive, because the chroot has /proc mounted and the tests write to it.
    - id: cache
      uses: actions/cache@v5
      with:
        path: /tmp/ceph20.tar
        key: ceph20-${{ steps.month.outputs.month }}-${{ hashFiles('tests/assets/ceph/other-release.sh') }}
    - if: steps.cache.outputs.cache-hit == 'true'
      shell: bash
      run: tar --numeric-owner -xf /tmp/ceph20.tar -C /tmp
    - shell: bash
      run: .ci/install ceph20
    - if: steps.cache.outputs.cache-hit != 'true'
      shell: bash
      run: tar --numeric-owner --one-file-system --exclude='*.deb' -cf /tmp/ceph20.tar -C /tmp ceph20
