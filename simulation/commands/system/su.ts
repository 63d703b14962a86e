import type { ProcessUser } from "../../files/node.js";
import { findMemberGroups, isGnu, readUsers } from "../../files/users.js";
import { type Child, waitForChild } from "../../kernel/child.js";
import type { Process, Program } from "../../kernel/program.js";
import { CommandError, readOptions } from "../../lib/command-line/options.js";

interface Account extends ProcessUser {
  readonly name: string;
  readonly home: string;
  readonly shell: string;
}

/** Looks up a user and their groups. Returns undefined if the user is not in /etc/passwd. */
export function findAccount({ files }: Process, name: string): Account | undefined {
  const fields = readUsers(files).find((account) => account.name === name)?.fields;
  if (!fields) return undefined;
  const [_name, _password, uid, gid, _comment, home = "/", shell = ""] = fields;
  return {
    name,
    uid: Number(uid),
    gid: Number(gid),
    groups: findMemberGroups(files, name),
    home: home || "/",
    shell: shell || "/bin/sh",
  };
}

/** Starts a command as another user, in `folder` if that user may enter it. */
export function runAs(
  process: Process,
  account: Account,
  args: readonly string[],
  { env = process.env as ReadonlyMap<string, string>, folder = "" } = {},
): Child {
  const files = process.files.fork(account);
  if (files.kind(folder) === "directory" && files.may(folder, "execute")) files.enter(folder);
  return process.run({ args, files, env });
}

export const su: Program = async (process) => {
  const hasLoneDash = process.args.includes("-");
  const args = process.args.filter((arg) => arg !== "-");
  const options = readOptions(args, "c,command: s,shell: l,login m,p,preserve-environment");
  if (process.files.user.uid !== 0)
    throw new CommandError(isGnu(process.files) ? "Authentication failure" : "must be suid to work properly");

  const [name = "root", ...rest] = options.operands;
  const account = findAccount(process, name);
  if (!account)
    throw new CommandError(
      isGnu(process.files)
        ? `user ${name} does not exist or the user entry does not contain all the required fields`
        : `unknown user ${name}`,
    );

  const shell = options.value("s") ?? account.shell;
  const userEnv = { HOME: account.home, SHELL: shell, ...(account.uid === 0 ? {} : { USER: name, LOGNAME: name }) };
  const isLoginShell = hasLoneDash || options.has("l");
  const inheritedEnv = isLoginShell
    ? [...process.env].filter(([variable]) => variable === "TERM" || variable === "PATH")
    : [...process.env];
  const env = new Map([...inheritedEnv, ...(options.has("m") ? [] : Object.entries(userEnv))]);

  const command = options.value("c");
  const shellArgs = command === undefined ? [shell, ...rest] : [shell, "-c", command, ...rest];
  const child = runAs(process, account, shellArgs, { env, folder: isLoginShell ? account.home : "" });
  return waitForChild(process, child);
};
