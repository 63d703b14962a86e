/** The RuntimeClass admission plugin. */
import { resourceListsEqual } from "../../../api/kinds/resource-list.js";
import { PODS, RUNTIME_CLASSES } from "../../../api/kinds/resources.js";
import type { PodSpec, Toleration } from "../../../api/kinds/schema/api/core.v1.js";
import type { RuntimeClass, Scheduling } from "../../../api/kinds/schema/api/node.v1.js";
import { semanticEqual } from "../../../api/kinds/validation/equality.js";
import { quote } from "../../../api/machinery/field.js";
import { bareInternalError } from "../../errors.js";
import type { AdmissionAttributes, AdmissionPlugin } from "../contracts/admission.js";
import type { DecisionServices } from "../contracts/types.js";
import { admissionForbidden } from "./errors.js";
import { lookupNameError, lookupObject } from "./lookup.js";
import { isWriteOf } from "./request.js";

/**
 * Applies the overhead and scheduling constraints of a pod's RuntimeClass. Source: plugin/pkg/admission/runtimeclass.
 */
export const runtimeClass: AdmissionPlugin = {
  name: "RuntimeClass",
  operations: ["CREATE"],
  admit(attributes, _ctx, services) {
    if (!isWriteOf(attributes, PODS)) return;
    const { spec } = attributes.object;
    const { overhead, scheduling } = getRuntimeClass(attributes, services, spec?.runtimeClassName) ?? {};
    if (overhead) {
      if (Object.keys(spec.overhead ?? {}).length && !resourceListsEqual(spec.overhead, overhead.podFixed))
        throw admissionForbidden(attributes, OVERHEAD_MISMATCH);
      spec.overhead = overhead.podFixed && { ...overhead.podFixed };
    }
    if (scheduling) applyScheduling(attributes, spec, scheduling);
  },
  validate(attributes, _ctx, services) {
    if (!isWriteOf(attributes, PODS)) return;
    const { spec } = attributes.object;
    const ignoresEmpty = services.kinds.release.features.EmptyRuntimeClassFields;
    const overhead = getRuntimeClass(attributes, services, spec.runtimeClassName)?.overhead;
    const hasOverhead = overhead && !(ignoresEmpty && isEmpty(overhead.podFixed));
    if (hasOverhead && !resourceListsEqual(spec.overhead, overhead.podFixed))
      throw admissionForbidden(attributes, OVERHEAD_MISMATCH);
    // Older versions reject even `overhead: {}`. Check the object as it was decoded, which still has its empty maps.
    const podOverhead = (attributes.decodedObject?.spec ?? spec).overhead;
    if (!hasOverhead && podOverhead && !(ignoresEmpty && isEmpty(podOverhead)))
      throw admissionForbidden(
        attributes,
        "pod rejected: Pod Overhead set without corresponding RuntimeClass defined Overhead",
      );
  },
};

const isEmpty = (amounts: object | undefined): boolean => Object.keys(amounts ?? {}).length === 0;

const OVERHEAD_MISMATCH = "pod rejected: Pod's Overhead doesn't match RuntimeClass's defined Overhead";

function getRuntimeClass(
  attributes: AdmissionAttributes,
  services: DecisionServices,
  name: string | undefined,
): RuntimeClass | undefined {
  if (typeof name !== "string" || (name === "" && services.kinds.release.features.EmptyRuntimeClassFields))
    return undefined;
  const found = lookupObject(services, RUNTIME_CLASSES, name);
  if (found) return found;
  const reason = lookupNameError(name);
  throw reason
    ? bareInternalError(reason)
    : admissionForbidden(attributes, `pod rejected: RuntimeClass ${quote(name)} not found`);
}

/** Merges the class's node selector and tolerations into the pod's. Throws if the node selectors conflict. */
function applyScheduling(attributes: AdmissionAttributes, spec: PodSpec, scheduling: Scheduling): void {
  for (const [key, value] of Object.entries<string>(scheduling.nodeSelector ?? {})) {
    const podValue = spec.nodeSelector?.[key];
    if (podValue !== undefined && podValue !== value)
      throw admissionForbidden(
        attributes,
        `conflict: runtimeClass.scheduling.nodeSelector[${key}] = ${value}; pod.spec.nodeSelector[${key}] = ${podValue}`,
      );
    spec.nodeSelector = { ...spec.nodeSelector, [key]: value };
  }

  const tolerations = mergeTolerations(spec.tolerations ?? [], scheduling.tolerations ?? []);
  if (tolerations.length) spec.tolerations = tolerations;
}

/**
 * Merges two lists, dropping duplicates and tolerations that another one covers. Source: pkg/util/tolerations
 * MergeTolerations.
 */
export function mergeTolerations(first: readonly Toleration[], second: readonly Toleration[]): Toleration[] {
  const survivors = new Map([...first, ...second].entries());
  for (const [position, toleration] of survivors) {
    const isRedundant = [...survivors].some(([otherPosition, other]) =>
      semanticEqual(other, toleration) ? otherPosition < position : covers(other, toleration),
    );
    if (isRedundant) survivors.delete(position);
  }
  return [...survivors.values()];
}

/** Whether `wide` accepts all taints of `narrow`, for at least as long. */
function covers(wide: Toleration, narrow: Toleration): boolean {
  const agreeOn = (field: "key" | "value" | "effect"): boolean => (wide[field] ?? "") === (narrow[field] ?? "");
  const coversAnyValue = wide.operator === "Exists" && (!wide.key || agreeOn("key"));
  const coversOneValue =
    (wide.operator || "Equal") === "Equal" && narrow.operator === "Equal" && agreeOn("key") && agreeOn("value");
  const coversEffect = !wide.effect || agreeOn("effect");
  const lastsAsLong = wide.effect !== "NoExecute" || toleratedSeconds(wide) >= toleratedSeconds(narrow);
  return (coversAnyValue || coversOneValue) && coversEffect && lastsAsLong;
}

const toleratedSeconds = ({ tolerationSeconds }: Toleration): number | bigint =>
  tolerationSeconds ?? Number.POSITIVE_INFINITY;
