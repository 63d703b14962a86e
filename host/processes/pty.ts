/** Loads node-pty, an optional package with native code, or finds out why this machine cannot use it. */
import { readFile } from "node:fs/promises";

export type { IPty } from "@lydell/node-pty";

/** Whether a process with this memory map uses musl, under Alpine's name for it or that of other systems. */
const usesMusl = (maps: string): boolean => /\/(ld-musl-\w+\.so\.1|libc\.so)( \(deleted\))?$/m.test(maps);

export async function loadPty(
  mapsFile = "/proc/self/maps",
): Promise<typeof import("@lydell/node-pty") | "musl" | "noPackage"> {
  // The binary is built for glibc. musl loads it anyway, and the process then crashes when a terminal opens.
  if (usesMusl(await readFile(mapsFile, "latin1").catch(() => ""))) return "musl";
  return import("@lydell/node-pty").catch(() => "noPackage" as const);
}
