/** The limits that let many learners share one process. */
import { setTimeout as sleep } from "node:timers/promises";
import { createLimiter, type Limiter } from "../../client/helpers/limiter.js";
import { HEAP_SIZE } from "../../cluster/options/heap-limits.js";
import { UserError } from "../../host/user-error.js";

const MIB = 1024 * 1024;

/** What the pods of one learner may store on the disk, unless the teacher chooses otherwise. */
export const DEFAULT_DISK_LIMIT = 256 * MIB;

/** The measured heap usage of mockube itself, and of each learner's empty cluster. */
const BASE_HEAP = 30 * MIB;
const HEAP_PER_LEARNER = 1.66 * MIB;
/** The share of the heap that empty clusters may fill. The rest is for the learners' work and for garbage. */
const USABLE_HEAP_SHARE = 0.8;
/**
 * A class of up to this many learners may fill the whole heap, instead of only `USABLE_HEAP_SHARE`. This is also the
 * maximum value of `--learners`.
 */
const ORDINARY_CLASS_SIZE = 200;

const clustersThatFit = (bytes: number): number => Math.floor((bytes - BASE_HEAP) / HEAP_PER_LEARNER);

/** Throws a UserError if the clusters of this many learners cannot fit in the heap. */
export function assertClassFits(learnerCount: number, heapSize = HEAP_SIZE): void {
  const ordinaryLimit = Math.min(clustersThatFit(heapSize), ORDINARY_CLASS_SIZE);
  const limit = Math.max(ordinaryLimit, clustersThatFit(heapSize * USABLE_HEAP_SHARE));
  if (learnerCount <= limit) return;
  throw new UserError(
    `${learnerCount} learners do not fit in memory: the limit is ${limit} with Node's heap of ${Math.round(heapSize / MIB)} MiB. ` +
      "List only the learners of one class, or enlarge the heap with NODE_OPTIONS=--max-old-space-size=MIB",
  );
}

/** How many checks run at once. The limit keeps the server responsive when a whole class presses Check. */
const MAX_CONCURRENT_CHECKS = 2;
/**
 * After this time, a running check no longer counts toward the concurrency limit. A check can hang on a learner's file,
 * and must not block other learners' checks.
 */
const MAX_SLOT_MS = 5000;

export function createCheckLimiter(): Limiter {
  const schedule = createLimiter(MAX_CONCURRENT_CHECKS);
  return (check) =>
    new Promise((resolve, reject) => {
      void schedule(() => {
        // The caller waits for the check's result, even if the timeout has already freed the slot.
        const finished = check().then(resolve, reject);
        const slotTimeout = sleep(MAX_SLOT_MS, undefined, { ref: false });
        return Promise.race([finished, slotTimeout]);
      });
    });
}
