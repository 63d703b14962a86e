/** Commands that show and change mounts. */

import { SystemError } from "../../errors.js";
import { memoryVolume } from "../../files/memory.js";
import { checkCapability } from "../../kernel/capabilities.js";
import type { Process, Program } from "../../kernel/program.js";
import { notSimulatedMessage } from "../../kernel/unsimulated.js";
import { forEachOperand, printErrorAndReturn } from "../../lib/command-line/complain.js";
import { CommandError, readOptions, refuse } from "../../lib/command-line/options.js";
import { writeAndReturn } from "../../lib/io/write.js";
import { findMount } from "./stat.js";

/** The default size of a tmpfs. It stands for half of the machine's memory, which is Linux's default. */
const DEFAULT_TMPFS_SIZE = 4 * 1024 ** 3;
const UNITS: Readonly<Record<string, number>> = { "": 1, k: 1024, m: 1024 ** 2, g: 1024 ** 3 };
/** Matches the mount options that are applied, or that change nothing for a simulated program. */
const KNOWN_OPTION = /^(?:r?bind|size=\d+[kmg]?|rw|defaults|nosuid|nodev|(?:no|rel)atime|)$/i;

/** Parses the size in tmpfs mount options, such as `size=64m`. */
function parseTmpfsSize(options: string): number {
  const [, number, unit = ""] = /(?:^|,)size=(\d+)([kmg]?)/i.exec(options) ?? [];
  return number === undefined ? DEFAULT_TMPFS_SIZE : Number(number) * UNITS[unit.toLowerCase()];
}

const formatMounts = (process: Process, type: string | undefined): string =>
  process.files
    .mounts()
    .filter((entry) => type === undefined || entry.type === type)
    .map((entry) => `${entry.device} on ${entry.path} type ${entry.type} (${entry.readOnly ? "ro" : "rw"},relatime)\n`)
    .join("");

/** Busybox's exit code when mount(2) fails. */
const EXIT_MOUNT_FAILED = 255;

export const mount: Program = async (process) => {
  const options = readOptions(process.args, "art:o:B,bind");
  const [device, path] = options.operands;
  const type = options.value("t");
  const mountOptions = [...options.values("o"), options.has("r") ? "ro" : ""].join(",");
  if (device === undefined) return writeAndReturn(process.stdout, formatMounts(process, type));
  if (!checkCapability(process, "SYS_ADMIN", "mount")) throw new CommandError("permission denied (are you root?)");
  const unknownOption = mountOptions.split(",").find((word) => !KNOWN_OPTION.test(word));
  if (unknownOption) refuse(`the option ${unknownOption}`);
  if (path === undefined) throw new CommandError(`can't find ${device} in /etc/fstab`);

  const isBindMount = options.has("B") || mountOptions.split(",").some((word) => word === "bind" || word === "rbind");
  try {
    if (!isBindMount && type !== "tmpfs") throw new SystemError("ENODEV", notSimulatedMessage("this file system"));
    if (isBindMount && findMount(process.files.mounts(), process.files.real(device)).readOnly)
      refuse("binding a read-only folder");
    process.files.mount(
      path,
      isBindMount
        ? { from: device }
        : memoryVolume({ capacityBytes: parseTmpfsSize(mountOptions), device, now: () => process.now() }),
    );
    return 0;
  } catch (error) {
    if (!(error instanceof SystemError)) throw error;
    return printErrorAndReturn(process, `mounting ${device} on ${path} failed: ${error.message}`, EXIT_MOUNT_FAILED);
  }
};

export const umount: Program = async (process) => {
  const { operands } = readOptions(process.args, "rlfdt:");
  const mayChange = checkCapability(process, "SYS_ADMIN", "umount");
  const unmount = (path: string): void => {
    if (!mayChange) throw new SystemError("EPERM");
    process.files.unmount(path);
  };
  const code = await forEachOperand(process, operands, unmount, (path, reason) => `can't unmount ${path}: ${reason}`);
  return operands.length === 0 ? 1 : code;
};
