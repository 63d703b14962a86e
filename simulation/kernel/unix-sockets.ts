/**
 * Unix sockets. A socket file stands for a port of the pod that is derived from its inode, so it works through links
 * and shared volumes, and refuses connections once its server is gone.
 */
import type { Duplex } from "node:stream";
import { SystemError } from "../errors.js";
import { connectProcess } from "./connect.js";
import { unixSocketPort } from "./network/virtual-network.js";
import type { Process } from "./program.js";

/** The lower numbers stand for TCP ports. */
const FIRST_FILE_PORT = unixSocketPort(2 ** 16);

export const socketFilePort = ({ files }: Process, path: string): number => FIRST_FILE_PORT + files.stat(path).inode;

/** Throws SystemError. */
export async function connectToSocketFile(process: Process, path: string): Promise<Duplex> {
  const { files } = process;
  const stat = files.stat(path);
  if (!stat.isSocket) throw new SystemError("ECONNREFUSED");
  // Only the mode counts, because a socket also works in a read-only mount.
  const { uid, gid, groups } = files.user;
  const nonOwnerBit = [gid, ...groups].includes(stat.gid) ? 0o020 : 0o002;
  if (uid !== 0 && (stat.mode & (uid === stat.uid ? 0o200 : nonOwnerBit)) === 0) throw new SystemError("EACCES");
  return connectProcess(process, "127.0.0.1", socketFilePort(process, path));
}
