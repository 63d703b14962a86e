import { NODES } from "../../../api/kinds/resources.js";
import type { AdmissionPlugin } from "../contracts/admission.js";
import { isWriteOf } from "./request.js";

const TAINT = { key: "node.kubernetes.io/not-ready", effect: "NoSchedule" };

/** Adds the not-ready taint to new nodes. Source: plugin/pkg/admission/nodetaint. */
export const taintNodesByCondition: AdmissionPlugin = {
  name: "TaintNodesByCondition",
  operations: ["CREATE"],
  admit(attributes) {
    if (!isWriteOf(attributes, NODES)) return;
    const { object } = attributes;
    const taints = object.spec?.taints ?? [];
    if (taints.some((taint) => taint.key === TAINT.key && taint.effect === TAINT.effect)) return;
    object.spec = { ...object.spec, taints: [...taints, { ...TAINT }] };
  },
};
