/** Finds processes by their names or command lines. */

import { parseSignal } from "../../../containers/contract/index.js";
import type { ProcessInfo } from "../../files/process-info.js";
import { lookUpId, readUsers } from "../../files/users.js";
import type { Process, Program } from "../../kernel/program.js";
import { type CommandOptions, readOptions, UsageError } from "../../lib/command-line/options.js";
import { toBinaryString } from "../../lib/io/bytes.js";
import { Regex, withRegexLimit } from "../../lib/regex/index.js";
import { commandOf, shortName } from "./ps.js";

const OPTIONS = "f,full l,list-name a,list-full x,exact v,inverse n,newest o,oldest c,count u,uid: P,parent: s,signal:";

function findProcesses(process: Process, options: CommandOptions): readonly ProcessInfo[] {
  const [pattern] = options.operands;
  if (pattern === undefined && !options.has("u") && !options.has("P"))
    throw new UsageError("no matching criteria specified");

  const regex = new Regex(toBinaryString(pattern ?? ""), {
    extended: true,
    matchWhole: options.has("x") ? "text" : undefined,
  });
  const user = options.value("u");
  const uid = user === undefined ? undefined : lookUpId(readUsers(process.files), user);
  const matches = (info: ProcessInfo): boolean =>
    regex.test(toBinaryString(options.has("f") ? commandOf(info) : shortName(info))) &&
    (user === undefined || info.uid === uid) &&
    (!options.has("P") || info.parent === Number(options.value("P")));
  const matching = withRegexLimit(() =>
    process.machine
      .processes()
      .filter((info) => info.pid !== process.pid && (options.has("v") ? !matches(info) : matches(info))),
  );

  // -n selects only the newest process, and -o only the oldest.
  if (options.has("n")) return matching.slice(-1);
  return options.has("o") ? matching.slice(0, 1) : matching;
}

export const pgrep: Program = async (process) => {
  const options = readOptions(process.args, OPTIONS);
  const matching = findProcesses(process, options);
  const formatProcess = (info: ProcessInfo): string => {
    if (options.has("a") || (options.has("l") && options.has("f"))) return `${info.pid} ${commandOf(info)}`;
    return options.has("l") ? `${info.pid} ${shortName(info)}` : `${info.pid}`;
  };
  await process.stdout.write(
    options.has("c") ? `${matching.length}\n` : matching.map((info) => `${formatProcess(info)}\n`).join(""),
  );
  return matching.length > 0 ? 0 : 1;
};

export const pkill: Program = async (process) => {
  const [name, first = "", ...rest] = process.args;
  // The first argument may be a signal, such as -9 or -HUP.
  const signalArg = /^-(?:\d+|[A-Z][A-Z0-9]+)$/.test(first) ? parseSignal(first.slice(1)) : undefined;
  const options = readOptions(signalArg ? [name, ...rest] : process.args, OPTIONS);
  const signal = signalArg ?? parseSignal(options.value("s") ?? "TERM");
  if (!signal) throw new UsageError(`bad signal name '${options.value("s")}'`);
  const matching = findProcesses(process, options);
  for (const { pid } of matching) process.machine.signal(pid, signal);
  return matching.length > 0 ? 0 : 1;
};
