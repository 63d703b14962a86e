/**
 * Lists the programs that real images have but mockube does not simulate. Each gets a stub that reports "not
 * simulated", so that "not found" is reserved for programs that the real image lacks too.
 */

import { COMMANDS } from "../../commands/index.js";
import { executable, type FolderEntry, file, folder, mergeFolders, nested } from "../../files/layer.js";
import { unsimulatedStub } from "../../kernel/stubs.js";
import { PACKAGE_FOLDER } from "../../kernel/supervision/real-image.js";
import type { Image } from "../image.js";
import { listPrograms } from "../programs.js";

/**
 * The programs of the base systems, separated by spaces. Sources: the required packages of Debian 12, and Alpine's
 * busybox configuration.
 */
const DEBIAN_PROGRAMS = `\
sh bash dash \
add-shell addgroup addpart adduser agetty apt apt-cache apt-cdrom apt-config apt-get apt-key apt-mark badblocks base32 basenc blkdiscard blkid blkzone \
blockdev captoinfo chage chattr chcon chcpu chfn chgpasswd chmem choom chpasswd chrt chsh clear_console cpgr cppw csplit ctrlaltdel deb-systemd-helper \
deb-systemd-invoke debconf debconf-communicate debconf-copydb debconf-escape debconf-set-selections debconf-show debugfs delgroup delpart deluser diff3 dir \
dmesg dnsdomainname domainname dpkg dpkg-deb dpkg-divert dpkg-maintscript-helper dpkg-preconfigure dpkg-query dpkg-realpath dpkg-reconfigure \
dpkg-split dpkg-statoverride dpkg-trigger dumpe2fs e2freefrag e2fsck e2image e2label e2mmpstatus e2scrub e2scrub_all e2undo e4crypt e4defrag expiry \
faillock faillog filefrag fincore findfs findmnt flock fsck fsck.cramfs fsck.ext2 fsck.ext3 fsck.ext4 fsck.minix fsfreeze fstab-decode fstrim getconf getty \
gpasswd gpgv groupadd groupdel groupmems groupmod grpck grpconv grpunconv gzexe hardlink hostid hwclock iconv iconvconfig infocmp infotocap invoke-rc.d \
ionice ipcmk ipcrm ipcs ischroot isosize killall5 last lastb lastlog ld.so ldattach ldconfig ldd linux32 linux64 locale localedef login logname logsave \
losetup lsattr lsblk lscpu lsfd lsipc lsirq lslocks lslogins lsmem lsns mawk mcookie mesg mke2fs mkfs mkfs.bfs mkfs.cramfs mkfs.ext2 mkfs.ext3 mkfs.ext4 \
mkfs.minix mkhomedir_helper mklost+found mknod mkswap namei newgrp newusers nisdomainname nologin nsenter numfmt pam-auth-update pam_getenv \
pam_namespace_helper pam_timestamp_check partx passwd pathchk perl pinky pivot_root pldd pr prlimit ptx pwck pwconv pwhistory_helper pwunconv rbash \
readprofile remove-shell renice resize2fs resizepart rgrep rmt-tar rtcwake run-parts runcon runuser savelog script scriptlive scriptreplay sdiff service setarch \
setpriv setterm sg shadowconfig shred start-stop-daemon stdbuf sulogin sum swaplabel swapoff swapon switch_root tabs taskset tempfile tic toe tput tset \
tsort tune2fs tzselect uclampset uncompress unix_chkpwd unix_update unshare update-alternatives update-passwd update-rc.d update-shells useradd userdel \
usermod users utmpdump vdir vigr vipw wall wdctl whereis who wipefs ypdomainname zcmp zdiff zdump zegrep zfgrep zforce zgrep zic zless zmore znew zramctl`;
const ALPINE_PROGRAMS = `\
sh ash \
addgroup adduser apk ascii bbconfig c_rehash crond crontab delgroup deluser dmesg flock getconf getfattr iconv ldconfig ldd nsenter openssl rfkill \
rmmod run-parts scanelf uncompress unlzop update-ca-certificates`;

