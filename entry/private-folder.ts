/** Checks that no other user can change a folder or replace it. */
import { lstatSync, mkdirSync, realpathSync, type Stats } from "node:fs";
import path from "node:path";

const WRITABLE_BY_OTHERS = 0o022;
/** In a folder with this bit, such as /tmp, only an entry's owner can rename or remove it. */
const STICKY = 0o1000;

/** Whether only this user, and root, can change a file or folder. */
export const isPrivate = ({ uid, mode }: Stats): boolean => uid === process.geteuid?.() && !(mode & WRITABLE_BY_OTHERS);

/** Whether other users are unable to replace this user's entries in a folder. */
const protectsEntries = ({ uid, mode }: Stats): boolean =>
  (uid === 0 || uid === process.geteuid?.()) && (!(mode & WRITABLE_BY_OTHERS) || Boolean(mode & STICKY));

function protectsPath(folder: string): boolean {
  const stats = lstatSync(folder);
  const parent = path.dirname(folder);
  return stats.isDirectory() && protectsEntries(stats) && (parent === folder || protectsPath(parent));
}

/** Creates a missing folder inside a protected one. Returns its path without links. */
function ensureFolder(folder: string): string {
  const parent = realpathSync(path.dirname(folder));
  const target = path.join(parent, path.basename(folder));
  if (!lstatSync(target, { throwIfNoEntry: false }) && protectsPath(parent))
    mkdirSync(target, { recursive: true, mode: 0o700 });
  return realpathSync(target);
}

/**
 * Returns the path of `folder` without links, or undefined if another user could change the folder or one above it.
 * Use only the returned path: a link on the way to the folder can change after the check. With `create`, the folder and
 * its parent are created, but nothing above them, such as a missing home folder. Throws if the folder is missing.
 */
export function resolvePrivateFolder(folder: string, { create = false } = {}): string | undefined {
  const real = create
    ? ensureFolder(path.join(ensureFolder(path.dirname(folder)), path.basename(folder)))
    : realpathSync(folder);
  return protectsPath(real) && isPrivate(lstatSync(real)) ? real : undefined;
}
