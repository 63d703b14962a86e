/**
 * Restores the objects that kube-apiserver maintains. Upstream looks at most of them in rounds. Here, a change sets a
 * timer for the next round, so a cluster at rest has neither timers nor work.
 */

import type { ApiObject } from "../../../api/kinds/object.js";
import type { Timer } from "../../../client/component/types.js";
import type { Controller, ControllerContext, RunningController } from "../../../client/controller/types.js";
import { CHANGES_ONLY } from "../../../client/index.js";
import { createWorkQueue, toRunningController } from "../../../client/workqueue/work-queue.js";
import { type MaintainedObject, restoreObject } from "./maintained-object.js";

const NAME = "system-objects-controller";

interface RestorerOptions {
  /** Whether to restore an object at once, as if upstream's round happened to follow the change. */
  readonly isImmediate: boolean;
  listObjects(ctx: ControllerContext): readonly MaintainedObject[];
}

export const createRestorer = (options: RestorerOptions): Controller => ({
  name: NAME,
  start: (ctx) => startRestorer(ctx, options),
});

function startRestorer(ctx: ControllerContext, { isImmediate, listObjects }: RestorerOptions): RunningController {
  const { clock, informers } = ctx;
  const client = ctx.client.as("system:apiserver", "kube-apiserver");
  const objects = new Map(listObjects(ctx).map((object) => [`${object.resource.resource}/${object.name}`, object]));
  /** The keys of the deleted objects that wait for their `recreationDelayMs`. */
  const delayed = new Set<string>();

  const startedAt = clock.now();
  const untilNextRound = ({ intervalMs }: MaintainedObject): number =>
    intervalMs - ((clock.now() - startedAt) % intervalMs);
  const read = ({ resource, namespace, name }: MaintainedObject) => informers.informer(resource).get(namespace, name);
  const needsWrite = (object: MaintainedObject): boolean => {
    const current = read(object);
    return !current || object.correct?.(current, clock.now()) !== undefined;
  };

  const queue = createWorkQueue(ctx, {
    name: NAME,
    async reconcile(key) {
      const object = objects.get(key);
      if (!object || delayed.has(key)) return;
      const scheduleRound = (): void => queue.addAfter(key, untilNextRound(object), "periodic");
      if (object.isPolled) scheduleRound();
      try {
        await restoreObject(client, object, read(object), clock.now());
      } catch (error) {
        // The queue's backoff grows to many minutes, but upstream tries again in every round.
        scheduleRound();
        throw error;
      }
    },
  });

  /** Looks at all objects, because the EndpointSlice follows the Endpoints. They are few, and rarely change. */
  const scheduleWrites = (): void => {
    for (const [key, object] of objects) {
      if (!delayed.has(key) && needsWrite(object)) queue.addAfter(key, isImmediate ? 0 : untilNextRound(object));
    }
  };

  const watch = ([key, object]: [string, MaintainedObject]): (() => void) => {
    let timer: Timer | undefined;
    const isTheObject = ({ metadata }: ApiObject): boolean =>
      metadata.name === object.name && (metadata.namespace ?? "") === object.namespace;
    const endDelay = (): void => {
      clock.clearTimeout(timer);
      if (delayed.delete(key)) queue.add(key);
    };
    const onWrite = (written: ApiObject): void => {
      if (!isTheObject(written)) return;
      endDelay();
      scheduleWrites();
    };
    const onDelete = (deleted: ApiObject): void => {
      if (!isTheObject(deleted)) return;
      const delayMs = object.recreationDelayMs?.(deleted, clock.now());
      if (delayMs === undefined) {
        scheduleWrites();
      } else if (delayMs <= 0) {
        queue.add(key);
      } else {
        delayed.add(key);
        // The delay is long, and nothing depends on its end, so `settle` must not wait for it.
        timer = clock.setTimeout(endDelay, delayMs, "periodic");
      }
    };
    const stop = informers
      .informer(object.resource)
      .handle({ add: onWrite, update: onWrite, delete: onDelete }, CHANGES_ONLY);
    return () => {
      stop();
      clock.clearTimeout(timer);
    };
  };

  // A fork, a snapshot or a restart may have come between a change and its round.
  for (const [key, object] of objects) if (object.isPolled || needsWrite(object)) queue.add(key);
  return toRunningController(...[...objects].map(watch), queue.stop);
}
