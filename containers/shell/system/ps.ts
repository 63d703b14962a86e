import { unsimulatedOrUnknown } from "../../kernel/unsimulated.js";
import type { Process, ProcessInfo } from "../../program.js";
import { printingProgram } from "../complain.js";
import { strftime } from "../dates.js";
import { CommandError, readOptions } from "../options.js";
import { isGnu, lookUpName, readUsers } from "../users.js";

const twoDigits = (n: number): string => String(n).padStart(2, "0");
/** The CPU time shown for every process, because simulated programs use almost none. */
const NO_TIME = "0:00";

/** Formats a duration as busybox does: `3:04`, `5h07` or `2d03`. */
function formatElapsed(ms: number): string {
  const seconds = Math.floor(ms / 1000);
  if (seconds < 3600) return `${Math.floor(seconds / 60)}:${twoDigits(seconds % 60)}`;
  const hours = Math.floor(seconds / 3600);
  return hours < 24
    ? `${hours}h${twoDigits(Math.floor(seconds / 60) % 60)}`
    : `${Math.floor(hours / 24)}d${twoDigits(hours % 24)}`;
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
  const args = { title: "COMMAND", width: 80, text: commandOf };
  return {
    user: { title: "USER", width: 8, text: user },
    group: { title: "GROUP", width: 8, text: user },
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

export const ps = printingProgram((process) => {
  const [, word = ""] = process.args;
  if (isGnu(process.files) && /^-?(aux\w*|ef\w*)$/.test(word)) {
    return formatProcpsTable(process, word.includes("a"));
  }
  const options = readOptions(process.args, "o:TaAdefuxwlp:");
  const columns = defineColumns(process);
  const isLong = options.has("l");
  let names: string[];
  if (options.has("o")) names = options.values("o").flatMap((text) => text.split(","));
  else if (isLong) names = ["stat", "user", "pid", "ppid", "vsz", "rss", "tty", "time", "args"];
  else names = ["pid", "user", "time", "args"];
  const selected: PsColumn[] = [];
  for (const text of names) {
    const [name, title] = text.trim().split("=");
    if (!Object.hasOwn(columns, name)) throw new CommandError(unsimulatedOrUnknown(`the column ${name}`));
    selected.push({ ...columns[name], ...(title === undefined ? {} : { title }) });
  }
  const pids = options.value("p")?.split(",").map(Number);
  const rows = process.machine.processes().filter(({ pid }) => pids?.includes(pid) ?? true);
  const last = selected.length - 1;
  // Titles are always left-aligned, and the last column gets no trailing padding.
  const head = selected.map(({ title, width }, i) => pad(title, i === last ? 0 : Math.abs(width))).join(" ");
  const lines = rows.map((info) =>
    selected.map((column, i) => pad(column.text(info), i === last && column.width > 0 ? 0 : column.width)).join(" "),
  );
  return [...(head.trim() === "" ? [] : [head]), ...lines].map((line) => `${line}\n`).join("");
});
