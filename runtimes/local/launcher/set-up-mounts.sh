# shellcheck shell=sh
# Makes a local process's mounts. PIPES is set in a new PID namespace, and is the folder for the output pipes. Where
# /proc is partly masked, as in Docker, the kernel refuses to mount a new /proc, so the process sees the host's. The
# script uses pivot_root because chroot would forbid nested user namespaces, and then detaches the old root.
#
# The new root is in the temporary folder, so it must be unbindable while that folder is bound into it. Otherwise the
# host's folders would appear again below /tmp. Only the process of `mockube run WORKLOAD` may start without that
# protection, because it never runs a manifest's script.
set -eu
read -r pid _ </proc/self/stat
[ -z "$POD_HOSTNAME" ] || hostname "$POD_HOSTNAME" 2>/dev/null || true
cd "$FOLDER"
mount --bind -o "$ROOT_OPTIONS" root root
mount --make-unbindable root || [ -z "$PIPES" ]
[ "$LAYERS" != memory ] || (cd layers && mount -t tmpfs tmpfs "$FOLDER/layers" && cp -a . "$FOLDER/layers")
# LAYERS_FD in mounts.ts is this descriptor.
exec 9<layers
error=$(cd layers && mount --all --fstab "$FOLDER/fstab" 2>&1) || { printf '%s' "cannot mount ${error#mount: }" >&2; exit 1; }
mount --make-private root
cd root
if [ -n "$PIPES" ]; then
  mkfifo "$PIPES/stdout" "$PIPES/stderr"
  mount -t proc proc proc 2>/dev/null || true
  mount -t devpts -o ptmxmode=0666 devpts dev/pts 2>/dev/null || true
fi
pivot_root . .old
error=$("/.old$UMOUNT" -n -l /.old 2>&1) || { printf '%s' "cannot mount a volume over this machine's libraries: $error" >&2; exit 1; }
echo "$pid"
