import { PODS, PRIORITY_CLASSES } from "../../../api/kinds/resources.js";
import type { PriorityClass } from "../../../api/kinds/schema/api/scheduling.v1.js";
import type { DecisionServices } from "../types.js";
import { admissionForbidden } from "./errors.js";
import { lookupObject, lookupObjects } from "./lookup.js";
import { isWriteOf } from "./request.js";
import type { AdmissionPlugin } from "./types.js";

/** Returns the global default class. If there are several, the lowest priority wins. */
const findDefaultClass = (services: DecisionServices): PriorityClass | undefined =>
  lookupObjects(services, PRIORITY_CLASSES)
    .filter((priorityClass) => priorityClass.globalDefault)
    .sort((a, b) => (a.value ?? 0) - (b.value ?? 0))[0];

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
    const { operation, object, old } = attributes;
    const spec = object.spec;
    if (operation === "UPDATE") {
      // an update keeps the values that were set at creation
      spec.priority ??= old?.spec.priority;
      spec.preemptionPolicy ??= old?.spec.preemptionPolicy;
      return;
    }
    let value = 0;
    let policy = "PreemptLowerPriority";
    if (spec.priorityClassName) {
      const priorityClass = lookupObject(services, PRIORITY_CLASSES, spec.priorityClassName);
      if (!priorityClass)
        throw admissionForbidden(attributes, `no PriorityClass with name ${spec.priorityClassName} was found`);
      value = priorityClass.value ?? 0;
      policy = priorityClass.preemptionPolicy ?? policy;
    } else {
      const globalDefault = findDefaultClass(services);
      if (globalDefault) {
        spec.priorityClassName = globalDefault.metadata.name;
        value = globalDefault.value ?? 0;
        policy = globalDefault.preemptionPolicy ?? policy;
      }
    }
    if (spec.priority !== undefined && spec.priority !== null && spec.priority !== value)
      throw admissionForbidden(
        attributes,
        `the integer value of priority (${spec.priority}) must not be provided in pod spec; priority admission controller computed ${value} from the given PriorityClass name`,
      );
    spec.priority = value;
    if ((spec.preemptionPolicy ?? policy) !== policy)
      throw admissionForbidden(
        attributes,
        `the string value of PreemptionPolicy (${spec.preemptionPolicy}) must not be provided in pod spec; priority admission controller computed ${policy} from the given PriorityClass name`,
      );
    spec.preemptionPolicy = policy;
  },
};
