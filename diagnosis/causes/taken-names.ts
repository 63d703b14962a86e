/** Explains an object that has the name which a controller needs for one of its own. */

import { formatLabelSelector, labelSelectorAsSelector } from "../../api/kinds/labels.js";
import { formatLabels } from "../../api/kinds/printing.js";
import { PODS, type Pod, STATEFUL_SETS } from "../../client/api.js";
import type { ControllerDecision } from "../../client/explanations/journal.js";
import { say } from "../../client/explanations/phrase.js";
import { controllerOf } from "../../client/helpers/pod-template.js";
import type { Informers } from "../../client/index.js";
import type { Advice } from "../findings/advice.js";
import { nameOf } from "../findings/cause-id.js";
import { formatList, formatObject } from "../findings/finding.js";
import { keysOf } from "../network/policies.js";
import { findClaim } from "../objects/volumes.js";

/** Returns undefined if the controller's next try should succeed: the pod is gone, is about to go, or can be adopted. */
export function adviseOnTakenName(informers: Informers, reason: ControllerDecision): Advice | undefined {
  const { namespace = "", name } = reason.about;
  const pod = informers.informer(PODS).get(namespace, name);
  const set = informers.informer(STATEFUL_SETS).get(namespace, reason.reconciledObject.name);
  if (!pod || !set) return undefined;
  const owner = controllerOf(pod);
  if (owner && owner.uid === set.metadata.uid) return undefined;

  const blocked = say`pod ${name} already exists, and statefulset ${set.metadata.name} can neither adopt nor replace it`;
  const { deletionTimestamp, finalizers = [] } = pod.metadata;
  if (deletionTimestamp && finalizers.length === 0) return undefined;
  if (deletionTimestamp)
    return { isFailure: true, cause: say`${blocked}: its deletion waits for the finalizer ${formatList(finalizers)}` };
  if (owner) return { isFailure: true, cause: say`${blocked}: it belongs to ${formatObject(owner)}` };
  const { selector } = set.spec;
  const { labels = {} } = pod.metadata;
  if (labelSelectorAsSelector(selector).matches(labels)) return undefined;
  const compared = Object.entries(labels).filter(([key]) => keysOf(selector).includes(key));
  return {
    isFailure: true,
    cause: say`${blocked}: its labels do not match the selector`,
    facts: [
      say`the selector is ${formatLabelSelector(selector)}, and of these labels the pod has ${formatLabels(Object.fromEntries(compared))}`,
    ],
  };
}

/** The claim of an ephemeral volume is named after the pod and the volume, and a pod uses it only if it owns it. */
export function adviseOnTakenClaimName(informers: Informers, pod: Pod): Advice | undefined {
  const { namespace, name, uid } = pod.metadata;
  for (const volume of pod.spec.volumes ?? []) {
    const claim = volume.ephemeral && findClaim(informers, namespace, `${name}-${volume.name}`);
    const owner = claim && controllerOf(claim);
    // The garbage collector deletes the claim of an earlier pod with this name.
    if (
      !claim ||
      claim.metadata.deletionTimestamp ||
      owner?.uid === uid ||
      (owner?.kind === "Pod" && owner.name === name)
    )
      continue;
    return {
      isFailure: true,
      field: `volumes[${volume.name}]`,
      isMismatch: true,
      cause: say`claim ${claim.metadata.name} already exists, so ${nameOf(pod)} cannot get the claim of that name for its ephemeral volume ${volume.name}`,
      facts: owner ? [say`that claim belongs to ${formatObject(owner)}`] : [],
    };
  }
  return undefined;
}
