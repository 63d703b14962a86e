/**
 * The processes in a snapshot's `containers.bin`, and the progress of their programs. The rules of `containers-format.ts`
 * apply. `test/cluster/released/stored-fields.ts` fails to compile if a live type differs from these.
 */
import type { Signal } from "../../../containers/contract/index.js";

export type StoredUser = { uid: number; gid: number; groups: readonly number[] };
export type StoredChild = { pid: number; status: number | undefined; endedBy: Signal | undefined };
type StoredFlags = { read?: boolean; write?: boolean; append?: boolean };

export type StoredDescriptor =
  | { kind: "null" }
  | { kind: "container" | "hook"; fd: number }
  | { kind: "pipe"; unread: readonly Uint8Array[]; isWriter: boolean }
  | { kind: "path"; path: string; flags: StoredFlags; position: number; lock: "shared" | "exclusive" | undefined };

export interface StoredProcess {
  pid: number;
  group: number;
  command: readonly string[];
  launch: {
    args: readonly string[];
    env: ReadonlyMap<string, string>;
    user: StoredUser;
    newFileOwner: { uid: number; gid: number } | undefined;
    folder: string;
    umask: number;
  };
  kind: "script" | "program" | "daemon";
  /** A `StoredShell` for a script. Otherwise the program's entry in `StoredProgress`, if it has one. */
  progress: unknown;
  transfer:
    | { input: readonly { fd: number; bytes: Uint8Array }[]; stdoutBytes: number; stderrBytes: number }
    | undefined;
  descriptors: ReadonlyMap<number, StoredDescriptor>;
  ignoredSignals: readonly Signal[];
  supervision: "foreground" | "background" | undefined;
  children: readonly StoredProcess[];
  endedChildren?: readonly { command: readonly string[]; child: StoredChild }[];
}

/** By program. The numbers of `sleep`, `timeout` and `usleep` are the milliseconds that are left. */
export interface StoredProgress {
  crond: [job: string, child: StoredChild][];
  flock: true;
  sleep: number;
  tail: { files: { path: string; position?: number }[]; lastPrinted: number; nextPollMs: number };
  tee: number;
  timeout: number;
  usleep: number;
}

export interface StoredGap {
  kind: "program" | "content" | "result";
  name: string;
  isLatent?: true;
  isMainProcess?: boolean;
  isResponse?: true;
  server?: string;
}

/** `simulation/kernel/supervision/supervisor.ts` explains these fields, and what a gap is. */
export interface StoredSupervisor {
  fields: {
    isActive: boolean;
    hasBranched: boolean;
    hasBackgroundJobs: boolean;
    answeredPort: number | undefined;
    refusedRequest: StoredGap | undefined;
    testedProgram: string | undefined;
    hasRunFixedTest: boolean;
    hasFixedFailure: boolean;
    mayHaveTakenWrongBranch: boolean;
    response: "latest" | "followedByInput" | undefined;
    hasOtherGapThanResponse: boolean;
    lastSkippedProgram: string | undefined;
    latentGap: StoredGap | undefined;
    hasUnknownData: boolean;
    certainFailureCause: "error" | "exit" | undefined;
    suspectFailure: string | undefined;
    hasReadGuessedValue: boolean;
  };
  counts: { gaps: number; skippedPrograms: number; certainFailures: number };
  gapKinds: readonly StoredGap["kind"][];
}

export interface StoredProcesses {
  first: StoredProcess;
  orphans: readonly StoredProcess[];
  hook: { process: StoredProcess; supervisor: StoredSupervisor | undefined } | undefined;
  command: {
    supervisor: StoredSupervisor;
    knowledge: {
      hasInstalledPackages: boolean;
      hasSkippedInstaller: boolean;
      changedPaths: readonly string[];
      variables: ReadonlyMap<string, boolean>;
      missingPaths: readonly string[];
    };
    gaps: readonly StoredGap[];
    abandoned: { failure: string | undefined } | undefined;
    wasSignalled: boolean;
  };
  history: { hasRunScript: boolean; hasEffects: boolean; hasChangedFiles: boolean };
  lastPid: number;
}
