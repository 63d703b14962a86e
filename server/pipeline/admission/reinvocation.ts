/** Decides which webhooks and policies run a second time. Source: apiserver pkg/admission/reinvocation.go. */
import { storedText } from "../../codec/encode.js";
import { canonicalize } from "../../objects/normalize.js";
import type { AdmissionAttributes, MutationProgress } from "../contracts/admission.js";

/** Serializes the object, so that changes can be detected by comparing strings. */
const snapshot = ({ kind, objectType = kind, object }: AdmissionAttributes): string | undefined =>
  object && storedText(canonicalize(objectType, object));

/**
 * Counts the changes of one request's object, as one plugin sees them. A webhook or policy runs again if the count has
 * risen above the one that it has seen.
 */
export class MutationLedger {
  changes = 0;
  /** The changes seen by each webhook or policy invocation that has run and may run again. */
  readonly seenChanges = new Map<string, number>();
  #afterFirstRound: string | undefined;

  constructor(private readonly progress: MutationProgress) {}

  get round(): number {
    return this.progress.round;
  }

  isDue(id: string): boolean {
    return this.progress.round === 0 || (this.seenChanges.get(id) ?? this.changes) < this.changes;
  }

  recordPatch(isChange: boolean): void {
    this.progress.isPatched = true;
    if (!isChange) return;
    this.progress.isChanged = true;
    this.changes++;
  }

  /** Runs the plugin's part of a round. What other plugins did since its last turn counts as one change. */
  takeTurn(attributes: AdmissionAttributes, mutate: () => void): void {
    if (this.seenChanges.size > 0 && snapshot(attributes) !== this.#afterFirstRound) this.changes++;
    mutate();
    if (this.seenChanges.size > 0 && this.progress.round === 0) this.#afterFirstRound = snapshot(attributes);
  }
}

/** Creates one plugin's lookup of its ledger for a request. */
export function createLedgerSource(): (progress: MutationProgress) => MutationLedger {
  const ledgers = new WeakMap<MutationProgress, MutationLedger>();
  return (progress) => {
    return ledgers.getOrInsertComputed(progress, () => new MutationLedger(progress));
  };
}
