/** How the driver reaches the servers of any kind of container. */
import type { Pod } from "../../../api/kinds/schema/api/core.v1.js";
import type { Api } from "./api.js";
import type { Workload } from "./generate.js";
import type { ServerName, Store } from "./manifests.js";

/** Consecutive writes of one run of a server. */
export interface Writes {
  readonly run: string;
  count: number;
}

export interface StoreContents {
  readonly store: Store;
  readonly journal: readonly Writes[];
  readonly table: readonly Writes[];
  /** The runs that have saved at their stop signal, if the server records that. */
  readonly saved?: readonly string[];
  /** The init containers that have written here. */
  readonly seeds: readonly string[];
  readonly isInitialised: boolean;
  /** A description of each special file. */
  readonly files: Readonly<Record<string, string>>;
}

export interface Container {
  readonly workload: Workload;
  readonly name: ServerName;
  readonly pod: { readonly name: string; readonly uid: string };
  readonly restartCount: number;
}

export interface Server extends Container {
  readonly run: string;
}

export interface Observation extends Server {
  readonly stores: readonly StoreContents[];
  /** Whether the writes of this run are only in memory until it saves. */
  readonly isInMemory?: boolean | undefined;
  /** What the server found when it started. */
  readonly addresses?: string;
  readonly sharedMemory?: readonly string[];
}

export interface Servers {
  /** Throws unless the container's server answers. */
  find(api: Api, pod: Pod, container: Container): Promise<Observation>;
  /** Gives the server something to lose in the next step. */
  write(api: Api, server: Observation): Promise<Observation>;
  /** Adds what the server has written by itself. It also works during a freeze. */
  refresh(server: Observation): Observation;
}

/** Each line is the name of the run that has written it. */
export function countWrites(lines: readonly string[]): Writes[] {
  const writes: Writes[] = [];
  for (const run of lines) {
    const last = writes.at(-1);
    if (last?.run === run) last.count++;
    else writes.push({ run, count: 1 });
  }
  return writes;
}
