/**
 * Says what each node lacks for a pod, for `mockube why`. The filters stop at a node's first failure and report no
 * values, so their predicates are asked again here, about one taint, term or claim at a time. Pure.
 */
import { formatLabelSelector } from "../../api/kinds/labels.js";
import type { PodAffinityTerm } from "../../api/kinds/schema/api/core.v1.js";
import type { PersistentVolume, Pod } from "../../client/api.js";
import { say } from "../../client/explanations/phrase.js";
import type { Refusal, Shortfall } from "../../client/explanations/refusals.js";
import { fitsNodeAffinity, nodeSelectorMatches, untoleratedTaint } from "../../client/helpers/nodes.js";
import { withDriverZones } from "../../client/helpers/topology-labels.js";
import { claimClass } from "../volume/api.js";
import { findMismatches } from "../volume/match.js";
import { describeFailedTerms, formatLabel } from "../volume/refusals.js";
import { AllocationError } from "./allocator/requests.js";
import {
  type CycleState,
  filterNode,
  fitResources,
  isPortTaken,
  preFilter,
  type SchedulingContext,
  UNSCHEDULABLE_TAINT,
} from "./filters.js";
import { type NodeInfo, podInfo } from "./node-info.js";
import { affinityTerm, meetsAffinity } from "./pod-affinity.js";
import { amountOf, formatAmount } from "./resources.js";
import { checkSpread } from "./spread.js";
import { chooseVolumes, type PodClaims } from "./volumes.js";

type Describer = (state: CycleState, node: NodeInfo, context: SchedulingContext) => Iterable<Shortfall>;

/** The taints that say that a node is cordoned or not Ready. */
const isStateTaint = ({ key = "" }) => /^node\.kubernetes\.io\/(unschedulable|not-ready|unreachable)$/.test(key);
const formatTaint = ({ key = "", value = "", effect = "" }) => key + (value && `=${value}`) + (effect && `:${effect}`);

const describeNodeRules: Describer = function* ({ info: { pod } }, node) {
  const { tolerations = [], nodeSelector = {}, affinity } = pod.spec;
  const taints = [...(node.taints ?? []), ...(node.isUnschedulable ? [UNSCHEDULABLE_TAINT] : [])];
  const blocking = taints.filter((taint) => untoleratedTaint(tolerations, [taint], ["NoSchedule", "NoExecute"]));
  if (blocking.some(isStateTaint))
    yield { rule: "nodeState", needed: "", found: node.isUnschedulable ? say`is cordoned` : say`is not Ready` };
  const own = tolerations.filter((toleration) => !isStateTaint(toleration));
  const found = `tolerations: [${own.slice(0, 3).map(formatTaint)}]`;
  for (const taint of blocking) if (!isStateTaint(taint)) yield { rule: "taint", needed: formatTaint(taint), found };

  for (const [key, value] of Object.entries(nodeSelector))
    if (!fitsNodeAffinity({ containers: [], nodeSelector: { [key]: value } }, node))
      yield { rule: "nodeSelector", needed: `${key}=${value}`, found: formatLabel(node, key) };
  const terms = affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution;
  if (terms && !nodeSelectorMatches(terms, node)) yield { rule: "nodeAffinity", ...describeFailedTerms(terms, node) };
};

const describeResources: Describer = function* (state, node) {
  for (const port of state.info.ports) {
    const holder = [...node.pods.values()].find((other) => isPortTaken(port, other.ports));
    if (holder) yield { rule: "hostPort", needed: `${port.port}/${port.protocol}`, found: say`used by ${holder.key}` };
  }
  for (const name of fitResources(state, node)?.reasons.flatMap((text) => text.split("Insufficient ").slice(1)) ?? []) {
    const total = amountOf(node.allocatable, name);
    const found = say`${formatAmount(name, total - amountOf(node.requested, name))} of ${formatAmount(name, total)} free`;
    yield { rule: "request", needed: `${name}=${formatAmount(name, amountOf(state.info.requests, name))}`, found };
  }
};

const NO_CLAIMS: PodClaims = { bound: [], named: [], delayed: [], hasReadWriteOncePodConflict: false };

