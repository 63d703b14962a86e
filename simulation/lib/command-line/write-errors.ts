/** How commands report a full file system. The messages were recorded from GNU's tools and BusyBox on a small tmpfs. */
import type { WriteError } from "../../errors.js";

interface WriteReport {
  /** The message after the command's name. */
  format(path: string | undefined, reason: string): string;
  readonly exitCode?: number;
}

const unnamed: WriteReport["format"] = (_, reason) => `write error: ${reason}`;
const errorWriting: WriteReport["format"] = (path = "standard output", reason) => `error writing '${path}': ${reason}`;
const named =
  (standardOutput: string): WriteReport["format"] =>
  (path = standardOutput, reason) =>
    `${path}: ${reason}`;

const TAR_FATAL_ERROR = "tar: Error is not recoverable: exiting now";

const GNU: Readonly<Record<string, WriteReport>> = {
  awk: { format: (_, reason) => `write failure (${reason})`, exitCode: 2 },
  cp: { format: errorWriting },
  dd: { format: errorWriting },
  fallocate: { format: (_, reason) => `fallocate failed: ${reason}` },
  grep: { format: unnamed, exitCode: 2 },
  gunzip: { format: named("stdout") },
  gzip: { format: named("stdout") },
  head: { format: errorWriting },
  install: { format: errorWriting },
  ls: { format: unnamed, exitCode: 2 },
  mv: { format: errorWriting },
  sed: { format: (path = "stdout", reason) => `couldn't flush ${path}: ${reason}`, exitCode: 4 },
  sort: { format: (path = "'standard output'", reason) => `write failed: ${path}: ${reason}`, exitCode: 2 },
  split: { format: named("standard output") },
  tail: { format: errorWriting },
  tar: { format: (path = "-", reason) => `${path}: Cannot write: ${reason}\n${TAR_FATAL_ERROR}`, exitCode: 2 },
  tee: { format: named("'standard output'") },
  truncate: { format: named("standard output") },
  yes: { format: named("standard output") },
  zcat: { format: named("stdout") },
};

/** BusyBox loses the reason in some applets, and the error itself in others. These always report both. */
const BUSYBOX: Readonly<Record<string, WriteReport>> = {
  base64: { format: named("standard output") },
  cut: { format: named("standard output") },
  dd: { format: errorWriting },
  fallocate: { format: (path, reason) => `fallocate '${path}': ${reason}` },
  head: { format: named("standard output") },
  sed: { format: unnamed, exitCode: 4 },
  sort: { format: named("standard output"), exitCode: 2 },
  tee: { format: named("standard output") },
  truncate: { format: named("standard output") },
  wc: { format: named("standard output") },
};

/** Returns the line, with its newline, and the exit code with which a command reports a failed write. */
export function describeWriteError(
  command: string,
  isGnu: boolean,
  { path, message }: WriteError,
): { readonly text: string; readonly exitCode: number } {
  const reports = isGnu ? GNU : BUSYBOX;
  const { format, exitCode = 1 }: WriteReport = Object.hasOwn(reports, command)
    ? reports[command]
    : { format: unnamed };
  return { text: `${command}: ${format(path, message)}\n`, exitCode };
}
