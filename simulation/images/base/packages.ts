/**
 * Simulates package installation. Images already contain every supported package's commands in a hidden folder, and
 * installing a package links them into PATH.
 */

import { posix } from "node:path";
import { joinLines } from "../../../api/machinery/lines.js";
import { COMMANDS } from "../../commands/index.js";
import { bindNslookup } from "../../commands/network/dig.js";
import { openBsdNetcat } from "../../commands/network/netcat.js";
import { SystemError, tryCall } from "../../errors.js";
import { executable, type FolderEntry, file, folder, nested } from "../../files/layer.js";
import type { Process, Program } from "../../kernel/program.js";
import { unsimulatedStub } from "../../kernel/stubs.js";
import {
  BARE_MARKER,
  INCOMPLETE_MARKER,
  listSkippedPackages,
  PACKAGE_FOLDER,
  TIME_ZONES_MARKER,
} from "../../kernel/supervision/real-image.js";
import { GNU_TOOLS } from "../../lib/command-line/applets.js";
import { writeAndReturn } from "../../lib/io/write.js";
import { formatCommandLine, skipCommand } from "./missing-programs.js";

const names = (text: string): readonly string[] => text.split(" ");

/** The commands of each package, by its Debian or Alpine name. */
const PACKAGES: Readonly<Record<string, readonly string[]>> = {
  bash: ["bash"],
  bc: ["bc"],
  "bind-tools": names("dig host nslookup"),
  "bind9-dnsutils": names("dig host nslookup"),
  "bind9-host": ["host"],
  bsdextrautils: names("column hd hexdump"),
  bsdmainutils: names("column hd hexdump"),
  "busybox-extras": names("httpd telnet"),
  ...GNU_TOOLS,
  curl: ["curl"],
  dnsutils: names("dig host nslookup"),
  file: ["file"],
  iproute2: names("ip ss tc"),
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
/** Packages that are preinstalled in build images. */
export const BUILD_TOOLS = ["curl", "file", "procps", "wget"];
/** Commands whose packaged implementation differs from busybox's. */
const PACKAGED_VARIANTS: Readonly<Record<string, Program>> = { nc: openBsdNetcat, nslookup: bindNslookup };
/** Packages whose installation succeeds without doing anything, because simulated containers need nothing from them. */
const NOT_NEEDED = /^(?:ca-certificates|locales|apt-transport-https)$/;

/**
 * Builds a layer with every package's commands in the hidden folder, and those of the `preinstalled` packages also in
 * /usr/bin.
 */
export function createPackageLayer(preinstalled: readonly string[] = []): FolderEntry {
  const programs = new Set(Object.values(PACKAGES).flat());
  const executables = Object.fromEntries(
    [...programs].map((name) => [name, executable(PACKAGED_VARIANTS[name] ?? COMMANDS[name] ?? unsimulatedStub)]),
  );
  const installedCommands = preinstalled.flatMap((name) => PACKAGES[name]).map((name) => [name, executables[name]]);
  return folder({
    usr: folder({ bin: folder(Object.fromEntries(installedCommands)), lib: folder({ mockube: folder(executables) }) }),
  });
}

/** A layer for a distribution's own image, which has no packages but its base system. */
export const BARE_SYSTEM = nested(PACKAGE_FOLDER.slice(1), folder({ [posix.basename(BARE_MARKER)]: file("") }));

/** Installs a package's commands. Returns false if mockube does not have the package. */
function install({ files }: Process, name: string): boolean {
  // Remove a version or release, as in `curl=7.88` or `curl/bookworm`.
  const packageName = name.replace(/[=~<>/].*$/s, "");
  if (NOT_NEEDED.test(packageName)) return true;
  if (packageName === "tzdata") {
    files.write(TIME_ZONES_MARKER, "");
    return true;
  }
  if (!Object.hasOwn(PACKAGES, packageName)) {
    // An unknown package could contain any program. Mark the container, so that a missing command is no longer assumed
    // not to exist.
    files.write(INCOMPLETE_MARKER, joinLines([...new Set([...listSkippedPackages(files), packageName])]));
    return false;
  }
  // Link into /usr/bin, which precedes Alpine's /bin in PATH. Bash goes into /bin, where scripts expect it.
  for (const command of PACKAGES[packageName]) {
    const path = command === "bash" ? "/bin/bash" : `/usr/bin/${command}`;
    // Alpine's /usr/bin/env is a link to BusyBox's.
    if (tryCall(() => files.readLink(path)) === `/bin/${command}`) files.remove(path);
    if (!files.kind(path)) files.makeLink(path, `${PACKAGE_FOLDER}/${command}`);
  }
  return true;
}

const DPKG_LOCK_PATH = "/var/lib/dpkg/lock-frontend";

/** Prints the error for a user who may not install packages, and returns the exit code. */
function reportPermissionError({ args, stderr }: Process, { message, code }: SystemError): Promise<number> {
  if (args[0].endsWith("apk")) {
    const apkError = `ERROR: Unable to lock database: ${message}\nERROR: Failed to open apk database: ${message}\n`;
    return writeAndReturn(stderr, apkError, 99);
  }
  const errno = code === "EROFS" ? 30 : 13;
  const aptError = `E: Could not open lock file ${DPKG_LOCK_PATH} - open (${errno}: ${message})\nE: Unable to acquire the dpkg frontend lock (${DPKG_LOCK_PATH}), are you root?\n`;
  return writeAndReturn(stderr, aptError, 100);
}

/** Installs the packages that mockube has, and returns the names of the others. */
function installPackages(process: Process, packageNames: readonly string[]): string[] {
  // A learner's machine has a read-only /usr/bin, with all packages installed already.
  if (!["/usr/bin", PACKAGE_FOLDER].some((path) => process.files.may(path, "write"))) throw new SystemError("EACCES");
  process.trace?.onPackagesInstalled();
  const unsupported: string[] = [];
  for (const name of packageNames) {
    const isInstalled = install(process, name);
    if (!isInstalled) unsupported.push(name);
  }
  return unsupported;
}

const FLAG_WITH_VALUE = /^(?:-[otX]|--virtual|--repository)$/;
const INSTALL_COMMAND = /^(?:add|install)$/;
const NO_OP_COMMAND = /^(?:update|upgrade|clean|autoremove)$/;

const withoutFlagsAndTheirValues = (args: readonly string[]): string[] =>
  args.filter((word, i) => !word.startsWith("-") && !FLAG_WITH_VALUE.test(args[i - 1]));

/** Implements `apt-get`, `apt` and `apk`, without downloading anything. */
export const packageManager: Program = async (process) => {
  const [, command = "", ...packageNames] = withoutFlagsAndTheirValues(process.args);
  try {
    if (INSTALL_COMMAND.test(command)) {
      const unsupported = installPackages(process, packageNames);
      if (unsupported.length > 0) return await skipCommand(process, `installing ${unsupported.join(", ")}`);
    } else if (!NO_OP_COMMAND.test(command)) {
      return await skipCommand(process);
    }
  } catch (error) {
    if (!(error instanceof SystemError)) throw error;
    return reportPermissionError(process, error);
  }
  return writeAndReturn(process.stderr, `mockube simulates this command: ${formatCommandLine(process)}\n`);
};