const describeVolumes: Describer = function* ({ claims = NO_CLAIMS, volumes }, node) {
  const describeTerms = ({ spec }: PersistentVolume) =>
    describeFailedTerms(spec.nodeAffinity?.required, { name: node.name, labels: withDriverZones(node.labels) });
  for (const claim of claims.bound) {
    const volume = volumes.volume(claim.spec.volumeName ?? "");
    if (volume && "reasons" in chooseVolumes({ ...NO_CLAIMS, bound: [claim] }, node, volumes))
      yield { rule: "volume", claim: claim.metadata.name, ...describeTerms(volume) };
  }
  for (const claim of claims.delayed) {
    const choice = chooseVolumes({ ...NO_CLAIMS, delayed: [claim] }, node, volumes);
    if (!("reasons" in choice)) continue;
    const elsewhere = volumes.volumesFor(claim).find((volume) => findMismatches(claim, volume).length === 0);
    const allowed = volumes.storageClass(claimClass(claim))?.allowedTopologies?.[0]?.matchLabelExpressions;
    const ofClass = allowed && `allowedTopologies: ${allowed.map(({ key, values }) => `${key}=${values?.join("|")}`)}`;
    const ofVolume = elsewhere && say`volume ${elsewhere.metadata.name} needs ${describeTerms(elsewhere).needed}`;
    yield { rule: "claim", needed: claim.metadata.name ?? "", found: ofVolume ?? ofClass ?? choice.reasons[0] };
  }
};

const describeSpread: Describer = function* ({ spread = [] }, node) {
  for (const occupancy of spread) {
    const verdict = checkSpread([occupancy], node);
    if (verdict === "fits") continue;
    const { topologyKey, maxSkew, minDomains } = occupancy.constraint;
    const domain = node.labels[topologyKey];
    const count = occupancy.podsByDomain.get(domain) ?? 0;
    yield {
      rule: "topologySpreadConstraint",
      needed: `${topologyKey} (maxSkew: ${maxSkew}${minDomains > 1 ? `, minDomains: ${minDomains}` : ""})`,
      found:
        verdict === "skew"
          ? say`${count} in ${domain} against ${occupancy.fewest} elsewhere`
          : formatLabel(node, topologyKey),
    };
  }
};

const formatTerm = ({ labelSelector, topologyKey }: PodAffinityTerm): string =>
  `${formatLabelSelector(labelSelector)} (${topologyKey})`;
const shareDomain = (a: NodeInfo, b: NodeInfo, key: string): boolean =>
  a.labels[key] !== undefined && a.labels[key] === b.labels[key];

const describePodAffinity: Describer = function* ({ info, affinity }, node, { cluster, namespaceLabels }) {
  if (!affinity) return;
  for (const term of info.requiredAffinity) {
    const key = term.topologyKey;
    if (meetsAffinity(affinity, node, key)) continue;
    const found = node.labels[key] === undefined ? formatLabel(node, key) : say`no matching pod there`;
    yield { rule: "podAffinity", needed: formatTerm(term), found };
  }

  const ownTerm = info.requiredAntiAffinity.find((_, i) => affinity.avoided[i].hasAny(node));
  if (ownTerm) yield { rule: "podAntiAffinity", needed: formatTerm(ownTerm), found: say`a matching pod is there` };
  if (ownTerm || !affinity.banned.hasAny(node)) return;
  for (const { info: placed, node: host } of cluster.podsWithAntiAffinity.values()) {
    const objection = placed.requiredAntiAffinity.find(
      (term) =>
        shareDomain(node, host, term.topologyKey) && affinityTerm(term, placed.pod, namespaceLabels).matches(info.pod),
    );
    if (!objection) continue;
    yield { rule: "podAntiAffinity", needed: formatTerm(objection), found: say`required by ${placed.key}` };
    return;
  }
};

const DESCRIBERS = [describeNodeRules, describeResources, describeVolumes, describeSpread, describePodAffinity];

function findMismatchesOf(state: CycleState, node: NodeInfo, context: SchedulingContext): Shortfall[] {
  const mismatches = DESCRIBERS.flatMap((describe) => [...describe(state, node, context)]);
  if (mismatches.length > 0) return mismatches;
  // The filters have the last word on whether a node fits.
  try {
    const verdict = filterNode(state, node, context);
    return "choice" in verdict ? [] : [{ rule: verdict.plugin, needed: "", found: verdict.reasons.join(", ") }];
  } catch (error) {
    if (!(error instanceof AllocationError)) throw error;
    return [{ rule: "DynamicResources", needed: "", found: error.message }];
  }
}

export function findNodeRefusals(pod: Pod, context: SchedulingContext): Refusal[] {
  const state = preFilter(podInfo(pod), context);
  if ("reason" in state) return [];
  return context.cluster.nodes.map((node) => ({ name: node.name, mismatches: findMismatchesOf(state, node, context) }));
}
