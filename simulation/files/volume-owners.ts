/** Where the owners and modes of a volume's files are kept. A cluster chooses once, when it is created. */
import { chmodSync, chownSync, closeSync, constants, fstatSync, openSync, type Stats } from "node:fs";
import { relative, sep } from "node:path";
import { callHost, setHostMode } from "./host-calls.js";
import type { Stat } from "./node.js";
import type { Ownership } from "./owners.js";

export interface VolumeOwners {
  /** Whether the host's files have the owners and modes that containers see. */
  readonly areOnHost: boolean;
  /** `simulated` is what the disk's journal has for the file, or its default. */
  read(stats: Stats, simulated: Ownership): Ownership;
  /** Changes a file of the host, which is in the folder `disk`. Throws SystemError. */
  write(disk: string, hostPath: string, kind: Stat["kind"], ownership: Ownership): void;
}

/** The host's file is always readable and writable by mockube, but never writable by others and never setuid. */
export const SIMULATED_OWNERS: VolumeOwners = {
  areOnHost: false,
  read: (_, simulated) => simulated,
  write(_, hostPath, kind, { mode }) {
    if (kind !== "link") setHostMode(hostPath, (mode & 0o755) | (kind === "directory" ? 0o700 : 0o600));
  },
};

const PERMISSION_BITS = 0o7777;
/** Opens a file without reading it. Node has no constant for it. Source: Linux, asm-generic/fcntl.h. */
const O_PATH = 0o10000000;

/** Opens each component through the one before it, because a real container can replace any of them with a link. */
function openWithoutLinks(disk: string, hostPath: string): number {
  let fd = openSync(disk, O_PATH);
  for (const name of relative(disk, hostPath).split(sep).filter(Boolean)) {
    const parent = fd;
    try {
      fd = openSync(`/proc/self/fd/${parent}/${name}`, O_PATH | constants.O_NOFOLLOW);
    } finally {
      closeSync(parent);
    }
  }
  return fd;
}

/** For clusters with real images, which run as root of a user namespace on Linux. */
export const REAL_OWNERS: VolumeOwners = {
  areOnHost: true,
  // The journal still marks the pipes and sockets of simulated programs.
  read: ({ uid, gid, mode }, simulated) => ({
    uid,
    gid,
    mode: (mode & PERMISSION_BITS) | (simulated.mode & ~PERMISSION_BITS),
  }),
  write: (disk, hostPath, _, { uid, gid, mode }) =>
    callHost(() => {
      const fd = openWithoutLinks(disk, hostPath);
      try {
        chownSync(`/proc/self/fd/${fd}`, uid, gid);
        if (!fstatSync(fd).isSymbolicLink()) chmodSync(`/proc/self/fd/${fd}`, mode & PERMISSION_BITS);
      } finally {
        closeSync(fd);
      }
    }),
};
