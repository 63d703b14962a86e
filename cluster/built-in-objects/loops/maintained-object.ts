/** The contract for an object that kube-apiserver keeps in place, and the write that restores it. */

import type { ApiObject } from "../../../api/kinds/object.js";
import type { TypedResource } from "../../../api/kinds/resources.js";
import type { Client } from "../../../client/index.js";

export interface MaintainedObject<T extends ApiObject = ApiObject> {
  readonly resource: TypedResource<T>;
  /** "" if the object is cluster-scoped. */
  readonly namespace: string;
  readonly name: string;
  /** The time between two rounds of upstream's loop. */
  readonly intervalMs: number;
  /** Set if the object also depends on something that sends no event, so that every round must look at it. */
  readonly isPolled?: boolean;
  /** Builds the object when it is missing. `now` is in epoch milliseconds. */
  build(now: number): T;
  /** Returns the corrected object, or undefined if it needs no correction. Without this method, every edit stays. */
  correct?(current: T, now: number): T | undefined;
  /** Whether the correction changes an immutable field, so that the object must be deleted and created. */
  needsReplacement?(current: T, corrected: T): boolean;
  /** Returns the delay before a deleted object is created again, if that does not happen in the next round. */
  recreationDelayMs?(deleted: T, now: number): number;
}

/** Creates the object if `current` is undefined, and otherwise corrects it if necessary. */
export async function restoreObject(
  client: Client,
  object: MaintainedObject,
  current: ApiObject | undefined,
  now: number,
): Promise<void> {
  const { namespace, name } = object;
  const resources = client.resource(object.resource);
  const corrected = current && object.correct?.(current, now);
  if (current && !corrected) return;

  if (current && corrected) {
    if (!object.needsReplacement?.(current, corrected)) return void (await resources.update(namespace, corrected));
    await resources.delete(namespace, name);
  }
  await resources.create(namespace, object.build(now));
}
