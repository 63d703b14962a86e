/** Explains to `mockube why` what claims and volumes are waiting for. Pure. */

import type { Features } from "../../api/kinds/releases/types.js";
import { DEFAULT_CLASS_ANNOTATION } from "../../api/kinds/storage/storageclass/default-class.js";
import {
  type PersistentVolume,
  type PersistentVolumeClaim,
  type Pod,
  splitKey,
  type VolumeAttachment,
} from "../../client/api.js";
import { command } from "../../client/explanations/commands.js";
import { type DecisionStatement, podRef, refOf } from "../../client/explanations/journal.js";
import {
  advise,
  type NamedObject,
  type PhraseValue,
  say,
  verbatim,
  writing,
} from "../../client/explanations/phrase.js";
import { USAGE } from "../../client/explanations/usage.js";
import {
  claimClass,
  NO_PROVISIONER,
  PV_PROTECTION_FINALIZER,
  PVC_PROTECTION_FINALIZER,
  type StorageClass,
} from "./api.js";
import type { ClaimAction, VolumeAction } from "./binder/plan.js";
import {
  defaultClassCommand,
  findProvisioningClass,
  needsDefaultClass,
  START_CLUSTER_WITH_STORAGE,
} from "./default-class.js";

/** The user has then set up storage by hand, and neither a default class nor another cluster is sure to be wanted. */
const hasOnlyStaticClasses = (classes: readonly StorageClass[]): boolean =>
  classes.length > 0 && !findProvisioningClass(classes);

function setDefaultClass(classes: readonly StorageClass[]): PhraseValue {
  const words = defaultClassCommand(classes);
  if (!words) return USAGE.kindEnvironment(`\`${START_CLUSTER_WITH_STORAGE}\``);
  const object = { kind: "StorageClass", name: findProvisioningClass(classes)?.metadata.name ?? "" };
  return writing({ object, verb: "annotate", args: [`${DEFAULT_CLASS_ANNOTATION}=true`] }, command(...words));
}

/** Converts a claim's `namespace/name` key to a reference. */
export const claimRef = (key: string): NamedObject => ({ kind: "PersistentVolumeClaim", ...splitKey(key) });
const volumeRef = (name: string): NamedObject => ({ kind: "PersistentVolume", name });
const NOT_BOUND = say`is not bound`;

/** Explains a claim whose binding or provisioning failed. */
export const explainClaimFailure = (claim: PersistentVolumeClaim, because: string): DecisionStatement => ({
  about: refOf("PersistentVolumeClaim", claim),
  state: NOT_BOUND,
  because: verbatim(because),
  // In CSI, the access modes are among a volume's "capabilities".
  ...(/volume ?capabilit|capability at|access ?mode/i.test(because) && { rule: "spec.accessModes" }),
  isFailure: true,
});

/** Explains a claim whose class has only hand-made volumes, in either binding mode. */
export const explainMissingVolume = (claim: PersistentVolumeClaim): DecisionStatement => ({
  about: refOf("PersistentVolumeClaim", claim),
  state: NOT_BOUND,
  because: say`class ${claimClass(claim)} does not provision volumes, and no available volume matches`,
  rule: `provisioner ${NO_PROVISIONER}`,
  isFailure: true,
});

/** Explains that a claim is waiting for an external provisioner. */
export const explainProvisionerWait = (claim: PersistentVolumeClaim, provisioner: string): DecisionStatement => ({
  about: refOf("PersistentVolumeClaim", claim),
  state: NOT_BOUND,
  because: say`${provisioner} has not created its volume`,
  rule: say`the provisioner of its class creates volumes`,
  isFailure: true,
  isFallback: true,
});

/** Explains a claim whose data source needs a volume populator. */
export const explainPopulatorWait = (
  claim: PersistentVolumeClaim,
  { kind, name }: { readonly kind: string; readonly name: string },
): DecisionStatement => ({
  about: refOf("PersistentVolumeClaim", claim),
  state: NOT_BOUND,
  because: say`no populator has created a volume from ${kind} ${name}`,
  rule: "spec.dataSourceRef",
  isFailure: true,
});

