/** The processes of a container at the moment of a fork or a snapshot. All of it is plain data that nothing modifies. */

import type { Signal } from "../../../containers/contract/index.js";
import type { Opening, ProcessFiles } from "../../files/files.js";
import type { FileOwner, ProcessUser } from "../../files/node.js";

/** What a program needs in order to be started again. */
export interface ProgramLaunch {
  readonly args: readonly string[];
  readonly env: ReadonlyMap<string, string>;
  readonly user: ProcessUser;
  readonly newFileOwner: FileOwner | undefined;
  readonly folder: string;
  readonly umask: number;
}

/** Processes that share a descriptor, and the two ends of a pipe, refer to the same object. */
export type SavedDescriptor =
  | { readonly kind: "null" }
  /** A standard stream of the container, or of a hook. */
  | { readonly kind: "container" | "hook"; readonly fd: number }
  | { readonly kind: "pipe"; readonly unread: readonly Uint8Array[]; readonly isWriter: boolean }
  | {
      readonly kind: "path";
      readonly path: string;
      readonly flags: Pick<Opening, "read" | "write" | "append">;
      readonly position: number;
      readonly lock: "shared" | "exclusive" | undefined;
    };

/** A child that a program has not finished with. `status` is set if the child has exited. */
export interface SavedChild {
  readonly pid: number;
  readonly status: number | undefined;
  readonly endedBy: Signal | undefined;
}

export interface EndedChild {
  readonly command: readonly string[];
  readonly child: SavedChild;
}

/** What a command that starts again must read a second time, and must not write a second time. */
export interface SavedTransfer {
  readonly input: readonly { readonly fd: number; readonly bytes: Uint8Array }[];
  readonly stdoutBytes: number;
  readonly stderrBytes: number;
}

export interface SavedProcess {
  readonly pid: number;
  readonly group: number;
  /** The command line that its parent gave it. A parent that starts again finds its child by this. */
  readonly command: readonly string[];
  readonly launch: ProgramLaunch;
  /** `daemon` was started by a program with the same command line, which then exited. */
  readonly kind: "script" | "program" | "daemon";
  /** Each program declares its own. A script's is in `simulation/shell/interpreter/continuation.ts`. */
  readonly progress: unknown;
  readonly transfer: SavedTransfer | undefined;
  readonly descriptors: ReadonlyMap<number, SavedDescriptor>;
  readonly ignoredSignals: readonly Signal[];
  readonly supervision: "foreground" | "background" | undefined;
  readonly children: readonly SavedProcess[];
  /** Set for a program such as xargs, which starts again without repeating these. */
  readonly endedChildren?: readonly EndedChild[] | undefined;
}

export const describeLaunch = (
  args: readonly string[],
  env: ReadonlyMap<string, string>,
  { user, newFileOwner, folder, umask }: ProcessFiles,
): ProgramLaunch => ({ args, env, user, newFileOwner, folder, umask });

export const isSameCommand = (a: readonly string[], b: readonly string[]): boolean =>
  a.length === b.length && a.every((word, i) => word === b[i]);
