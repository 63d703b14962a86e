#!/usr/bin/env bash
# Runs a command with a private Docker daemon that has the images of build.sh, in a network namespace without a way
# out. The machine's own Docker, images and firewall rules are not touched. Needs root, runc and iptables.
# usage: bash scripts/docker/isolate.sh FOLDER COMMAND...
set -euo pipefail
if (($$ != 1)) || [ -z "${MOCKUBE_TEST_DOCKER:-}" ]; then
  MOCKUBE_TEST_DOCKER=$(mktemp -d)
  export MOCKUBE_TEST_DOCKER
  trap 'rm -rf "$MOCKUBE_TEST_DOCKER"' EXIT
  # The PID namespace ends the daemon and its containers.
  unshare --net --mount-proc --pid --fork --kill-child bash "$0" "$@"
  exit
fi
built=$(realpath "${1:?a folder}") private=$MOCKUBE_TEST_DOCKER
shift
ip link set lo up
# This hides the machine's Docker and containerd, whose sockets the daemon would otherwise find.
mount -t tmpfs tmpfs /run
# Docker writes a key to /etc, and containerd makes folders in /opt.
for folder in /etc /opt; do
  mkdir -p "$private"/{upper,work}$folder
  mount -t overlay -o "lowerdir=$folder,upperdir=$private/upper$folder,workdir=$private/work$folder" overlay $folder
done
# The machine's settings and name servers do not apply here.
rm -rf /etc/docker /etc/resolv.conf
touch /etc/resolv.conf
unset "${!DOCKER_@}" "${!COMPOSE_@}"
export PATH=$built/docker/usr/bin:$built/docker/usr/sbin:$PATH
export DOCKER_HOST=unix://$private/socket DOCKER_CONFIG=$built/config
# The classic builder needs no Buildx plugin.
export DOCKER_BUILDKIT=0

# With a relative parent, the containers stay within the caller's limits, and no cgroup is left behind.
dockerd --host "$DOCKER_HOST" --data-root "$private/data" --cgroup-parent . --exec-opt native.cgroupdriver=cgroupfs \
  >"$private/log" 2>&1 &
until docker version --format 'Docker {{.Server.Version}}' 2>/dev/null | grep 'Docker [0-9]'; do
  kill -0 $! 2>/dev/null || { cat "$private/log" >&2; exit 1; }
  sleep 1
done
for root in "$built"/images/*; do
  name=${root##*/}
  tar -C "$root" -c . | docker import - "${name//+//}" >/dev/null
done
"$@"