/** Explains what a claim is waiting for. `waitingPods` names the unscheduled pods that use the claim. */
export function explainClaim(
  claim: PersistentVolumeClaim,
  action: ClaimAction,
  waitingPods: readonly string[],
  classes: readonly StorageClass[],
): DecisionStatement | undefined {
  const about = refOf("PersistentVolumeClaim", claim);
  const requestedVolume = claim.spec.volumeName;
  switch (action.do) {
    case "bind":
    case "assign-class":
      return undefined;
    case "provision":
      if (action.storageClass) return undefined;
      return {
        about,
        state: NOT_BOUND,
        because: verbatim(`storageclass.storage.k8s.io "${action.className}" not found`),
        rule: "storageClassName",
        unblocks: say`the class is created, or a volume of that class`,
      };
    case "lost":
      return {
        about,
        state: say`is Lost`,
        because: verbatim(action.event.message),
        unblocks: say`its volume exists, and has no claimRef to another claim`,
      };
    case "fail":
      return {
        ...explainClaimFailure(claim, action.error),
        ...(requestedVolume ? { waitsFor: [volumeRef(requestedVolume)] } : {}),
      };
    case "pending":
      return explainPendingClaim(claim, action, waitingPods, classes);
  }
}

function explainPendingClaim(
  claim: PersistentVolumeClaim,
  { event }: Extract<ClaimAction, { do: "pending" }>,
  waitingPods: readonly string[],
  classes: readonly StorageClass[],
): DecisionStatement | undefined {
  const about = refOf("PersistentVolumeClaim", claim);
  const requestedVolume = claim.spec.volumeName;
  if (requestedVolume) {
    const because = event ? verbatim(event.message) : say`it names volume ${requestedVolume}, which does not exist`;
    return {
      about,
      state: NOT_BOUND,
      because,
      rule: "spec.volumeName",
      waitsFor: [volumeRef(requestedVolume)],
      isFailure: true,
    };
  }

  if (!event) return undefined;
  if (event.reason === "FailedBinding")
    return {
      about,
      state: NOT_BOUND,
      because: verbatim(event.message),
      rule: "storageClassName",
      isFailure: true,
      ...(needsDefaultClass(claim, classes) &&
        !hasOnlyStaticClasses(classes) && {
          fix: advise`set a default StorageClass: ${setDefaultClass(classes)}`,
        }),
    };

  const waitsFor = waitingPods.map((name) => ({ kind: "Pod", namespace: claim.metadata.namespace, name }));
  const unblocks = waitingPods.length > 0 ? say`the pod has a node` : say`a pod that uses it is created`;
  return {
    about,
    state: NOT_BOUND,
    because: verbatim(event.message),
    rule: "WaitForFirstConsumer",
    isFallback: true,
    waitsFor,
    unblocks,
  };
}

/** Explains what a volume is waiting for, given its state after `action`. */
export function explainVolume(volume: PersistentVolume, action: VolumeAction): DecisionStatement | undefined {
  const about = volumeRef(volume.metadata.name ?? "");
  const { claimRef: ref, persistentVolumeReclaimPolicy: policy } = volume.spec;
  const claimKey = ref ? `${ref.namespace}/${ref.name}` : "";
  switch (action.do) {
    case "phase":
      if (action.phase === "Bound") return undefined;
      if (!ref)
        return {
          about,
          state: NOT_BOUND,
          because: say`no matching claim has requested it`,
          unblocks: say`a matching claim is created`,
        };
      return {
        about,
        state: NOT_BOUND,
        because: say`it is reserved for claim ${claimKey}, which is not bound to it`,
        rule: "spec.claimRef",
        waitsFor: [claimRef(claimKey)],
        unblocks: say`that claim exists and matches`,
      };
    case "mismatch":
      return {
        about,
        state: NOT_BOUND,
        because: verbatim(action.volumeEvent.message),
        rule: "volumeMode",
        waitsFor: [claimRef(claimKey)],
        isFailure: true,
      };
    case "sync-claim":
    case "unbind":
      return undefined;
    case "reclaim": {
      const because = say`claim ${claimKey}, which it was bound to, is deleted`;
      const rule = `persistentVolumeReclaimPolicy ${policy}`;
      if (volume.status?.phase === "Failed")
        return {
          about,
          state: say`is not reclaimed`,
          because: verbatim(volume.status.message ?? ""),
          rule,
          isFailure: true,
        };
      if (policy === "Retain")
        return {
          about,
          state: say`is not available again`,
          because,
          rule,
          isFailure: true,
        };
      return { about, state: say`is not reclaimed`, because, rule, unblocks: say`its driver has deleted its storage` };
    }
  }
}

