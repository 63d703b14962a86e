import { podRequirements } from "../../../api/kinds/core/pod/requirements.js";
import type { KubeObject } from "../../../api/kinds/object.js";
import { semanticEqual } from "../../../api/kinds/validation/equality.js";
import { compareQuantity, quantityMilliValue, quantityValue } from "../../../api/machinery/quantity.js";
import type { DecisionServices } from "../types.js";
import { admissionForbidden } from "./errors.js";
import { lookupObject, NODES } from "./lookup.js";
import type { AdmissionAttributes, AdmissionPlugin } from "./types.js";

/** What a node would have to be able to do. Source: component-helpers/nodedeclaredfeatures/features, InferForUpdate. */
const FEATURES: readonly (readonly [name: string, isNeeded: (object: KubeObject, old: KubeObject) => boolean])[] = [
  [
    "InPlacePodLevelResourcesVerticalScaling",
    (object, old) => !semanticEqual(object.spec.resources, old.spec.resources),
  ],
  [
    "InPlacePodVerticalScalingInitContainers",
    (object, old) => !semanticEqual(initContainerResources(object), initContainerResources(old)),
  ],
];

/** Of init containers that end, and are no sidecars. */
const initContainerResources = ({ spec }: KubeObject): unknown[] =>
  (spec.initContainers ?? []).flatMap((c: { restartPolicy?: string; resources?: object }) =>
    c.restartPolicy === "Always" ? [] : [c.resources ?? {}],
  );

/** The node of a pod whose spec changes. */
function getNodeOfChangedPod({ kind, subresource, object, old }: AdmissionAttributes): string | undefined {
  if (kind.group !== "" || kind.resource !== "pods" || !object || !old) return undefined;
  if (subresource !== "" && subresource !== "resize") return undefined;
  return object.metadata.generation === old.metadata.generation ? undefined : object.spec.nodeName || undefined;
}

function getNode(a: AdmissionAttributes, services: DecisionServices, name: string): KubeObject {
  const node = lookupObject(services, NODES, name);
  if (!node) throw admissionForbidden(a, `node "${name}" not found`);
  return node;
}

/** A pod changes only into what its node can run. Source: plugin/pkg/admission/nodedeclaredfeatures. */
export const nodeDeclaredFeatures: AdmissionPlugin = {
  name: "NodeDeclaredFeatureValidator",
  operations: ["UPDATE"],
  validate(a, _ctx, services) {
    const name = getNodeOfChangedPod(a);
    if (name === undefined) return;
    const needed = FEATURES.filter(([, isNeeded]) => isNeeded(a.object as KubeObject, a.old as KubeObject)).map(
      ([feature]) => feature,
    );
    if (needed.length === 0) return;
    const declared: readonly string[] = getNode(a, services, name).status?.declaredFeatures ?? [];
    const missing = needed.filter((feature) => !declared.includes(feature));
    if (missing.length > 0)
      throw admissionForbidden(
        a,
        `pod update requires features ${missing.join(", ")} which are not available on node "${name}"`,
      );
  },
};

const AMOUNTS = [
  ["cpu", quantityMilliValue],
  ["memory", quantityValue],
] as const;

/** A pod that is resized still fits into its node. Source: plugin/pkg/admission/podresize. */
export const podResize: AdmissionPlugin = {
  name: "PodResizeValidator",
  operations: ["UPDATE"],
  validate(a, _ctx, services) {
    const name = a.subresource === "resize" ? getNodeOfChangedPod(a) : undefined;
    if (name === undefined) return;
    const node = getNode(a, services, name);
    const system = node.metadata.labels?.["kubernetes.io/os"] ?? "linux";
    if (system !== "linux")
      throw admissionForbidden(a, `pod resize is only supported on linux nodes, node "${name}" is "${system}"`, [
        { reason: "UnsupportedPlatform" },
      ]);
    const requests = podRequirements(a.object as KubeObject, "requests");
    const tooMuch = AMOUNTS.flatMap(([resource, amountOf]) => {
      const [requested, allocatable] = [requests[resource] ?? "0", node.status?.allocatable?.[resource] ?? "0"];
      return compareQuantity(requested, allocatable) > 0
        ? `${resource}, requested: ${amountOf(requested)}, allocatable: ${amountOf(allocatable)}`
        : [];
    });
    if (tooMuch.length > 0)
      throw admissionForbidden(a, `node didn't have enough allocatable resources: ${tooMuch.join("; ")}`, [
        { reason: "NodeCapacity" },
      ]);
  },
};
