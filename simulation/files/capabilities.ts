/** The capabilities of a container's processes, as `/proc/self/status` shows them. */

import type { CapabilityChanges } from "../../containers/contract/index.js";
import type { ProcessFiles } from "./files.js";

/** Capability names, ordered by bit number. Source: Linux, include/uapi/linux/capability.h. */
const NAMES =
  "CHOWN DAC_OVERRIDE DAC_READ_SEARCH FOWNER FSETID KILL SETGID SETUID SETPCAP LINUX_IMMUTABLE NET_BIND_SERVICE NET_BROADCAST NET_ADMIN NET_RAW IPC_LOCK IPC_OWNER SYS_MODULE SYS_RAWIO SYS_CHROOT SYS_PTRACE SYS_PACCT SYS_ADMIN SYS_BOOT SYS_NICE SYS_RESOURCE SYS_TIME SYS_TTY_CONFIG MKNOD LEASE AUDIT_WRITE AUDIT_CONTROL SETFCAP MAC_OVERRIDE MAC_ADMIN SYSLOG WAKE_ALARM BLOCK_SUSPEND AUDIT_READ PERFMON BPF CHECKPOINT_RESTORE".split(
    " ",
  );

export type Capability = "CHOWN" | "NET_ADMIN" | "NET_BIND_SERVICE" | "SETGID" | "SETUID" | "SYS_ADMIN";

const ALL = (1n << BigInt(NAMES.length)) - 1n;
/** containerd's default capability set. */
export const DEFAULT_CAPABILITIES = 0xa80425fbn;

const toBitMask = (names: readonly string[]): bigint =>
  names.reduce((bits, name) => {
    const bit = NAMES.indexOf(name.toUpperCase());
    return bit < 0 ? bits : bits | (1n << BigInt(bit));
  }, 0n);

/**
 * Computes a container's capability mask. `ALL` is applied before the individual additions and drops. Source:
 * containerd, internal/cri/opts WithCapabilities.
 */
export function computeCapabilities(isPrivileged = false, { add = [], drop = [] }: CapabilityChanges = {}): bigint {
  if (isPrivileged) return ALL;
  const isAll = (name: string): boolean => name.toUpperCase() === "ALL";
  let baseMask = DEFAULT_CAPABILITIES;
  if (add.some(isAll)) baseMask = ALL;
  if (drop.some(isAll)) baseMask = 0n;
  return (baseMask | toBitMask(add)) & ~toBitMask(drop);
}

export const listCapabilities = (mask: bigint): string[] => NAMES.filter((name) => (mask & toBitMask([name])) !== 0n);

export const includesCapability = (mask: bigint, name: Capability): boolean => (mask & toBitMask([name])) !== 0n;

/** Whether a process may give any file to any user and group. */
export const mayChangeOwners = (files: ProcessFiles): boolean => files.user.uid === 0 && !files.lacksChownCapability;
