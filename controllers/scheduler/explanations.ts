/**
 * Explains why a pod is not scheduled, for the `mockube why` command. In each statement, `because` is the cause, `rule`
 * is the responsible plugin or field, and `unblocks` is the change that would end the wait.
 */

import { keyOf, type PersistentVolumeClaim, type Pod } from "../../client/api.js";
import { type DecisionStatement, podRef } from "../../client/explanations/journal.js";
import { advise, deleting, type Phrase, say, verbatim } from "../../client/explanations/phrase.js";
import { formatNameList } from "../runtime/explanations.js";
import { quantityToNumber } from "../volume/amount.js";
import { annotation, claimClass, NO_PROVISIONER, SELECTED_NODE_ANNOTATION } from "../volume/api.js";
import { claimRef, explainMissingVolume } from "../volume/explanations.js";
import type { SchedulerPlugin, SchedulingContext } from "./filters.js";
import type { VolumeListers } from "./listers.js";
import type { PodInfo } from "./node-info.js";
import { chooseVolumes, podClaims } from "./volumes.js";

const NOT_SCHEDULED = say`is not scheduled`;

/** Explains that no node fits. `claims` are the keys of the pod's PersistentVolumeClaims. */
export function explainUnschedulable(
  pod: Pod,
  because: string,
  plugins: ReadonlySet<SchedulerPlugin>,
  claims: readonly string[],
): DecisionStatement {
  // "Claims" is an internal name for a part of the VolumeBinding plugin.
  const pluginNames = [...plugins].map((plugin) => (plugin === "Claims" ? "VolumeBinding" : plugin));
  const waitsForClaims = plugins.has("Claims") || plugins.has("VolumeBinding") || plugins.has("VolumeRestrictions");
  return {
    about: podRef(pod),
    state: NOT_SCHEDULED,
    because: verbatim(because),
    ...(plugins.size > 0 ? { rule: pluginNames.join(", ") } : {}),
    ...(waitsForClaims ? { waitsFor: claims.map(claimRef) } : {}),
    // The diagnosis says what each node lacks, from refusals.ts.
    unblocks: plugins.has("Claims") ? say`its claims are bound` : say`a node meets its requirements`,
  };
}

/**
 * Explains why no node can provide a volume for a WaitForFirstConsumer claim. Only the scheduler has this information.
 */
function explainUnboundClaim(
  claim: PersistentVolumeClaim,
  { storageClass, capacities }: VolumeListers,
): DecisionStatement {
  const className = claimClass(claim);
  const claimStorageClass = storageClass(className);
  const size = claim.spec.resources?.requests?.storage;
  const about = claimRef(keyOf(claim));
  const blocked = (because: Phrase, rule: string): DecisionStatement => ({
    about,
    state: say`is not bound`,
    because,
    rule,
    isFailure: true,
  });

  const selectedNode = annotation(claim, SELECTED_NODE_ANNOTATION);
  if (selectedNode !== undefined)
    return blocked(
      say`its volume is being created for ${selectedNode}, where the pod does not fit any more`,
      "selected-node",
    );
  if (!claimStorageClass?.provisioner || claimStorageClass.provisioner === NO_PROVISIONER)
    return explainMissingVolume(claim);
  if (claimStorageClass.allowedTopologies?.length)
    return blocked(say`class ${className} provisions volumes for other nodes only`, "allowedTopologies");

  const largestVolumeBytes = Math.max(
    0,
    ...capacities(className).map((capacity) => quantityToNumber(capacity.maximumVolumeSize ?? capacity.capacity ?? 0)),
  );
  return blocked(
    say`${claimStorageClass.provisioner} has no room for ${size} on any of the nodes (${largestVolumeBytes} bytes at most)`,
    "CSIStorageCapacity",
  );
}

/** Explains the pod's unbound claims for which no node has a volume. */
export function explainWaitingClaims(pod: Pod, { cluster, volumes }: SchedulingContext): DecisionStatement[] {
  const claims = podClaims(pod, volumes);
  if (!("delayed" in claims)) return [];
  const isBindable = (claim: PersistentVolumeClaim): boolean =>
    cluster.nodes.some(
      (node) =>
        "bindings" in
        chooseVolumes({ bound: [], named: [], delayed: [claim], hasReadWriteOncePodConflict: false }, node, volumes),
    );
  return claims.delayed.filter((claim) => !isBindable(claim)).map((claim) => explainUnboundClaim(claim, volumes));
}

