import { podRequirements } from "../../../kinds/core/pod/requirements.js";
import type { KubeObject } from "../../../kinds/object.js";
import { compareQuantity, quantityMilliValue, quantityValue } from "../../../apimachinery/quantity.js";
import { semanticEqual } from "../../../kinds/validation/equality.js";
import type { Deciding } from "../types.js";
import { NODES, peek } from "./lookup.js";
import { refusal } from "./refusal.js";
import type { AdmissionPlugin, AdmissionAttributes } from "./types.js";

/** What a node would have to be able to do. Source: component-helpers/nodedeclaredfeatures/features, InferForUpdate. */
const FEATURES: readonly (readonly [name: string, isNeeded: (object: KubeObject, old: KubeObject) => boolean])[] = [
  ["InPlacePodLevelResourcesVerticalScaling", (object, old) => !semanticEqual(object.spec.resources, old.spec.resources)],
  ["InPlacePodVerticalScalingInitContainers", (object, old) => !semanticEqual(endingResources(object), endingResources(old))],
];

/** Of init containers that end, and are no sidecars. */
const endingResources = ({ spec }: KubeObject): unknown[] =>
  (spec.initContainers ?? []).flatMap((c: { restartPolicy?: string; resources?: object }) => (c.restartPolicy === "Always" ? [] : [c.resources ?? {}]));

/** The node of a pod whose spec changes. */
function changedOn({ kind, subresource, object, old }: AdmissionAttributes): string | undefined {
  if (kind.group !== "" || kind.resource !== "pods" || !object || !old) return undefined;
  if (subresource !== "" && subresource !== "resize") return undefined;
  return object.metadata.generation === old.metadata.generation ? undefined : object.spec.nodeName || undefined;
}

function nodeOf(a: AdmissionAttributes, services: Deciding, name: string): KubeObject {
  const node = peek(services, NODES, name);
  if (!node) throw refusal(a, `node "${name}" not found`);
  return node;
}

/** A pod changes only into what its node can run. Source: plugin/pkg/admission/nodedeclaredfeatures. */
export const nodeDeclaredFeatures: AdmissionPlugin = {
  name: "NodeDeclaredFeatureValidator",
  operations: ["UPDATE"],
  validate(a, _ctx, services) {
    const name = changedOn(a);
    if (name === undefined) return;
    const needed = FEATURES.filter(([, isNeeded]) => isNeeded(a.object as KubeObject, a.old as KubeObject)).map(([feature]) => feature);
    if (needed.length === 0) return;
    const declared: readonly string[] = nodeOf(a, services, name).status?.declaredFeatures ?? [];
    const missing = needed.filter((feature) => !declared.includes(feature));
    if (missing.length > 0) throw refusal(a, `pod update requires features ${missing.join(", ")} which are not available on node "${name}"`);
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
    const name = a.subresource === "resize" ? changedOn(a) : undefined;
    if (name === undefined) return;
    const node = nodeOf(a, services, name);
    const system = node.metadata.labels?.["kubernetes.io/os"] ?? "linux";
    if (system !== "linux") throw refusal(a, `pod resize is only supported on linux nodes, node "${name}" is "${system}"`, [{ reason: "UnsupportedPlatform" }]);
    const requests = podRequirements(a.object as KubeObject, "requests");
    const tooMuch = AMOUNTS.flatMap(([resource, amountOf]) => {
      const [requested, allocatable] = [requests[resource] ?? "0", node.status?.allocatable?.[resource] ?? "0"];
      return compareQuantity(requested, allocatable) > 0 ? `${resource}, requested: ${amountOf(requested)}, allocatable: ${amountOf(allocatable)}` : [];
    });
    if (tooMuch.length > 0) throw refusal(a, `node didn't have enough allocatable resources: ${tooMuch.join("; ")}`, [{ reason: "NodeCapacity" }]);
  },
};
