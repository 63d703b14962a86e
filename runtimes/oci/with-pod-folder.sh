# shellcheck shell=sh
# Runs its arguments, if any, and then removes the folder $0, even if mockube has been killed. The pod's /dev/shm is
# mounted in mockube's own mount namespace, from which runc's namespaces are copied. Where that mount is not permitted,
# /dev/shm is a plain folder.
[ $# = 0 ] || mount -n -t tmpfs -o nosuid,nodev,noexec,size=100% shm "$0/shm" 2>/dev/null
"$@"
umount -n -l "$0/shm" 2>/dev/null
rm -rf "$0"