/** Explains that lower-priority pods are being preempted for the pod. */
export function explainPreemption(pod: Pod, node: string, victims: readonly PodInfo[]): DecisionStatement {
  const names = formatNameList(victims.map((victim) => victim.pod.metadata.name));
  return {
    about: podRef(pod),
    state: NOT_SCHEDULED,
    because: say`it preempts ${names} on ${node}, which ${victims.length === 1 ? "is" : "are"} not gone yet`,
    rule: say`a pod of higher priority preempts others`,
    waitsFor: victims.map((victim) => podRef(victim.pod)),
    unblocks: victims.length === 1 ? say`it is gone` : say`they are gone`,
  };
}

/** Explains that the pod has a node, but is waiting for its claims to be bound. */
export function explainVolumeWait(pod: Pod, node: string, claims: readonly string[]): DecisionStatement {
  const names = claims.map((key) => claimRef(key).name).join(", ");
  return {
    about: podRef(pod),
    state: NOT_SCHEDULED,
    because: say`${node} is chosen, and its claims are not bound yet: ${names}`,
    rule: "VolumeBinding",
    waitsFor: claims.map(claimRef),
    unblocks: say`they are bound`,
  };
}

/**
 * Explains a WaitForFirstConsumer claim that stays unbound because its pods set `nodeName`, and so never pass through
 * the scheduler.
 */
export function explainUnscheduledClaim(
  claim: PersistentVolumeClaim,
  pods: readonly Pod[],
  { storageClass }: VolumeListers,
): DecisionStatement[] {
  const isWaiting =
    !claim.spec.volumeName &&
    !claim.metadata.deletionTimestamp &&
    annotation(claim, SELECTED_NODE_ANNOTATION) === undefined;
  if (!isWaiting || pods.length === 0 || storageClass(claimClass(claim))?.volumeBindingMode !== "WaitForFirstConsumer")
    return [];
  // There is nothing to explain unless every pod bypasses the scheduler by setting nodeName.
  if (pods.some((pod) => !pod.spec.nodeName)) return [];
  const names = formatNameList(pods.map((pod) => pod.metadata.name));
  return [
    {
      about: claimRef(keyOf(claim)),
      state: say`is not bound`,
      because: say`it gets a volume when the scheduler places a pod that uses it, but ${names} ${pods.length === 1 ? say`bypasses the scheduler` : say`bypass the scheduler`}`,
      rule: "spec.nodeName",
      isFailure: true,
      fix: deleting(pods.map(podRef), advise`recreate the pod with a nodeSelector instead of nodeName`),
    },
  ];
}

/** Explains a scheduling or binding error. */
export const explainSchedulingError = (pod: Pod, error: string): DecisionStatement => ({
  about: podRef(pod),
  state: NOT_SCHEDULED,
  because: verbatim(error),
  unblocks: say`the cause is fixed; it is retried with backoff`,
});

/**
 * Explains why a pod is not in the scheduling queue. `waitsForDevices` is true if its ResourceClaims do not exist yet.
 */
export function explainSkippedPod(pod: Pod, schedulerName: string, waitsForDevices: boolean): DecisionStatement[] {
  if (pod.spec.nodeName || pod.metadata.deletionTimestamp) return [];
  const blocked = (because: Phrase, rule: string, end: Pick<DecisionStatement, "unblocks" | "isFailure">) => [
    { about: podRef(pod), state: NOT_SCHEDULED, because, rule, ...end },
  ];
  const requestedScheduler = pod.spec.schedulerName ?? schedulerName;
  if (requestedScheduler !== schedulerName)
    return blocked(say`no scheduler named ${requestedScheduler} is running`, "schedulerName", {
      unblocks: say`that scheduler, or a client, binds it to a node`,
    });
  const gates = (pod.spec.schedulingGates ?? []).map((gate) => gate.name);
  if (gates.length > 0)
    return blocked(say`it has scheduling gates: ${gates.join(", ")}`, "schedulingGates", { isFailure: true });
  return waitsForDevices
    ? blocked(say`its resource claims do not exist yet`, "DynamicResources", { unblocks: say`they are created` })
    : [];
}
