import type { MountInfo } from "../../files/node.js";
import { isGnu } from "../../files/users.js";
import type { Process, Program } from "../../kernel/program.js";
import { tryOrReport } from "../../lib/command-line/complain.js";
import { type CommandOptions, readOptions } from "../../lib/command-line/options.js";
import { formatGnuSize, formatHumanSize, roundUpToBlocks } from "../../lib/text/sizes.js";
import { findMount } from "./stat.js";

/** Column indexes in GNU's table. The columns between these two are numbers. */
const TYPE_COLUMN = 1;
const MOUNT_POINT_COLUMN = 6;

const blockSize = (options: CommandOptions): number => (options.has("m") ? 1024 ** 2 : 1024);
const blockHeading = (options: CommandOptions): string => (options.has("m") ? "1M-blocks" : "1K-blocks");

/** Returns the used percentage. GNU rounds up, and busybox rounds to the nearest integer. */
function usedPercent({ size, used }: MountInfo, round: (value: number) => number): number {
  const total = Math.max(size, used);
  return total === 0 ? 0 : round((100 * used) / total);
}

function formatBusyboxTable(mounts: readonly MountInfo[], options: CommandOptions): string {
  const size = (bytes: number): string =>
    (options.has("h") ? formatHumanSize(bytes) : String(Math.ceil(bytes / blockSize(options)))).padStart(9);
  const sizeHeading = options.has("h") ? "     Size" : blockHeading(options);
  const typeHeading = options.has("T") ? "Type       " : "";
  const percentHeading = options.has("P") ? "Capacity" : "Use%";
  const headings = `Filesystem           ${typeHeading}${sizeHeading}      Used Available ${percentHeading} Mounted on\n`;
  const rows = mounts.map((mount) => {
    // Without -P, a device name that is too long for its column gets its own line.
    const device =
      mount.device.length > 20 && !options.has("P") ? `${mount.device}\n${" ".repeat(20)}` : mount.device.padEnd(20);
    const free = Math.max(0, mount.size - mount.used);
    const numbers = [mount.size, mount.used, free].map(size).join(" ");
    const type = options.has("T") ? mount.type.padEnd(11) : "";
    const percent = String(usedPercent(mount, Math.round)).padStart(3);
    return `${device} ${type}${numbers} ${percent}% ${mount.path}\n`;
  });
  return headings + rows.join("");
}

function gnuSizeHeading(options: CommandOptions): string {
  if (options.has("h")) return "Size";
  return options.has("P") ? "1024-blocks" : blockHeading(options);
}

/** Formats the table as GNU's `df` does, with columns sized to their contents. */
function formatGnuTable(mounts: readonly MountInfo[], options: CommandOptions): string {
  const size = (bytes: number): string =>
    options.has("h") ? formatGnuSize(bytes) : String(Math.ceil(bytes / blockSize(options)));
  const headings = [
    "Filesystem",
    "Type",
    gnuSizeHeading(options),
    "Used",
    options.has("h") ? "Avail" : "Available",
    options.has("P") ? "Capacity" : "Use%",
    "Mounted on",
  ];
  const rows = mounts.map((mount) => {
    const { device, type, path } = mount;
    return [
      device,
      type,
      size(mount.size),
      size(mount.used),
      size(Math.max(0, mount.size - mount.used)),
      `${usedPercent(mount, Math.ceil)}%`,
      path,
    ];
  });

  const minWidths = [14, 4, 5, 5, 5, 4, 0];
  const table = [headings, ...rows];
  const widths = minWidths.map((width, i) => Math.max(width, ...table.map((row) => row[i].length)));
  const padCell = (text: string, i: number): string => {
    if (i === MOUNT_POINT_COLUMN) return text;
    return i <= TYPE_COLUMN ? text.padEnd(widths[i]) : text.padStart(widths[i]);
  };
  const isColumnVisible = (_: string, i: number): boolean => i !== TYPE_COLUMN || options.has("T");
  return table.map((row) => `${row.map(padCell).filter(isColumnVisible).join(" ")}\n`).join("");
}

/** Returns the mounts to show, with undefined for each operand whose error was reported. */
async function selectMounts(process: Process, options: CommandOptions): Promise<readonly (MountInfo | undefined)[]> {
  const { files } = process;
  const mounts = files.mounts();
  const type = options.value("t");
  // File systems without a size, such as /proc, are listed only with `-a` or a matching `-t`.
  if (options.operands.length === 0)
    return mounts.filter((mount) => (type === undefined ? mount.size > 0 || options.has("a") : mount.type === type));
  const found: (MountInfo | undefined)[] = [];
  for (const path of options.operands)
    found.push(await tryOrReport(process, path, () => findMount(mounts, files.real(path))));
  return found;
}

export const df: Program = async (process) => {
  const options = readOptions(process.args, "h,human-readable P,portability T,print-type a,all t,type: km");
  const mounts = await selectMounts(process, options);
  const validMounts = mounts
    .filter((mount) => mount !== undefined)
    .map((mount) => ({ ...mount, used: roundUpToBlocks(mount.used) }));
  if (validMounts.length > 0 || options.operands.length === 0) {
    const formatTable = isGnu(process.files) ? formatGnuTable : formatBusyboxTable;
    await process.stdout.write(formatTable(validMounts, options));
  }
  return validMounts.length < mounts.length ? 1 : 0;
};
