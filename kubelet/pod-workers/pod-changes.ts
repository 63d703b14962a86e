import { semanticEqual } from "../../api/kinds/validation/equality.js";
import type { Pod } from "../../client/api.js";
import { isPodReady, podCondition } from "../../client/helpers/pod-util.js";

/**
 * Whether the kubelet must react to an update of the pod. Most updates are the kubelet's own status writes, which need
 * no reaction. Source: pkg/kubelet/config podsDifferSemantically.
 */
export const needsSync = (pod: Pod, old: Pod): boolean =>
  pod.metadata.uid !== old.metadata.uid ||
  old.spec?.nodeName !== pod.spec.nodeName ||
  pod.metadata.generation !== old.metadata.generation ||
  pod.metadata.deletionTimestamp !== old.metadata.deletionTimestamp ||
  pod.metadata.deletionGracePeriodSeconds !== old.metadata.deletionGracePeriodSeconds ||
  !semanticEqual(pod.metadata.annotations, old.metadata.annotations) ||
  !semanticEqual(pod.metadata.labels, old.metadata.labels);

/** Whether a readiness gate of the pod has changed. */
export const readinessGatesChanged = (pod: Pod, old: Pod): boolean =>
  (pod.spec.readinessGates ?? []).some(
    ({ conditionType: type }) => podCondition(pod, type)?.status !== podCondition(old, type)?.status,
  );

/**
 * Whether the pod has lost its readiness although its containers are ready. The node controller does this to the pods
 * of an unreachable node.
 */
export const isMarkedUnready = (pod: Pod, old: Pod): boolean =>
  isPodReady(old) && !isPodReady(pod) && podCondition(pod, "ContainersReady")?.status === "True";
