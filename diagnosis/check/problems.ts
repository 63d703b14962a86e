/** Lists the objects about which `check` reports a problem, with one line each, for the web UI. */

import { setImmediate as nextTurn } from "node:timers/promises";
import type { GatewayRoute } from "../../api/kinds/gateway-api.js";
import { escapeControlCharacters } from "../../api/kinds/text.js";
import { NODES, SERVICES } from "../../client/api.js";
import { refOf } from "../../client/explanations/journal.js";
import type { NamedObject, Phrase } from "../../client/explanations/phrase.js";
import { isPodActive } from "../../client/helpers/pod-util.js";
import { type BackendRefLookup, checkBackendRef } from "../../controllers/gateway/references.js";
import { usedVolumes } from "../../kubelet/volume-manager/volumes.js";
import { describeCause, findChains, findRootCauses } from "../causes/index.js";
import { type ClaimTrouble, findClaimTrouble } from "../causes/indirect.js";
import type { CheckContext } from "../context.js";
import { findDataProblems } from "../data/index.js";
import { listErasureWarnings, withErasureWarnings } from "../erasures/warnings.js";
import { completeFinding } from "../evidence/log-excerpt.js";
import { keyOfObject, type RawFinding } from "../findings/finding.js";
import type { DecisionChain, PhraseTranslator } from "../findings/sentence.js";
import { itemsOf } from "../objects/fields.js";
import { withNameCache } from "../objects/similar-names.js";
import { claimNamesOf, listClaims, listVolumes } from "../objects/volumes.js";
import { type CheckSubject, podsOf, topWorkloadOf } from "../objects/workloads.js";
import { listCustom } from "../references/custom-kinds.js";
import { resolveName } from "../references/names.js";
import { referencesOf } from "../references/table.js";
import { listCustomSubjects, listSubjects, runCheckRules } from "../rules/index.js";
import { adviseOnBoundClaim } from "../storage/bound.js";
import { type ClaimStorage, type StorageCondition, storageOf, usageOf } from "../storage/record.js";
import { findActiveFaults, noteFaults } from "../symptoms/faults.js";
import { findSymptoms, reportSymptoms } from "../symptoms/index.js";
import { findRefusedUpdates } from "../updates/index.js";
import { BATCH_SIZE } from "./index.js";

interface RefusedBackend {
  readonly namespace: string;
  readonly name: string;
  readonly port: string | number | undefined;
}

interface ObjectProblem {
  readonly object: NamedObject;
  readonly message: string;
  /** The further lines of a cause, for nodes and claims. The page asks `why` about workloads. */
  readonly facts?: readonly string[];
  /**
   * What is wrong with the storage of a bound claim. The map has room only for this word. On any other object,
   * `deleting` marks a message about the fate of files.
   */
  readonly condition?: StorageCondition | ClaimTrouble["condition"];
  /** The backends of an Ingress or HTTPRoute that get no traffic, because a reference is invalid or nothing serves it. */
  readonly refusedBackends: readonly RefusedBackend[];
}

/** A note about one of these kinds means that a part of it is not served. */
const GATEWAY_KINDS = ["Gateway", "HTTPRoute"];

function refusedByIngress(context: CheckContext, subject: CheckSubject): RefusedBackend[] {
  const isUnserved = findChains(context, subject.ref).some(({ isFailure }) => isFailure);
  return referencesOf(subject).flatMap((reference) => {
    if (!("name" in reference) || reference.kind !== "Service") return [];
    if (!isUnserved && !resolveName(context, subject, reference)) return [];
    const { name, port } = reference;
    return { namespace: subject.ref.namespace ?? "", name, port: port?.name || port?.number };
  });
}

