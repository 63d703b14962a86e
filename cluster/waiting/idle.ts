/** Limited waits for the controllers. A cluster with a write loop, or millions of replicas, is never idle. */

import { BUDGETS, TASKS_PER_MS } from "../../api/machinery/budgets.js";
import { OUTSIDE_CLIENT_WAIT_MS } from "../../client/component/outside-clients.js";
import { inEnglish } from "../../client/explanations/phrase.js";
import { formatNameList } from "../../controllers/runtime/explanations.js";
import type { PlaneWith } from "../plane/types.js";

export interface IdleResult {
  /** False if the wait has reached its limit. */
  readonly idle: boolean;
  /** The revision of the store after the wait. */
  readonly revision: number;
}

/** Waits until no controller has queued or running work, but only for about as much work as fits into `withinMs`. */
export async function waitForIdle(
  { storage: { store }, time: { activity } }: PlaneWith<"storage" | "time">,
  withinMs: number,
): Promise<IdleResult> {
  const idle = await activity.whenIdleWithin({
    maxTasks: withinMs * TASKS_PER_MS,
    outsideMs: withinMs,
    ignoresLongWork: true,
  });
  return { idle, revision: store.revision };
}

/** How long the work of a cluster that has not become idle is observed. */
const SAMPLE_MS = 100;

/** Gives a starting cluster a limited number of tasks and writes to become idle. Otherwise returns what is busy. */
export async function waitForIdleAtStart(
  plane: PlaneWith<"storage" | "time" | "components">,
  maxWrites: number,
): Promise<string | undefined> {
  const { store } = plane.storage;
  const { activity } = plane.time;
  const { controllerContext } = plane.components;
  const { revision } = store;
  const { tasksDone } = activity;
  const { base, perObject, max } = BUDGETS.start;
  const until = (): boolean =>
    store.revision - revision > maxWrites || activity.tasksDone - tasksDone > base + perObject * store.count("");
  if (await activity.whenIdleWithin({ maxTasks: max, outsideMs: OUTSIDE_CLIENT_WAIT_MS.responseAtStart, until }))
    return undefined;

  const changed = new Set<string>();
  const onEvents = (events: readonly { key: string }[]) => events.map(({ key }) => changed.add(key));
  const watcher = store.watch({ prefix: "", afterRevision: store.revision, onEvents });
  const { idle } = await waitForIdle(plane, SAMPLE_MS).finally(() => watcher.stop());
  if (idle) return undefined;
  const list = (names: string[]): string => inEnglish(formatNameList(names)).replaceAll("/registry/", "");
  if (changed.size > 0) return `objects keep changing: ${list([...changed])}`;
  const queues = controllerContext.queueMetrics.busyQueues();
  return queues.length > 0 ? `work is unfinished in: ${list(queues)}` : "a container or a controller is still working";
}
