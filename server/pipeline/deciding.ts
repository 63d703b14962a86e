/**
 * How a write is decided: on the latest state, in the turn that commits it. A decision that needs an answer from outside, such as a webhook's, ends there. The
 * question is asked between the turns, and the write is decided again on the latest state, with the answer. Source: etcd3 store.GuaranteedUpdate, where
 * admission runs within each attempt.
 */
import type { WriteDecision, Draft, KeyValue, WriteOutcome } from "../../storage/store.js";
import { timeout } from "../errors.js";
import type { DecisionServices, ExternalCall, Services } from "./types.js";

/** What changes all the time may lead to new questions for ever. */
const MAX_ATTEMPTS = 100;

/**
 * Thrown where a decision must wait for `until`. If that rejects, the request fails with the same error. Only for code that caches its own answers, such as
 * the conversion of custom objects; admission uses `Deciding.answers`. Not an Error, as a stack would be expensive.
 */
export class PendingDecision {
  constructor(readonly until: () => Promise<unknown>) {}
}

/** Runs a decision, or a read, anew until it has all the answers that it needs. `outside`: see Services. */
export async function retryWhilePending<T>(run: () => T | Promise<T>, outside?: Services["outside"]): Promise<T> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await run();
    } catch (error) {
      if (!(error instanceof PendingDecision)) throw error;
      if (attempt === MAX_ATTEMPTS) throw timeout("request did not complete within requested timeout - context deadline exceeded");
      await (outside ? outside(error.until) : error.until());
    }
  }
}

/** Decides a write, as often as it takes, and stores it. `canWait`: see Store. */
export function write(
  services: Services,
  key: () => string,
  decide: (current: KeyValue | undefined, services: DecisionServices) => WriteDecision,
  canWait = false,
): Promise<WriteOutcome> {
  const attempts = new WriteAttempts(services);
  return retryWhilePending(() => services.store.write(key(), (current, draft) => decide(current, attempts.on(draft)), canWait), services.outside);
}

/** Decides something that is not stored. */
export async function decideWithoutWrite<T>(services: Services, decide: (services: DecisionServices) => T): Promise<T> {
  let result: T | undefined;
  await write(
    services,
    () => "",
    (_, deciding) => {
      result = decide(deciding);
      return { action: "none" };
    },
  );
  return result as T;
}

type ExternalResult = { readonly value: unknown } | { readonly error: unknown };

/**
 * The decisions of one write. They have the time, the answers and all that is drawn in common: on the same state they come out the same, so what a webhook has
 * seen is what is stored.
 */
class WriteAttempts implements DecisionServices {
  store!: Draft;
  readonly kinds: Services["kinds"];
  readonly admission: Services["admission"];
  readonly resources: Services["resources"];
  readonly authenticateToken: Services["authenticateToken"];
  readonly #services: Services;
  #answers: Map<string, ExternalResult> | undefined;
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

  /** Begins a decision. */
  on(draft: Draft): this {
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
    return this.#uids[this.#nextUid++] as string;
  }

  random(): number {
    this.#randoms[this.#nextRandom] ??= this.#services.random();
    return this.#randoms[this.#nextRandom++] as number;
  }

  answers<T>(calls: readonly ExternalCall<T>[]): T[] {
    this.#answers ??= new Map();
    const known = this.#answers;
    const open = calls.filter(({ text }) => !known.has(text));
    if (open.length) throw new PendingDecision(() => Promise.all(open.map((call) => runExternalCall(call, known))));
    return calls.map(({ text }) => {
      const answer = known.get(text) as ExternalResult;
      if ("error" in answer) throw answer.error;
      return answer.value as T;
    });
  }
}

async function runExternalCall(call: ExternalCall, answers: Map<string, ExternalResult>): Promise<void> {
  const answer: ExternalResult = await call.ask().then(
    (value) => ({ value }),
    (error: unknown) => ({ error }),
  );
  answers.set(call.text, answer);
}
