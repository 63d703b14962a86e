/** Notices when the pod of a placeholder is Ready. */

import { PODS, type Pod } from "../../client/api.js";
import { CHANGES_ONLY, type Informers } from "../../client/client.js";
import { isControllerImage } from "../../client/helpers/ingress-nginx.js";
import { isPodReady } from "../../client/helpers/pod-util.js";
import { formatObject } from "../../diagnosis/findings/finding.js";
import { topWorkloadOf } from "../../diagnosis/objects/workloads.js";
import { isBatchPod } from "../../kubelet/pod/spec.js";
import type { ReadyPlaceholders } from "./ready-placeholders.js";
import { belongsToApp } from "./simulated-images.js";

/** Returns the function to call when a container becomes a placeholder. It is recorded once its pod is Ready. */
export function followPlaceholders(
  record: ReadyPlaceholders,
  informers: Informers,
): (pod: Pod, container: string) => void {
  /** The images of the placeholders in each pod that is not Ready yet, by the pod's UID. */
  const waiting = new Map<string | undefined, Set<string>>();
  let isFollowing = false;
  const recordIfReady = (pod: Pod): void => {
    const images = waiting.get(pod.metadata.uid);
    if (!images || !isPodReady(pod)) return;
    waiting.delete(pod.metadata.uid);
    for (const image of images) record.add(formatObject(topWorkloadOf(informers, pod).ref), image);
  };

  return (pod, container) => {
    const sidecars = pod.spec.initContainers?.filter(({ restartPolicy }) => restartPolicy === "Always") ?? [];
    const { image } = [...pod.spec.containers, ...sidecars].find(({ name }) => name === container) ?? {};
    // Whether the pod of a Job is ever Ready depends on the pace. mockube's own proxy does the Ingress controller's work.
    if (!image || isBatchPod(pod) || !belongsToApp(pod) || isControllerImage(image)) return;
    if (!isFollowing)
      informers
        .informer<Pod>(PODS)
        .handle({ update: recordIfReady, delete: ({ metadata }) => void waiting.delete(metadata.uid) }, CHANGES_ONLY);
    isFollowing = true;
    waiting.set(pod.metadata.uid, (waiting.get(pod.metadata.uid) ?? new Set<string>()).add(image));
    recordIfReady(pod);
  };
}
