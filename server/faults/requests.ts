import { type FaultHit, type FaultRule, Faults, type HitCount } from "./faults.js";
import { defaultVerbs, FAULT_TYPES, type RequestFault, typesOf } from "./options.js";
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
}

/** A fault that was triggered by a request. */
export type TriggeredRequestFault = FaultHit<AddedFault>;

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
    const count = this.faults.add(id, compileFaultRule(fault, revision, this.kinds));
    if (fault.watch === undefined) return count;

    // A watch fault also applies to the watches that are already open.
    for (const watch of [...this.watches]) {
      const triggered = this.faults.tryTrigger(watch.target, id);
      if (triggered) watch.applyFault(triggered);
    }
    return count;
  }

  remove(id: string): void {
    const wasRemoved = this.faults.remove(id);
    if (!wasRemoved) return;
    for (const watch of [...this.watches]) watch.onFaultEnded(id);
  }

  /** Returns the fault that a request triggers, if any. */
  tryTrigger(target: FaultTarget): TriggeredRequestFault | undefined {
    return this.faults.tryTrigger(target);
  }

  /**
   * Registers a new watch, and applies the fault that its request triggered, if any. Returns a function to call when
   * the watch has ended.
   */
  registerWatch(watch: OpenWatch, triggered?: TriggeredRequestFault): () => void {
    this.watches.add(watch);
    if (triggered) {
      watch.applyFault(triggered);
      // The fault may have been removed while the watch was starting.
      if (!this.faults.has(triggered.id)) watch.onFaultEnded(triggered.id);
    }
    return () => void this.watches.delete(watch);
  }
}

function compileFaultRule(
  fault: RequestFault,
  revision: number,
  kinds: ServedKinds,
): FaultRule<FaultTarget, AddedFault> {
  const { times, skip, chance, user, stale } = fault;
  const matches = compileRequestSelection({ ...fault, verb: defaultVerbs(fault) }, kinds);
  const affectsInProcessRequests = user !== undefined && stale === undefined;
  return {
    times,
    skip,
    chance,
    effect: { fault, revision },
    matches: (target) => {
      if (target.isInProcess && !affectsInProcessRequests) return false;
      if (stale === "cached" && !target.allowsCachedRead) return false;
      return matches(target);
    },
  };
}

/** The audit annotation that names the fault that a request triggered. */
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
