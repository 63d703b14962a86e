# shellcheck shell=sh
# Creates a cgroup in $0, and waits until mockube ends, even by `kill -9`. remove-cgroup.sh runs next.
# $1 is the cgroup of a holder that was killed.
trap '' PIPE
cgroup=${1:-$(mktemp -d "$0/cluster-XXXXXX")} || exit
printf '%s\n' "$cgroup"
read -r _
