/**
 * CRD deletion: a finalizer keeps the CRD until all of its objects are gone. Sources: apiextensions-apiserver
 * pkg/registry/customresourcedefinition/etcd.go, pkg/controller/finalizer/crd_finalizer.go.
 */

import type { CustomResourceDefinition } from "../../schema/api/apiextensions.v1.js";
import { formatTime } from "../../time.js";
import {
  conditionOf,
  conditionsOf,
  type DefinitionCondition,
  isConditionTrue,
  isEquivalentCondition,
  withCondition,
} from "./conditions.js";

const CLEANUP_FINALIZER = "customresourcecleanup.apiextensions.k8s.io";

const terminatingCondition = (status: "True" | "False", reason: string, message: string): DefinitionCondition => ({
  type: "Terminating",
  status,
  reason,
  message,
});

const withTerminating = (
  definition: CustomResourceDefinition,
  condition: DefinitionCondition,
  now: number,
): CustomResourceDefinition => ({
  ...definition,
  status: { ...definition.status, conditions: withCondition(conditionsOf(definition), condition, now) },
});

/** Returns the CRD marked for deletion, or undefined if it is already being deleted. */
export function markedForDeletion(
  definition: CustomResourceDefinition,
  now: number,
): CustomResourceDefinition | undefined {
  const { metadata } = definition;
  if (metadata.deletionTimestamp) return undefined;
  const finalizers = metadata.finalizers ?? [];
  const marked = {
    ...definition,
    metadata: {
      ...metadata,
      deletionTimestamp: formatTime(now),
      finalizers: finalizers.includes(CLEANUP_FINALIZER) ? finalizers : [...finalizers, CLEANUP_FINALIZER],
    },
  };
  const text = "CustomResourceDefinition marked for deletion; CustomResource deletion will begin soon";
  return withTerminating(marked, terminatingCondition("True", "InstanceDeletionPending", text), now);
}

/** Whether the CRD's custom objects still have to be deleted. */
export const awaitsCleanup = ({ metadata }: CustomResourceDefinition): boolean =>
  Boolean(metadata.deletionTimestamp) && (metadata.finalizers ?? []).includes(CLEANUP_FINALIZER);

/**
 * Returns a copy of the CRD whose Terminating condition says that its objects are being deleted, or reports `failure`
 * if that is given. Returns undefined if the condition is already up to date.
 */
export function markDeletionInProgress(
  definition: CustomResourceDefinition,
  now: number,
  failure?: { readonly reason: string; readonly message: string },
): CustomResourceDefinition | undefined {
  const { reason, message } = failure ?? {
    reason: "InstanceDeletionInProgress",
    message: "CustomResource deletion is in progress",
  };
  const condition = terminatingCondition("True", reason, message);
  return isEquivalentCondition(conditionOf(definition, "Terminating"), condition)
    ? undefined
    : withTerminating(definition, condition, now);
}

/** Whether a CRD can have custom objects to delete. A CRD that overlaps a built-in resource has none. */
export function canHaveObjects(definition: CustomResourceDefinition): boolean {
  return isConditionTrue(definition, "Established") && !isBuiltIn(definition);
}

const BUILT_IN_RESOURCES = ["apiservices.apiregistration.k8s.io", "customresourcedefinitions.apiextensions.k8s.io"];
const isBuiltIn = ({ spec }: CustomResourceDefinition): boolean =>
  BUILT_IN_RESOURCES.includes(`${spec.names.plural}.${spec.group}`);

function deletionFinishedCondition(definition: CustomResourceDefinition): DefinitionCondition {
  if (isBuiltIn(definition))
    return terminatingCondition(
      "False",
      "OverlappingBuiltInResource",
      "instances overlap with built-in resources in storage",
    );
  if (isConditionTrue(definition, "Established"))
    return terminatingCondition("False", "InstanceDeletionCompleted", "removed all instances");
  return terminatingCondition("False", "NeverEstablished", "resource was never established");
}

/** Returns the CRD with its cleanup finalizer removed and its Terminating condition updated. */
export function markDeletionFinished(definition: CustomResourceDefinition, now: number): CustomResourceDefinition {
  const condition = deletionFinishedCondition(definition);
  const { metadata } = definition;
  const finalizers = (metadata.finalizers ?? []).filter((finalizer) => finalizer !== CLEANUP_FINALIZER);
  return withTerminating({ ...definition, metadata: { ...metadata, finalizers } }, condition, now);
}
