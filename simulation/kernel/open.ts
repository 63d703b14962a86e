/** Opens paths as descriptors: regular files, and paths such as `/dev/stdout`. */
import { posix } from "node:path";
import { unlessThrows } from "../../api/machinery/unless-throws.js";
import type { ByteSink } from "../../containers/contract/index.js";
import { SystemError } from "../errors.js";
import type { Handle, Opening } from "../files/files.js";
import type { Process } from "./program.js";
import { type ByteSource, DEV_NULL, type Descriptor, noop, refCounted } from "./streams/descriptor.js";
import { isFifoIdle, openFifo } from "./streams/fifo.js";
import type { OpenedFile } from "./streams/locks.js";

export type Opener = Pick<Process, "files" | "random" | "descriptors" | "machine" | "trace">;

const CHUNK_BYTES = 65_536;

/** Wraps an open file in a descriptor. */
function createFileDescriptor(handle: Handle, path: string, flags: Opening): Descriptor {
  let pushedBack: Uint8Array | undefined;
  const source: ByteSource = {
    read(done) {
      const bytes = pushedBack ?? handle.read(CHUNK_BYTES);
      pushedBack = undefined;
      done(bytes.length > 0 ? bytes : undefined);
      return noop;
    },
    unread(bytes) {
      if (bytes.length === 0) return;
      pushedBack = pushedBack ? Buffer.concat([bytes, pushedBack]) : bytes;
    },
  };
  const sink: ByteSink = {
    write(bytes, done) {
      // Reading has run ahead of the position at which the write belongs.
      if (pushedBack) handle.seek(handle.position - pushedBack.length);
      pushedBack = undefined;
      handle.write(bytes);
      done(true);
      return noop;
    },
  };
  const file: OpenedFile = { path, stat: () => handle.stat() };
  const { retain, release } = refCounted(() => {
    file.closed?.();
    handle.close();
  });
  return {
    source,
    sink,
    file,
    origin: { kind: "path", path, flags, position: () => handle.position - (pushedBack?.length ?? 0) },
    retain() {
      // Detach the file from the process that opened it, because a child that inherits the descriptor may outlive it.
      handle.keep();
      retain();
    },
    release,
  };
}

/** Creates an endless stream, such as `/dev/zero` or `/dev/urandom`. */
const endlessStream = (path: string, generate: (length: number) => Uint8Array): Descriptor => ({
  ...DEV_NULL,
  device: path,
  origin: { kind: "path", path, flags: {}, position: () => 0 },
  source: {
    read(done) {
      done(generate(CHUNK_BYTES));
      return noop;
    },
    unread: noop,
  },
});

const DEVICES: Readonly<Record<string, (process: Opener) => Descriptor>> = {
  "/dev/null": () => DEV_NULL,
  "/dev/zero": () => endlessStream("/dev/zero", (length) => new Uint8Array(length)),
  "/dev/urandom": ({ random }) => endlessStream("/dev/urandom", (length) => random.bytes(length)),
  "/dev/random": ({ random }) => endlessStream("/dev/random", (length) => random.bytes(length)),
};
/** Each path's index is its file descriptor. */
const STANDARD_STREAM_PATHS = ["/dev/stdin", "/dev/stdout", "/dev/stderr"];
/** The maximum number of symlinks to follow, as on Linux. */
const MAX_LINKS = 40;

/** The descriptor that a path such as `/dev/stdout` refers to. */
function descriptorAt(process: Opener, path: string): Descriptor | undefined {
  if (Object.hasOwn(DEVICES, path)) return DEVICES[path](process);
  if (path === "/dev/tty") {
    const terminal = [...process.descriptors.values()].find((descriptor) => descriptor.terminal);
    if (!terminal) throw new SystemError("ENOENT");
    return terminal;
  }

  // Matches /dev/fd/N, /proc/self/fd/N and /proc/PID/fd/N.
  const [, pid, fdText] = /^\/(?:dev|proc\/(self|\d+))\/fd\/(\d+)$/.exec(path) ?? [];
  const fd = fdText === undefined ? STANDARD_STREAM_PATHS.indexOf(path) : Number(fdText);
  if (fd < 0) return undefined;
  const isOwnProcess = pid === undefined || pid === "self";
  const stream = isOwnProcess ? process.descriptors.get(fd) : process.machine.descriptor(Number(pid), fd);
  if (!stream) throw new SystemError("ENOENT");
  return stream;
}

const isSymlink = ({ files }: Opener, path: string): boolean =>
  unlessThrows(() => files.lstat(path).kind === "link") ?? false;

/** Follows symlinks until a path names a device or an open descriptor. Returns undefined for other files. */
function resolveSpecialDescriptor(process: Opener, path: string): Descriptor | undefined {
  const { files } = process;
  let currentPath = path.startsWith("/") ? path : `${files.folder}/${path}`;
  for (let links = 0; links < MAX_LINKS; links++) {
    const stream = descriptorAt(process, currentPath.replace(/\/+/g, "/"));
    if (stream) return stream;
    if (!isSymlink(process, currentPath)) return undefined;

    const target = files.readLink(currentPath);
    const parentFolder = currentPath.slice(0, currentPath.lastIndexOf("/"));
    currentPath = target.startsWith("/") ? target : `${parentFolder}/${target}`;
  }
  return undefined;
}

/** Opens a path for a process. Throws SystemError. */
export function open(process: Opener, path: string, flags: Opening, position = 0): Descriptor {
  const stream = resolveSpecialDescriptor(process, path);
  if (stream) return stream;

  const kind = process.files.kind(path);
  const absolutePath = posix.resolve(process.files.folder, path);
  if (flags.read && !flags.write && kind === "directory") throw new SystemError("EISDIR");
  const pipe = kind === "file" ? process.files.stat(path).pipe : undefined;
  if (pipe) {
    if (!process.files.may(path, flags.write ? "write" : "read")) throw new SystemError("EACCES");
    if (!flags.write && isFifoIdle(pipe)) process.trace?.onIdlePipeOpened(path);
    return openFifo(pipe, absolutePath, flags);
  }
  const handle = process.files.open(path, flags);
  handle.seek(position);
  return createFileDescriptor(handle, absolutePath, flags);
}
