/** The user account of a container's programs. */
import type { ContainerConfig } from "../../containers/contract/index.js";
import type { ProcessFiles } from "../files/files.js";
import type { ProcessUser } from "../files/node.js";
import { findMemberGroups, readUsers } from "../files/users.js";

/**
 * Resolves the container's user, groups and home directory from its account files. `imageUid` is the image's default
 * user. Source: containerd pkg/oci WithUser, WithAdditionalGIDs.
 */
export function resolveAccount(
  { uid, gid, groups = [] }: Pick<ContainerConfig, "uid" | "gid" | "groups">,
  imageUid: number,
  files: ProcessFiles,
): { readonly user: ProcessUser; readonly home: string } {
  const userId = uid ?? imageUid;
  const passwdFields = readUsers(files).find(({ id }) => id === userId)?.fields ?? [];
  const [name = "", _password, _uid, passwdGid = "0", _comment, home = "/"] = passwdFields;
  const primaryGid = gid ?? Number(passwdGid);
  const memberGroups = name === "" ? [] : findMemberGroups(files, name);
  // Linux keeps supplementary groups sorted.
  const allGroups = [...new Set([primaryGid, ...memberGroups, ...groups])].sort((a, b) => a - b);
  return { user: { uid: userId, gid: primaryGid, groups: allGroups }, home };
}
