"""The versions that the gate's matrix takes from conda-forge. docs/reference/compatibility.md has the same table."""

# The first part of the steps' names, and the packages of their environment.
MATRIX = {
    'matrix/oldest': {'python': '3.9'},
    'matrix/newest': {'python': '3.15', 'nodejs': '26'},
    # The libraries of Enterprise Linux 8. The sysroot's version is that of its glibc.
    'matrix/old-system': {'python': '3.9', 'sysroot_linux-64': '2.28', 'openssl': '1.1.1k', 'libstdcxx-ng': '8'},
    # The default of Enterprise Linux 9, which is too old for mgrp.
    'matrix/build': {'nodejs': '16'},
}
ENVIRONMENTS = {**MATRIX, 'workflows': {'actionlint': '1.7.12'}}
