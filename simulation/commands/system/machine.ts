/** Commands that describe the simulated machine. */

import { KERNEL_RELEASE } from "../../files/sysctl.js";
import { lookUpName, readUsers } from "../../files/users.js";
import type { Process, Program } from "../../kernel/program.js";
import { printingProgram } from "../../lib/command-line/complain.js";
import { type CommandOptions, readOptions } from "../../lib/command-line/options.js";
import { strftime } from "../../lib/text/dates.js";
import { formatHumanSize } from "../../lib/text/sizes.js";
import { findTimeZone } from "../../lib/text/time-zones.js";
import { commandOf } from "./ps.js";

const ARCH = "x86_64";
export const CPU_COUNT = 4;
/** The machine's total memory in bytes. */
const MEMORY = 8 * 1024 ** 3;
const USED_MEMORY = MEMORY / 4;
const CLEAR_SCREEN = "\x1b[H\x1b[J";

export const uname = printingProgram((process) => {
  const options = readOptions(
    process.args,
    "a,all s,kernel-name n,nodename r,kernel-release v,kernel-version m,machine p,processor o,operating-system i",
  );
  const parts = {
    s: "Linux",
    n: process.machine.hostname,
    r: KERNEL_RELEASE,
    v: "#1 SMP PREEMPT_DYNAMIC",
    m: ARCH,
    p: "unknown",
    i: "unknown",
    o: "GNU/Linux",
  };
  const wanted = Object.entries(parts).filter(([letter]) =>
    options.has("a") ? letter !== "p" && letter !== "i" : options.has(letter),
  );
  return `${wanted.map(([, text]) => text).join(" ") || parts.s}\n`;
});

export const arch = printingProgram(({ args }) => {
  readOptions(args, "");
  return `${ARCH}\n`;
});

export const nproc = printingProgram(({ args }) => {
  const ignored = Number(readOptions(args, "--all --ignore:").value("ignore")) || 0;
  return `${Math.max(1, CPU_COUNT - ignored)}\n`;
});

/** Returns the machine's simulated boot time, which is the start time of the container's oldest process. */
const upSince = (process: Process): number =>
  Math.min(...process.machine.processes().map(({ startedAt }) => startedAt));

function uptimeLine(process: Process): string {
  const minutes = Math.floor((process.now() - upSince(process)) / 60_000);
  const days = Math.floor(minutes / 1440);
  const hours = Math.floor(minutes / 60) % 24;
  const clock =
    hours > 0 ? `${String(hours).padStart(2)}:${String(minutes % 60).padStart(2, "0")}` : `${minutes % 60} min`;
  const day = days > 0 ? `${days} day${days === 1 ? "" : "s"}, ` : "";
  return ` ${strftime("%H:%M:%S", process.now(), findTimeZone(process))} up ${day}${clock},  0 users,  load average: 0.00, 0.00, 0.00`;
}

export const uptime = printingProgram((process) => {
  readOptions(process.args, "");
  return `${uptimeLine(process)}\n`;
});

/** Returns the unit in which `free` prints sizes, in bytes. */
function selectedUnit(options: CommandOptions): number {
  if (options.has("b")) return 1;
  if (options.has("m")) return 1024 ** 2;
  if (options.has("g")) return 1024 ** 3;
  return 1024;
}

export const free = printingProgram((process) => {
  const options = readOptions(process.args, "b,bytes m,mega g,giga h,human k");
  const unit = selectedUnit(options);
  const row = (...sizes: readonly number[]): string =>
    sizes
      .map((size) => (options.has("h") ? formatHumanSize(size) : String(Math.floor(size / unit))).padStart(12))
      .join("");
  const head = ["total", "used", "free", "shared", "buff/cache", "available"].map((word) => word.padStart(12)).join("");
  return `       ${head}\nMem:   ${row(MEMORY, USED_MEMORY, MEMORY - 2 * USED_MEMORY, 0, USED_MEMORY, MEMORY - USED_MEMORY)}\nSwap:  ${row(0, 0, 0)}\n`;
});

function formatTopScreen(process: Process): string {
  const users = readUsers(process.files);
  const kib = (bytes: number): number => Math.floor(bytes / 1024);
  const rows = process.machine.processes().map((info) => {
    const state = info.pid === process.pid ? "R" : "S";
    const pid = String(info.pid).padStart(5);
    const parent = String(info.parent).padStart(5);
    const user = String(lookUpName(users, info.uid) ?? info.uid).padEnd(8);
    return `${pid} ${parent} ${user} ${state}     1024   0%   0   0% ${commandOf(info)}`;
  });
  return [
    `Mem: ${kib(USED_MEMORY)}K used, ${kib(MEMORY - USED_MEMORY)}K free, 0K shrd, 0K buff, ${kib(USED_MEMORY)}K cached`,
    "CPU:   0% usr   0% sys   0% nic 100% idle   0% io   0% irq   0% sirq",
    `Load average: 0.00 0.00 0.00 1/${rows.length} ${process.pid}`,
    "  PID  PPID USER     STAT   VSZ %VSZ CPU %CPU COMMAND",
    ...rows,
    "",
  ].join("\n");
}

export const top: Program = async (process) => {
  const options = readOptions(process.args, "bn:d:mHk");
  const iterations = Number(options.value("n") ?? Number.POSITIVE_INFINITY);
  const isTerminal = process.descriptors.get(1)?.terminal !== undefined && !options.has("b");
  for (let i = 1; ; i++) {
    await process.stdout.write((isTerminal ? CLEAR_SCREEN : "") + formatTopScreen(process));
    if (i >= iterations) return 0;
    await process.sleep(Number(options.value("d") ?? 5) * 1000);
  }
};

/** Discards the message, because containers have no system log. With `-s`, prints it to stderr. */
export const logger: Program = async (process) => {
  const options = readOptions(process.args, "s,stderr t,tag: p,priority:");
  if (options.has("s")) await process.stderr.write(`${options.value("t") ?? "root"}: ${options.operands.join(" ")}\n`);
  return 0;
};

export const sync: Program = ({ args }) => {
  readOptions(args, "d,data f,file-system");
  return 0;
};
