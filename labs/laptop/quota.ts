/**
 * Counts what kubectl and Helm write towards a learner's quota. They write to the host's disk directly, and an
 * unprivileged process cannot set a quota there, so the learner's folders are measured.
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { Containers } from "../../containers/contract/index.js";
import { SystemError } from "../../simulation/errors.js";
import { MAX_COUNTED_FILES } from "../../simulation/files/disk-space.js";

const MIB = 1024 ** 2;
/** Room for kubectl's cache, so that kubectl still works after the shell has filled a folder. */
const GRACE_BYTES = 16 * MIB;
/** A measurement blocks the whole class, so each is followed by a pause that is this many times as long. */
const PAUSE_FACTOR = 10;

export interface LimitedFolder {
  /** The folder on the host, and its path for the learner. */
  readonly source: string;
  readonly path: string;
  readonly maxBytes: number;
}

export class LearnerQuota {
  private pending: Promise<string | undefined> | undefined;
  private notBefore = 0;
  private wasWithinLimits = false;

  constructor(
    private readonly containers: Pick<Containers, "remeasure">,
    private readonly folders: readonly LimitedFolder[],
    /** Aborted when the machine closes. Its folders may then be deleted, and measuring would recreate them. */
    private readonly signal: AbortSignal,
  ) {}

  /** Updates the usage that the shell sees. Returns an error message if a limit is exceeded. */
  measure(): Promise<string | undefined> {
    this.pending ??= sleep(Math.max(0, this.notBefore - performance.now())).then(() => {
      this.pending = undefined;
      if (this.signal.aborted) return undefined;
      const start = performance.now();
      const excess = this.folders.map((folder) => this.describeExcess(folder)).find(Boolean);
      const end = performance.now();
      this.notBefore = end + PAUSE_FACTOR * (end - start);
      this.wasWithinLimits = !excess;
      return excess && `No space left on device: ${excess}. Delete some files`;
    });
    return this.pending;
  }

  /** Returns why no program may start, if a limit is still exceeded. */
  async findRefusal(): Promise<string | undefined> {
    return this.wasWithinLimits ? undefined : this.measure();
  }

  private describeExcess({ source, path, maxBytes }: LimitedFolder): string | undefined {
    try {
      const bytes = this.containers.remeasure(source);
      if (bytes === undefined) return `${path} is limited to ${MAX_COUNTED_FILES} files`;
      return bytes > maxBytes + GRACE_BYTES ? `${path} is limited to ${maxBytes / MIB} MiB` : undefined;
    } catch (error) {
      if (!(error instanceof SystemError)) throw error;
      return `${path} cannot be measured (${error.message})`;
    }
  }
}
