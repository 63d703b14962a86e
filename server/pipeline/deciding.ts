/**
 * Writes are evaluated synchronously against the latest state, just before they commit. If evaluation needs an external
 * call, such as a webhook, it is aborted. It is retried on the latest state once the call's result is available.
 * Source: etcd3 store.GuaranteedUpdate, where admission runs within each attempt.
 */
import type { Draft, KeyValue, WriteDecision, WriteOutcome } from "../../storage/store.js";
import { timeout } from "../errors.js";
import type { DecisionServices, ExternalCall, Services } from "./types.js";

/** The retry limit. Without it, an object that keeps changing could trigger external calls forever. */
const MAX_ATTEMPTS = 100;

/**
 * Thrown to abort a read or write attempt. The attempt is retried when `until` resolves, and the request fails if it
 * rejects. The code that throws this must cache the awaited result for the retry, as custom object conversion does.
 * Admission plugins use `DecisionServices.callExternal` instead. This is not an Error, because capturing a stack trace
 * is expensive.
 */
export class PendingDecision {
  constructor(readonly until: () => Promise<unknown>) {}
}

/** Retries a read or write until it no longer throws `PendingDecision`. For `waitExternal`, see `Services`. */
export async function retryWhilePending<T>(
  run: () => T | Promise<T>,
  waitExternal?: Services["waitExternal"],
): Promise<T> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await run();
    } catch (error) {
      if (!(error instanceof PendingDecision)) throw error;
      if (attempt === MAX_ATTEMPTS)
        throw timeout("request did not complete within requested timeout - context deadline exceeded");
      await (waitExternal ? waitExternal(error.until) : error.until());
    }
  }
}

/** Evaluates and stores a write, retrying after external calls. `canWait` gives it low priority. */
export function write(
  services: Services,
  key: () => string,
  decide: (current: KeyValue | undefined, services: DecisionServices) => WriteDecision,
  canWait = false,
): Promise<WriteOutcome> {
  const attempts = new WriteAttempts(services);
  return retryWhilePending(
    () => services.store.write(key(), (current, draft) => decide(current, attempts.begin(draft)), canWait),
    services.waitExternal,
  );
}

/** Evaluates a write against the latest state without storing it. */
export async function decideWithoutWrite<T>(services: Services, decide: (services: DecisionServices) => T): Promise<T> {
  let result: T | undefined;
  await write(
    services,
    () => "",
    (_, attempt) => {
      result = decide(attempt);
      return { action: "none" };
    },
  );
  return result as T;
}

type ExternalResult = { readonly value: unknown } | { readonly error: unknown };

/**
 * State shared by all attempts of one write: the time, UIDs, random numbers and external call results. This makes
 * retries deterministic, so the stored object is the one that webhooks saw.
 */
class WriteAttempts implements DecisionServices {
  store!: Draft;
  readonly kinds: Services["kinds"];
  readonly admission: Services["admission"];
  readonly resources: Services["resources"];
  readonly authenticateToken: Services["authenticateToken"];
  readonly #services: Services;
  #results: Map<string, ExternalResult> | undefined;
  readonly #uids: string[] = [];
  readonly #randoms: number[] = [];
  #time: number | undefined;
  #nextUid = 0;
  #nextRandom = 0;

  constructor(services: Services) {
    this.#services = services;
    this.kinds = services.kinds;
    this.admission = services.admission;
    this.resources = services.resources;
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

  get authorizer(): Services["authorizer"] {
    const { authorizer } = this.#services;
    return authorizer.on?.(this.store) ?? authorizer;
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

  callExternal<T>(calls: readonly ExternalCall<T>[]): T[] {
    this.#results ??= new Map();
    const results = this.#results;
    const pending = calls.filter(({ text }) => !results.has(text));
    if (pending.length)
      throw new PendingDecision(() => Promise.all(pending.map((call) => runExternalCall(call, results))));
    return calls.map(({ text }) => {
      const result = results.get(text) as ExternalResult;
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
  results.set(call.text, result);
}
