/**
 * The limit on the number of pods. The API accepts `replicas: 2147483647`, and a controller then creates pods until
 * something refuses. All of a cluster lives in one heap, so the refusal must come before that is full. It is a 403, as
 * from a ResourceQuota, which controllers report as a FailedCreate event.
 */
import type { Store } from "../../storage/store.js";
import { forbidden } from "../errors.js";

export interface PodLimit {
  readonly maxPods: number;
  /**
   * Pods differ in size by orders of magnitude, and a process can hold many clusters, so a count alone does not protect
   * the heap.
   */
  isHeapLow(): boolean;
}

const PODS = "/registry/pods/";
/** The number of pods that is always allowed, even if another cluster in the process has filled the heap. */
const GUARANTEED_PODS = 100;

/**
 * Returns a check for the key of each new object. Writes of the same commit do not count each other, so a burst can
 * pass the limit by a few pods.
 */
export const podLimitCheck =
  (store: Pick<Store, "count">, { maxPods, isHeapLow }: PodLimit) =>
  (key: string): void => {
    if (!key.startsWith(PODS)) return;
    const refuse = (reason: string): never => {
      throw forbidden(
        { group: "", resource: "pods" },
        key.slice(key.lastIndexOf("/") + 1),
        `exceeded mockube's pod limit: ${reason}`,
      );
    };
    const count = store.count(PODS);
    if (count >= maxPods) refuse(`this cluster can have at most ${maxPods} pods`);
    if (count >= GUARANTEED_PODS && isHeapLow())
      refuse("the heap is nearly full; delete pods, or raise --max-old-space-size in NODE_OPTIONS");
  };
