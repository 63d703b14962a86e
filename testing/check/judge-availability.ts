/** Decides whether an upgrade has taken more pods out of service than its workloads have asked for. Pure. */
import { isDeepStrictEqual } from "node:util";
import type { NamedObject } from "../../client/explanations/phrase.js";
import { pluralize } from "../../diagnosis/check/report.js";
import { formatList, formatObject, keyOfObject } from "../../diagnosis/findings/finding.js";
import type { Conclusion } from "./findings.js";
import type { Availability, WatchedService, WatchedWorkload } from "./record.js";

type Backend = WatchedService["backends"][number] & {
  readonly watched: WatchedWorkload | undefined;
  /** The working workload that has taken its place in the namespace, if it was removed. */
  readonly heir: NamedObject | undefined;
};

/** How many pods the strategy keeps ready. Those that were not ready before may be the ones that it leaves alone. */
function countPromised({ rollout, replicasBefore, readyBefore }: WatchedWorkload): number {
  if (!rollout) return 0;
  const unready = Math.max(0, replicasBefore - readyBefore);
  return Math.max(0, Math.min(readyBefore, rollout.replicas - rollout.maxUnavailable - unready));
}

/** Says why these pods of a Service were bound to go all at once, if they were. */
function excuse(
  { workload, pods, watched, heir }: Backend,
  { isEmpty, isReplaced }: WatchedService,
): string | undefined {
  const name = formatObject(workload);
  if (!watched) return `${name} has no rolling update`;
  if (!watched.rollout) return isEmpty && heir ? undefined : `${name} is removed or replaced`;
  if (watched.rollout.replicas === 0)
    return workload.kind === "DaemonSet" ? `${name} leaves its nodes` : `${name} is scaled to zero`;
  // The other reasons explain only an outage that ends.
  if (isEmpty) return undefined;
  if (isReplaced) return "it is replaced";
  if (pods === 1) return `it selected a single pod of ${name}`;
  const unselected = Math.max(0, watched.readyBefore - pods);
  if (countPromised(watched) > unselected) return undefined;
  if (watched.rollout.replicas === 1) return `${name} has a single replica`;
  return `the strategy of ${name} lets all of those pods be unavailable`;
}

const formatSelector = (selector: Readonly<Record<string, string>>): string =>
  Object.entries(selector)
    .map((label) => label.join("="))
    .join(",");

function describeChange({ before, after, isEmpty }: WatchedService): Pick<Conclusion, "facts" | "fix"> {
  const facts = isEmpty ? ["it still has none after the upgrade"] : [];
  if (!isDeepStrictEqual(before.selector, after.selector)) {
    facts.push(`its selector changes from ${formatSelector(before.selector)} to ${formatSelector(after.selector)}`);
    const later = isEmpty ? "" : ". A later upgrade can add others";
    return { facts, fix: `select only labels that both the old and the new pods have${later}` };
  }
  if (!isDeepStrictEqual(before.targetPorts, after.targetPorts))
    facts.push(`its target ports change from ${formatList(before.targetPorts)} to ${formatList(after.targetPorts)}`);
  return { facts };
}

function judgeService(service: WatchedService, backends: readonly Backend[]): Conclusion {
  const { object, silencedCodes, isEmpty } = service;
  const outage = { code: "ServiceOutage", object, silencedCodes } as const;
  const cause = "the Service loses all of its ready endpoints during the upgrade";
  const rolling = backends.find((backend) => !excuse(backend, service));
  if (!rolling) {
    const reasons = new Set(backends.map((backend) => excuse(backend, service)));
    return { ...outage, severity: "note", cause: `${cause}, because ${[...reasons].join(", and ")}`, facts: [] };
  }
  const { facts, fix } = describeChange(service);
  const survivor = rolling.heir ? `whose containers now run in ${formatObject(rolling.heir)}` : "which still has pods";
  const promise = isEmpty ? survivor : "whose strategy keeps pods in service";
  const before = `before: it had ${pluralize(rolling.pods, "ready pod")} of ${formatObject(rolling.workload)}, ${promise}`;
  return { ...outage, severity: "error", cause, facts: [before, ...facts], fix };
}

function judgeWorkload(watched: WatchedWorkload): Conclusion | undefined {
  const { object, rollout, readyBefore, fewestReady, replicasBefore, fewestReplicas } = watched;
  const promised = countPromised(watched);
  if (!rollout || fewestReady >= promised) return undefined;
  const isReset = rollout.autoscaler && fewestReplicas < Math.min(replicasBefore, rollout.replicas);
  const reset = `the upgrade sets spec.replicas to ${fewestReplicas}, and only HorizontalPodAutoscaler ${rollout.autoscaler} raises it again`;
  return {
    severity: "warning",
    code: "TooFewReadyPods",
    object,
    cause: `its ready pods fall from ${readyBefore} to ${fewestReady} during the upgrade, although its strategy keeps ${promised}`,
    facts: isReset ? [reset] : [],
    silencedCodes: rollout.silencedCodes,
  };
}

/** `isFailing` selects the objects that have an error of their own, of which missing pods are only the effect. */
export function judgeAvailability(
  { workloads, services }: Availability,
  isFailing: (object: NamedObject) => boolean,
  findHeirs: (workload: NamedObject) => NamedObject[],
): Conclusion[] {
  const byKey = new Map(workloads.map((watched) => [keyOfObject(watched.object), watched]));
  function toBackend({ workload, pods }: WatchedService["backends"][number]): Backend {
    const watched = byKey.get(keyOfObject(workload));
    const heirs = watched?.rollout ? [] : findHeirs(workload);
    const heir = heirs.find((each) => each.namespace === workload.namespace && !isFailing(each));
    return { workload, pods, watched, heir };
  }
  const conclusions: Conclusion[] = [];
  const reported = new Set<WatchedWorkload | undefined>();
  for (const service of services) {
    if (!service.wasEmptied || isFailing(service.object)) continue;
    const backends = service.backends.filter(({ workload }) => !isFailing(workload)).map(toBackend);
    if (backends.length === 0) continue;
    const conclusion = judgeService(service, backends);
    conclusions.push(conclusion);
    if (conclusion.severity === "error") for (const { watched } of backends) reported.add(watched);
  }
  const others = workloads.filter((watched) => !reported.has(watched) && !isFailing(watched.object));
  return [...conclusions, ...others.flatMap((watched) => judgeWorkload(watched) ?? [])];
}
