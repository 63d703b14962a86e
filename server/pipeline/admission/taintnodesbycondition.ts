import { NODES } from "../../../api/kinds/resources.js";
import { isWriteOf } from "./request.js";
import type { AdmissionPlugin } from "./types.js";

const TAINT = { key: "node.kubernetes.io/not-ready", effect: "NoSchedule" };

/** Source: plugin/pkg/admission/nodetaint. */
export const taintNodesByCondition: AdmissionPlugin = {
  name: "TaintNodesByCondition",
  operations: ["CREATE"],
  admit(a) {
    if (!isWriteOf(a, NODES)) return;
    const { object } = a;
    const taints = object.spec?.taints ?? [];
    if (taints.some((t) => t.key === TAINT.key && t.effect === TAINT.effect)) return;
    object.spec = { ...object.spec, taints: [...taints, { ...TAINT }] };
  },
};