/** A route's status reports only its first invalid backend, so this asks the controller's predicate about each. */
function refusedByRoute(context: CheckContext, route: GatewayRoute): RefusedBackend[] {
  const lookup: BackendRefLookup = {
    grants: (namespace) => listCustom(context, "ReferenceGrant", namespace),
    service: (namespace, name) => context.informers.informer(SERVICES).get(namespace, name),
  };
  return itemsOf(context.gateways && route.spec?.rules)
    .flatMap(({ backendRefs }) => itemsOf(backendRefs))
    .filter((backend) => checkBackendRef(lookup, route, backend))
    .map(({ namespace = route.metadata.namespace ?? "", name = "", port }) => ({ namespace, name, port }));
}

function findRefusedBackends(context: CheckContext, subject: CheckSubject): RefusedBackend[] {
  if (subject.ref.kind === "Ingress") return refusedByIngress(context, subject);
  return subject.ref.kind === "HTTPRoute" ? refusedByRoute(context, subject.object as GatewayRoute) : [];
}

/** A finding about an unmounted volume names the workload, but the map should also mark the claims of its pods. */
function listUnmountedClaims({ informers }: CheckContext, workload: CheckSubject): NamedObject[] {
  return podsOf(informers, workload).flatMap((pod) => {
    const claims = claimNamesOf(pod);
    for (const { name } of usedVolumes(pod)) claims.delete(name);
    return [...claims.values()].map((name) => ({ ...workload.ref, kind: "PersistentVolumeClaim", name }));
  });
}

/** Returns the first line of what is wrong with a claim. */
function describeStorageProblem(
  context: CheckContext,
  storage: ClaimStorage,
  translate: PhraseTranslator,
): Phrase | undefined {
  if (storage.volume) return adviseOnBoundClaim(context, storage)?.cause;
  const failure = findRootCauses(context, findChains(context, storage.ref)).find(({ isFailure }) => isFailure);
  return failure && describeCause(failure, context.now(), translate)[0];
}

/** A problem of a bound claim also concerns its volume and the workloads that use it. */
function listConcerned({ informers }: CheckContext, { ref, volume, pods }: ClaimStorage): NamedObject[] {
  if (!volume) return [ref];
  const workloads = pods.filter(isPodActive).map((pod) => topWorkloadOf(informers, pod).ref);
  return [ref, refOf("PersistentVolume", volume), ...workloads];
}

/** Reads the record of each claim. The keys are those of `keyOfObject`. */
async function findStorageProblems(
  context: CheckContext,
  translate: PhraseTranslator,
): Promise<Map<string, ObjectProblem>> {
  const problems = new Map<string, ObjectProblem>();
  for (const [i, { metadata }] of listClaims(context.informers).entries()) {
    if ((i + 1) % BATCH_SIZE === 0) await nextTurn();
    const storage = storageOf(context, metadata.namespace, metadata.name);
    const cause = describeStorageProblem(context, storage, translate);
    if (!cause) continue;
    const message = escapeControlCharacters(translate(cause));
    for (const object of listConcerned(context, storage)) {
      // Of the claims of one workload, a claim that is being deleted matters most.
      const key = keyOfObject(object);
      if (storage.condition === "deleting" || !problems.has(key))
        problems.set(key, {
          object,
          message,
          refusedBackends: [],
          ...(storage.volume && { condition: storage.condition }),
        });
    }
  }
  return problems;
}

/** Adds the nodes that have failed, and the bound claims whose pods or nodes are in trouble, in the words of `why`. */
async function markNodesAndClaims(
  context: CheckContext,
  translate: PhraseTranslator,
  problems: Map<string, ObjectProblem>,
): Promise<void> {
  const { informers } = context;
  function mark(object: NamedObject, chains: readonly DecisionChain[], condition?: ClaimTrouble["condition"]): void {
    const failure = findRootCauses(context, chains).find(({ isFailure }) => isFailure);
    if (!failure || problems.has(keyOfObject(object))) return;
    const lines = describeCause(failure, context.now(), translate);
    const [message, ...facts] = lines.map((line) => escapeControlCharacters(translate(line)));
    problems.set(keyOfObject(object), { object, message, facts, refusedBackends: [], ...(condition && { condition }) });
  }
  for (const node of informers.informer(NODES).list()) {
    const ref = refOf("Node", node);
    mark(ref, findChains(context, ref));
  }
  for (const [i, { metadata }] of listClaims(informers).entries()) {
    if ((i + 1) % BATCH_SIZE === 0) await nextTurn();
    const storage = storageOf(context, metadata.namespace, metadata.name);
    const trouble = findClaimTrouble(context, storage);
    if (trouble) mark(storage.ref, trouble.chains, trouble.condition);
  }
}

