# shellcheck shell=bash
# Small file systems that can become read-only or full. Source this before common.sh: it restarts the script in a mount namespace.
[ -n "${HAS_OWN_MOUNTS:-}" ] || HAS_OWN_MOUNTS=1 exec unshare --mount "$0" "$@"
mount -t tmpfs -o mode=755 none /mnt

# new_disk NAME: makes NAME in the working directory a link to an empty file system.
new_disk() {
  mkdir "/mnt/$1"
  mount -t tmpfs -o size=128m,nr_inodes=2000,mode=755 none "/mnt/$1"
  ln -s "/mnt/$1" "$1"
}

# break_disk NAME read-only|full
break_disk() {
  local count=0
  if [ "$2" = read-only ]; then
    mount --bind -o ro "/mnt/$1" "/mnt/$1" # A remount would fail while a file is open for writing.
  else
    cat /dev/zero > "/mnt/$1/filler" 2> /dev/null || true
    # A directory takes no space on tmpfs, so the inodes must run out too.
    while true 2> /dev/null > "/mnt/$1/filler$count"; do count=$((count + 1)); done
  fi
}

# repair_disk NAME
repair_disk() {
  mount -o remount,bind,rw "/mnt/$1"
  rm -f "/mnt/$1"/filler*
}
