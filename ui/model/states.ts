/** Lists the words in which the views, and kubectl, give the state of each object. The search matches them. Pure. */
import type { NodeObjectSummary } from "../history/summary.js";
import type { Texts } from "../texts/index.js";
import { findFailingPod } from "./faults.js";
import { hasBlockedRoute, type IngressModel } from "./ingresses.js";
import { nodeProblem } from "./nodes.js";
import type { ViewModel } from "./view-model.js";
import { claimStateLabel } from "./volumes.js";
import type { PodSlot, WorkloadModel } from "./workloads.js";

type StateWords = readonly (string | false | undefined)[];

const readiness = (isReady: boolean, texts: Texts): StateWords =>
  isReady ? ["Ready", texts.nodeReady] : ["not ready", texts.notReady];

/** A node that has just been stopped is still Ready for kubectl, but the page does not call it that. */
const nodeStates = (node: NodeObjectSummary, texts: Texts): StateWords => [
  ...readiness(nodeProblem(node) === undefined, texts),
  ...(node.stopped ? ["stopped", texts.stopped] : []),
  ...(node.cordoned ? ["cordoned", "SchedulingDisabled", texts.cordoned] : []),
];

const podStates = ({ look, pod }: PodSlot, texts: Texts): StateWords => [
  texts.looks[look],
  ...(pod?.ended ? [] : readiness(look === "ready", texts)),
  pod && !pod.node && texts.noNode,
];

function workloadStates({ hidesCauses }: ViewModel, workload: WorkloadModel, texts: Texts): StateWords {
  const { kind, wanted, ready } = workload;
  if (wanted === undefined) return [];
  if (kind === "Job") return [ready >= wanted && texts.looks.ended];
  const category = findFailingPod(workload, hidesCauses)?.category;
  return [...readiness(ready >= wanted, texts), category && texts.faults[category]];
}

const routeStates = (model: IngressModel, texts: Texts): StateWords => [
  model.ingress.problem,
  model.routes.some(({ isMissing }) => isMissing) && texts.notThere,
  model.routes.some(({ isRefused }) => isRefused) && texts.refusedLink,
  hasBlockedRoute(model) && texts.access.blocked,
];

/** Maps the key of each object in the views to its states. */
export function listStates(model: ViewModel, texts: Texts): ReadonlyMap<string, readonly string[]> {
  const states = new Map<string, string[]>();
  function set(key: string, words: StateWords): void {
    const stated = words.flatMap((word) => word || []);
    states.set(key, stated);
  }
  for (const { key, node } of model.nodes) if (node) set(key, nodeStates(node, texts));
  for (const workload of model.groups) {
    set(workload.key, workloadStates(model, workload, texts));
    for (const slot of workload.slots) set(slot.key, podStates(slot, texts));
  }
  for (const { key, service, condition } of model.services)
    set(key, [service.type, condition !== "serving" && texts.serviceConditions[condition]]);
  for (const ingress of model.ingresses) set(ingress.key, routeStates(ingress, texts));
  for (const { key, gateway } of model.gateways) set(key, [gateway.problem]);
  for (const claim of model.volumes.claims) set(claim.key, [claimStateLabel(claim, texts), claim.condition]);
  return states;
}
