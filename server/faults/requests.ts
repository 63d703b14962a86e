import { type FaultHit, type FaultRule, Faults, type HitCount } from "./faults.js";
import { defaultVerbs, FAULT_TYPES, type RequestFault, typesOf } from "./options.js";
import type { ServedKinds } from "./resources.js";
import { compileRequestSelection, type Selectable } from "./selection.js";

/** A request that a fault may hit. */
export interface FaultTarget extends Selectable {
  /** Whether the request accepts cached data: it has a resourceVersion. */
  readonly cached?: boolean;
  /** Whether it comes from the cluster's own process. Only faults that name a user hit such requests. */
  readonly own?: boolean;
}

/** The effect of a fault, and the revision at which it began. */
interface Hit {
  readonly fault: RequestFault;
  /** The store's revision when the fault was added. */
  readonly revision: number;
}

export type ChosenHit = FaultHit<Hit>;

/** A watch that a client has open. */
export interface OpenWatch {
  readonly about: FaultTarget;
  hit(chosen: ChosenHit): void;
  /** Called when the fault that hit the watch has ended. */
  release(id: string): void;
}

/** Faults for requests. They can also hit open watches, which are registered here. */
export class RequestFaults {
  private readonly faults: Faults<FaultTarget, Hit>;
  private readonly watches = new Set<OpenWatch>();

  /** `known`: the kinds that the cluster currently serves. */
  constructor(
    random: () => number,
    private readonly known: ServedKinds,
  ) {
    this.faults = new Faults(random);
  }

  get isEmpty(): boolean {
    return this.faults.isEmpty;
  }

  /** `revision`: the store's current one. */
  add(id: string, fault: RequestFault, revision: number): HitCount {
    const count = this.faults.add(id, compileFaultRule(fault, revision, this.known));
    if (fault.watch === undefined) return count;
    for (const watch of [...this.watches]) {
      const chosen = this.faults.choose(watch.about, id);
      if (chosen) watch.hit(chosen);
    }
    return count;
  }

  remove(id: string): void {
    if (this.faults.remove(id)) for (const watch of [...this.watches]) watch.release(id);
  }

  choose(asked: FaultTarget): ChosenHit | undefined {
    return this.faults.choose(asked);
  }

  /** Registers a new watch, which `chosen` may have hit. Returns a function to call when the watch has ended. */
  opened(watch: OpenWatch, chosen?: ChosenHit): () => void {
    this.watches.add(watch);
    if (chosen) watch.hit(chosen);
    // the fault may have ended while the watch began
    if (chosen && !this.faults.has(chosen.id)) watch.release(chosen.id);
    return () => void this.watches.delete(watch);
  }
}

function compileFaultRule(fault: RequestFault, revision: number, known: ServedKinds): FaultRule<FaultTarget, Hit> {
  const { times, skip, chance, user, stale } = fault;
  const fits = compileRequestSelection({ ...fault, verb: defaultVerbs(fault) }, known);
  return {
    times,
    skip,
    chance,
    effect: { fault, revision },
    matches: (asked) =>
      (!asked.own || (user !== undefined && stale === undefined)) &&
      (stale !== "cached" || asked.cached === true) &&
      fits(asked),
  };
}

/** The annotation in audit events. */
export const FAULT_ANNOTATION = "mockube.dev/fault";

/** A text such as `fault-1: error 504, committed`. */
export function describeHit({ id, effect: { fault } }: ChosenHit): string {
  const parts = typesOf(fault).map((name) => {
    const value = fault[name];
    const unit = FAULT_TYPES[name].type === "duration" && typeof value === "number" ? "ms" : "";
    return value === true ? name : `${name} ${value}${unit}`;
  });
  if (fault.committed) parts.push("committed");
  return `${id}: ${parts.join(", ")}`;
}
