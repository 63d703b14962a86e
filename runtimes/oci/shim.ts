/**
 * The parent of a container's process, as containerd's shim is. In the foreground, runc always makes the input a pipe,
 * and moves a terminal's output processing to a second terminal. Running runc detached avoids both, but requires a
 * subreaper and a terminal that arrives over a socket, and Node offers neither. Perl offers both, and comes with every
 * Debian and Ubuntu.
 */
import { writeFileSync } from "node:fs";
import SHIM from "./shim.pl" with { type: "text" };

/** Source: Linux, arch/x86/entry/syscalls/syscall_64.tbl and include/uapi/asm-generic/unistd.h. */
const SYSTEM_CALLS: Readonly<Record<string, { prctl: number; recvmsg: number } | undefined>> = {
  x64: { prctl: 157, recvmsg: 47 },
  arm64: { prctl: 167, recvmsg: 212 },
};

export type ShimInput = "null" | "pipe" | "terminal";

const CALLS = SYSTEM_CALLS[process.arch];

/**
 * Returns the command that runs the shim in a sandbox, whose holder is process 1. If this returns undefined, runc stays
 * in the foreground.
 */
export const shimCommand = (perl: string | undefined): string[] | undefined =>
  perl && CALLS ? [perl, "/proc/1/cwd/mockube-shim", String(CALLS.prctl), String(CALLS.recvmsg)] : undefined;

/** `folder` is the working directory of the sandbox's holder. */
export function installShim(folder: string): void {
  writeFileSync(`${folder}/mockube-shim`, SHIM);
}
