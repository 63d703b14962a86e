/**
 * Packages whose commands mockube has. Images contain these commands in a hidden folder, and installing a package links
 * them.
 */
import { SystemError } from "../errors.js";
import { executable, type FolderEntry, folder } from "../files/layer.js";
import type { Process, Program } from "../program.js";
import { COMMANDS } from "../shell/commands.js";
import { bindNslookup } from "../shell/system/dig.js";
import { openNetcat } from "../shell/system/netcat.js";
import { skipped } from "./simulated.js";

const names = (text: string): readonly string[] => text.split(" ");

/** By their names in Debian and Alpine. */
const PACKAGES: Readonly<Record<string, readonly string[]>> = {
  bash: ["bash"],
  bc: ["bc"],
  "bind-tools": names("dig host nslookup"),
  "bind9-dnsutils": names("dig host nslookup"),
  "bind9-host": ["host"],
  bsdextrautils: names("column hd hexdump"),
  bsdmainutils: names("column hd hexdump"),
  "busybox-extras": names("httpd telnet"),
  curl: ["curl"],
  dnsutils: names("dig host nslookup"),
  file: ["file"],
  iproute2: ["ip"],
  "iputils-ping": ["ping"],
  jq: ["jq"],
  less: ["less"],
  nano: ["nano"],
  "net-tools": names("arp ifconfig netstat route"),
  netcat: ["nc"],
  "netcat-openbsd": ["nc"],
  "netcat-traditional": ["nc"],
  procps: names("free kill pgrep pkill ps sysctl top uptime watch"),
  psmisc: ["killall"],
  shadow: names("groupadd groupdel useradd userdel usermod"),
  telnet: ["telnet"],
  tree: ["tree"],
  vim: names("vi vim xxd"),
  "vim-tiny": ["vi"],
  wget: ["wget"],
  xxd: ["xxd"],
};
export const ALL_PACKAGES = Object.keys(PACKAGES);
/** The packages of images for building programs. */
export const BUILD_TOOLS = ["curl", "file", "procps", "wget"];
/** Commands for which the package has another version than busybox. */
const OWN: Readonly<Record<string, Program>> = { nc: openNetcat, nslookup: bindNslookup };
const KEPT = "/usr/lib/mockube";

/** The commands of packages; those of `present` are installed from the start. */
export function packages(present: readonly string[] = []): FolderEntry {
  const all = new Set(Object.values(PACKAGES).flat());
  const kept = Object.fromEntries([...all].map((name) => [name, executable(OWN[name] ?? COMMANDS[name])]));
  const own = present.flatMap((name) => PACKAGES[name]).map((name) => [name, kept[name]]);
  return folder({ usr: folder({ bin: folder(Object.fromEntries(own)), lib: folder({ mockube: folder(kept) }) }) });
}

function install({ files }: Process, name: string): void {
  const wanted = name.replace(/[=~<>/].*$/s, "");
  // Alpine's own commands are in /bin, which comes later in PATH
  for (const command of Object.hasOwn(PACKAGES, wanted) ? PACKAGES[wanted] : [])
    if (!files.kind(`/usr/bin/${command}`)) files.makeLink(`/usr/bin/${command}`, `${KEPT}/${command}`);
}

const LOCK = "/var/lib/dpkg/lock-frontend";

/** The message for a user without the right to install, and the exit code. */
const refusal = (isAlpine: boolean, { message, code }: SystemError): readonly [text: string, code: number] =>
  isAlpine
    ? [`ERROR: Unable to lock database: ${message}\nERROR: Failed to open apk database: ${message}\n`, 99]
    : [
        `E: Could not open lock file ${LOCK} - open (${code === "EROFS" ? 30 : 13}: ${message})\nE: Unable to acquire the dpkg frontend lock (${LOCK}), are you root?\n`,
        100,
      ];

/**
 * `apt-get`, `apt` and `apk`. They download nothing and always succeed; packages that mockube does not have stay
 * missing.
 */
export const installer: Program = async (process) => {
  const words = process.args.slice(1).filter((word) => !word.startsWith("-"));
  try {
    if (/^(?:add|install)$/.test(words[0])) {
      if (!process.files.may("/usr/bin", "write")) throw new SystemError("EACCES");
      for (const name of words.slice(1)) install(process, name);
    }
  } catch (error) {
    if (!(error instanceof SystemError)) throw error;
    const [text, code] = refusal(process.args[0].endsWith("apk"), error);
    await process.stderr.write(text);
    return code;
  }
  return skipped(process);
};
