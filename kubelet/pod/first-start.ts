/**
 * What every kind of container tells the code that copies or stops a cluster. An image's entry point takes a partly
 * initialised data folder for a complete one, so a server that is cut in its first start becomes ready without its data.
 */
import type { RunningContainer } from "../../containers/contract/index.js";

export interface WaitTerms {
  /** When the copy or stop was requested, from `performance.now()`. */
  readonly requestedAt: number;
  /** Shortens the wait for a real process. */
  readonly maxRealMs: number;
  /** Shortens the time for which init scripts may sleep on the cluster's clock. */
  readonly maxSleepMs: number;
  isInterrupted(): boolean;
}

/** What shows that a container may still be initialising its volumes. */
export type FirstStartSign = "initScripts" | "unready" | "notListening";

/** Follows one run of a container. */
export interface FirstStartWatch {
  /** Returns undefined once the first start is over. */
  findSign(): FirstStartSign | undefined;
  /** False if the process has yet to run, or an earlier run has probably initialised the volumes. */
  readonly isFirstRun: boolean;
  /** How much longer a real process would be awaited. */
  remainingMs?(terms: WaitTerms): number;
  /** Waits for a short while. Resolves to false if further waiting is pointless. */
  waitBriefly(terms: WaitTerms): Promise<boolean>;
}

/** A container that can write to a volume, and may still be initialising it. */
export interface FirstStart {
  /** As `namespace/name`. */
  readonly pod: string;
  readonly container: RunningContainer;
  readonly sign: FirstStartSign;
  /** The host folders of its writable volumes. */
  readonly folders: readonly string[];
  readonly watch: FirstStartWatch;
}
