/** Commands that change /etc/passwd and /etc/group. */

import { tryCall } from "../../errors.js";
import { lookUpId, readGroups, readUsers } from "../../files/users.js";
import type { Process, Program } from "../../kernel/program.js";
import { CommandError, type CommandOptions, readOptions, UsageError } from "../../lib/command-line/options.js";

const PASSWD = "/etc/passwd";
const GROUP = "/etc/group";
/** The indexes of fields in a line of /etc/passwd. */
export const PASSWD_FIELD = { uid: 2, gid: 3, home: 5, shell: 6 };
const MAX_ID = 60_000;
/** The ID range of system accounts. Regular accounts start above it. */
const SYSTEM_ID_RANGE = [100, 999] as const;

type AccountList = ReturnType<typeof readUsers>;

const readFileLines = ({ files }: Process, path: string): string[] =>
  Buffer.from(files.read(path)).toString().split("\n").filter(Boolean);
const writeFileLines = ({ files }: Process, path: string, lines: readonly string[]): void =>
  files.write(path, lines.map((line) => `${line}\n`).join(""));

export const changeLines = (process: Process, path: string, change: (line: string) => string): void =>
  writeFileLines(process, path, readFileLines(process, path).map(change));

/** Returns the operands: a name, and perhaps a group. Throws without them, or if the user is not root. */
function checkOperands({ files }: Process, { operands }: CommandOptions): readonly [string, string?] {
  if (files.user.uid !== 0) throw new CommandError("permission denied (are you root?)");
  if (operands.length === 0) throw new UsageError("missing operand");
  return [operands[0], operands[1]];
}

function assertNameUnused(list: AccountList, kind: string, name: string): void {
  if (list.some((account) => account.name === name)) throw new CommandError(`${kind} '${name}' in use`);
}

interface IdRequest {
  readonly kind: "uid" | "gid";
  /** The ID from the command line, if there is one. */
  readonly requestedId?: string;
  readonly isSystem: boolean;
  /** Gives a system account the highest free ID instead of the lowest, as Debian does. */
  readonly prefersHighestId?: boolean;
}

/** Returns the requested ID, or the first free one. */
export function allocateId(
  lists: readonly AccountList[],
  { kind, requestedId, isSystem, prefersHighestId = false }: IdRequest,
): number {
  const isTaken = (id: number): boolean => lists.some((list) => list.some((account) => account.id === id));
  if (requestedId !== undefined) {
    const id = Number(requestedId);
    if (!/^\d+$/.test(requestedId)) throw new CommandError(`invalid number '${requestedId}'`);
    if (id > MAX_ID) throw new CommandError(`number ${requestedId} is not in 0..${MAX_ID} range`);
    if (isTaken(id)) throw new CommandError(`${kind} '${requestedId}' in use`);
    return id;
  }
  const [first, last] = isSystem ? SYSTEM_ID_RANGE : [SYSTEM_ID_RANGE[1] + 1, MAX_ID];
  for (let i = 0; i <= last - first; i++) {
    const id = prefersHighestId && isSystem ? last - i : first + i;
    if (!isTaken(id)) return id;
  }
  throw new CommandError(`no ${kind}s left`);
}

/** Changes the members of `group`, or of all groups if it is undefined. */
function changeMembers(process: Process, group: string | undefined, change: (members: string[]) => string[]): void {
  changeLines(process, GROUP, (line) => {
    const [name, password, id, members = ""] = line.split(":");
    if (group !== undefined && name !== group) return line;
    return [name, password, id, change(members.split(",").filter(Boolean)).join(",")].join(":");
  });
}

export function addToGroup(process: Process, user: string, group: string): void {
  if (!readUsers(process.files).some(({ name }) => name === user)) throw new CommandError(`unknown user ${user}`);
  if (!readGroups(process.files).some(({ name }) => name === group)) throw new CommandError(`unknown group ${group}`);
  changeMembers(process, group, (members) => (members.includes(user) ? members : [...members, user]));
}

export function addGroup(process: Process, name: string, id: number): void {
  writeFileLines(process, GROUP, [...readFileLines(process, GROUP), `${name}:x:${id}:`]);
}

interface NewUser {
  readonly name: string;
  readonly uid: number;
  readonly gid: number;
  readonly comment: string;
  readonly home: string;
  readonly shell: string;
}

export function addUser(process: Process, { name, uid, gid, comment, home, shell }: NewUser): void {
  writeFileLines(process, PASSWD, [
    ...readFileLines(process, PASSWD),
    [name, "x", uid, gid, comment, home, shell].join(":"),
  ]);
}

export function makeHome({ files }: Process, { home, uid, gid }: NewUser, mode: number): void {
  if (files.kind(home) === undefined) tryCall(() => files.makeFolder(home));
  if (files.kind(home) !== "directory") throw new CommandError(`${home}: No such file or directory`);
  files.setOwner(home, uid, gid);
  files.setMode(home, mode);
}

