#!/usr/bin/env bash
# Builds the roots of the test images from Debian's packages, and fetches a registry. Only this step uses the network.
# usage: bash scripts/real-images/build.sh FOLDER [servers]
set -euo pipefail
mkdir -p "${1:?a folder}"/{packages,images}
here=$(cd "$(dirname "$0")" && pwd)
cd "$1"

# unpack PACKAGE FOLDER
unpack() { (cd packages && apt-get download -qq -o APT::Sandbox::User="$(id -un)" "$1") && dpkg -x packages/"$1"_*.deb "$2"; }
unpack docker-registry registry

root=packages/small
unpack busybox-static packages/busybox
mkdir -p $root/{bin,etc,seeded,srv,tmp}
cp "$(find packages/busybox -path '*/bin/busybox')" $root/bin
for applet in $($root/bin/busybox --list); do [ -e "$root/bin/$applet" ] || ln -s busybox "$root/bin/$applet"; done
printf 'root:x:0:0::/root:/bin/sh\napp:x:1001:1002::/var/app:/bin/sh\n' >$root/etc/passwd
printf 'root:x:0:\napp:x:1002:\nextra:x:1003:app\n' >$root/etc/group
printf '#!/bin/sh\necho entered\nexec "$@"\n' >$root/bin/enter
echo hello >$root/srv/index.html
echo seed >$root/seeded/file
chmod -R a+rX $root
chmod a+x $root/bin/enter
chmod 1777 $root/{tmp,seeded}

# Each image is NAME:TAG.tar, with its configuration in NAME:TAG.changes. A + stands for a / in the name.
tar -C $root --owner 0 --group 0 -c . >images/small:1.tar
cat >images/small:1.changes <<'END'
ENTRYPOINT ["enter"]
CMD ["sh", "-c", "trap 'exit 5' USR1; httpd -p 80; sleep 9999 & wait"]
ENV FROM_IMAGE=yes
USER app
WORKDIR /srv
VOLUME /seeded
STOPSIGNAL SIGUSR1
END
[ "${2:-}" = servers ] || exit 0

# One root serves as the image of most servers. Its packages are only unpacked, so it gets their accounts here.
root=packages/servers
mkdir -p packages/archives/partial $root/{docker-entrypoint-initdb.d,run,tmp,usr/{bin,lib,lib64,sbin,local/bin}}
for folder in bin lib lib64 sbin; do ln -sfn usr/$folder $root/$folder; done
touch packages/status
apt-get install -qq --download-only --no-install-recommends -o Debug::NoLocking=1 -o APT::Sandbox::User="$(id -un)" \
  -o Dir::State::status="$PWD/packages/status" -o Dir::Cache="$PWD/packages" \
  coreutils dash grep hostname sed util-linux nginx redis-server mariadb-server postgresql >/dev/null
for package in packages/archives/*.deb; do
  # JIT compilation is most of PostgreSQL's size.
  [[ $package =~ /(libllvm|libz3|locales|perl|libperl) ]] || dpkg --fsys-tarfile "$package" | tar -x --keep-directory-symlink -C $root
done
printf 'root:x:0:0::/root:/bin/sh\nwww-data:x:33:33::/:\nserver:x:999:999::/:\n' >$root/etc/passwd
printf 'root:x:0:\nwww-data:x:33:\nserver:x:999:\n' >$root/etc/group
echo 'server { listen 80; root /usr/share/nginx/html; }' >$root/etc/nginx/conf.d/default.conf
ln -srf $root/usr/lib/postgresql/*/bin/* $root/usr/local/bin
install "$here/entrypoint.sh" $root/usr/local/bin/docker-entrypoint.sh
ln -sfn /run $root/var/run
chmod 1777 $root/tmp
tar -C $root --owner 0 --group 0 -c . >packages/servers.tar

# server NAME:TAG CHANGE...
server() {
  ln -f packages/servers.tar "images/$1.tar"
  printf '%s\n' 'ENTRYPOINT ["docker-entrypoint.sh"]' "${@:2}" >"images/$1.changes"
}
server nginx:1.27 'CMD ["nginx", "-g", "daemon off;"]' 'STOPSIGNAL SIGQUIT'
server redis:7 'CMD ["redis-server"]' 'WORKDIR /data' 'VOLUME /data'
server mariadb:10.11 'CMD ["mariadbd"]' 'VOLUME /var/lib/mysql'
server postgres:15 'CMD ["postgres"]' 'ENV PGDATA=/var/lib/postgresql/data' 'STOPSIGNAL SIGINT'

# etcd needs only the C library.
root=packages/etcd
mkdir -p $root/usr/{lib,lib64}
for package in libc6 etcd-server etcd-client; do unpack $package $root; done
for folder in lib lib64; do [ -e $root/$folder ] || ln -s usr/$folder $root/$folder; done
etcd=images/quay.io+coreos+etcd:v3.4.23
tar -C $root --owner 0 --group 0 -c . >$etcd.tar
echo 'CMD ["etcd"]' >$etcd.changes
