/**
 * The name lock is a second lock on a database file. SQLite's POSIX lock ends when any code in the process closes any
 * descriptor of the file, as `fs.cpSync` does (sqlite.org/howtocorrupt.html, 2.2). It is a socket name, or a
 * lock file in /tmp, and the operating system releases it with the process, so it is never stale. Processes in other
 * network namespaces do not see it, and rely on SQLite's lock.
 */
import { randomUUID } from "node:crypto";
import { closeSync, constants, openSync } from "node:fs";
import { createServer } from "node:net";
import { fileIdentity, lockedError } from "./file.js";

export type ReleaseLock = () => void;

/** A no-op, used when the file is missing or a sandbox forbids the lock. */
const NO_LOCK: ReleaseLock = () => {};
/**
 * Abstract socket names are padded to this length, the size of `sun_path`. Only some Node versions pad names
 * themselves, so different versions would otherwise bind different addresses.
 */
const ABSTRACT_NAME_BYTES = 108;
/** On macOS and the BSDs, this flag makes open(2) take a lock like flock(2). Node has no constant for it. */
const O_EXLOCK = 0x20;

/** Takes the name lock without opening the file. Throws StorageError: locked. */
export function acquireNameLock(file: string): ReleaseLock {
  const identity = fileIdentity(file);
  if (identity === undefined) return NO_LOCK;
  const release = tryLockName(`mockube-store-${identity.replace(":", "-")}`);
  if (!release) throw lockedError(file);
  return release;
}

/** Locks a name against the other processes of this machine. Returns undefined if one of them holds it. */
export const tryLockName = (name: string): ReleaseLock | undefined =>
  /darwin|bsd/.test(process.platform) ? lockFile(name) : lockSocket(name);

/** Locks by binding a socket name. Returns undefined if the name is taken. */
function lockSocket(name: string): ReleaseLock | undefined {
  const release = bind(name);
  if (release) return release;
  // Either the name is taken, or binding is forbidden here. Node reports the error code only asynchronously, so tell
  // the cases apart by binding a random name.
  const releaseUnused = bind(`mockube-${randomUUID()}`);
  releaseUnused?.();
  return releaseUnused ? undefined : NO_LOCK;
}

/** Binds an abstract socket on Linux, or a named pipe on Windows. Neither has a file. */
function bind(name: string): ReleaseLock | undefined {
  const path = process.platform === "win32" ? `\\\\.\\pipe\\${name}` : `\0${name}`.padEnd(ABSTRACT_NAME_BYTES, "\0");
  const server = createServer((socket) => socket.destroy()).on("error", () => {});
  // Without `exclusive`, node:cluster workers would share the handle.
  server.listen({ path, exclusive: true }).unref();
  return server.listening ? () => void server.close() : undefined;
}

/** Locks a file in /tmp. The file is never deleted, or two processes could end up locking different files. */
function lockFile(name: string): ReleaseLock | undefined {
  const { O_CREAT, O_NOFOLLOW, O_NONBLOCK } = constants;
  try {
    // Use /tmp instead of TMPDIR, which can differ between processes.
    const descriptor = openSync(`/tmp/${name}.lock`, O_CREAT | O_EXLOCK | O_NOFOLLOW | O_NONBLOCK, 0o600);
    return () => closeSync(descriptor);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === "EAGAIN" ? undefined : NO_LOCK;
  }
}
