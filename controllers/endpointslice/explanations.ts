/** Explains, for `mockube why`, a Service that has no endpoints. */

import type { Pod, Service } from "../../api/kinds/schema/api/core.v1.js";
import { type DecisionStatement, podRef, refOf } from "../../client/component/journal.js";
import { say } from "../../client/component/phrase.js";
import { isReady, shouldPodBeInEndpoints } from "../runtime/endpoints/pods.js";
import { formatNameList } from "../runtime/explanations.js";

function isReadyEndpoint(pod: Pod, service: Service): boolean {
  const includeTerminating = true;
  if (!shouldPodBeInEndpoints(pod, includeTerminating)) return false;
  if (service.spec?.publishNotReadyAddresses === true) return true;
  return isReady(pod) && !pod.metadata.deletionTimestamp;
}

/** Explains a Service whose selector matches pods, none of which is Ready. */
function explainUnreadyPods(selected: readonly Pod[]): Omit<DecisionStatement, "about" | "state"> {
  const alive = selected.filter((pod) => pod.status?.phase !== "Succeeded" && pod.status?.phase !== "Failed");
  const relevantPods = alive.length > 0 ? alive : selected;
  const unready =
    relevantPods.length === 1 ? say`its only pod is not Ready` : say`none of its ${relevantPods.length} pods is Ready`;
  const summary = alive.length > 0 ? unready : say`all its pods have terminated`;
  return {
    because: say`${summary}: ${formatNameList(relevantPods.map((pod) => pod.metadata.name))}`,
    rule: say`only pods that are Ready are endpoints`,
    waitsFor: relevantPods.map(podRef),
    unblocks: say`one of them is Ready`,
  };
}

/**
 * Explains why a Service has no endpoints. `selected` are the pods that match its selector. `hasManualEndpoints` is
 * true if a client has created endpoints.
 */
export function explainService(
  service: Service,
  selected: readonly Pod[],
  hasManualEndpoints: boolean,
): DecisionStatement[] {
  const about = refOf("Service", service);
  const state = say`has no endpoints`;
  if (service.spec?.type === "ExternalName")
    return [
      {
        about,
        state,
        because: say`it is an alias for ${service.spec.externalName}`,
        rule: "type ExternalName",
        unblocks: say`its type is changed`,
      },
    ];

  const selector: Record<string, string> = service.spec?.selector ?? {};
  const labels = Object.entries(selector).map(([key, value]) => `${key}=${value}`);
  if (labels.length === 0) {
    if (hasManualEndpoints) return [];
    return [
      {
        about,
        state,
        because: say`it has no selector, and no endpoints were created for it`,
        rule: "spec.selector",
        fix: say`add a selector, or create an EndpointSlice for it`,
      },
    ];
  }

  const selectorText = labels.join(",");
  if (selected.length === 0)
    return [
      {
        about,
        state,
        because: say`no pod matches its selector: ${selectorText}`,
        rule: "spec.selector",
        fix: say`correct the selector, or create pods with these labels`,
      },
    ];

  if (selected.some((pod) => isReadyEndpoint(pod, service))) return [];
  return [{ about, state, ...explainUnreadyPods(selected) }];
}
