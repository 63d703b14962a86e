/**
 * Records what each component is waiting for and why. Each reconcile of an object replaces the statements recorded for
 * it. The statements are only for `mockube why`; no component acts on them.
 */

import type { ApiObject } from "../../api/kinds/object.js";
import type { Informer } from "../client.js";
import type { Clock } from "../component/types.js";
import { CollectedObjects } from "./collected-objects.js";
import { EventDetails } from "./event-details.js";
import { type Fix, type NamedObject, type Phrase, phraseValuesEqual } from "./phrase.js";
import type { RefusalSources } from "./refusals.js";

/** Refers to an object. It needs the kind, because objects from informers may have no `kind` field. */
export const refOf = (
  kind: string,
  { metadata: { namespace, name = "" } }: Pick<ApiObject, "metadata">,
): NamedObject => (namespace ? { kind, namespace, name } : { kind, name });

export const podRef = (pod: Pick<ApiObject, "metadata">): NamedObject => refOf("Pod", pod);

/** An explanation of why something has not happened yet. It is shown as "<about> <state>: <because>; <rule>". */
export interface DecisionStatement {
  readonly about: NamedObject;
  /** The object whose controller makes the statement. Defaults to the queried object. */
  readonly reconciledObject?: NamedObject;
  /** The object's state, worded to follow its name, such as `is not created`. */
  readonly state: Phrase;
  /** The cause of that state, such as `web-0 is not Ready`. */
  readonly because: Phrase;
  /**
   * Set if `because` describes a part of the object. It is then rendered as `its container nginx is …`, or as `web-0's
   * container nginx is …` when explaining another object.
   */
  readonly isAboutPart?: true;
  /** The name of the responsible policy, field or plugin, or a phrase if the rule has no name. */
  readonly rule?: string | Phrase;
  /** The objects being waited for, whose own statements continue the explanation. */
  readonly waitsFor?: readonly NamedObject[];
  /** The event that would unblock the object. Omitted if there is a `fix`, which says that already. */
  readonly unblocks?: Phrase;
  /** Set if the wait neither ends by itself nor depends on `waitsFor`. */
  readonly isFailure?: true;
  /** Set if the API server has rejected a write of the latest reconcile. */
  readonly isRejectedWrite?: true;
  /** What the user should do, in the imperative. Only if the evidence determines it. */
  readonly fix?: Fix;
  /** The root cause as a sentence, if `because` gives only its symptom. */
  readonly cause?: Phrase;
  /** What else bears on the cause. Each gets its own line. */
  readonly facts?: readonly Phrase[];
  /** Set if the component waits for another one, whose own statement about the object then replaces this one. */
  readonly isFallback?: true;
  /** The container or volume of a pod that the statement describes. */
  readonly container?: string;
  readonly volume?: string;
  /** The next automatic step, such as `next try`, and its time in milliseconds. */
  readonly next?: { readonly what: Phrase; readonly at: number };
  /** Set if a program, a probe or a retry can end the wait as time passes, but the time of that is not known. */
  readonly needsTime?: true;
  /** When the wait began, in epoch milliseconds. Defaults to when the journal first saw the statement. */
  readonly since?: number;
}

/** A statement as the journal keeps it. */
export interface ControllerDecision extends DecisionStatement {
  /** The component's name, as it appears in Events. */
  readonly by: string;
  /** The object that the component reconciled. */
  readonly reconciledObject: NamedObject;
}

/** Records one component's explanations for its objects. */
export interface DecisionNotes {
  /** Replaces the statements for an object key (`namespace/name` or `name`). Passing none removes the object. */
  record(key: string, statements?: readonly DecisionStatement[]): void;
}

export interface DecisionJournal {
  /**
   * Creates a component's recorder for objects of `kind`. `by` is the component's name in Events. Call it once at
   * startup.
   */
  createNotes(by: string, kind: string): DecisionNotes;
  /** Registers a callback that computes statements on demand. Returns a function that unregisters it. */
  registerSource(by: string, decide: (about: NamedObject) => readonly DecisionStatement[]): () => void;
  /** Returns the decisions about an object, or made while reconciling it, in component start order. */
  decisionsAbout(object: NamedObject): ControllerDecision[];
  /** Forgets all recorded statements. Call it when the components that made them have stopped. */
  clearNotes(): void;
  readonly garbageCollected: CollectedObjects;
  readonly refusals: RefusalSources;
  readonly eventDetails: EventDetails;
}

/**
 * The maximum number of objects per component. At the limit, the object that was recorded first is dropped. Its next
 * reconcile records it again.
 */
const MAX_KEYS = 10_000;
/** Statements remembered per object. */
export const MAX_STATEMENTS = 16;

const NONE: readonly DecisionStatement[] = [];

/** Whether two references identify the same object. */
export const isSameObject = (a: NamedObject, b: NamedObject): boolean =>
  a.name === b.name && a.kind === b.kind && (a.namespace ?? "") === (b.namespace ?? "");
/** Whether two statements give the same state, cause and rule for the same object. */
const isSameStatement = (a: DecisionStatement, b: DecisionStatement): boolean =>
  phraseValuesEqual(a.state, b.state) &&
  phraseValuesEqual(a.because, b.because) &&
  phraseValuesEqual(a.rule, b.rule) &&
  isSameObject(a.about, b.about);
const areSameObjects = (a: readonly NamedObject[] = [], b: readonly NamedObject[] = []): boolean =>
  a.length === b.length && a.every((named, i) => isSameObject(named, b[i]));
