/** Stubs for the busybox commands (applets) that mockube does not simulate. */
import { executable, type FolderEntry, folder } from "../../files/layer.js";
import { unsimulatedStub } from "../../kernel/stubs.js";

const COMMON = `\
acpid add-shell adjtimex arping beep blkdiscard blkid blockdev brctl bunzip2 bzcat bzip2 cal chattr chpasswd chrt chvt conspy cpio crc32 cryptpw dc \
deallocvt depmod dnsdomainname dos2unix dumpkmap dumpleases ed eject ether-wake fatattr fbset fbsplash fdflush fdformat fdisk findfs fsck fstrim fsync \
fuser getty halt hdparm hostid hwclock ifdown ifenslave ifup init inotifyd insmod ionice iostat ipaddr ipcalc ipcrm ipcs iplink ipneigh iproute iprule \
iptunnel kbd_mode killall5 klogd last linux32 linux64 loadfont loadkmap login logname logread losetup lsattr lsmod lsof lspci lsscsi lsusb lzcat lzma \
lzop lzopcat makemime mdev mesg microcom mim mkdosfs mkfs.vfat mknod mkpasswd mkswap modinfo modprobe mpstat nameif nanddump nandwrite nbd-client \
nmeter nologin ntpd openvt partprobe passwd patch ping6 pipe_progress pivot_root pmap poweroff powertop pscan pstree pwdx raidautorun rdate rdev \
readahead readprofile reboot reformime remove-shell renice resize rtcwake seedrng sendmail setconsole setfattr setfont setkeycodes setlogcons setpriv \
setserial sha3sum showkey shred slattach smemcap ssl_client sulogin sum swapoff swapon switch_root syslogd taskset traceroute traceroute6 ts tsort \
ttysize tunctl udhcpc udhcpc6 uevent unix2dos unlzma unshare unxz unzip uudecode uuencode vconfig vlock volname w watchdog who whois xzcat zcip`;
/** The applets that Alpine's busybox build omits. */
const NOT_IN_ALPINE = `\
ar base32 bootchartd chat chpst cttyhack devmem dhcprelay dnsd dpkg dpkg-deb envdir envuidgid fakeidentd fgconsole flash_eraseall flash_lock \
flash_unlock flashcp freeramdisk fsck.minix fsfreeze ftpd ftpget ftpput hexedit hush i2cdetect i2cdump i2cget i2cset i2ctransfer ifplugd inetd lpd lpq \
lpr makedevs man mke2fs mkfs.ext2 mkfs.minix mt popmaildir resume rpm rpm2cpio run-init runlevel runsv runsvdir rx script scriptreplay setarch \
setuidgid softlimit start-stop-daemon sv svc svlogd svok tc tcpsvd telnetd tftp tftpd ubiattach ubidetach ubimkvol ubirename ubirmvol ubirsvol \
ubiupdatevol udhcpd udpsvd users wall xz`;

const applets = (names: string): FolderEntry =>
  folder({ bin: folder(Object.fromEntries(names.split(" ").map((name) => [name, executable(unsimulatedStub)]))) });
export const ALPINE_APPLETS = applets(COMMON);
export const BUSYBOX_APPLETS = applets(`${COMMON} ${NOT_IN_ALPINE}`);
