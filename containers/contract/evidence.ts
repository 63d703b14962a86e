/** What the kubelet and the diagnosis can find out about a run of a container. */

/**
 * Called when a command is skipped because it cannot be simulated. `missing` names the unsupported program or feature,
 * and is undefined if the whole command was skipped. `failure` is the message of an error that was overridden, although
 * it may be the user's mistake.
 */
export type OnSkipped = (missing: string | undefined, failure?: string) => void;

/**
 * The prefix of `OnSkipped`'s `missing` argument when a database's init scripts could not load some rows. The affected
 * tables and scripts follow it.
 */
export const INCOMPLETE_DATA_PREFIX = "loading the rows of ";

/** What a container's real processes are doing at one moment. */
export interface ProcessSample {
  /** Changes when one of them starts, exits or uses CPU time. */
  readonly usage: string;
  /** Whether one of them runs, or waits only for a CPU, a disk or the end of a pause. */
  readonly isRunnable: boolean;
}

/** The process of a real image or a local program, whose first start can only be seen from outside. */
export interface ObservedProcess {
  listensOn(port: number): boolean;
  /** Resolves to undefined until the process runs. */
  sample(): Promise<ProcessSample | undefined>;
}

/** The init scripts of a simulated database. */
export interface InitScripts {
  areRunning(): boolean;
  /** The steps that the container has done so far. */
  countSteps(): number;
  /** Resolves when the container is idle, or has done some more steps, even if it is endless. */
  awaitWork(): Promise<void>;
  /** Whether a timer or a connection can wake the container in this much of the cluster's time. */
  mayWakeWithin(ms: number): boolean;
}

/** The limit in a container's spec, or one of mockube's own: for all containers together, or for a single value. */
export type MemoryLimit = "container" | "pool" | "value";

/** What a load generator would use on a real node. */
export interface DeclaredUsage {
  readonly cpus: number;
  readonly memoryBytes: number;
}

export interface ProgramInputs {
  /** The variables that a shell has expanded, and whether each was set the last time. */
  readonly variables?: ReadonlyMap<string, boolean> | undefined;
  /** The latest paths that a program has looked for in vain. */
  readonly missingPaths?: ReadonlySet<string> | undefined;
}

/** A password variable of a database image that does not match the account in the data directory. */
export interface StalePassword {
  readonly variable: string;
  readonly user: string;
  /** The data directory. */
  readonly folder: string;
  /** Whether the server has refused this password to a client in its own pod. */
  readonly wasRefused: boolean;
  /** Whether the account has this password with a newline at its end. */
  readonly hadNewline: boolean;
}

/** How a container's real servers may differ from the simulated ones, by what those have reported. */
export interface ServerUnknowns {
  mayListenOn(port: number): boolean;
  readonly mayRespondDifferently: boolean;
  readonly maySpeakH2c?: boolean;
  readonly stalePasswords?: readonly StalePassword[] | undefined;
  /** The data directory of a database whose first start has ended before its init scripts did. */
  readonly unfinishedFolder?: string | undefined;
  /** Returns undefined unless a database in the container is a replica. */
  readonly isLinkedToPrimary?: (() => boolean | undefined) | undefined;
}

/** What one run of a container has read, and the limits that it has reached. */
export interface RunEvidence extends ProgramInputs {
  readonly memoryLimit?: MemoryLimit | undefined;
  /** Whether mockube's limit for the files outside volumes has refused a write. */
  readonly hasFilledRoot?: boolean | undefined;
  /** Whether the cluster has stopped waiting for the programs, because they worked for too many steps. */
  readonly wasEndless?: boolean | undefined;
  readonly declaredUsage?: DeclaredUsage | undefined;
  /** Whether a MySQL or MariaDB server is configured like a replica, but has not been given a source. */
  readonly isReplicaWithoutSource?: boolean | undefined;
}

/** Why the success of a command would rest on something that mockube does not know. */
export interface Assumption {
  /**
   * - `failed`: the script has failed, whatever its skipped programs would have done.
   * - `rejected`: the script has failed on a placeholder's response.
   * - `unknown`: the script has needed another result that mockube does not know.
   * - `accepted`: the script was content with a placeholder's response, so mockube has overridden nothing.
   * - `skipped`: all or part of the command did not run, but no script has looked at the result.
   */
  readonly kind: "failed" | "rejected" | "unknown" | "accepted" | "skipped";
  /** Says what is unknown, as in `a placeholder answered its request to port 80`. It may quote a Secret. */
  readonly reason: string;
  /** Whether the result depends on the server that the command has contacted, and not on the command's own image. */
  readonly isAboutServer: boolean;
  /** Set if that server is a built-in one, such as `nginx`, instead of a placeholder. */
  readonly server?: string;
}

/**
 * Called when a container is about to succeed on these assumptions, of which the first matters most. `pod` is
 * `namespace/name`. Returns the message with which the container fails instead, if it does.
 */
export type OnAssumption = (
  assumptions: readonly Assumption[],
  container: { readonly pod?: string; readonly name?: string },
) => string | undefined;
