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
# The libraries and usual servers of tests/assets/applications. Their extensions must fit the Python of Debian 12, which runs the modules.
PYTHON_FRAMEWORKS = {
    'python': '3.11', 'fastapi-core': '0.136', 'python-multipart': '0.0.32', 'flask': '3.1',
    'uvicorn': '0.54', 'uvloop': '0.22', 'httptools': '0.7', 'gunicorn': '25',
}
ENVIRONMENTS = {**MATRIX, 'workflows': {'actionlint': '1.7.12'}, 'python-frameworks': PYTHON_FRAMEWORKS}
