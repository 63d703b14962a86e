/** With real images, mockube is root of Podman's user namespace. The user's own programs must not run as that root. */
export interface UserIds {
  readonly uid: number;
  readonly gid: number;
}

/**
 * Returns the user's IDs outside Podman's namespace, or undefined if a cluster with these options does not run inside
 * it.
 */
export function findOuterIds({ realImages }: { readonly realImages?: readonly string[] }): UserIds | undefined {
  const { _CONTAINERS_ROOTLESS_UID: uid, _CONTAINERS_ROOTLESS_GID: gid } = process.env;
  return realImages?.length && Number(uid) > 0 ? { uid: Number(uid), gid: Number(gid) } : undefined;
}

/** Runs a command in a nested user namespace, where it has these IDs. */
export const withIds = (argv: readonly string[], ids: UserIds | undefined): readonly string[] =>
  ids ? ["unshare", `--map-user=${ids.uid}`, `--map-group=${ids.gid}`, "--", ...argv] : argv;