/** Explains that a deleted claim is still used by pods. */
export const explainProtectedClaim = (claim: PersistentVolumeClaim, pods: readonly Pod[]): DecisionStatement => ({
  about: refOf("PersistentVolumeClaim", claim),
  state: say`is still being deleted`,
  because: say`it is used by ${pods.map((pod) => pod.metadata.name).join(", ")}`,
  rule: PVC_PROTECTION_FINALIZER,
  waitsFor: pods.map(podRef),
  isFailure: true,
});

/** Explains that a deleted volume is still bound to a claim. */
export function explainProtectedVolume(volume: PersistentVolume): DecisionStatement {
  const { namespace, name } = volume.spec.claimRef ?? {};
  return {
    about: volumeRef(volume.metadata.name ?? ""),
    state: say`is still being deleted`,
    because: say`claim ${namespace}/${name} is bound to it`,
    rule: PV_PROTECTION_FINALIZER,
    waitsFor: [claimRef(`${namespace}/${name}`)],
    isFailure: true,
  };
}

/** Explains that a claim is waiting for expansion. A resizer error, if any, replaces `because`. */
export function explainResizerWait(claim: PersistentVolumeClaim, because: string): DecisionStatement {
  const error = claim.status?.conditions?.find(({ type }) => type === "ControllerResizeError");
  const state = say`has ${claim.status?.capacity?.storage} and not ${claim.spec.resources?.requests?.storage}`;
  if (!error && claim.status?.conditions?.some(({ type }) => type === "FileSystemResizePending"))
    return {
      about: refOf("PersistentVolumeClaim", claim),
      state,
      because: say`volume ${claim.spec.volumeName} is expanded, but its file system grows only while a pod mounts it`,
      rule: "FileSystemResizePending",
      unblocks: say`a kubelet has resized the file system`,
      needsTime: true,
    };
  return {
    about: refOf("PersistentVolumeClaim", claim),
    state,
    because: verbatim(error?.message ?? because),
    rule: error?.type ?? "ExternalExpanding",
    ...(error ? { isFailure: true } : { unblocks: say`the driver of its class has expanded the volume` }),
  };
}

/** Explains that a driver failed to attach a volume. */
export const explainAttachFailure = (volume: string, node: string, error: string): DecisionStatement => ({
  about: volumeRef(volume),
  state: say`is not attached to ${node}`,
  because: verbatim(error),
  unblocks: say`the cause is fixed; it is retried with backoff`,
});

/** Explains that a volume stays attached to a deleted node. `detachAt` (ms) is Infinity while a pod there needs it. */
export function explainDeletedNodeWait(
  volume: string,
  { spec: { nodeName } }: VolumeAttachment,
  detachAt: number,
  features: Features,
): DecisionStatement {
  const isTimed = Number.isFinite(detachAt);
  return {
    about: volumeRef(volume),
    state: say`is still attached to node ${nodeName}, which was deleted`,
    because: features.DeletedNodeReleasesVolumes
      ? say`a pod on that node still needs it`
      : say`the node has not confirmed the unmount`,
    ...(isTimed && { next: { what: say`forced detach`, at: detachAt } }),
    isFailure: true,
  };
}
