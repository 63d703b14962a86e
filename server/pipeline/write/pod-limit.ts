/**
 * Limits the number of pods. The API accepts `replicas: 2147483647`, and a controller would then create pods until the
 * heap is exhausted. A pod over the limit is rejected with a 403, as by a ResourceQuota, and controllers report that as
 * a FailedCreate event.
 */
import type { Store } from "../../../storage/store.js";
import { forbidden } from "../../errors.js";

export interface PodLimit {
  readonly maxPods: number;
  /**
   * Whether the heap is nearly full. `maxPods` alone cannot prevent that, because pod sizes vary by orders of magnitude
   * and a process can hold many clusters.
   */
  isHeapLow(): boolean;
}

const PODS = "/registry/pods/";
/** The number of pods that is always allowed, even if another cluster in the process has filled the heap. */
const GUARANTEED_PODS = 100;

/**
 * Returns a function that takes a new object's storage key, and throws if it is a pod over the limit. Pods in the same
 * commit are not counted yet, so a burst can exceed the limit slightly.
 */
export function podLimitCheck(store: Pick<Store, "count" | "revision">, limit: PodLimit): (key: string) => void {
  // Reading the heap's statistics is slow, so one check covers all pods of a commit.
  let passedAtRevision: number | undefined;
  return (key) => {
    if (!key.startsWith(PODS) || store.revision === passedAtRevision) return;
    const reason = findRefusal(store.count(PODS), limit);
    if (reason) {
      const name = key.slice(key.lastIndexOf("/") + 1);
      throw forbidden({ group: "", resource: "pods" }, name, `exceeded mockube's pod limit: ${reason}`);
    }
    passedAtRevision = store.revision;
  };
}

function findRefusal(pods: number, { maxPods, isHeapLow }: PodLimit): string | undefined {
  if (pods >= maxPods) return `this cluster can have at most ${maxPods} pods; the library option maxPods sets that`;
  if (pods >= GUARANTEED_PODS && isHeapLow())
    return "the heap is nearly full; delete pods, or raise --max-old-space-size in NODE_OPTIONS";
  return undefined;
}
