/**
 * Detects clients that keep changing the same field, usually because each of their writes triggers another reconcile.
 * Clients run in real time, so the rates are measured in real time too.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { BoundedMap } from "../../api/machinery/bounded-map.js";
import type { StoredUpdate, UpdateObserver } from "../../server/pipeline/contracts/types.js";

/**
 * The threshold is just over two changes per second. A heartbeat every 500 ms stays below it. A loop exceeds it even if
 * it reads before each write, at client-go's default limit of five requests per second (rest.DefaultQPS).
 */
const LOOP_CHANGES = 20;
const LOOP_WINDOW_MS = 9000;
/** A longer pause ends a series of changes. */
const MAX_PAUSE_MS = 2000;
/** A burst has this long to end. A series that continues afterwards is a loop. */
const OBSERVATION_MS = 500;
const POLL_INTERVAL_MS = 50;
/** How long a series must have lasted to count as a loop without being observed. */
const SUSTAINED_MS = 1000;
const MAX_OBJECTS = 1000;
const MAX_SERIES_PER_OBJECT = 64;
const MAX_RELATIONS = 5000;

const EXEMPT_KINDS = new Set(["coordination.k8s.io/Lease", "/Event", "events.k8s.io/Event"]);

/** The consecutive changes of one field by one client. */
interface ChangeSeries {
  readonly field: string;
  readonly client: string;
  readonly isBuiltIn: boolean;
  readonly startedAt: number;
  /** The times of the latest changes, oldest first. */
  readonly times: number[];
  count: number;
}

interface TrackedObject {
  readonly object: StoredUpdate;
  readonly series: Map<string, ChangeSeries>;
  updatedAt: number;
  /** The cluster's count of pod updates at this object's latest update. */
  podUpdates: number;
}

export interface WriteLoop {
  readonly object: Pick<StoredUpdate, "group" | "version" | "kind" | "namespace" | "name">;
  readonly fields: readonly string[];
  /** Several clients if they overwrite each other. */
  readonly clients: readonly string[];
  readonly changes: number;
  readonly seconds: number;
}

/** `system:apiserver` is also the user of `cluster.client`, with which a test can run an operator. */
export const isBuiltInComponent = ({ isInProcess, user }: StoredUpdate): boolean =>
  isInProcess && user.startsWith("system:") && user !== "system:apiserver";

const nameKey = (namespace: string | undefined, name: string): string => `${namespace ?? ""}/${name}`;

const lastChangeOf = ({ times }: ChangeSeries): number => times[times.length - 1];

const exceedsThreshold = (series: ChangeSeries): boolean =>
  !series.isBuiltIn && series.times.length === LOOP_CHANGES && lastChangeOf(series) - series.times[0] <= LOOP_WINDOW_MS;

function describeLoop({ object, series }: TrackedObject, looping: readonly ChangeSeries[]): WriteLoop {
  const specific = looping.filter(({ field }) => !looping.some((other) => other.field.startsWith(`${field}.`)));
  const [first] = specific;
  const rivals = [...series.values()].filter(
    (other) => other.field === first.field && other.count >= LOOP_CHANGES / 2 && lastChangeOf(other) >= first.times[0],
  );
  return {
    object,
    fields: [...new Set(specific.filter(({ client }) => client === first.client).map(({ field }) => field))],
    clients: rivals.map(({ client }) => client).sort(),
    changes: rivals.reduce((sum, { count }) => sum + count, 0),
    seconds: Math.ceil((lastChangeOf(first) - first.startedAt) / 1000),
  };
}

type ObjectFilter = (object: WriteLoop["object"]) => boolean;

export class WriteLoopDetector {
  private readonly objects = new BoundedMap<string, TrackedObject>(MAX_OBJECTS);
  private podUpdates = 0;
  /** The count of pod updates when one of an object's own pods last changed, by the object's UID or `nameKey`. */
  private readonly ownPodUpdates = new BoundedMap<string, number>(MAX_RELATIONS);
  /** The owners of the objects between a pod and an operator's object. A rollout updates them all. */
  private readonly owners = new BoundedMap<string, StoredUpdate["ownerReferences"]>(MAX_RELATIONS);
  private lastTrackedAt = Number.NEGATIVE_INFINITY;

  constructor(
    private readonly now = (): number => performance.now(),
    private readonly pause: (ms: number) => Promise<unknown> = sleep,
  ) {}