/** An object shows only one line, so a warning about its files takes the place of any other. The most advanced wins. */
function markErasures(context: CheckContext, translate: PhraseTranslator, problems: Map<string, ObjectProblem>): void {
  for (const finding of listErasureWarnings(withErasureWarnings(context)).reverse()) {
    const message = escapeControlCharacters(translate(finding.message));
    for (const object of [...(finding.concerns ?? []), finding.object]) {
      const key = keyOfObject(object);
      // A claim that Helm has yet to delete is not being deleted.
      const condition = object.kind === "PersistentVolumeClaim" ? problems.get(key)?.condition : "deleting";
      problems.set(key, { object, message, refusedBackends: [], ...(condition && { condition }) });
    }
  }
}

/** Lists how full each volume is, unless that is unknown. */
export async function listUsage(context: CheckContext): Promise<object[]> {
  const usage: object[] = [];
  for (const [i, volume] of listVolumes(context.informers).entries()) {
    if ((i + 1) % BATCH_SIZE === 0) await nextTurn();
    const { usedBytes, capacityBytes } = usageOf(context, volume) ?? {};
    if (capacityBytes) usage.push({ name: volume.metadata.name, usedBytes, capacityBytes });
  }
  return usage;
}

/** Leaves out what workloads and Services are waiting for, because the page sees their state itself. */
const isShown = ({ repeatsReasons, severity, object }: RawFinding): boolean =>
  !repeatsReasons && (severity !== "note" || GATEWAY_KINDS.includes(object.kind));

export async function listProblems(context: CheckContext, translate: PhraseTranslator): Promise<ObjectProblem[]> {
  const cached = withNameCache(context);
  const problems = await findStorageProblems(cached, translate);
  markErasures(context, translate, problems);
  await markNodesAndClaims(cached, translate, problems);
  const add = (object: NamedObject, message: string, refusedBackends: readonly RefusedBackend[] = []): void => {
    if (!problems.has(keyOfObject(object))) problems.set(keyOfObject(object), { object, message, refusedBackends });
  };
  const firstLineOf = (finding: RawFinding): string =>
    completeFinding(cached, finding, translate, false).message.split("\n")[0];

  const allFindings = noteFaults(findActiveFaults(context), undefined);
  const custom = listCustomSubjects(context).filter(({ ref }) => GATEWAY_KINDS.includes(ref.kind));
  for (const [i, subject] of [...listSubjects(context.informers), ...custom].entries()) {
    const { ref } = subject;
    const findings = runCheckRules(cached, subject, translate);
    allFindings.push(...findings);
    const shown = findings.filter(isShown);
    const finding = shown.find(({ severity }) => severity !== "note") ?? shown.at(0);
    const failure = ref.kind === "Ingress" ? findChains(cached, ref).find(({ isFailure }) => isFailure) : undefined;
    const message = finding ? firstLineOf(finding) : failure && translate(failure.because);
    if (message) add(ref, message, findRefusedBackends(cached, subject));
    const unmounted = shown.find(({ code }) => code === "UnmountedClaim");
    if (unmounted) for (const claim of listUnmountedClaims(cached, subject)) add(claim, firstLineOf(unmounted));
    if ((i + 1) % BATCH_SIZE === 0) await nextTurn();
  }
  const symptoms = reportSymptoms(cached, findSymptoms(cached, {}), allFindings);
  for (const finding of [...symptoms, ...findRefusedUpdates(cached), ...findDataProblems(cached)].filter(isShown)) {
    const message = firstLineOf(finding);
    for (const object of [finding.object, ...(finding.concerns ?? [])]) add(object, message);
  }
  return [...problems.values()];
}
