# shellcheck shell=bash
# The script that reads this goes on with the system of $root, with $packages installed, in a network of its own. All of it is gone afterwards.
set -eu
case ${STAGE:-} in
  '') STAGE=install exec unshare --mount --pid --fork --kill-child --mount-proc "$0" "$@" ;;
  install)
    mount -t tmpfs none /mnt
    dotnet=$(dirname "$(realpath "$(command -v dotnet)")")
    mkdir /mnt/dotnet
    mount --bind "$dotnet" /mnt/dotnet
    export DOTNET_ROOT=/mnt/dotnet PATH=/mnt/dotnet:/usr/sbin:/usr/bin
    for folder in var etc usr; do
      mkdir /mnt/$folder /mnt/$folder.work
      mount -t overlay -o "lowerdir=${root%/}/$folder,upperdir=/mnt/$folder,workdir=/mnt/$folder.work" none /$folder
    done
    printf '#!/bin/sh\nexit 101\n' | install /dev/stdin /usr/sbin/policy-rc.d
    mount -t tmpfs none /home
    apt-get update -qq
    DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends iproute2 $packages > /dev/null
    STAGE=run unshare --net "$0" "$@"
    exit ;;
esac
ip link set lo up
