/** The non-interactive account commands of shadow-utils, such as `useradd`. */

import { lookUpId, readGroups, readUsers } from "../../files/users.js";
import type { Process, Program } from "../../kernel/program.js";
import { CommandError, type CommandOptions, readOptions, UsageError } from "../../lib/command-line/options.js";
import {
  addGroup,
  addToGroup,
  addUser,
  allocateId,
  changeLines,
  makeHome,
  PASSWD_FIELD,
  removeFromGroups,
  removeLine,
  removeUser,
} from "./accounts.js";

/** The ID of the group `users`. */
const USERS_GID = 100;
const ETC = { passwd: "/etc/passwd", group: "/etc/group" } as const;

/** Returns `name`. Throws if it is missing, or if the user is not root and so cannot change the file at `path`. */
function checkNameAndPrivilege(process: Process, name: string | undefined, path: string): string {
  if (name === undefined) throw new UsageError("missing operand");
  if (process.files.user.uid !== 0)
    throw new CommandError(`Permission denied.\n${process.args[0]}: cannot lock ${path}; try again later.`);
  return name;
}

const requireGroupId = (process: Process, word: string): number => {
  const id = lookUpId(readGroups(process.files), word);
  if (id === undefined) throw new CommandError(`group '${word}' does not exist`);
  return id;
};

/** Returns the groups that `-G` lists. Throws if one does not exist. */
function readExtraGroups(process: Process, options: CommandOptions): readonly string[] {
  const extraGroups = (options.value("G") ?? "").split(",").filter(Boolean);
  for (const group of extraGroups) requireGroupId(process, group);
  return extraGroups;
}

/** Returns the UID that `-u` requests, or else a free one. */
function chooseUid({ files }: Process, options: CommandOptions, createsUserGroup: boolean): number {
  const users = readUsers(files);
  const requestedUid = options.value("u");
  if (requestedUid === undefined) {
    // The user's own group gets the same ID, so no group may have it either.
    const accounts = createsUserGroup ? [users, readGroups(files)] : [users];
    return allocateId(accounts, { kind: "uid", isSystem: options.has("r"), prefersHighestId: true });
  }
  if (users.some(({ id }) => String(id) === requestedUid) && !options.has("o"))
    throw new CommandError(`UID ${requestedUid} is not unique`);
  return Number(requestedUid);
}

export const useradd: Program = (process) => {
  const options = readOptions(
    process.args,
    "c,comment: d,home-dir: s,shell: g,gid: G,groups: u,uid: p,password: k,skel: K,key: e,expiredate: f,inactive: r,system m,create-home M,no-create-home \
N,no-user-group U,user-group o,non-unique l,no-log-init",
  );
  const name = checkNameAndPrivilege(process, options.operands[0], ETC.passwd);
  const users = readUsers(process.files);
  const groups = readGroups(process.files);
  if (users.some((account) => account.name === name)) throw new CommandError(`user '${name}' already exists`);
  const createsUserGroup = !options.has("g") && !options.has("N");
  if (createsUserGroup && groups.some((account) => account.name === name))
    throw new CommandError(`group ${name} exists - if you want to add this user to that group, use -g.`);

  const uid = chooseUid(process, options, createsUserGroup);
  const extraGroups = readExtraGroups(process, options);
  const defaultGid = options.has("N") ? USERS_GID : uid;
  const gid = options.has("g") ? requireGroupId(process, options.value("g") ?? "") : defaultGid;
  const home = options.value("d") ?? `/home/${name}`;
  const user = { name, uid, gid, comment: options.value("c") ?? "", home, shell: options.value("s") ?? "/bin/sh" };

  addUser(process, user);
  if (createsUserGroup) addGroup(process, name, gid);
  for (const group of extraGroups) addToGroup(process, name, group);
  if (options.has("m")) makeHome(process, user, 0o755);
  return 0;
};

export const groupadd: Program = (process) => {
  const options = readOptions(process.args, "g,gid: K,key: p,password: r,system f,force o,non-unique");
  const name = checkNameAndPrivilege(process, options.operands[0], ETC.group);
  const groups = readGroups(process.files);
  if (groups.some((account) => account.name === name)) {
    if (options.has("f")) return 0;
    throw new CommandError(`group '${name}' already exists`);
  }

  const requestedGid = options.value("g");
  if (requestedGid !== undefined && groups.some(({ id }) => String(id) === requestedGid) && !options.has("o"))
    throw new CommandError(`GID '${requestedGid}' already exists`);
  const gid =
    requestedGid === undefined
      ? allocateId([groups], { kind: "gid", isSystem: options.has("r"), prefersHighestId: true })
      : Number(requestedGid);
  addGroup(process, name, gid);
  return 0;
};

export const usermod: Program = (process) => {
  const options = readOptions(process.args, "a,append G,groups: u,uid: g,gid: c,comment: d,home: s,shell:");
  const name = checkNameAndPrivilege(process, options.operands[0], ETC.passwd);
  const user = readUsers(process.files).find((account) => account.name === name);
  if (!user) throw new CommandError(`user '${name}' does not exist`);
  const requestedGroups = readExtraGroups(process, options);

  const fields = [...user.fields];
  // These options set consecutive fields of /etc/passwd: UID, GID, comment, home and shell.
  for (const [i, letter] of ["u", "g", "c", "d", "s"].entries()) {
    const value = options.value(letter);
    if (value !== undefined)
      fields[PASSWD_FIELD.uid + i] = letter === "g" ? String(requireGroupId(process, value)) : value;
  }
  changeLines(process, ETC.passwd, (line) => (line.startsWith(`${name}:`) ? fields.join(":") : line));

  if (options.has("G") && !options.has("a")) removeFromGroups(process, name);
  for (const group of requestedGroups) addToGroup(process, name, group);
  return 0;
};

export const userdel: Program = async (process) => {
  const options = readOptions(process.args, "r,remove f,force");
  const name = checkNameAndPrivilege(process, options.operands[0], ETC.passwd);
  const user = readUsers(process.files).find((account) => account.name === name);
  if (!user) throw new CommandError(`user '${name}' does not exist`);
  await removeUser(process, user, options.has("r"));

  // Remove the group with the user's name, unless it is another user's primary group.
  const group = readGroups(process.files).find((account) => account.name === name);
  if (group && !readUsers(process.files).some(({ fields }) => Number(fields[PASSWD_FIELD.gid]) === group.id))
    removeLine(process, ETC.group, name);
  return 0;
};

export const groupdel: Program = (process) => {
  const options = readOptions(process.args, "f,force");
  const name = checkNameAndPrivilege(process, options.operands[0], ETC.group);
  const id = requireGroupId(process, name);
  const user = readUsers(process.files).find(({ fields }) => Number(fields[PASSWD_FIELD.gid]) === id);
  if (user) throw new CommandError(`cannot remove the primary group of user '${user.name}'`);
  removeLine(process, ETC.group, name);
  return 0;
};
