/** Names the active faults in the findings of the workloads that they affect. */

import { PODS } from "../../client/api.js";
import { type NamedObject, type Phrase, say } from "../../client/explanations/phrase.js";
import type { CheckContext } from "../context.js";
import type { FindingCode } from "../findings/codes.js";
import { keyOfObject, type RawFinding } from "../findings/finding.js";
import { listClaims } from "../objects/volumes.js";
import { type CheckSubject, findWorkload, subjectOf } from "../objects/workloads.js";
import { describeFault, type InjectedFault, isLasting, type ListedFault } from "../records/faults.js";
import { pathOf } from "./concerned.js";

export interface ActiveFault {
  readonly id: string;
  readonly description: Phrase;
  /** False for a kill, which is over at once. The evidence of the killed container records its effect. */
  readonly isLasting: boolean;
  /** The objects that the fault acts on, and their workloads. */
  readonly affected: readonly NamedObject[];
  /** The nodes and workloads that get an `InjectedFault` note. */
  readonly noted: readonly NamedObject[];
}

/** The findings that a fault can cause. A finding about a mistake in a manifest is never among them. */
const SYMPTOMS: readonly FindingCode[] = [
  "NotReady",
  "Failed",
  "StuckRun",
  "Restarting",
  "LivenessProbeFails",
  "UnboundClaim",
  "Refused",
  "ReportsFailure",
  "WarningEvent",
  "DeletionHeldUp",
];
const MAX_FACTS = 3;

function listTargets({ informers }: CheckContext, { targets, from }: InjectedFault): CheckSubject[] {
  return [...targets, ...(from?.objects ?? [])].flatMap(({ kind, namespace = "", name }) => {
    if (kind === "Node") {
      const pods = informers.informer(PODS).list();
      return pods.filter(({ spec }) => spec.nodeName === name).map((pod) => subjectOf("Pod", pod));
    }
    return findWorkload(informers, { kind, namespace, name }) ?? [];
  });
}

const matches = (patterns: unknown, name = ""): boolean =>
  [patterns ?? "*"]
    .flat()
    .map(String)
    .some((pattern) => (pattern.endsWith("*") ? name.startsWith(pattern.slice(0, -1)) : name === pattern));

function listFaultedClaims({ informers }: CheckContext, options: Readonly<Record<string, unknown>>): CheckSubject[] {
  const claims = options.claim === undefined ? [] : listClaims(informers);
  return claims
    .filter(({ metadata }) => matches(options.claim, metadata.name) && matches(options.namespace, metadata.namespace))
    .map((claim) => subjectOf("PersistentVolumeClaim", claim));
}

/** Describes a fault of the API, of DNS or of a volume driver by its options, as `mockube fault add` takes them. */
function describeOptions({ options, hits }: ListedFault): Phrase {
  const values = Object.entries(options).filter(([, value]) => value !== undefined && typeof value !== "function");
  return say`${values.map(([name, value]) => `${name}=${value}`).join(" ")} (hits: ${hits})`;
}

export function findActiveFaults(context: CheckContext): ActiveFault[] {
  const machineFaults = new Map(context.faults.describe().map((fault) => [fault.id, fault]));
  return context.faults.list().flatMap((listed) => {
    const { id, hits } = listed;
    const options: Readonly<Record<string, unknown>> = { ...listed.options };
    if (hits === options.times) return [];
    const fault = machineFaults.get(id);
    const subjects = fault ? listTargets(context, fault) : listFaultedClaims(context, options);
    const paths = subjects.map(({ ref, object }) => pathOf(context.informers, { about: ref, object }));
    const nodes = fault?.targets.filter(({ kind }) => kind === "Node") ?? [];
    const workloads = new Map(paths.flatMap((path) => path.slice(-1)).map(({ ref }) => [keyOfObject(ref), ref]));
    return {
      id,
      description: say`injected fault (${id}): ${fault ? describeFault(fault) : describeOptions(listed)}`,
      isLasting: isLasting(fault),
      affected: [...nodes, ...paths.flat().map(({ ref }) => ref)],
      noted: [...nodes, ...workloads.values()],
    };
  });
}

export const noteFault = ({ id, description }: ActiveFault, object: NamedObject): RawFinding => ({
  severity: "note",
  code: "InjectedFault",
  object,
  message: description,
  causeId: id,
});

/** A fault also affects the clients of its target, so it gets a note even if it acts on nothing in the namespace. */
export const noteFaults = (faults: readonly ActiveFault[], namespace: string | undefined): RawFinding[] =>
  faults.flatMap((fault) => {
    const noted = fault.noted.filter((ref) => (ref.namespace ?? namespace) === namespace || !namespace);
    return (noted.length > 0 ? noted : [{ kind: "Fault", name: fault.id }]).map((ref) => noteFault(fault, ref));
  });

/**
 * Adds the faults that act on a workload to the findings about its symptoms, so that readers do not blame the workload.
 */
export function nameFaults(faults: readonly ActiveFault[], findings: readonly RawFinding[]): RawFinding[] {
  const lasting = faults.filter((fault) => fault.isLasting);
  const byObject = Map.groupBy(
    lasting.flatMap(({ affected, description }) =>
      [...new Set(affected.map(keyOfObject))].map((key) => ({ key, description })),
    ),
    ({ key }) => key,
  );
  return findings.map((finding) => {
    const acting = SYMPTOMS.includes(finding.code) && byObject.get(keyOfObject(finding.object));
    if (!acting) return finding;
    const named = acting.slice(0, MAX_FACTS).map(({ description }) => description);
    return { ...finding, facts: [...named, ...(finding.facts ?? [])] };
  });
}
