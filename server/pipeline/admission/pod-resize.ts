import { podRequirements } from "../../../api/kinds/core/pod/requirements.js";
import { resourceListsEqual } from "../../../api/kinds/resource-list.js";
import { NODES, PODS } from "../../../api/kinds/resources.js";
import type { Node, Pod } from "../../../api/kinds/schema/api/core.v1.js";
import { semanticEqual } from "../../../api/kinds/validation/equality.js";
import { compareQuantity, quantityMilliValue, quantityValue } from "../../../api/machinery/quantity.js";
import type { AdmissionAttributes, AdmissionPlugin } from "../contracts/admission.js";
import type { DecisionServices } from "../contracts/types.js";
import { admissionForbidden } from "./errors.js";
import { lookupObject } from "./lookup.js";
import { isWriteOf } from "./request.js";

/**
 * The node features that a pod update can require. Source: component-helpers/nodedeclaredfeatures/features,
 * InferForUpdate.
 */
const FEATURES: readonly { readonly name: string; isNeeded(object: Pod, old: Pod): boolean }[] = [
  {
    name: "InPlacePodLevelResourcesVerticalScaling",
    isNeeded: (object, old) => !semanticEqual(object.spec.resources, old.spec.resources),
  },
  {
    name: "InPlacePodVerticalScalingInitContainers",
    isNeeded: (object, old) => !semanticEqual(initContainerResources(object), initContainerResources(old)),
  },
  {
    name: "InPlacePodVerticalScalingMemoryBackedVolumes",
    isNeeded: (object, old) => !semanticEqual(memoryVolumeSizes(object), memoryVolumeSizes(old)),
  },
];

const memoryVolumeSizes = ({ spec }: Pod): unknown[] =>
  (spec.volumes ?? []).flatMap(({ emptyDir }) => (emptyDir?.medium === "Memory" ? [emptyDir.sizeLimit ?? ""] : []));

const requestsOf = ({ spec }: Pod) =>
  [spec, ...(spec.initContainers ?? []), ...spec.containers].map(({ resources }) => resources?.requests);

/** Returns the resources of the init containers that are not sidecars. */
const initContainerResources = ({ spec }: Pod): unknown[] =>
  (spec.initContainers ?? []).flatMap((container) =>
    container.restartPolicy === "Always" ? [] : [container.resources ?? {}],
  );

/** Returns the pod's node name, or undefined if the pod is unscheduled or the update leaves its spec unchanged. */
function getNodeOfChangedPod(object: Pod, old: Pod): string | undefined {
  if (object.metadata.generation === old.metadata.generation) return undefined;
  return object.spec.nodeName || undefined;
}

function getNode(attributes: AdmissionAttributes, services: DecisionServices, name: string): Node {
  const node = lookupObject(services, NODES, name);
  if (!node) throw admissionForbidden(attributes, `node "${name}" not found`);
  return node;
}

/**
 * Rejects pod updates that need features which the node does not declare. Source:
 * plugin/pkg/admission/nodedeclaredfeatures.
 */
export const nodeDeclaredFeatures: AdmissionPlugin = {
  name: "NodeDeclaredFeatureValidator",
  operations: ["UPDATE"],
  validate(attributes, _ctx, services) {
    if (!(isWriteOf(attributes, PODS) || isWriteOf(attributes, PODS, "resize")) || !attributes.oldObject) return;
    const { object, oldObject } = attributes;
    const name = getNodeOfChangedPod(object, oldObject);
    if (name === undefined) return;

    const needed = FEATURES.filter((feature) => feature.isNeeded(object, oldObject)).map((feature) => feature.name);
    if (needed.length === 0) return;
    const declared: readonly string[] = getNode(attributes, services, name).status?.declaredFeatures ?? [];
    const missing = needed.filter((feature) => !declared.includes(feature));
    if (missing.length > 0)
      throw admissionForbidden(
        attributes,
        `pod update requires features ${missing.join(", ")} which are not available on node "${name}"`,
      );
  },
};

/**
 * The resources that a resize must not exceed. `toReportedAmount` converts a quantity to the unit of the error message.
 */
const RESIZABLE_RESOURCES = [
  { resource: "cpu", toReportedAmount: quantityMilliValue },
  { resource: "memory", toReportedAmount: quantityValue },
] as const;

/** Rejects a resize beyond the node's allocatable resources. Source: plugin/pkg/admission/podresize. */
export const podResize: AdmissionPlugin = {
  name: "PodResizeValidator",
  operations: ["UPDATE"],
  validate(attributes, _ctx, services) {
    if (!isWriteOf(attributes, PODS, "resize") || !attributes.oldObject) return;
    const name = getNodeOfChangedPod(attributes.object, attributes.oldObject);
    if (name === undefined) return;
    const node = getNode(attributes, services, name);
    const operatingSystem = node.metadata.labels?.["kubernetes.io/os"] ?? "linux";
    if (operatingSystem !== "linux")
      throw admissionForbidden(
        attributes,
        `pod resize is only supported on linux nodes, node "${name}" is "${operatingSystem}"`,
        [{ reason: "UnsupportedPlatform" }],
      );

    const oldRequests = requestsOf(attributes.oldObject);
    const isUnchanged = requestsOf(attributes.object).every((list, i) => resourceListsEqual(list, oldRequests[i]));
    if (isUnchanged && services.kinds.release.features.AdmissionSkipsUnchangedResources) return;

    const requests = podRequirements(attributes.object, "requests");
    const exceeded = RESIZABLE_RESOURCES.flatMap(({ resource, toReportedAmount }) => {
      const requested = requests[resource] ?? "0";
      const allocatable = node.status?.allocatable?.[resource] ?? "0";
      return compareQuantity(requested, allocatable) > 0
        ? [`${resource}, requested: ${toReportedAmount(requested)}, allocatable: ${toReportedAmount(allocatable)}`]
        : [];
    });
    if (exceeded.length > 0)
      throw admissionForbidden(attributes, `node didn't have enough allocatable resources: ${exceeded.join("; ")}`, [
        { reason: "NodeCapacity" },
      ]);
  },
};
