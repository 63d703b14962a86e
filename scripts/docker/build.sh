#!/usr/bin/env bash
# Fetches Docker without installing it, and builds substitutes for the images that docker-compose.yml and examples/compose
# would pull. Only this step uses the network. Needs root, mmdebstrap, Node, kubectl, and `docker compose` or micromamba.
# usage: bash scripts/docker/build.sh NEW-FOLDER
set -euo pipefail
project=$(cd "$(dirname "$0")/../.." && pwd)
mkdir -p "${1:?a folder}"/{packages,images,config/cli-plugins}
cd "$1"

# Installing these packages would start their daemons.
(cd packages && apt-get download -qq -o APT::Sandbox::User=root docker.io containerd tini)
for package in packages/*.deb; do dpkg -x "$package" docker; done
if ! DOCKER_CONFIG=$PWD/config docker compose version >/dev/null 2>&1; then
  micromamba create -y -q -p "$PWD/compose" -c conda-forge docker-compose
  ln -sf "$PWD/compose/bin/docker-compose" config/cli-plugins
fi

# The native packages must load with the libraries of the Dockerfile's Debian release.
release=bookworm
mmdebstrap --quiet --variant=extract --include=base-files,coreutils,dash,libc-bin,libatomic1,libstdc++6 $release debian
printf 'root:x:0:0::/root:/bin/sh\nnode:x:1000:1000::/home/node:/bin/sh\n' >debian/etc/passwd
printf 'root:x:0:\nnode:x:1000:\n' >debian/etc/group
install -d -o 1000 -g 1000 debian/home/node

# Each image is a folder NAME:TAG. A + stands for a / in the name.
root=images/alpine+kubectl:latest
cp -al debian $root
install -D "$(command -v kubectl)" $root/usr/local/bin/kubectl

node=$(node -p process.execPath)
root=images/node:$(node -p 'parseInt(process.versions.node)')-$release
cp -al debian "$root"
install -D "$node" "$root/usr/local/bin/node"
cp -al "$root" "$root-slim"

# The image for the build also has Node's own npm, and a cache with the project's packages.
mkdir -p "$root"/usr/local/{etc,lib/node_modules}
cp -r "${node%/bin/*}/lib/node_modules/npm" "$root/usr/local/lib/node_modules"
ln -s ../lib/node_modules/npm/bin/npm-cli.js "$root/usr/local/bin/npm"
cp "$project"/package{,-lock}.json packages
"$root/usr/local/bin/npm" ci --ignore-scripts --no-audit --no-fund --prefix packages --cache "$root/var/cache/npm"
# The cache's keys are URLs.
printf 'offline=true\ncache=/var/cache/npm\nregistry=%s\n' "$(npm config get registry)" >"$root/usr/local/etc/npmrc"
