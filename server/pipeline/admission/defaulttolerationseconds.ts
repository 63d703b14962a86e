import { PODS } from "../../../api/kinds/resources.js";
import type { Toleration } from "../../../api/kinds/schema/api/core.v1.js";
import type { AdmissionPlugin } from "../contracts/admission.js";
import { isWriteOf } from "./request.js";

const NOT_READY = "node.kubernetes.io/not-ready";
const UNREACHABLE = "node.kubernetes.io/unreachable";
const TOLERATION_SECONDS = 300;

/**
 * Makes pods tolerate a not-ready or unreachable node for five minutes, unless they have their own toleration. Source:
 * plugin/pkg/admission/defaulttolerationseconds.
 */
export const defaultTolerationSeconds: AdmissionPlugin = {
  name: "DefaultTolerationSeconds",
  operations: ["CREATE", "UPDATE"],
  admit(attributes) {
    if (!isWriteOf(attributes, PODS)) return;
    const { object } = attributes;
    const tolerations: Toleration[] = object.spec.tolerations ?? [];
    const isTolerated = (key: string) =>
      tolerations.some(
        (toleration) =>
          (toleration.key === key || !toleration.key) && (toleration.effect === "NoExecute" || !toleration.effect),
      );
    const missing = [NOT_READY, UNREACHABLE].filter((key) => !isTolerated(key));
    if (missing.length === 0) return;
    object.spec.tolerations = [
      ...tolerations,
      ...missing.map(
        (key): Toleration => ({
          key,
          operator: "Exists",
          effect: "NoExecute",
          tolerationSeconds: TOLERATION_SECONDS,
        }),
      ),
    ];
  },
};
