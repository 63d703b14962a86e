import type { RandomStream } from "../../api/machinery/random-stream.js";
import type { FolderNode, ProcessUser } from "./node.js";

export interface ProcessInfo {
  readonly pid: number;
  /** The parent's process ID. */
  readonly parent: number;
  /** The process group ID. */
  readonly group: number;
  readonly args: readonly string[];
  /** What `ps` and `/proc` show instead of the command line, if the program sets it. */
  readonly title?: string;
  readonly env: ReadonlyMap<string, string>;
  /** Bit 0 stands for signal 1. */
  readonly ignoredSignalMask: number;
  readonly uid: number;
  readonly user: ProcessUser;
  /** The working directory. */
  readonly folder: string;
  /** The start time on the cluster's clock, in milliseconds since the epoch. */
  readonly startedAt: number;
}

/** What `/proc`, `/sys` and the cgroup files show of a container. */
export interface ShownMachine {
  readonly hostname: string;
  readonly random: RandomStream;
  readonly capabilities: bigint;
  readonly network: { readonly address: string };
  processes(): readonly ProcessInfo[];
  rootOf(pid: number): FolderNode | undefined;
  descriptor(pid: number, fd: number): { terminal?: object; file?: { path: string }; device?: string } | undefined;
}