  /** A pod belongs to its direct and indirect owners, and to an object that one of its labels names. */
  private notePodUpdate({ namespace, labels = {}, ownerReferences = [] }: StoredUpdate): void {
    const keys = new Set(ownerReferences.map(({ uid }) => uid));
    for (const key of keys) for (const { uid } of this.owners.get(key) ?? []) keys.add(uid);
    for (const value of Object.values(labels)) keys.add(nameKey(namespace, value)).add(nameKey(undefined, value));
    this.podUpdates++;
    for (const key of keys) this.ownPodUpdates.set(key, this.podUpdates);
  }

  readonly observe: UpdateObserver = (update, changedFields) => {
    const { kind, uid, ownerReferences } = update;
    if (kind !== "Pod" && ownerReferences) this.owners.set(uid, ownerReferences);
    if (kind === "Pod" && this.now() - this.lastTrackedAt <= MAX_PAUSE_MS) this.notePodUpdate(update);
    const known = this.objects.get(update.uid);
    // Built-in components matter only as the opponent of a client.
    if (!known && (isBuiltInComponent(update) || EXEMPT_KINDS.has(`${update.group}/${update.kind}`))) return;

    const now = this.now();
    const isContinued = known !== undefined && now - known.updatedAt <= MAX_PAUSE_MS;
    const tracked = isContinued
      ? known
      : {
          object: update,
          series: new BoundedMap<string, ChangeSeries>(MAX_SERIES_PER_OBJECT),
          updatedAt: now,
          podUpdates: 0,
        };
    if (isContinued) {
      // A status that follows the object's own pods reports the progress of a rollout.
      const keys = kind === "Pod" ? [] : [uid, nameKey(update.namespace, update.name)];
      const havePodsChanged = keys.some((key) => (this.ownPodUpdates.get(key) ?? 0) > tracked.podUpdates);
      for (const field of changedFields()) {
        if (!(havePodsChanged && field.startsWith("status"))) this.countChange(tracked, update, field, now);
      }
    }
    if (isBuiltInComponent(update)) return;
    tracked.updatedAt = now;
    this.lastTrackedAt = now;
    tracked.podUpdates = this.podUpdates;
    this.objects.set(update.uid, tracked);
  };

  private countChange(tracked: TrackedObject, update: StoredUpdate, field: string, now: number): void {
    const client = update.manager ? `${update.manager} (${update.user})` : update.user;
    const key = `${client} ${field}`;
    let series = tracked.series.get(key);
    if (!series || now - lastChangeOf(series) > MAX_PAUSE_MS)
      series = { field, client, isBuiltIn: isBuiltInComponent(update), startedAt: now, times: [], count: 0 };
    series.count++;
    if (series.times.push(now) > LOOP_CHANGES) series.times.shift();
    tracked.series.set(key, series);
  }

  private loopsWhere(isWanted: ObjectFilter, matches: (series: ChangeSeries) => boolean): WriteLoop[] {
    return [...this.objects.values()].flatMap((tracked) => {
      if (!isWanted(tracked.object)) return [];
      const looping = [...tracked.series.values()].filter((series) => exceedsThreshold(series) && matches(series));
      return looping.length > 0 ? [describeLoop(tracked, looping)] : [];
    });
  }

  /**
   * Returns the loops that are running. If there is a candidate, it waits until that continues or ends. The cleanup of
   * a failed test may have stopped its operator already, so `afterFailure` includes long loops that have just ended.
   */
  async find(afterFailure = false, isWanted: ObjectFilter = () => true): Promise<WriteLoop[]> {
    const cutoff = this.now() - MAX_PAUSE_MS;
    const isRecent = (series: ChangeSeries): boolean => lastChangeOf(series) >= cutoff;
    if (this.loopsWhere(isWanted, isRecent).length === 0) return [];
    await this.pause(OBSERVATION_MS);
    const observedFrom = this.now();
    const isLoop = (series: ChangeSeries): boolean =>
      lastChangeOf(series) > observedFrom ||
      (afterFailure && isRecent(series) && lastChangeOf(series) - series.startedAt >= SUSTAINED_MS);
    const isUndecided = (series: ChangeSeries): boolean =>
      !isLoop(series) && this.now() - lastChangeOf(series) <= MAX_PAUSE_MS;
    while (this.loopsWhere(isWanted, isUndecided).length > 0) await this.pause(POLL_INTERVAL_MS);
    return this.loopsWhere(isWanted, isLoop);
  }
}
