/** Summarizes the state changes and Events at a past moment. Pure. */
import type { ClusterHistory } from "../history/history.js";
import { type EventSummary, keyOf, type ObjectSummary } from "../history/summary.js";
import { nodeProblem } from "./nodes.js";
import { displayStateOf, type PodDisplayState } from "./pods.js";

export interface ChangeDescription {
  readonly key: string;
  readonly name: string;
  /** The pod's new display state. Undefined for deleted pods and for other kinds. */
  readonly look?: PodDisplayState;
  /** kubectl's status of the pod, or the state of another object. */
  readonly status?: string;
  /** The Service's number of ready endpoints. */
  readonly readyEndpointCount?: number;
}

export interface ChangeSummary {
  readonly changes: readonly ChangeDescription[];
  readonly events: readonly EventSummary[];
}

const MAX_ITEMS = 4;

interface ChangeInterval {
  /** The start of the interval, exclusive. */
  readonly from: number;
  /** The end of the interval, inclusive. */
  readonly moment: number;
  isShown(namespace: string): boolean;
}

const readyEndpoints = (object: ObjectSummary | undefined): number =>
  object?.kind === "EndpointSlice" ? object.answers.filter(({ ready }) => ready).length : 0;

/**
 * Returns the status of a workload, claim or node. ReplicaSets are skipped, because they duplicate their Deployment.
 */
function stateOf(object: ObjectSummary | undefined): string {
  if (object?.kind === "PersistentVolumeClaim") return object.status;
  if (object?.kind === "Node") return nodeProblem(object) ? "NotReady" : "Ready";
  if (!object || object.kind === "ReplicaSet") return "";
  // Only workloads have a numeric `ready`.
  return "ready" in object && typeof object.ready === "number" ? `${object.ready}/${object.wanted ?? "?"}` : "";
}

/** Describes how an object changed. Returns an empty list if the change is not visible on the page. */
function describeChange(
  key: string,
  before: ObjectSummary | undefined,
  after: ObjectSummary | undefined,
): ChangeDescription[] {
  const object = after ?? before;
  if (object?.kind === "Pod") {
    const look = after?.kind === "Pod" ? displayStateOf(after) : undefined;
    const status = after?.kind === "Pod" ? after.status : undefined;
    const isSame = before?.kind === "Pod" && look === displayStateOf(before) && status === before.status;
    return isSame ? [] : [{ key, name: object.name, look, status }];
  }
  if (object?.kind === "EndpointSlice") {
    const readyEndpointCount = readyEndpoints(after);
    return readyEndpointCount === readyEndpoints(before)
      ? []
      : [{ key: keyOf("Service", object.namespace, object.service), name: object.service, readyEndpointCount }];
  }

  const status = stateOf(after);
  if (!object || status === "" || status === stateOf(before)) return [];
  return [{ key, name: object.name, status }];
}

const podsFirst = ({ key }: ChangeDescription): number => (key.startsWith("Pod/") ? 0 : 1);

/** Summarizes the changes after `from`, up to and including `moment`. */
export function summarizeChanges(history: ClusterHistory, { from, moment, isShown }: ChangeInterval): ChangeSummary {
  const before = history.snapshotAt(from);
  const snapshot = history.snapshotAt(moment);
  const changesInInterval = history.changes.filter(({ at }) => at > from && at <= moment);
  const keys = new Set(changesInInterval.map(({ key }) => key));

  const changes: ChangeDescription[] = [];
  const events: EventSummary[] = [];
  for (const key of keys) {
    const after = snapshot.get(key);
    if (!isShown((after ?? before.get(key))?.namespace ?? "")) continue;
    if (after?.kind === "Event") events.push(after);
    else changes.push(...describeChange(key, before.get(key), after));
  }
  return {
    changes: changes.sort((a, b) => podsFirst(a) - podsFirst(b)).slice(0, MAX_ITEMS),
    events: events.slice(-MAX_ITEMS),
  };
}
