import { excludes, type FaultStage, preempts, stageOf } from "./combine.js";
import { type FaultHit, type FaultRule, Faults, type HitCount } from "./faults.js";
import { commitsFirst, defaultVerbs, FAULT_TYPES, type RequestFault, typesOf } from "./options.js";
import type { ServedKinds } from "./resources.js";
import { compileRequestSelection, type Selectable } from "./selection.js";

/** A request that a fault may hit. */
export interface FaultTarget extends Selectable {
  /** Whether the request may be served from cached data, because it has a resourceVersion. */
  readonly allowsCachedRead?: boolean;
  /** Whether the request comes from an in-process component. Only faults that name a user apply to such requests. */
  readonly isInProcess?: boolean;
}

/** A fault's definition, and the revision at which it was added. */
interface AddedFault {
  readonly fault: RequestFault;
  /** The store's revision when the fault was added. */
  readonly revision: number;
  /** The position among all faults, in the order in which they were added. */
  readonly sequence: number;
  /** Resolves when the fault is removed. */
  readonly ended: Promise<void>;
}

/** A fault that was triggered by a request. */
export type TriggeredRequestFault = FaultHit<AddedFault>;

/** Returns the hits that apply at one stage of a request. */
export const hitsAt = (stage: FaultStage, hits: readonly TriggeredRequestFault[]): TriggeredRequestFault[] =>
  hits.filter(({ effect }) => stageOf(effect.fault) === stage);

/** Whether a fault also applies to the watches that were requested before it was added. */
const hitsOpenWatches = ({ watch, lag }: RequestFault): boolean => watch !== undefined || lag !== undefined;

/** A watch that a client has open. */
export interface OpenWatch {
  readonly target: FaultTarget;
  applyFault(triggered: TriggeredRequestFault): void;
  /** Called when the fault that hit the watch has ended. */
  onFaultEnded(id: string): void;
}

/** Faults for requests. They can also hit open watches, which are registered here. */
export class RequestFaults {
  private readonly faults: Faults<FaultTarget, AddedFault>;
  private readonly watches = new Set<OpenWatch>();
  /** The functions that resolve `AddedFault.ended`, by fault ID. */
  private readonly onEnded = new Map<string, () => void>();
  private addedCount = 0;

  /** `kinds` provides the kinds that the cluster currently serves. */
  constructor(
    random: () => number,
    private readonly kinds: ServedKinds,
  ) {
    this.faults = new Faults(random);
  }

  get isEmpty(): boolean {
    return this.faults.isEmpty;
  }

  /** Adds a fault that starts at the store's current `revision`. */
  add(id: string, fault: RequestFault, revision: number): HitCount {
    const added = {
      fault,
      revision,
      sequence: this.addedCount++,
      ended: new Promise<void>((resolve) => this.onEnded.set(id, resolve)),
    };
    const count = this.faults.add(id, compileFaultRule(added, this.kinds));
    if (!hitsOpenWatches(fault)) return count;

    for (const watch of [...this.watches]) {
      const triggered = this.faults.tryTrigger(watch.target, (effect) => effect === added);
      if (triggered) watch.applyFault(triggered);
    }
    return count;
  }

  remove(id: string): void {
    const wasRemoved = this.faults.remove(id);
    if (!wasRemoved) return;
    this.onEnded.get(id)?.();
    this.onEnded.delete(id);
    for (const watch of [...this.watches]) watch.onFaultEnded(id);
  }

  /**
   * Returns the faults that a request triggers, in the order in which they were added, and counts their hits. `canApply`
   * leaves out the faults that the caller cannot carry out.
   */
  trigger(target: FaultTarget, canApply: (added: AddedFault) => boolean = () => true): TriggeredRequestFault[] {
    const hits: TriggeredRequestFault[] = [];
    const isCandidate = (added: AddedFault): boolean =>
      canApply(added) &&
      // Earlier faults have seen this request, and must not count it twice toward `skip` or `chance`.
      hits.every(({ effect }) => effect.sequence < added.sequence && !excludes(effect.fault, added.fault));
    for (let hit = this.faults.tryTrigger(target, isCandidate); hit; hit = this.faults.tryTrigger(target, isCandidate))
      hits.push(hit);

    const preempted = hits.filter((hit) => hits.some(({ effect }) => preempts(effect.fault, hit.effect.fault)));
    for (const hit of preempted) hit.undo();
    return hits.filter((hit) => !preempted.includes(hit));
  }

  /**
   * Returns a function that triggers the watch faults that are added from now on. A watch that is being delayed is
   * neither new nor open, and would miss them.
   */
  triggerLater(target: FaultTarget): () => TriggeredRequestFault[] {
    const { addedCount } = this;
    return () => this.trigger(target, ({ sequence, fault }) => sequence >= addedCount && hitsOpenWatches(fault));
  }

  /**
   * Registers a new watch, and applies the faults that its request triggered. Returns a function to call when
   * the watch has ended.
   */
  registerWatch(watch: OpenWatch, hits: readonly TriggeredRequestFault[]): () => void {
    this.watches.add(watch);
    for (const triggered of hits) {
      watch.applyFault(triggered);
      // The fault may have been removed while the watch was starting.
      if (!this.faults.has(triggered.id)) watch.onFaultEnded(triggered.id);
    }
    return () => void this.watches.delete(watch);
  }
}

function compileFaultRule(effect: AddedFault, kinds: ServedKinds): FaultRule<FaultTarget, AddedFault> {
  const { fault } = effect;
  const { times, skip, chance, user, stale } = fault;
  const matches = compileRequestSelection({ ...fault, verb: defaultVerbs(fault) }, kinds);
  const affectsInProcessRequests = user !== undefined && stale === undefined;
  return {
    times,
    skip,
    chance,
    effect,
    needsConfirmation: commitsFirst(fault),
    matches: (target) => {
      if (target.isInProcess && !affectsInProcessRequests) return false;
      if (stale === "cached" && !target.allowsCachedRead) return false;
      return matches(target);
    },
  };
}

/** The audit annotation that names the faults that a request triggered. */
export const FAULT_ANNOTATION = "mockube.dev/fault";

/** Describes a triggered fault, as in `fault-1: error 504, committed`. */
export function describeHit({ id, effect: { fault } }: TriggeredRequestFault): string {
  const parts = typesOf(fault).map((name) => {
    const value = fault[name];
    const unit = FAULT_TYPES[name].type === "duration" && typeof value === "number" ? "ms" : "";
    return value === true ? name : `${name} ${value}${unit}`;
  });
  if (fault.committed) parts.push("committed");
  return `${id}: ${parts.join(", ")}`;
}
