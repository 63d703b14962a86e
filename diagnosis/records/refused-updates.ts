/** Remembers the latest refused update of each object and client, because the API's error rarely says what changed. */

import { BoundedMap } from "../../api/machinery/bounded-map.js";
import type { StoredUpdate, UpdateRefusal, UpdateResultObserver } from "../../server/pipeline/contracts/types.js";
import { changedFields } from "../../server/pipeline/write/update-report.js";
import type { RepeatedAttempts } from "./attempts.js";

export interface RefusedUpdate extends RepeatedAttempts {
  readonly update: StoredUpdate;
  readonly subresource: string;
  readonly change: UpdateRefusal;
  /** Whether the API server has accepted a later update of the object from the same client. */
  isSuperseded: boolean;
}

/** An update that was accepted without some of its fields. */
interface PrunedUpdate extends RepeatedAttempts {
  readonly update: StoredUpdate;
}

/** An entry that nothing has followed is reported for as long as an Event is kept. */
export const UPDATE_LIFETIME_MS = 3_600_000;
/** Each entry holds two versions of an object. */
const MAX_ENTRIES = 32;

/** Different changes can get the same error. */
const summarize = ({ before, after, message }: UpdateRefusal): string =>
  [message, ...changedFields(before, after)].join();

const countAttempt = (at: number, last: RepeatedAttempts | undefined): RepeatedAttempts =>
  last ? { at, count: last.count + 1, intervalMs: at - last.at } : { at, count: 1, intervalMs: 0 };

export class RefusedUpdateRecord {
  readonly #refused = new BoundedMap<string, RefusedUpdate>(MAX_ENTRIES);
  readonly #pruned = new BoundedMap<string, PrunedUpdate>(MAX_ENTRIES);

  constructor(private readonly now: () => number) {}

  readonly observe: UpdateResultObserver = (update, subresource, change) => {
    if (!change && !update.prunedFields && this.#refused.size + this.#pruned.size === 0) return;
    const key = [update.uid, subresource, update.user, update.manager].join();
    const last = this.#refused.get(key);
    if (change) {
      const history = countAttempt(this.now(), last && summarize(last.change) === summarize(change) ? last : undefined);
      this.#refused.set(key, { update, subresource, change, ...history, isSuperseded: false });
      return;
    }
    if (last) last.isSuperseded = true;
    if (update.prunedFields) this.#pruned.set(key, { update, ...countAttempt(this.now(), this.#pruned.get(key)) });
    else this.#pruned.delete(key);
  };

  list(): RefusedUpdate[] {
    return [...this.#refused.values()];
  }

  listPruned(): PrunedUpdate[] {
    return [...this.#pruned.values()];
  }

  clear(): void {
    this.#refused.clear();
    this.#pruned.clear();
  }
}
