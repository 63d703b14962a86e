import { findMemberGroups, isGnu, lookUpName, readGroups, readUsers } from "../../files/users.js";
import type { Process } from "../../kernel/program.js";
import { printingProgram } from "../../lib/command-line/complain.js";
import { CommandError, readOptions, UsageError } from "../../lib/command-line/options.js";
import { PASSWD_FIELD } from "./accounts.js";

/** A user's ID and group IDs. The primary group comes first. */
interface UserGroups {
  readonly uid: number;
  readonly groups: readonly number[];
}

type NamedIds = ReturnType<typeof readUsers>;

const sortIds = (ids: readonly number[]): number[] => [...ids].sort((a, b) => a - b);

/** Returns the IDs of the process itself. Its supplementary groups are sorted. */
function currentIdentity({ files: { user } }: Process): UserGroups {
  return { uid: user.uid, groups: [...new Set([user.gid, ...sortIds(user.groups)])] };
}

/** Looks up a user by name or ID. The supplementary groups keep the order of /etc/group. */
function lookUpIdentity({ files }: Process, users: NamedIds, userName: string): UserGroups {
  const user = users.find(({ name }) => name === userName) ?? users.find((account) => String(account.id) === userName);
  if (!user) throw new CommandError(`unknown user ${userName}`);
  const primaryGid = Number(user.fields[PASSWD_FIELD.gid]);
  return { uid: user.id, groups: [...new Set([primaryGid, ...findMemberGroups(files, user.name)])] };
}

/** Formats an ID as `0(root)`, or as only the number if it has no name. */
function formatIdAndName(accounts: NamedIds, accountId: number): string {
  const name = lookUpName(accounts, accountId);
  return name === undefined ? String(accountId) : `${accountId}(${name})`;
}

function formatIdentity(process: Process, args: readonly string[]): string {
  const options = readOptions(args, "u,user g,group G,groups n,name r,real");
  const { files } = process;
  process.trace?.onUserRead();
  const users = readUsers(files);
  const groups = readGroups(files);

  const [userName] = options.operands;
  const isCurrentUser = userName === undefined;
  const identity = isCurrentUser ? currentIdentity(process) : lookUpIdentity(process, users, userName);
  const [primaryGid] = identity.groups;
  // For the current user, busybox sorts all groups by ID instead of listing the primary group first.
  const displayedGroups = isCurrentUser && !isGnu(files) ? sortIds(identity.groups) : identity.groups;

  const selectors = ["u", "g", "G"].filter(options.has);
  if (selectors.length > 1 || (options.has("n") && selectors.length === 0))
    throw new UsageError("cannot print only names or real IDs in default format");

  const formatNameOrId = (accounts: NamedIds, accountId: number): string | number =>
    options.has("n") ? (lookUpName(accounts, accountId) ?? accountId) : accountId;
  if (options.has("u")) return `${formatNameOrId(users, identity.uid)}\n`;
  if (options.has("g")) return `${formatNameOrId(groups, primaryGid)}\n`;
  if (options.has("G")) return `${identity.groups.map((group) => formatNameOrId(groups, group)).join(" ")}\n`;

  const groupList = displayedGroups.map((group) => formatIdAndName(groups, group)).join(",");
  return `uid=${formatIdAndName(users, identity.uid)} gid=${formatIdAndName(groups, primaryGid)} groups=${groupList}\n`;
}

export const id = printingProgram((process) => formatIdentity(process, process.args));
export const groups = printingProgram((process) =>
  formatIdentity(process, ["groups", "-Gn", ...process.args.slice(1)]),
);

export const whoami = printingProgram((process) => {
  const { uid } = process.files.user;
  process.trace?.onUserRead();
  const name = lookUpName(readUsers(process.files), uid);
  if (name === undefined) throw new CommandError(`unknown uid ${uid}`);
  return `${name}\n`;
});
