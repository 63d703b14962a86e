import type { ProcessInfo } from "../../files/process-info.js";
import { isGnu, lookUpName, readGroups, readUsers } from "../../files/users.js";
import type { Process } from "../../kernel/program.js";
import { unsimulatedOrUnknown } from "../../kernel/unsimulated.js";
import { printingProgram } from "../../lib/command-line/complain.js";
import { CommandError, readOptions } from "../../lib/command-line/options.js";
import { strftime } from "../../lib/text/dates.js";

const twoDigits = (n: number): string => String(n).padStart(2, "0");
/** The CPU time shown for every process, because simulated programs use almost none. */
const NO_TIME = "0:00";

/** Formats a duration as busybox does: `3:04`, `5h07` or `2d03`. */
function formatElapsed(ms: number): string {
  const seconds = Math.floor(ms / 1000);
  const minutes = Math.floor(seconds / 60);
  const hours = Math.floor(minutes / 60);
  if (hours < 1) return `${minutes}:${twoDigits(seconds % 60)}`;
  if (hours < 24) return `${hours}h${twoDigits(minutes % 60)}`;
  return `${Math.floor(hours / 24)}d${twoDigits(hours % 24)}`;
}

export const commandOf = ({ args, title }: ProcessInfo): string => title ?? args.join(" ");
/** Returns a process's name without its path or a login shell's leading dash, cut to Linux's limit of 15 characters. */
export const shortName = ({ args }: Pick<ProcessInfo, "args">): string =>
  (args[0] ?? "").replace(/^-/, "").replace(/^.*\//s, "").slice(0, 15);

interface PsColumn {
  readonly title: string;
  /** The column width. A negative width aligns to the right. */
  readonly width: number;
  text(info: ProcessInfo): string | number;
}

function defineColumns(process: Process): Readonly<Record<string, PsColumn>> {
  const users = readUsers(process.files);
  const user = ({ uid }: ProcessInfo): string | number => lookUpName(users, uid) ?? uid;
  const groups = readGroups(process.files);
  const groupName = ({ user: { gid } }: ProcessInfo): string | number => lookUpName(groups, gid) ?? gid;
  const args = { title: "COMMAND", width: 80, text: commandOf };
  return {
    user: { title: "USER", width: 8, text: user },
    group: { title: "GROUP", width: 8, text: groupName },
    ruser: { title: "RUSER", width: 8, text: user },
    comm: { title: "COMMAND", width: 16, text: shortName },
    args,
    cmd: args,
    command: args,
    pid: { title: "PID", width: -5, text: ({ pid }) => pid },
    ppid: { title: "PPID", width: -5, text: ({ parent }) => parent },
    pgid: { title: "PGID", width: -5, text: ({ group }) => group },
    sid: { title: "SID", width: -5, text: ({ group }) => group },
    uid: { title: "UID", width: -5, text: ({ uid }) => uid },
    etime: { title: "ELAPSED", width: -7, text: ({ startedAt }) => formatElapsed(process.now() - startedAt) },
    time: { title: "TIME", width: -5, text: () => NO_TIME },
    tty: { title: "TT", width: 6, text: () => "?" },
    stat: { title: "STAT", width: 4, text: ({ pid }) => (pid === process.pid ? "R" : "S") },
    vsz: { title: "VSZ", width: -4, text: () => 1024 },
    rss: { title: "RSS", width: -4, text: () => 4 },
  };
}

const pad = (text: string | number, width: number): string =>
  width < 0 ? String(text).padStart(-width) : String(text).padEnd(width);

/** Formats the output of `ps aux` (`isBsd`) or `ps -ef` as procps does, on systems without busybox. */
function formatProcpsTable(process: Process, isBsd: boolean): string {
  const users = readUsers(process.files);
  const rows = process.machine.processes().map((info) => {
    const user = pad(lookUpName(users, info.uid) ?? info.uid, 8);
    const started = strftime("%H:%M", info.startedAt);
    return isBsd
      ? `${user} ${pad(info.pid, -7)}  0.0  0.0   1024     4 ?        ${info.pid === process.pid ? "R " : "Ss"}   ${started}   ${NO_TIME} ${commandOf(info)}`
      : `${user} ${pad(info.pid, -7)} ${pad(info.parent, -7)}  0 ${started} ?        00:00:00 ${commandOf(info)}`;
  });
  const head = isBsd
    ? "USER         PID %CPU %MEM    VSZ   RSS TTY      STAT START   TIME COMMAND"
    : "UID          PID    PPID  C STIME TTY          TIME CMD";
  return `${[head, ...rows].join("\n")}\n`;
}

const DEFAULT_COLUMNS = ["pid", "user", "time", "args"];
const LONG_COLUMNS = ["stat", "user", "pid", "ppid", "vsz", "rss", "tty", "time", "args"];

/** Looks up columns that are given as `name` or `name=TITLE`. */
function selectColumns(process: Process, specs: readonly string[]): PsColumn[] {
  const columns = defineColumns(process);
  return specs.map((spec) => {
    const [name, title] = spec.trim().split("=");
    if (!Object.hasOwn(columns, name)) throw new CommandError(unsimulatedOrUnknown(`the column ${name}`));
    return { ...columns[name], title: title ?? columns[name].title };
  });
}

/** Titles are always left-aligned, and the last column gets no trailing padding. */
function formatTable(columns: readonly PsColumn[], processes: readonly ProcessInfo[]): string {
  const last = columns.length - 1;
  const header = columns.map(({ title, width }, i) => (i === last ? title : title.padEnd(Math.abs(width)))).join(" ");
  const widths = columns.map(({ width }, i) => (i === last && width > 0 ? 0 : width));
  const rows = processes.map((info) => columns.map((column, i) => pad(column.text(info), widths[i])).join(" "));
  const lines = header.trim() === "" ? rows : [header, ...rows];
  return lines.map((line) => `${line}\n`).join("");
}

export const ps = printingProgram((process) => {
  const [, firstArg = ""] = process.args;
  if (isGnu(process.files) && /^-?(aux\w*|ef\w*)$/.test(firstArg)) {
    return formatProcpsTable(process, firstArg.includes("a"));
  }

  const options = readOptions(process.args, "o:TaAdefuxwlp:");
  const defaultSpecs = options.has("l") ? LONG_COLUMNS : DEFAULT_COLUMNS;
  const specs = options.has("o") ? options.values("o").flatMap((text) => text.split(",")) : defaultSpecs;
  const columns = selectColumns(process, specs);
  const pids = options.value("p")?.split(",").map(Number);
  const processes = process.machine.processes().filter(({ pid }) => !pids || pids.includes(pid));
  return formatTable(columns, processes);
});
