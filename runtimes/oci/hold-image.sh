# shellcheck shell=sh
# Keeps the image $1 mounted until its input closes, even if that is because mockube was killed. Podman counts the
# mounts of an image, so another program's mount stays. `podman rmi` removes a mount regardless. The working directory
# then differs from any later mount at that path, which is not this script's to release.
# $2 is the mount of a holder that was killed.
trap '' PIPE
folder=${2:-$("$0" --log-level=error image mount "$1")} && cd "$folder" || exit
printf '%s\n' "$folder"
read -r _
# shellcheck disable=SC3013 # dash, bash and BusyBox all have -ef.
[ . -ef "$folder" ] && cd / && "$0" image unmount "$1" >/dev/null