/** The programs of packages that the official Dockerfiles install, directly or as dependencies. */
const CA_CERTIFICATES = "c_rehash openssl update-ca-certificates";
const GNUPG = "dirmngr gpg gpg-agent gpg-connect-agent gpg2 gpgconf gpgsm gpgtar";
const PERL = "cpan json_pp perl piconv prove shasum";
const PROCPS = "free kill pgrep pidwait pkill pmap ps pwdx skill slabtop snice sysctl tload top uptime vmstat w watch";
const XZ_AND_ZSTD = `\
lzcat lzma unlzma unxz xz xzcat xzcmp xzdiff xzegrep xzfgrep xzgrep xzless xzmore pzstd unzstd zstd zstdcat zstdgrep zstdless zstdmt`;

const NGINX = `${CA_CERTIFICATES} envsubst gettext gettext.sh ngettext nginx-debug njs perl`;
const MYSQL = `${CA_CERTIFICATES} ${GNUPG} ${XZ_AND_ZSTD} \
dnf gawk gosu ibd2sdi innochecksum microdnf my_print_defaults myisam_ftdump myisamchk myisamlog myisampack mysql_config mysql_config_editor mysql_install_db \
mysql_migrate_keyring mysql_secure_installation mysql_ssl_rsa_setup mysql_tzinfo_to_sql mysql_upgrade mysqlbinlog mysqlcheck mysqld_multi mysqld_safe \
mysqldump mysqldumpslow mysqlimport mysqlpump mysqlsh mysqlshow mysqlslap perror replace resolveip rpm yum`;

/** The programs that are installed in the same folder as their server. */
export const HTTPD_TOOLS = `\
ab apachectl apxs checkgid dbmmanage envvars envvars-std fcgistarter htcacheclean htdbm htdigest htpasswd httxt2dbm logresolve rotatelogs suexec`;
export const POSTGRES_TOOLS = `\
clusterdb createdb createuser dropdb dropuser ecpg initdb oid2name pg_amcheck pg_archivecleanup pg_basebackup pg_checksums pg_combinebackup pg_config \
pg_controldata pg_createsubscriber pg_ctl pg_dump pg_dumpall pg_receivewal pg_receivexlog pg_recvlogical pg_resetwal pg_resetxlog pg_restore pg_rewind \
pg_test_fsync pg_test_timing pg_upgrade pg_verifybackup pg_waldump pg_walsummary pg_xlogdump pgbench postmaster reindexdb vacuumdb vacuumlo`;
export const REDIS_TOOLS = "redis-benchmark redis-check-aof redis-check-rdb redis-sentinel";

/**
 * The programs that each image adds to its base system, by catalogue name. Each list is the union over the image's
 * variants. An image without an entry may have any program.
 */
const IMAGE_PROGRAMS: Readonly<Record<string, string>> = {
  "e2e-test-images/nginx": NGINX,
  "library/alpine": "",
  "library/debian": "",
  "library/httpd": `${CA_CERTIFICATES} ${PERL} ${HTTPD_TOOLS}`,
  "library/mariadb": `${MYSQL} ${PERL} ${PROCPS} \
aria_chk aria_dump_log aria_ftdump aria_pack aria_read_log fuser ip killall lsof pstree rsync ss tc mariadb-access mariadb-analyze mariadb-conv \
mariadb-hotcopy mariadb-optimize mariadb-plugin mariadb-repair mariadb-report mariadb-waitpid mariadbcheck mysqlanalyze mysqloptimize mysqlrepair \
galera_new_cluster galera_recovery mariabackup mariadb-backup mariadb-binlog mariadb-check mariadb-dump mariadb-dumpslow \
mariadb-import mariadb-install-db mariadb-secure-installation mariadb-show mariadb-slap mariadb-tzinfo-to-sql mariadb-upgrade mariadbd-multi mariadbd-safe \
mbstream pwgen socat wsrep_sst_mariabackup wsrep_sst_rsync`,
  "library/mongo": `${CA_CERTIFICATES} ${PROCPS} \
bsondump gosu jq mongodump mongoexport mongofiles mongoimport mongorestore mongos mongostat mongotop numactl numastat`,
  "library/mysql": `${MYSQL} bunzip2 bzcat bzgrep bzip2 python python3 update-ca-trust`,
  "library/nginx": NGINX,
  "library/postgres": `${GNUPG} ${PERL} ${XZ_AND_ZSTD} \
less locale-gen make-ssl-cert pg_backupcluster pg_conftool pg_renamecluster pg_restorecluster pg_upgradecluster pg_virtualenv update-locale \
bash docker-enforce-initdb.sh docker-ensure-initdb.sh gosu openssl pg_createcluster pg_ctlcluster pg_dropcluster pg_lsclusters su-exec ${POSTGRES_TOOLS}`,
  "library/redis": `gosu su-exec ${REDIS_TOOLS}`,
  "library/ubuntu": PROCPS,
  "nginx-slim": NGINX,
  "nginxinc/nginx-unprivileged": NGINX,
};

