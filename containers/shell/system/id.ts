import type { Process } from "../../program.js";
import { printingProgram } from "../complain.js";
import { CommandError, readOptions, UsageError } from "../options.js";
import { findMemberGroups, isGnu, lookUpName, readGroups, readUsers } from "../users.js";

/** A user with the numbers of their groups; the first is the primary one. */
interface UserGroups {
  readonly uid: number;
  readonly groups: readonly number[];
}

function show(process: Process, args: readonly string[]): string {
  const options = readOptions(args, "u,user g,group G,groups n,name r,real");
  const { files } = process;
  process.trace?.onUserRead();
  const [users, groups] = [readUsers(files), readGroups(files)];
  const [wanted] = options.rest;
  const other = users.find(({ name }) => name === wanted) ?? users.find((account) => String(account.id) === wanted);
  if (wanted !== undefined && !other) throw new CommandError(`unknown user ${wanted}`);
  const own = other ? Number(other.fields[3]) : files.user.gid;
  const further = other ? findMemberGroups(files, other.name) : files.user.groups;
  // the process's own groups are sorted; another user's keep the order of /etc/group
  const others = other ? further : [...further].sort((a, b) => a - b);
  const who: UserGroups = { uid: other?.id ?? files.user.uid, groups: [...new Set([own, ...others])] };
  // busybox does not list the primary group first
  const listed = other || isGnu(files) ? who.groups : [...who.groups].sort((a, b) => a - b);
  const isOne = ["u", "g", "G"].filter(options.has);
  if (isOne.length > 1 || (options.has("n") && isOne.length === 0))
    throw new UsageError("cannot print only names or real IDs in default format");
  const named = (list: typeof users, number: number): string => {
    const name = lookUpName(list, number);
    return options.has("n") ? (name ?? String(number)) : String(number);
  };
  const full = (list: typeof users, number: number): string =>
    `${number}${lookUpName(list, number) === undefined ? "" : `(${lookUpName(list, number)})`}`;
  const text = options.has("u")
    ? named(users, who.uid)
    : options.has("g")
      ? named(groups, own)
      : options.has("G")
        ? who.groups.map((group) => named(groups, group)).join(" ")
        : `uid=${full(users, who.uid)} gid=${full(groups, own)} groups=${listed.map((group) => full(groups, group)).join(",")}`;
  return `${text}\n`;
}

export const id = printingProgram((process) => show(process, process.args));
export const groups = printingProgram((process) => show(process, ["groups", "-Gn", ...process.args.slice(1)]));

export const whoami = printingProgram((process) => {
  const { uid } = process.files.user;
  process.trace?.onUserRead();
  const name = lookUpName(readUsers(process.files), uid);
  if (name === undefined) throw new CommandError(`unknown uid ${uid}`);
  return `${name}\n`;
});
