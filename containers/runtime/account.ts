/** The user account of a container's programs. */
import type { ContainerConfig } from "../container.js";
import type { ProcessFiles, ProcessUser } from "../files/files.js";
import { groupsWith, usersOf } from "../shell/users.js";

interface ProcessAccount {
  readonly user: ProcessUser;
  readonly home: string;
}

/**
 * Resolves the container's user, groups and home directory from its account files. `own` is the image's default user.
 * Source: containerd pkg/oci WithUser, WithAdditionalGIDs.
 */
export function accountOf(
  { uid, gid, groups = [] }: Pick<ContainerConfig, "uid" | "gid" | "groups">,
  own: number,
  files: ProcessFiles,
): ProcessAccount {
  const number = uid ?? own;
  const [name = "", , , main = "0", , home = "/"] = usersOf(files).find(({ id }) => id === number)?.fields ?? [];
  const first = gid ?? Number(main);
  const further = name === "" ? [] : groupsWith(files, name);
  // Linux sorts supplementary groups
  const all = [...new Set([first, ...further, ...groups])].sort((a, b) => a - b);
  return { user: { uid: number, gid: first, groups: all }, home };
}
