/**
 * Writes are evaluated synchronously against the latest state, just before they commit. If evaluation needs an external
 * call, such as a webhook, it is aborted. It is retried on the latest state once the call's result is available.
 * Source: etcd3 store.GuaranteedUpdate, where admission runs within each attempt.
 */
import type { Draft, KeyValue, WriteDecision, WriteOutcome } from "../../../storage/store.js";
import { type ExternalCall, PendingDecision, retryWhilePending } from "../../objects/pending.js";
import type { DecisionServices, Services } from "../contracts/types.js";

/** Evaluates and stores a write, retrying after external calls. */
export function decideAndWrite(
  services: Services,
  key: () => string,
  decide: (current: KeyValue | undefined, services: DecisionServices) => WriteDecision,
  isLowPriority = false,
): Promise<WriteOutcome> {
  const attempts = new WriteAttempts(services);
  return retryWhilePending(
    () => services.store.write(key(), (current, draft) => decide(current, attempts.begin(draft)), isLowPriority),
    services.waitExternal,
  );
}

/** Evaluates a write against the latest state without storing it. */
export async function decideWithoutWrite<T>(services: Services, decide: (services: DecisionServices) => T): Promise<T> {
  let result: T | undefined;
  const noKey = (): string => "";
  await decideAndWrite(services, noKey, (_, attempt) => {
    result = decide(attempt);
    return { action: "none" };
  });
  return result as T;
}

type ExternalResult = { readonly value: unknown } | { readonly error: unknown };

/**
 * State shared by all attempts of one write: the time, UIDs, random numbers and external call results. This makes
 * retries deterministic, so the stored object is the one that webhooks saw.
 */
class WriteAttempts implements DecisionServices {
  store!: Draft;
  readonly history: Services["store"];
  readonly kinds: Services["kinds"];
  readonly admission: Services["admission"];
  readonly resourceHooks: Services["resourceHooks"];
  readonly authenticateToken: Services["authenticateToken"];
  readonly #services: Services;
  /** The results of finished external calls, keyed by each call's `cacheKey`. */
  #results: Map<string, ExternalResult> | undefined;
  readonly #uids: string[] = [];
  readonly #randoms: number[] = [];
  #time: number | undefined;
  #nextUid = 0;
  #nextRandom = 0;

  constructor(services: Services) {
    this.#services = services;
    this.history = services.store;
    this.kinds = services.kinds;
    this.admission = services.admission;
    this.resourceHooks = services.resourceHooks;
    this.authenticateToken = services.authenticateToken;
  }

  /**
   * Starts an attempt on `draft`. Rewinds the UIDs and random numbers, so that the attempt gets the same ones as
   * before.
   */
  begin(draft: Draft): this {
    this.store = draft;
    this.#nextUid = 0;
    this.#nextRandom = 0;
    return this;
  }

  /** The authorizer, bound to the current attempt's view of the store if it supports that. */
  get authorizer(): Services["authorizer"] {
    const { authorizer } = this.#services;
    return authorizer.withStoreView?.(this.store) ?? authorizer;
  }

  now(): number {
    this.#time ??= this.#services.now();
    return this.#time;
  }

  uid(): string {
    this.#uids[this.#nextUid] ??= this.#services.uid();
    return this.#uids[this.#nextUid++];
  }

  random(): number {
    this.#randoms[this.#nextRandom] ??= this.#services.random();
    return this.#randoms[this.#nextRandom++];
  }

  /** Returns the cached results of the calls. If any is missing, aborts the attempt so that those calls can be made. */
  callExternal<T>(calls: readonly ExternalCall<T>[]): T[] {
    this.#results ??= new Map();
    const results = this.#results;
    const pending = calls.filter(({ cacheKey }) => !results.has(cacheKey));
    if (pending.length)
      throw new PendingDecision(() => Promise.all(pending.map((call) => runExternalCall(call, results))));
    return calls.map(({ cacheKey }) => {
      const result = results.get(cacheKey) as ExternalResult;
      if ("error" in result) throw result.error;
      return result.value as T;
    });
  }
}

async function runExternalCall(call: ExternalCall, results: Map<string, ExternalResult>): Promise<void> {
  const result: ExternalResult = await call.run().then(
    (value) => ({ value }),
    (error: unknown) => ({ error }),
  );
  results.set(call.cacheKey, result);
}