/** Whether two statements are the same, and also agree on what they wait for and when the next step is due. */
const isUnchanged = (a: DecisionStatement, b: DecisionStatement): boolean =>
  isSameStatement(a, b) &&
  a.next?.at === b.next?.at &&
  phraseValuesEqual(a.unblocks, b.unblocks) &&
  phraseValuesEqual(a.fix, b.fix) &&
  areSameObjects(a.waitsFor, b.waitsFor);

/** Adapts a function that explains objects of one kind to `DecisionJournal.registerSource`. */
export const explainKind =
  <T extends ApiObject>(kind: string, objects: Informer<T>, explain: (object: T) => readonly DecisionStatement[]) =>
  (about: NamedObject): readonly DecisionStatement[] => {
    const object = about.kind === kind ? objects.get(about.namespace ?? "", about.name) : undefined;
    return object ? explain(object) : NONE;
  };

function objectForKey(kind: string, key: string): NamedObject {
  const slash = key.indexOf("/");
  return slash < 0 ? { kind, name: key } : { kind, namespace: key.slice(0, slash), name: key.slice(slash + 1) };
}

const keyForObject = ({ namespace, name }: NamedObject): string => (namespace ? `${namespace}/${name}` : name);

class ComponentNotes implements DecisionNotes {
  private readonly decisions = new Map<string, readonly ControllerDecision[]>();
  /**
   * For each object name, the keys whose decisions are about an object of that name. It is built on the first query, so
   * that a cluster that is never asked does not pay for it.
   */
  private keysByName: Map<string, Set<string>> | undefined;

  constructor(
    private readonly clock: Clock,
    private readonly by: string,
    private readonly kind: string,
    private readonly maxKeys: number,
  ) {}

  record(key: string, statements: readonly DecisionStatement[] = NONE): void {
    const previous = this.decisions.get(key);
    if (statements.length === 0) {
      if (previous) this.remove(key);
      return;
    }

    // Most reconciles record the same statements as last time, so there is nothing to update.
    const isRepeat =
      previous?.length === statements.length && statements.every((statement, i) => isUnchanged(previous[i], statement));
    if (isRepeat) return;

    const now = this.clock.now();
    const reconciledObject = objectForKey(this.kind, key);
    const decisions = statements.slice(0, MAX_STATEMENTS).map((statement): ControllerDecision => {
      const since = statement.since ?? previous?.find((earlier) => isSameStatement(earlier, statement))?.since ?? now;
      return { ...statement, by: this.by, reconciledObject, since };
    });

    if (!previous && this.decisions.size >= this.maxKeys) {
      const [oldestKey] = this.decisions.keys();
      this.remove(oldestKey);
    }
    this.unindex(key);
    this.decisions.set(key, decisions);
    this.index(key);
  }

  private remove(key: string): void {
    this.unindex(key);
    this.decisions.delete(key);
  }

  private index(key: string): void {
    if (!this.keysByName) return;
    for (const { about } of this.decisions.get(key) ?? NONE) {
      const name = keyForObject(about);
      this.keysByName.set(name, (this.keysByName.get(name) ?? new Set<string>()).add(key));
    }
  }

  private unindex(key: string): void {
    if (!this.keysByName) return;
    for (const { about } of this.decisions.get(key) ?? NONE) {
      const name = keyForObject(about);
      const keys = this.keysByName.get(name);
      if (keys?.delete(key) && keys.size === 0) this.keysByName.delete(name);
    }
  }

  clear(): void {
    this.decisions.clear();
    this.keysByName = undefined;
  }

  *about(object: NamedObject): Iterable<ControllerDecision> {
    const ownDecisions = object.kind === this.kind ? this.decisions.get(keyForObject(object)) : undefined;
    if (ownDecisions) yield* ownDecisions;
    if (!this.keysByName) {
      this.keysByName = new Map();
      for (const key of this.decisions.keys()) this.index(key);
    }
    for (const key of this.keysByName.get(keyForObject(object)) ?? []) {
      const decisions = this.decisions.get(key) ?? [];
      if (decisions === ownDecisions) continue;
      yield* decisions.filter((decision) => isSameObject(decision.about, object));
    }
  }
}

/** Creates a journal that tracks up to `maxKeys` objects per component. */
export function createJournal(clock: Clock, maxKeys = MAX_KEYS): DecisionJournal {
  const sources: ((object: NamedObject) => Iterable<ControllerDecision>)[] = [];
  const allNotes: ComponentNotes[] = [];
  return {
    garbageCollected: new CollectedObjects(),
    refusals: {},
    eventDetails: new EventDetails(),
    createNotes(by, kind) {
      const notes = new ComponentNotes(clock, by, kind, maxKeys);
      sources.push((object) => notes.about(object));
      allNotes.push(notes);
      return notes;
    },
    clearNotes() {
      for (const notes of allNotes) notes.clear();
    },
    registerSource(by, decide) {
      const source = (object: NamedObject): ControllerDecision[] =>
        decide(object)
          .slice(0, MAX_STATEMENTS)
          .map((statement) => ({ ...statement, by, reconciledObject: statement.reconciledObject ?? object }));
      sources.push(source);
      return () => void sources.splice(sources.indexOf(source), 1);
    },
    decisionsAbout(object) {
      const decisions = sources.flatMap((source) => [...source(object)]);
      const isReplaced = ({ isFallback, about, by }: ControllerDecision): boolean =>
        isFallback === true && decisions.some((other) => other.by !== by && isSameObject(other.about, about));
      return decisions.filter((decision) => !isReplaced(decision));
    },
  };
}