const isAlpine = ({ entries: { etc } }: FolderEntry): boolean =>
  etc?.kind === "directory" && Object.hasOwn(etc.entries, "alpine-release");

const nameSetCache = new Map<string, ReadonlySet<string>>();
/** Splits a list of names into a set, which is cached and shared between images. */
function parseNameSet(nameList: string): ReadonlySet<string> {
  return nameSetCache.getOrInsertComputed(nameList, () => new Set(nameList.split(" ")));
}

const INCOMPLETE_LAYER = nested(PACKAGE_FOLDER.slice(1), folder({ incomplete: file("") }));

/**
 * Adds a marker file to an image whose programs are not all known. Any missing command is then reported as possibly
 * unsimulated instead of "not found" (see `mayExist` in kernel/find.ts).
 */
export const markIncomplete = (image: Image): Image =>
  image.isComplete || !image.layer.entries.usr
    ? image
    : { ...image, layer: mergeFolders(image.layer, INCOMPLETE_LAYER) };

const UNSIMULATED_STUB = executable(unsimulatedStub);

/** Builds a layer with stubs in a server's own folder. That folder is not in the simulated PATH, so /usr/bin has them too. */
export function createStubLayer(path: string, nameList: string): FolderEntry {
  const stubs = folder(Object.fromEntries(nameList.split(" ").map((name) => [name, UNSIMULATED_STUB])));
  return mergeFolders(nested(path, stubs), nested("usr/bin", stubs));
}

/**
 * Adds the programs that the real image `name` has but the simulated one lacks. Programs from `IMAGE_PROGRAMS` use
 * mockube's implementation if there is one. All others become stubs that report "not simulated".
 */
export function withUnsimulatedPrograms(image: Image, name: string): Image {
  if (!Object.hasOwn(IMAGE_PROGRAMS, name)) return markIncomplete(image);
  const imagePrograms = parseNameSet(IMAGE_PROGRAMS[name]);
  const basePrograms = parseNameSet(isAlpine(image.layer) ? ALPINE_PROGRAMS : DEBIAN_PROGRAMS);
  const { installed } = listPrograms(image.layer);

  const addedEntries = [...imagePrograms, ...basePrograms]
    .filter((program) => program !== "" && !installed.has(program))
    .map((program) => {
      const isSimulated = imagePrograms.has(program) && Object.hasOwn(COMMANDS, program);
      return [program, isSimulated ? executable(COMMANDS[program]) : UNSIMULATED_STUB];
    });
  const binPath = isAlpine(image.layer) ? "bin" : "usr/bin";
  const addedLayer = nested(binPath, folder(Object.fromEntries(addedEntries)));

  return {
    ...image,
    layer: mergeFolders(addedLayer, image.layer),
    hasUnsimulated: (program) => imagePrograms.has(program) || basePrograms.has(program),
  };
}
