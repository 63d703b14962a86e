/** The operators that `test`, `[` and `[[ … ]]` share. */

import { tryCall } from "../../errors.js";
import type { Stat } from "../../files/node.js";
import type { Process } from "../../kernel/program.js";
import { DEV_NULL } from "../../kernel/streams/descriptor.js";
import { type FileType, fileTypeOf } from "../../lib/text/modes.js";

const statOf = ({ files }: Process, path: string): Stat | undefined =>
  files.kind(path) === undefined ? undefined : files.stat(path);
const exists = ({ files }: Process, path: string): boolean =>
  files.kind(path) !== undefined || /^\/dev\/(?:null|zero|u?random|std(?:in|out|err)|tty|fd\/\d+)$/.test(path);
const isLink = ({ files }: Process, path: string): boolean => tryCall(() => files.lstat(path))?.kind === "link";

const STANDARD_STREAMS = ["/dev/stdin", "/dev/stdout", "/dev/stderr"];

/** The type of the file at a path, which may name an open descriptor, as `/dev/stdin` does. */
function typeAt(process: Process, path: string): FileType | undefined {
  const number = Number(/^\/(?:dev|proc\/self)\/fd\/(\d+)$/.exec(path)?.[1] ?? STANDARD_STREAMS.indexOf(path));
  if (number < 0) {
    // These devices can be opened even without a /dev.
    if (/^\/dev\/(?:null|zero|u?random|tty)$/.test(path)) return "c";
    const stat = statOf(process, path);
    return stat && fileTypeOf(stat);
  }
  const stream = process.descriptors.get(number);
  if (!stream) return undefined;
  if (stream.file) return fileTypeOf(stream.file.stat());
  return stream.terminal || stream === DEV_NULL ? "c" : "p";
}

const hasType =
  (type: FileType) =>
  (process: Process, path: string): boolean =>
    typeAt(process, path) === type;
const hasBit =
  (bit: number) =>
  (process: Process, path: string): boolean =>
    ((statOf(process, path)?.mode ?? 0) & bit) !== 0;

/** Unary tests of a string or file. */
export const UNARY_TESTS: Readonly<Record<string, (process: Process, text: string) => boolean>> = {
  "-n": (_, text) => text !== "",
  "-z": (_, text) => text === "",
  "-a": exists,
  "-e": exists,
  "-f": hasType("f"),
  "-d": ({ files }, path) => files.kind(path) === "directory",
  "-r": ({ files }, path) => files.may(path, "read"),
  "-w": ({ files }, path) => files.may(path, "write"),
  "-x": ({ files }, path) => files.may(path, "execute"),
  "-s": (process, path) => (statOf(process, path)?.size ?? 0) > 0,
  "-h": isLink,
  "-L": isLink,
  "-c": hasType("c"),
  "-p": hasType("p"),
  "-b": () => false,
  "-S": hasType("s"),
  "-u": hasBit(0o4000),
  "-g": hasBit(0o2000),
  "-k": hasBit(0o1000),
  "-O": (process, path) => statOf(process, path)?.uid === process.files.user.uid,
  "-G": (process, path) => statOf(process, path)?.gid === process.files.user.gid,
  "-t": ({ descriptors }, text) => descriptors.get(Number(text))?.terminal !== undefined,
};

/** Implements `-nt`. Only bash treats a missing file as older than an existing one. */
const isNewer = (process: Process, path: string, otherPath: string, isBash: boolean): boolean =>
  (statOf(process, path)?.modified ?? -1) > (statOf(process, otherPath)?.modified ?? -1) &&
  (isBash || process.files.kind(otherPath) !== undefined);

/** Comparisons of two strings or files. */
export const COMPARISONS: Readonly<
  Record<string, (process: Process, left: string, right: string, isBash: boolean) => boolean>
> = {
  "=": (_, left, right) => left === right,
  "==": (_, left, right) => left === right,
  "!=": (_, left, right) => left !== right,
  "<": (_, left, right) => left < right,
  ">": (_, left, right) => left > right,
  "-nt": isNewer,
  "-ot": (process, left, right, isBash) => isNewer(process, right, left, isBash),
  "-ef": (process, left, right) => (statOf(process, left)?.inode ?? -1) === statOf(process, right)?.inode,
};

export const NUMBER_COMPARISONS: Readonly<Record<string, (left: bigint, right: bigint) => boolean>> = {
  "-eq": (left, right) => left === right,
  "-ne": (left, right) => left !== right,
  "-lt": (left, right) => left < right,
  "-le": (left, right) => left <= right,
  "-gt": (left, right) => left > right,
  "-ge": (left, right) => left >= right,
};
