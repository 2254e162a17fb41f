# package.sh builds this from files that are already compiled. It defines the macros "staged", "mgrp_version" and "glibc".

# Stripping would destroy the single-file executables, whose assemblies follow the ELF data.
%global __os_install_post %{nil}
%global debug_package %{nil}
%global _build_id_links none
# Set explicitly, so that the result does not depend on the build machine's distribution. FIPS mode needs SHA-256 (8).
%global _binary_payload w9.zstdio
%global _binary_filedigest_algorithm 8
%global _buildhost mgrp
%global use_source_date_epoch_as_buildtime 1
%global clamp_mtime_to_source_date_epoch 1

Name:           mgrp
Version:        %{mgrp_version}
Release:        1.el9
Summary:        Manager and monitor for Ceph clusters
License:        Apache-2.0
# The bundled .NET runtime must not provide libraries to other packages, and its optional tracing library would require LTTng.
AutoReqProv:    no
Requires:       bash, coreutils, glibc >= %{glibc}, libgcc, libstdc++, openssl-libs
Requires(posttrans): coreutils, grep
Requires(preun): coreutils, grep
Recommends:     ca-certificates, logrotate, python3, tzdata
Suggests:       ceph-mgr-modules-core, nodejs >= 1:26

%description
MgrPlatform replaces ceph-mgr in Ceph 16.2 to 20.2. It runs Python,
JavaScript and .NET modules in separate processes and reloads them live.
It also includes a monitor, a command-line client and a local cluster for
developing modules.

%package as-ceph-mgr
Summary:        Run MgrPlatform instead of ceph-mgr
BuildArch:      noarch
AutoReqProv:    no
Requires:       mgrp = %{version}-%{release}
Requires(postun): mgrp
Enhances:       ceph-mgr

%description as-ceph-mgr
A systemd drop-in that makes ceph-mgr@.service start MgrPlatform's manager.
Removing this package restores Ceph's manager.

%install
mkdir -p %{buildroot}
cp -al %{staged}/. %{buildroot}

# This runs after the files of an older version are removed.
%posttrans
# @SERVICES@

configure_mgrp

%preun
# @SERVICES@

if [ "$1" = 0 ]; then
  stop_mgrp
  disable_mgrp
fi
remove_bytecode

%postun
# @SERVICES@

reload_units

%post as-ceph-mgr
# @SERVICES@

reload_units
[ "$1" != 1 ] || echo "ceph-mgr@.service now starts MgrPlatform. Restart ceph-mgr@ID to switch to it."

%postun as-ceph-mgr
# @SERVICES@

[ "$1" != 0 ] || restore_ceph_mgr

%files
%defattr(-,root,root,-)
%config(noreplace) /etc/logrotate.d/mgrp
/usr/bin/mgrp
/usr/lib/mgrp
/usr/lib/systemd/system/mgrp-*.service
/usr/lib/sysusers.d/mgrp.conf
/usr/lib/tmpfiles.d/mgrp.conf
/usr/share/bash-completion/completions/mgrp
/usr/share/fish/vendor_completions.d/mgrp.fish
/usr/share/zsh/site-functions/_mgrp
%license /usr/share/licenses/mgrp
%doc /usr/share/doc/mgrp
%doc /usr/share/man/man*/mgrp*

%files as-ceph-mgr
%defattr(-,root,root,-)
/usr/lib/systemd/system/ceph-mgr@.service.d
%license /usr/share/licenses/mgrp-as-ceph-mgr