function defaultLoginShell({ env, files }: Process, isSystem: boolean): string {
  if (isSystem) return "/bin/false";
  const readRootShell = (): string | undefined =>
    readUsers(files).find(({ id }) => id === 0)?.fields[PASSWD_FIELD.shell];
  return env.get("SHELL") || readRootShell() || "/bin/sh";
}

/** Chooses a new user's IDs, and checks that the name is free. */
function allocateUserIds(
  { files }: Process,
  name: string,
  groupName: string | undefined,
  request: IdRequest,
): Pick<NewUser, "uid" | "gid"> {
  const gid = groupName === undefined ? undefined : lookUpId(readGroups(files), groupName);
  if (groupName !== undefined && gid === undefined) throw new CommandError(`unknown group ${groupName}`);
  assertNameUnused(readUsers(files), "user", name);
  if (gid !== undefined) return { uid: allocateId([readUsers(files)], request), gid };

  // A user without a given group gets a new group with the same ID, so the ID must be free in both files.
  const uid = allocateId([readUsers(files), readGroups(files)], request);
  assertNameUnused(readGroups(files), "group", name);
  return { uid, gid: uid };
}

export const adduser: Program = (process) => {
  const options = readOptions(
    process.args,
    "h,home: g,gecos: s,shell: G,ingroup: D,disabled-password,empty-password S,system H,no-create-home u,uid: k,skel: --disabled-login",
  );
  const [name, group] = checkOperands(process, options);
  if (group !== undefined) {
    addToGroup(process, name, group);
    return 0;
  }

  const isSystem = options.has("S");
  const groupName = options.value("G") ?? (isSystem ? "nogroup" : undefined);
  const { uid, gid } = allocateUserIds(process, name, groupName, {
    kind: "uid",
    requestedId: options.value("u"),
    isSystem,
  });
  const user = {
    name,
    uid,
    gid,
    comment: options.value("g") ?? "Linux User,,,",
    home: options.value("h") ?? `/home/${name}`,
    shell: options.value("s") ?? defaultLoginShell(process, isSystem),
  };

  addUser(process, user);
  if (groupName === undefined) addGroup(process, name, uid);
  else addToGroup(process, name, groupName);
  if (!options.has("H")) makeHome(process, user, 0o2755);
  return 0;
};

export const addgroup: Program = (process) => {
  const options = readOptions(process.args, "g,gid: S,system");
  const [name, group] = checkOperands(process, options);
  if (group !== undefined) addToGroup(process, name, group);
  else {
    const groups = readGroups(process.files);
    assertNameUnused(groups, "group", name);
    const gid = allocateId([groups], { kind: "gid", requestedId: options.value("g"), isSystem: options.has("S") });
    addGroup(process, name, gid);
  }
  return 0;
};

/** Removes a user from `group`, or from all groups if it is omitted. */
export const removeFromGroups = (process: Process, user: string, group?: string): void =>
  changeMembers(process, group, (members) => members.filter((member) => member !== user));

export const removeLine = (process: Process, path: string, name: string): void =>
  writeFileLines(
    process,
    path,
    readFileLines(process, path).filter((line) => !line.startsWith(`${name}:`)),
  );

function removeGroup(process: Process, name: string): void {
  const group = readGroups(process.files).find((account) => account.name === name);
  if (!group) throw new CommandError(`unknown group ${name}`);
  const user = readUsers(process.files).find(({ fields }) => Number(fields[PASSWD_FIELD.gid]) === group.id);
  if (user) throw new CommandError(`'${user.name}' still has '${name}' as their primary group!`);
  removeLine(process, GROUP, name);
}

export const delgroup: Program = (process) => {
  const [name, group] = checkOperands(process, readOptions(process.args, ""));
  if (group === undefined) removeGroup(process, name);
  else removeFromGroups(process, name, group);
  return 0;
};

export async function removeUser(process: Process, user: AccountList[number], removesHome: boolean): Promise<void> {
  if (removesHome) await process.until(process.run({ args: ["rm", "-rf", user.fields[PASSWD_FIELD.home]] }).exited);
  removeLine(process, PASSWD, user.name);
  removeFromGroups(process, user.name);
}

export const deluser: Program = async (process) => {
  const options = readOptions(process.args, "--remove-home");
  const [name] = checkOperands(process, options);
  const { files } = process;
  const user = readUsers(files).find((account) => account.name === name);
  if (!user) throw new CommandError(`unknown user ${name}`);
  await removeUser(process, user, options.has("remove-home"));
  if (readGroups(files).some((account) => account.name === name)) removeGroup(process, name);
  return 0;
};
