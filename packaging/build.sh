#!/bin/bash
# Makes everything that is released, from this checkout:
#
#   packaging/build.sh OUT [PART...]     parts: amd64 arm64 tool sdks; without any, all that this machine can make
#
# It needs the .NET SDK, dpkg-deb, rpmbuild, binutils, a C compiler with zlib's headers, npm, and a python3 with setuptools 61 and wheel.
# For another architecture it needs a cross compiler (gcc-aarch64-linux-gnu).
# With micromamba, the executables are linked against glibc 2.28 (see sysroot.sh). Without it, they need glibc 2.34.
set -euo pipefail
[ $# -gt 0 ] || { sed -n '2,8s/^# \?//p' "$0"; exit 2; }
umask 022
mkdir -p "$1"
out=$(realpath "$1")
shift
cd "$(dirname "$0")/.."
. packaging/common.sh
export MGRP_CONSOLE=required DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1 MSBUILDDISABLENODEREUSE=1

version=$(packaging/version.sh)
here=$(dpkg --print-architecture)
declare -A triplet=([amd64]=x86_64-linux-gnu [arm64]=aarch64-linux-gnu)

# A build of its own: version and place of the runtime must not get into what is in artifacts/bin. CI runs the analyzers.
net() {
  quietly dotnet "$@" -c Release -p:Version="$version" -p:ArtifactsPath="$PWD/artifacts/packaging" -p:RunAnalyzers=false \
    -p:PathMap="$PWD=/mgrp"
}
portable=(dotnet "$PWD/artifacts/packaging/bin/MgrPlatform.Cli/release/mgrp.dll")
mgrp() { "${portable[@]}" "$@"; }

# Only the tracked files, without what a build or 'mgrp module sdk' has left there.
copy_examples() {
  mkdir -p "$1"
  git -C plugin-sdk/examples ls-files -z | tar -C plugin-sdk/examples --null -T - -c | tar -C "$1" -x
}

index() {
  [ ! -d "$work/index" ] || return 0
  say "the index of the bundled modules and the examples"
  net build src/MgrPlatform.Cli
  copy_examples "$work/examples"
  cp -r --no-preserve=mode artifacts/packaging/bin/MgrPlatform.Cli/release/plugins/* "$work/examples"
  cp -rT "$work/notices/modules" "$work/examples"
  for plugin in "$work"/examples/*/; do
    cp LICENSE "$plugin"
    quietly mgrp module pack "$plugin" --out "$work/index"
  done
  quietly mgrp module index "$work/index"
  cp -rT "$work/index" "$out/index"
}

# linker ARCH FILE: writes a wrapper for gcc. For another architecture, .NET passes clang's --target, which gcc refuses.
linker() {
  local root flags=
  root=$(sysroot "$1")/glibc
  # Debian's gcc looks in its own directories before those of --sysroot, unless -B and -L name them.
  [ ! -d "$root" ] || flags="--sysroot='$root' -B'$root/usr/lib64' -L'$root/usr/lib64' -L'$root/lib64'"
  cat > "$2" <<END
#!/bin/sh
for word; do shift; case \$word in --target=*) ;; *) set -- "\$@" "\$word" ;; esac; done
exec ${triplet[$1]}-gcc $flags "\$@"
END
  chmod +x "$2"
}

