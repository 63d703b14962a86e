/** Makes a database server's account the owner of its data directory, as the entry points of database images do. */
import { posix } from "node:path";
import type { ProcessFiles } from "../../files/files.js";
import { readUsers } from "../../files/users.js";
import { makeFolders } from "../../lib/io/write.js";

function changeOwnerRecursively(files: ProcessFiles, path: string, uid: number): void {
  const stat = files.lstat(path);
  if (stat.kind === "link" || !files.may(path, "write")) return;
  if (stat.uid !== uid) files.setOwner(path, uid, stat.gid);
  if (stat.kind !== "directory") return;
  for (const name of files.names(path)) changeOwnerRecursively(files, `${path}/${name}`, uid);
}

/**
 * Simulates the `chown` and `gosu` steps of an entry point that runs as root. The account becomes the owner of the data
 * directory, and of all files that the process creates afterwards. Unlike with the real `gosu`, the process keeps
 * root's permissions.
 */
export function assignDataOwner(files: ProcessFiles, folder: string, accountName: string): void {
  const account = readUsers(files).find(({ name }) => name === accountName);
  if (files.user.uid !== 0 || !account) return;
  makeFolders(files, posix.dirname(folder));
  // Without the capability, some real entry points fail and others skip this step, depending on the image's version.
  if (files.kind(folder) && !files.lacksChownCapability) changeOwnerRecursively(files, files.real(folder), account.id);
  const [_name, _password, _uid, gid] = account.fields;
  files.newFileOwner = { uid: account.id, gid: Number(gid) };
}

/** Whether the real server may read or execute a file. `gosu` leaves it only its account's group, and so not the pod's `fsGroup`. */
export function mayServerAccess(files: ProcessFiles, path: string, access: "read" | "execute"): boolean {
  if (!files.newFileOwner) return files.may(path, access);
  const { uid, gid, mode } = files.stat(path);
  const bits = mode & (access === "read" ? 0o444 : 0o111);
  if (uid === files.newFileOwner.uid) return (bits & 0o700) !== 0;
  // In the Debian image of PostgreSQL, the account is also in the group ssl-cert, whose ID varies.
  const mayBeMember = gid === files.newFileOwner.gid || (gid > 100 && gid < 110);
  return (bits & (mayBeMember ? 0o077 : 0o007)) !== 0;
}
