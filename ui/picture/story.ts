/**
 * Tells what changed at a moment of the past: the states of pods, workloads and Services, and what the cluster says
 * about it. Pure.
 */
import type { Film } from "../film/film.js";
import { type EventSummary, keyOf, type ObjectSummary } from "../film/summary.js";
import { troubleOf } from "./nodes.js";
import { lookOf, type PodLook } from "./pods.js";

export interface Happening {
  readonly key: string;
  readonly name: string;
  /** The new state of a pod; undefined if it is gone, and for other objects. */
  readonly look?: PodLook;
  /** kubectl's status of the pod, or the state of another object. */
  readonly status?: string;
  /** How many pods answer for the Service. */
  readonly answers?: number;
}

export interface Story {
  readonly happenings: readonly Happening[];
  readonly events: readonly EventSummary[];
}

const MOST = 4;

interface StoryTime {
  /** The moment before. */
  readonly from: number;
  readonly moment: number;
  isShown(namespace: string): boolean;
}

const answersIn = (one: ObjectSummary | undefined): number =>
  one?.kind === "EndpointSlice" ? one.answers.filter(({ ready }) => ready).length : 0;
/** The state of a workload, a claim or a node. A ReplicaSet only repeats what its Deployment says. */
function stateOf(one: ObjectSummary | undefined): string {
  if (one?.kind === "PersistentVolumeClaim") return one.status;
  if (one?.kind === "Node") return troubleOf(one) ? "NotReady" : "Ready";
  return one && one.kind !== "ReplicaSet" && "ready" in one && typeof one.ready === "number"
    ? `${one.ready}/${one.wanted ?? "?"}`
    : "";
}

function happeningOf(key: string, before: ObjectSummary | undefined, now: ObjectSummary | undefined): Happening[] {
  const one = now ?? before;
  if (one?.kind === "Pod") {
    const look = now?.kind === "Pod" ? lookOf(now) : undefined;
    const status = now?.kind === "Pod" ? now.status : undefined;
    const isSame = before?.kind === "Pod" && look === lookOf(before) && status === before.status;
    return isSame ? [] : [{ key, name: one.name, look, status }];
  }
  if (one?.kind === "EndpointSlice") {
    const answers = answersIn(now);
    return answers === answersIn(before)
      ? []
      : [{ key: keyOf("Service", one.namespace, one.service), name: one.service, answers }];
  }
  const status = stateOf(now);
  return !one || status === "" || status === stateOf(before) ? [] : [{ key, name: one.name, status }];
}

const orderOf = ({ key }: Happening): number => (key.startsWith("Pod/") ? 0 : 1);

/** What happened after `from`, until `moment`. */
export function storyOf(film: Film, { from, moment, isShown }: StoryTime): Story {
  const before = film.at(from);
  const scene = film.at(moment);
  const keys = new Set(film.changes.flatMap(({ at, key }) => (at > from && at <= moment ? key : [])));
  const happenings: Happening[] = [];
  const events: EventSummary[] = [];
  for (const key of keys) {
    const now = scene.get(key);
    if (!isShown((now ?? before.get(key))?.namespace ?? "")) continue;
    if (now?.kind === "Event") events.push(now);
    else happenings.push(...happeningOf(key, before.get(key), now));
  }
  return { happenings: happenings.sort((a, b) => orderOf(a) - orderOf(b)).slice(0, MOST), events: events.slice(-MOST) };
}
