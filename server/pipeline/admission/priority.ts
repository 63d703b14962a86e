import { PODS, PRIORITY_CLASSES } from "../../../api/kinds/resources.js";
import type { PriorityClass } from "../../../api/kinds/schema/api/scheduling.v1.js";
import type { AdmissionAttributes, AdmissionPlugin } from "../contracts/admission.js";
import type { DecisionServices } from "../contracts/types.js";
import { admissionForbidden } from "./errors.js";
import { lookupObject, lookupObjects } from "./lookup.js";
import { isWriteOf } from "./request.js";

/** Returns the global default class. If there are several, the lowest priority wins. */
const findDefaultClass = (services: DecisionServices): PriorityClass | undefined =>
  lookupObjects(services, PRIORITY_CLASSES)
    .filter((priorityClass) => priorityClass.globalDefault)
    .sort((a, b) => (a.value ?? 0) - (b.value ?? 0))[0];

function getPriorityClass(attributes: AdmissionAttributes, services: DecisionServices, name: string): PriorityClass {
  const priorityClass = lookupObject(services, PRIORITY_CLASSES, name);
  if (!priorityClass) throw admissionForbidden(attributes, `no PriorityClass with name ${name} was found`);
  return priorityClass;
}

/**
 * Sets a pod's priority and preemption policy from its PriorityClass, and allows only one default class. Source:
 * plugin/pkg/admission/priority.
 */
export const priority: AdmissionPlugin = {
  name: "Priority",
  validate(attributes, _ctx, services) {
    if (!isWriteOf(attributes, PRIORITY_CLASSES) || !attributes.object.globalDefault) return;
    const { operation, object } = attributes;
    const currentDefaultName = findDefaultClass(services)?.metadata.name;
    if (currentDefaultName !== undefined && (operation === "CREATE" || currentDefaultName !== object.metadata.name))
      throw admissionForbidden(
        attributes,
        `PriorityClass ${currentDefaultName} is already marked as default. Only one default can exist`,
      );
  },
  admit(attributes, _ctx, services) {
    if (!isWriteOf(attributes, PODS)) return;
    const { operation, object, oldObject } = attributes;
    const spec = object.spec;
    if (operation === "UPDATE") {
      // An update keeps the values that were set at creation.
      spec.priority ??= oldObject?.spec.priority;
      spec.preemptionPolicy ??= oldObject?.spec.preemptionPolicy;
      return;
    }

    const priorityClass = spec.priorityClassName
      ? getPriorityClass(attributes, services, spec.priorityClassName)
      : findDefaultClass(services);
    if (priorityClass) spec.priorityClassName ||= priorityClass.metadata.name;

    const value = priorityClass?.value ?? 0;
    if (spec.priority !== undefined && spec.priority !== null && spec.priority !== value)
      throw admissionForbidden(
        attributes,
        `the integer value of priority (${spec.priority}) must not be provided in pod spec; priority admission controller computed ${value} from the given PriorityClass name`,
      );
    spec.priority = value;

    const policy = priorityClass?.preemptionPolicy ?? "PreemptLowerPriority";
    if ((spec.preemptionPolicy ?? policy) !== policy)
      throw admissionForbidden(
        attributes,
        `the string value of PreemptionPolicy (${spec.preemptionPolicy}) must not be provided in pod spec; priority admission controller computed ${policy} from the given PriorityClass name`,
      );
    spec.preemptionPolicy = policy;
  },
};
