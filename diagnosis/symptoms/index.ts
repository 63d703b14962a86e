/**
 * Accounts for every symptom that kubectl shows. A symptom is dropped only if it has provably ended, if it is listed
 * as harmless, or if a rule has already reported its cause. Any other symptom is quoted in a finding of its workload.
 */
import type { NamedObject } from "../../client/explanations/phrase.js";
import type { CheckContext } from "../context.js";
import { keyOfObject, type RawFinding } from "../findings/finding.js";
import { ignoredCodesOf, isIgnored } from "../findings/ignored.js";
import { type CheckSubject, subjectOf, WORKLOADS } from "../objects/workloads.js";
import { pathOf } from "./concerned.js";
import { readDeletion } from "./deletions.js";
import { readEvents } from "./events.js";
import { readExpansion } from "./expansions.js";
import { HARMLESS_SYMPTOMS } from "./harmless.js";
import { findKnownSymptom, hasEnded } from "./known.js";
import {
  describeConditions,
  describeDeletion,
  describeEvents,
  describeStatus,
  keepsRecurring,
  type PlacedSymptom,
} from "./quotes.js";
import { isVerdict, readStatus, readUnknownConditions } from "./statuses.js";
import type { Symptom } from "./symptom.js";

/**
 * Returns the key by which symptoms are grouped into findings. The pods of a workload count as one object, as do its Jobs.
 */
const groupOf = ({ source, about, reason, target }: PlacedSymptom): string =>
  [
    source,
    keyOfObject(target),
    about.kind,
    source === "event" && reason,
    !WORKLOADS.has(about.kind) && about.name,
  ].join();

const isHarmless = ({ source, about, reason, count, message }: Symptom): boolean =>
  HARMLESS_SYMPTOMS.some(
    (harmless) =>
      (harmless.kind ?? about.kind) === about.kind &&
      (harmless.reasons?.includes(reason) ?? source === "event") &&
      count <= (harmless.maxCount ?? Infinity) &&
      (harmless.message?.test(message) ?? true),
  );

/**
 * Lists the objects in a namespace that have a status or are being deleted. Cluster-scoped objects are included,
 * because a workload in the namespace may depend on them.
 */
const listObjects = (
  { kinds, informers }: CheckContext,
  namespace: string | undefined,
): (CheckSubject & { isCustom: boolean })[] =>
  kinds.stored
    .filter(({ kind, schema, computed }) => !computed && (kind !== "Event" || !schema.builtIn))
    .flatMap((kind) =>
      informers
        .informer(kind)
        .list(kind.namespaced ? namespace : undefined)
        .filter((object) => object.metadata.deletionTimestamp || "status" in object)
        .map((object) => ({ ...subjectOf(kind.kind, object), isCustom: !kind.schema.builtIn })),
    );

function place(symptom: Symptom, path: readonly CheckSubject[]): PlacedSymptom {
  const last = path.at(-1)?.ref;
  const target = last && WORKLOADS.has(last.kind) && !isVerdict(symptom) ? last : symptom.about;
  return { ...symptom, path, target };
}

/**
 * Drops the Events of objects that are gone and concern no workload, unless they keep recurring. An object of the same
 * name without such an Event shows that the trouble has ended.
 */
function withoutPastObjects(context: CheckContext, symptoms: readonly PlacedSymptom[]): PlacedSymptom[] {
  const isOpen = (group: readonly PlacedSymptom[]): boolean =>
    !group[group.length - 1].hasSuccessor && keepsRecurring(context, group);
  const recurring = new Set([...Map.groupBy(symptoms, groupOf).values()].filter(isOpen).flat());
  return symptoms.filter((symptom) => symptom.path.length > 0 || recurring.has(symptom));
}

export interface SymptomScope {
  readonly namespace?: string | undefined;
  /**
   * Selects the symptoms whose own object is wanted, or whose path leads through a wanted object. By default, every object
   * in the namespace is wanted.
   */
  readonly isWanted?: (object: NamedObject) => boolean;
}

