/**
 * Programs that only adjust how a command runs, such as its CPUs or its user. Skipping one would skip its command too, so
 * wherever mockube lacks such a program, it runs the command. Any other use, such as `taskset -p`, is not simulated.
 */
import { posix } from "node:path";
import { SystemError } from "../errors.js";
import type { ProcessUser } from "../files/node.js";
import { findMemberGroups, readGroups, readUsers } from "../files/users.js";
import { waitForChild } from "./child.js";
import type { Process, ProcessStart } from "./program.js";

const USER_AND_GROUP = /^(?<user>\w[\w.-]*)(?::(?<group>\S+))? /;
/** Matches each wrapper's own arguments, when each is followed by a space. */
const OWN_ARGUMENTS = new Map(
  Object.entries({
    chrt: /^(?:-[bio] |--(?:batch|idle|other) )0 /,
    "dumb-init": /^(?:-c |--single-child )?/,
    gosu: USER_AND_GROUP,
    ionice: /^(?:(?:-[cn] ?|--class(?:data)?[= ])\S+ |-t |--ignore )*/,
    numactl:
      /^(?:(?:-[CNimp] ?|--(?:cpunodebind|interleave|membind|physcpubind|preferred)[= ])\S+ |-[al] |--(?:all|localalloc) )*/,
    prlimit: /^(?:--(?:core|memlock|nofile|nproc|stack)=\S+ )*/,
    runuser: /^(?:-u ?|--user[= ])(?<user>\S+) /,
    setpriv: /^--reuid[= ](?<user>\S+) --regid[= ](?<group>\S+) --(?:clear|init)-groups /,
    stdbuf: /^(?:(?:-[eio] ?|--(?:error|input|output)[= ])\S+ )+/,
    "su-exec": USER_AND_GROUP,
    taskset: /^(?:-c |--cpu-list )?\w\S* /,
    tini: /^(?:-[gsw]+ )*/,
  }),
);
/** These stay the command's parent, so that it is not PID 1 and a signal can end it. */
const INIT_PROGRAMS = ["dumb-init", "tini"];
const FORWARDED_SIGNALS = ["HUP", "INT", "QUIT", "TERM", "USR1", "USR2"] as const;

interface WrappedCommand {
  readonly args: readonly string[];
  readonly user?: string;
  readonly group?: string;
}

/** Returns the command that a wrapper runs, or undefined for any other command line. */
export function unwrapCommand([path = "", ...words]: readonly string[]): WrappedCommand | undefined {
  const match = OWN_ARGUMENTS.get(posix.basename(path))?.exec(
    words.map((word) => `${word.replaceAll(" ", "\t")} `).join(""),
  );
  if (!match) return undefined;
  const count = match[0].split(" ").length - 1;
  const args = words.slice(words[count] === "--" ? count + 1 : count);
  return /^[^-]/.test(args[0] ?? "") ? { ...match.groups, args } : undefined;
}

function findUser({ files }: Process, user: string, group?: string): (ProcessUser & { home: string }) | undefined {
  const account = readUsers(files).find(({ name, id }) => name === user || `${id}` === user);
  const [name = "", _password, _uid, ownGroup = "0", _comment, home = "/"] = account?.fields ?? [];
  const uid = account?.id ?? Number(user);
  const gid = readGroups(files).find((entry) => entry.name === group)?.id ?? Number(group ?? ownGroup);
  return Number.isInteger(uid + gid)
    ? { uid, gid, home, groups: group ? [] : findMemberGroups(files, name) }
    : undefined;
}

async function startCommand(process: Process, start: ProcessStart): Promise<number> {
  const [wrapper] = process.args;
  try {
    // A simulated process cannot change its user, so that needs a child too.
    if (!start.files && !INIT_PROGRAMS.includes(posix.basename(wrapper))) return await process.become(start.args);
    const child = process.run(start);
    for (const signal of FORWARDED_SIGNALS) process.on(signal, () => child.signal(signal));
    return await waitForChild(process, child);
  } catch (error) {
    if (!(error instanceof SystemError) || process.args[0] !== wrapper) throw error;
    await process.stderr.write(`${wrapper}: failed to execute ${start.args[0]}: ${error.message}\n`);
    return error.code === "ENOENT" ? 127 : 126;
  }
}

/** Runs a wrapper's command. Returns undefined if the process is no wrapper, or cannot become the user that it names. */
export function runWrappedCommand(process: Process): Promise<number> | undefined {
  const { args, user, group } = unwrapCommand(process.args) ?? {};
  if (!args) return undefined;
  if (user === undefined) return startCommand(process, { args });
  const account = process.files.user.uid === 0 ? findUser(process, user, group) : undefined;
  if (!account) return undefined;
  const env = new Map(process.env);
  if (posix.basename(process.args[0]) !== "setpriv") env.set("HOME", account.home);
  return startCommand(process, { args, env, files: process.files.fork(account) });
}
