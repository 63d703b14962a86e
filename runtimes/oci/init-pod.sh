# shellcheck shell=sh
# Starts a pod's holder, and prints the holder's PID on the host, whose /proc it still sees.
# Its working directory is a tmpfs for runc's logs and PID files, so that exec and probes work on a full disk.
mount -n -t tmpfs -o mode=700 tmpfs "$0" && cd "$0" || exit
read -r pid _ </proc/self/stat
echo "$pid"
