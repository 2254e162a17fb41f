"""Explains a missing import. An import name says nothing about who owns that name on a public index, so no hint proposes it for pip."""

from __future__ import annotations

import glob
import os
import re
import sys

from . import bindings
from .import_paths import ceph_directory

_PYTHON_2 = frozenset("""
    BaseHTTPServer CGIHTTPServer ConfigParser Cookie HTMLParser Queue SimpleHTTPServer SimpleXMLRPCServer SocketServer StringIO Tkinter
    UserDict UserList UserString __builtin__ anydbm cPickle cStringIO commands cookielib copy_reg exceptions htmlentitydefs httplib md5
    new robotparser sets sha thread urllib2 urlparse xmlrpclib""".split())

_REMOVED = frozenset("""
    aifc asynchat asyncore audioop cgi cgitb chunk crypt distutils imghdr imp lib2to3 mailcap nis nntplib pipes smtpd sndhdr spwd sunau
    telnetlib uu xdrlib""".split())

_CEPH_MODULES = frozenset("""
    alerts balancer cephadm crash dashboard devicehealth diskprediction_local influx insights iostat k8sevents localpool mds_autoscaler
    mirroring nfs orchestrator osd_perf_query osd_support pg_autoscaler progress prometheus rbd_support restful rgw rook selftest smb
    snap_schedule stats status telegraf telemetry test_orchestrator volumes zabbix""".split())

_SYSTEM_PYTHON = "/usr/bin/python3"
_SYSTEM_LIBRARIES = ("/usr/lib/python3/dist-packages", "/usr/lib64/python3.*/site-packages")

# The libraries that Ceph's own modules use.
_SYSTEM_PACKAGES = {
    "ceph": "python3-ceph-common",
    "ceph_argparse": "python3-ceph-argparse",
    "cherrypy": "python3-cherrypy3 (Debian) or python3-cherrypy (EL)",
    "google": "python3-protobuf",
    "OpenSSL": "python3-openssl (Debian) or python3-pyOpenSSL (EL)",
    "yaml": "python3-yaml (Debian) or python3-pyyaml (EL)",
    **{name: "python3-" + name for name in """
        asyncssh bcrypt cryptography dateutil jinja2 jwt kubernetes natsort numpy pecan prettytable requests routes scipy
        werkzeug""".split()},
}


def explain_missing(package: str, folder: str) -> str:
    """The error message for a top-level name that the plugin in `folder` could not import."""
    if package in bindings.NAMES:
        return explain_bindings([package])
    if package in _PYTHON_2:
        return "'%s' is a module of Python 2's standard library; convert the code to Python 3" % package
    if package in _REMOVED:
        return ("'%s' is no longer in the standard library of Python %d.%d; replace it in the code, or use an older interpreter"
                % (package, *sys.version_info[:2]))
    if (ceph := ceph_directory()) and os.path.exists(os.path.join(ceph, package + ".py")):
        return "'%s' is a file in %s, which only a module for ceph-mgr can import; copy the file into the module" % (package, ceph)
    if package in _CEPH_MODULES:
        return ("'%s' is one of Ceph's manager modules, not a Python package; install Ceph's modules on this host, "
                "or add their directory to the plugin paths" % package)
    missing = "the Python package '%s' is not installed for %s" % (package, sys.executable)
    install = "run 'pip install -t site-packages -r requirements.txt' in " + folder
    if os.path.exists(os.path.join(folder, "requirements.txt")):
        hint = "%s; if requirements.txt provides it, %s" % (missing, install)
        return hint + "; otherwise " + _system_remedy(package) if package in _SYSTEM_PACKAGES else hint
    if os.path.exists(os.path.join(folder, "plugin.json")):
        hint = "%s; list the project that provides it in a file requirements.txt, and %s" % (missing, install)
        if package in _SYSTEM_PACKAGES:
            return "%s; or else %s" % (hint, _system_remedy(package))
        return hint + "; check the project's name, because a public package of the same name may be unrelated"
    if package in _SYSTEM_PACKAGES:
        return "%s; %s" % (missing, _system_remedy(package))
    return (missing + "; check the module's documentation for the project that provides it, "
            "because a public package of the same name may be unrelated")


def explain_bindings(names: list[str]) -> str:
    """The error message for missing bindings of Ceph. Their packages are only for the system's Python."""
    listed = ", ".join("'%s'" % name for name in names)
    subject = ("the Python package %s is" if len(names) == 1 else "the Python packages %s are") % listed
    absent = ["python3-" + name for name in names if not any(glob.glob("%s/%s.*so" % (path, name)) for path in _SYSTEM_LIBRARIES)]
    if _is_system_python():
        absent = ["python3-" + name for name in names]
    return "%s not installed for %s; %s" % (subject, sys.executable, _remedy_for(absent))


def _system_remedy(package: str) -> str:
    return _remedy_for([_SYSTEM_PACKAGES[package]])


def _remedy_for(absent: list[str]) -> str:
    """`absent` has the system packages that are not installed yet."""
    steps = ["install the system package%s %s" % ("s" if len(absent) > 1 else "", ", ".join(absent))] if absent else []
    if _is_system_python():
        return steps[0]
    if re.search(r"python3\.[0-8]m?$", os.path.realpath(_SYSTEM_PYTHON)):
        return "the system's packages are for %s, which is too old, so use a build for %s" % (_SYSTEM_PYTHON, sys.executable)
    choice = """mgrp's option --python, or "interpreter" if plugin.json has one"""
    return " and ".join([*steps, "use %s (%s) instead of %s" % (_SYSTEM_PYTHON, choice, sys.executable)])


def _is_system_python() -> bool:
    return sys.prefix == sys.base_prefix and os.path.realpath(sys.executable) == os.path.realpath(_SYSTEM_PYTHON)