# tree ARCH FOLDER: all of mgrp with a .NET of its own, which mgrp-host and the runners of .NET modules share.
tree() {
  local own=(-r "${rid[$1]}" --no-self-contained -p:AppHostDotNetSearch=AppRelative) tools=${triplet[$1]}
  net publish src/MgrPlatform.Cli "${own[@]}" -p:AppHostRelativeDotNet=runtime -p:MgrpNative=false -p:MgrpPackage=true -o "$2"
  mv "$2/mgrp" "$2/mgrp-host"
  rm "$2"/sdk/dotnet/*.Runner*
  net publish plugin-sdk/dotnet/MgrPlatform.PluginSdk.Runner "${own[@]}" -p:AppHostRelativeDotNet=../../runtime -o "$2/sdk/dotnet" \
    -p:PublishReadyToRun=true -p:PublishReadyToRunCrossgen2ExtraArgs='--opt-cross-module:*'
  rm -r "$2"/sdk/{jint,shared}/*
  net publish src/MgrPlatform.SharedRunner "${own[@]}" -p:AppHostRelativeDotNet=../../runtime -o "$2/sdk/shared"
  linker "$1" "$work/$tools-gcc"
  for program in Cli Daemons Script; do
    net publish "src/MgrPlatform.$program.Native" -r "${rid[$1]}" -p:CppCompilerAndLinker="$work/$tools-gcc" \
      -p:ObjCopyName="$tools-objcopy" -o "$work/$program-$1"
  done
  cp "$work/Cli-$1/mgrp" "$work/Daemons-$1/mgrp-native" "$2"
  for name in mgrp-mon mgrp-check; do ln -s mgrp-native "$2/$name"; done
  cp "$work/Script-$1/mgrp-js" "$2/sdk/jint"
  [ "$1" != amd64 ] || quietly packaging/check_tail_calls.py "$2"/{mgrp,mgrp-native,sdk/jint/mgrp-js}
  net build packaging/Runtime.proj -t:LayOut -p:Machine="${rid[$1]}" -p:Folder="$2/runtime"
  cp artifacts/packaging/bin/MgrPlatform.Cli/release/sdk/declarations.json "$2/sdk"
  mgrp __declarations verify "$2"
  cp -r "$work/index" LICENSE "$work/notices/$1/NOTICE" "$2"
  cp -r "$work/doc" "$2"
  copy_examples "$2/examples"
  packaging/link_manual.py "$2"
  [ -e "$2/sdk/javascript/vendor/babel-parser.js" ] || stop "TypeScript support is missing"
  [ -e "$2/plugins/rest/console/console.js" ] || stop "the console is missing"
  rm -f "$2"/*.xml "$2"/sdk/shared/*.{xml,Runner}
  find "$2" -name __pycache__ -prune -exec rm -r {} +
  # For the Python of this distribution. With a hash, the bytecode is valid whatever time the files get.
  /usr/bin/python3 -m compileall -q --invalidation-mode checked-hash -x conformance -s "$2" "$2/sdk/python"
  find "$2" -type f -exec chmod 644 {} +
  chmod 755 "$2"/{mgrp,mgrp-native,mgrp-host}
  chmod 755 "$2"/sdk/{dotnet/*.Runner,jint/mgrp-js,shared/mgrp-shared} "$2"/runtime/shared/*/*/createdump
  if [ -d "$(sysroot "$1")" ]; then
    install -m 644 "$(sysroot "$1")/libsqlite3.so" "$2/libe_sqlite3.so"
    quietly packaging/check_symbols.py "$2" 2.28
  fi
  "$tools-strip" --strip-unneeded "$2/libe_sqlite3.so"
  mkdir "$2/bin"
  for name in ceph ceph-mgr ceph-mon; do ln -s ../mgrp "$2/bin/$name"; done
}

prepare_machine() {
  packaging/copy_docs.py "$work/doc"
  [ ! -e "$(sysroot "$1")/libsqlite.json" ] || return 0
  rm -rf "$(sysroot "$1")"
  if command -v micromamba > /dev/null; then
    quietly packaging/sysroot.sh "$1" "$(sysroot "$1")"
  else
    say "micromamba is not installed, so mgrp is linked against this machine's glibc and will need glibc 2.34"
  fi
}

machine() {
  index
  say "mgrp for $1"
  tree "$1" "$work/tree-$1"
  packaging/package.sh "$out" "$version" "$1" "$work/tree-$1" "${portable[@]}"
}

# nuget_pack NOTICES PROJECT [OPTION...]
nuget_pack() {
  net pack "${@:2}" -o "$out" -p:MgrpNotice="$work/notices/$1/NOTICE" \
    -p:CustomAfterMicrosoftCommonTargets="$PWD/packaging/notices/Pack.targets"
}

tool() {
  index
  say "the dotnet tool"
  nuget_pack tool src/MgrPlatform.Cli -p:MgrpTool=true -p:MgrpIndex="$work/index"
}

sdks() {
  say "the SDKs for NuGet, npm and pip"
  nuget_pack sdk plugin-sdk/dotnet/MgrPlatform.PluginSdk
  nuget_pack sdk plugin-sdk/dotnet/MgrPlatform.PluginSdk.Testing

  cp -r plugin-sdk/javascript "$work/npm"
  cp LICENSE "$work/notices/npm/NOTICE" "$work/npm"
  (cd "$work/npm" && quietly npm pkg set version="$version" && quietly npm pack --pack-destination "$out")

  local python
  for python in python3 /usr/bin/python3; do
    if "$python" -c 'import setuptools, wheel' 2> /dev/null; then break; fi
  done
  MGRP_VERSION=$version MGRP_NOTICE=$work/notices/sdk/NOTICE PYTHONPATH=plugin-sdk/python/build_backend \
    quietly "$python" -B -c 'import sys, mgrp_build; mgrp_build.build_wheel(sys.argv[1])' "$out"
}

if [ $# -eq 0 ]; then
  for arch in amd64 arm64; do
    if [ "$arch" = "$here" ] || command -v "${triplet[$arch]}-gcc" > /dev/null; then
      set -- "$@" "$arch"
    else
      say "nothing for $arch: ${triplet[$arch]}-gcc is not installed"
    fi
  done
  set -- "$@" tool sdks
fi
# These come first, so that a dead link or a missing license stops the build before it compiles.
for part; do
  [ -z "${rid[$part]:-}" ] || prepare_machine "$part"
done
say "the JavaScript bundles and the third-party notices"
packaging/notices/generate.sh "$work/notices" "$@"

for_each_part "$@"
cd "$out"
find . -maxdepth 2 -type f \( ! -path './*/*' -o -path './index/*' \) ! -name SHA256SUMS -printf '%P\0' |
  sort -z | xargs -0 sha256sum > SHA256SUMS
say "$version is in $out"
ls -1
