/** Chooses the user and groups of a real container. Sources: the OCI image specification, config.md; PodSecurityContext. Pure. */

import type { ContainerConfig } from "../../containers/contract/index.js";
import { UserError } from "../../host/user-error.js";
import type { ContainerUser } from "../../kubelet/pod/real-runtime.js";

/** The image's USER, /etc/passwd and /etc/group. */
interface ImageAccounts {
  readonly user: string;
  readonly passwd: string;
  readonly group: string;
}

/** Both files have the name first and the ID third. The fourth field is a user's group, or a group's members. */
const parseEntries = (text: string) =>
  text
    .split("\n")
    .map((line) => line.trim().split(":"))
    .filter(([, , id = ""]) => /^\d+$/.test(id))
    .map(([name, , id, fourth = "", , home = ""]) => ({ name, id: Number(id), fourth, home }));

/** As with runc, the home of a user without an account is the root folder. */
export const findHome = (passwd: string, uid: number): string =>
  parseEntries(passwd).find(({ id }) => id === uid)?.home ?? "/";

function findId(entries: ReturnType<typeof parseEntries>, nameOrId: string, file: string): number {
  const id = /^\d+$/.test(nameOrId) ? Number(nameOrId) : entries.find(({ name }) => name === nameOrId)?.id;
  if (id === undefined) throw new UserError(`the image's USER names ${nameOrId}, which is not in its ${file}`);
  return id;
}

export function resolveUser(
  image: ImageAccounts,
  requested: Pick<ContainerConfig, "uid" | "gid" | "groups">,
  supplementalGroupsPolicy = "Merge",
): ContainerUser {
  const [users, groups] = [parseEntries(image.passwd), parseEntries(image.group)];
  // The kubelet passes only the user of the image's USER on, so its group has no effect. Source: kubernetes#93666.
  const [userName] = String(requested.uid ?? image.user).split(":");
  const uid = findId(users, userName || "0", "/etc/passwd");
  const account = users.find(({ name }) => name === userName) ?? users.find(({ id }) => id === uid);
  const gid = requested.gid ?? findId(groups, account?.fourth || "0", "/etc/group");
  const memberships = groups.filter(({ fourth }) => account && fourth.split(",").includes(account.name));
  const imageGroups = supplementalGroupsPolicy === "Strict" ? [] : memberships.map(({ id }) => id);
  return { uid, gid, additionalGids: [...new Set([gid, ...imageGroups, ...(requested.groups ?? [])])] };
}
