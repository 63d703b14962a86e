#!/usr/bin/env bash
# Runs a command with a private Podman store, in a network namespace that has only loopback. The store has the images
# of build.sh. A registry stands in for Docker Hub, and has the small one. Needs root. The user nobody gets a range of IDs
# and an empty store.
# usage: bash scripts/real-images/isolate.sh FOLDER COMMAND...
set -euo pipefail
if [ -z "${MOCKUBE_TEST_IMAGES:-}" ]; then
  MOCKUBE_TEST_IMAGES=$(mktemp -d)
  export MOCKUBE_TEST_IMAGES
  trap 'rm -rf "$MOCKUBE_TEST_IMAGES"' EXIT
  # The PID namespace ends the registry and Podman's pause process.
  unshare --net --mount-proc --pid --fork --kill-child bash "$0" "$@"
  exit
fi
built=$1 private=$MOCKUBE_TEST_IMAGES
shift
ip link set lo up
chmod 755 "$private"
# Podman keeps locks and a cache in these, whatever its configuration says.
mkdir -p /var/lib/containers
for folder in /dev/shm /var/lib/containers; do mount -t tmpfs tmpfs $folder; done
echo nobody:200000:65536 >"$private/ids"
for file in /etc/subuid /etc/subgid; do mount --bind "$private/ids" $file; done

for user in root nobody; do
  home=$private/$user
  install -d -m 700 -o $user "$home" "$home/run"
  printf '[storage]\ndriver = "overlay"\ngraphroot = "%s"\nrunroot = "%s"\n' "$home/store" "$home/run/store" >"$home/storage.conf"
  printf '[engine]\ntmp_dir = "%s"\nevents_logger = "none"\ncgroup_manager = "cgroupfs"\n[network]\nnetwork_config_dir = "%s"\n' "$home/run/podman" "$home/networks" >"$home/containers.conf"
done
printf '[[registry]]\nprefix = "docker.io"\nlocation = "127.0.0.1:5000"\ninsecure = true\n' >"$private/registries.conf"
own=$private/root
export CONTAINERS_STORAGE_CONF=$own/storage.conf CONTAINERS_CONF=$own/containers.conf
export CONTAINERS_REGISTRIES_CONF=$private/registries.conf REGISTRY_AUTH_FILE=$private/auth.json
echo '{}' >"$REGISTRY_AUTH_FILE"

printf 'version: 0.1\nstorage: {filesystem: {rootdirectory: "%s"}}\nhttp: {addr: "127.0.0.1:5000"}\n' "$private/registry" >"$private/registry.yaml"
env -i "$built/registry/usr/bin/docker-registry" serve "$private/registry.yaml" >/dev/null 2>"$private/registry.log" &
curl -sf --noproxy '*' --retry 30 --retry-delay 1 --retry-connrefused http://127.0.0.1:5000/v2/ >/dev/null ||
  { cat "$private/registry.log" >&2; exit 1; }
for archive in "$built"/images/*.tar; do
  mapfile -t changes <"${archive%.tar}.changes"
  name=$(basename "$archive" .tar)
  [[ $name = *+* ]] || name=docker.io/library/$name
  podman import --quiet "${changes[@]/#/--change=}" - "${name//+//}" <"$archive" >/dev/null
done
# The tests also run this BusyBox as a local program.
tar -C "$private" -x ./bin <"$built/images/small:1.tar"
podman push --quiet --tls-verify=false docker.io/library/small:1 docker://127.0.0.1:5000/library/small:1
"$@"