/** Returns the symptoms that have not ended, and are not harmless. */
export function findSymptoms(context: CheckContext, { namespace, isWanted }: SymptomScope): PlacedSymptom[] {
  const events = readEvents(context, namespace);
  const objects = listObjects(context, namespace);
  const isInScope = (ref: NamedObject): boolean =>
    isWanted?.(ref) ?? (!namespace || (ref.kind === "Namespace" ? ref.name : ref.namespace) === namespace);
  const isSelected = (about: NamedObject, path: readonly CheckSubject[]): boolean =>
    isInScope(about) || path.some(({ ref }) => isInScope(ref));

  const deletions = objects
    .filter(({ object }) => object.metadata.deletionTimestamp)
    .filter(({ ref, object }) => isSelected(ref, pathOf(context.informers, { about: ref, object })))
    .flatMap((subject) => readDeletion(context, subject));
  const statuses = objects.flatMap((subject) => [...readStatus(subject), ...readExpansion(context, subject)]);
  const conditions = objects.filter(({ isCustom }) => isCustom).flatMap(readUnknownConditions);
  const symptoms = [...deletions, ...statuses, ...conditions, ...events].flatMap((symptom) => {
    if (isHarmless(symptom)) return [];
    const path = pathOf(context.informers, symptom);
    return isSelected(symptom.about, path) && !hasEnded(context, symptom, path) ? place(symptom, path) : [];
  });
  return withoutPastObjects(context, symptoms);
}

/** Whether a rule has found the cause, or would have if the user had not silenced it. */
function isExplained(symptom: PlacedSymptom, findingsByObject: ReadonlyMap<string, readonly RawFinding[]>): boolean {
  const codes: readonly string[] = findKnownSymptom(symptom)?.explainedBy ?? [];
  return symptom.path.some(
    ({ ref, object }) =>
      findingsByObject.get(keyOfObject(ref))?.some(({ code }) => codes.includes(code)) ||
      ignoredCodesOf(object).some((code) => codes.includes(code)),
  );
}

/** The finalizers with which Kubernetes itself keeps a claim or volume while it is in use, or until its disk is deleted. */
const isProtection = (finalizer: string): boolean =>
  /^(kubernetes\.io\/pv|external-(provisioner|attacher)\b)/.test(finalizer);

/** Returns the findings for the symptoms whose cause is not among the `findings` of the rules. */
export function reportSymptoms(
  context: CheckContext,
  symptoms: readonly PlacedSymptom[],
  findings: readonly RawFinding[],
): RawFinding[] {
  const findingsByObject = Map.groupBy(findings, ({ object }) => keyOfObject(object));
  const doomed = new Set(
    findings.flatMap(({ isAboutFiles, concerns = [] }) => (isAboutFiles ? concerns.map(keyOfObject) : [])),
  );
  // The warning about its files has named the pod or claim for which the only finalizer waits.
  const isStatedDeletion = ({ source, about, object }: PlacedSymptom): boolean =>
    source === "deletion" &&
    doomed.has(keyOfObject(about)) &&
    object?.metadata.finalizers?.every(isProtection) === true;
  const open = symptoms.filter((symptom) => !isExplained(symptom, findingsByObject) && !isStatedDeletion(symptom));
  // If an object's status reports a failure, its Events are quoted in the same finding. Events that recur within a
  // workload, for example in a pod and its replacement, get a finding of their own.
  const failing = new Set(open.flatMap(({ source, object }) => (source === "status" ? object : [])));
  const eventGroups = Map.groupBy(
    open.filter(({ source }) => source === "event"),
    groupOf,
  );
  const isQuotedWithStatus = (symptom: PlacedSymptom): boolean =>
    symptom.source === "event" &&
    failing.has(symptom.object) &&
    (!WORKLOADS.has(symptom.about.kind) || eventGroups.get(groupOf(symptom))?.length === 1);
  const eventsByObject = Map.groupBy(open.filter(isQuotedWithStatus), ({ object }) => object);

  const describe = (group: readonly PlacedSymptom[]): RawFinding => {
    const [{ source }] = group;
    const events = [...new Set(group.map(({ object }) => object))].flatMap(
      (object) => eventsByObject.get(object) ?? [],
    );
    if (source === "condition") return describeConditions(context, group);
    if (source === "status") return describeStatus(context, group, events);
    return source === "event" ? describeEvents(context, group) : describeDeletion(context, group);
  };
  const groups = Map.groupBy(
    open.filter((symptom) => !isQuotedWithStatus(symptom)),
    groupOf,
  );
  return [...groups.values()].flatMap((group) => {
    const finding = { ...describe(group), concerns: group.map(({ about }) => about), isVerdict: group.some(isVerdict) };
    return group[0].path.some(({ object }) => isIgnored(finding, ignoredCodesOf(object))) ? [] : finding;
  });
}
