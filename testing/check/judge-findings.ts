/** Decides which observations of a rehearsal are findings of the path, and how severe they are. Pure. */
import { apiVersionOf, type Kind } from "../../api/kinds/kind.js";
import type { FindingCode } from "../../diagnosis/findings/codes.js";
import { formatList, keyOfObject, NOT_RUN } from "../../diagnosis/findings/finding.js";
import { ownerOf } from "./applications/owners.js";
import { createFinding, createLocator } from "./findings.js";
import { createContradictionFinder, indexOf, nameOf } from "./needs.js";
import type { ObservedFinding, Rehearsal, Step, StepOutcome } from "./record.js";
import { describeStep } from "./steps.js";
import type { FileFinding, RenderedRevision } from "./types.js";

/** An observation with the step at which it first appeared. */
interface Sighting extends ObservedFinding {
  readonly step: Step;
}

export interface RehearsedRevisions {
  readonly current: RenderedRevision;
  readonly old?: RenderedRevision | undefined;
  readonly rehearsal: Rehearsal;
}

const codes = (...list: FindingCode[]): ReadonlySet<string> => new Set(list);

/** These warnings nearly always show a mistake. */
const FAILING_WARNINGS = codes(
  "UnknownIngressBackend",
  "UnknownServiceName",
  "UnmountedClaim",
  "DataNotOnClaim",
  "ErasedClaim",
  "StrandedClaim",
  "HiddenData",
  "StaleSecret",
  "OutdatedPod",
  "OutdatedClaim",
);

/** A refused upgrade, lost data and a changed password come from the upgrade itself. */
const NEVER_INHERITED = codes(
  "RefusedUpdate",
  "HelmReleaseFailed",
  "ErasedClaim",
  "StrandedClaim",
  "HiddenData",
  "StaleSecret",
);

/** The cluster's findings with these codes explain an error of Helm or kubectl. */
const CAUSES_OF_REFUSALS = codes("RefusedUpdate", "Failed", "HelmTestFailed");

const isError = ({ finding }: ObservedFinding): boolean => finding.severity === "error";

/** Whether only the way in which mockube rehearses has caused it. */
function isArtefact({ finding: { code }, isOfStandIn, subject, isSubjectInvented }: ObservedFinding): boolean {
  if (isOfStandIn || code === "HelmReleasePending") return true;
  if (code === "StaleSecret") return Boolean(isSubjectInvented);
  // A Service has no stand-in, so `judgeNeeds` decides whether a missing one is a mistake.
  return code === "UnknownIngressBackend" && subject !== undefined;
}

function raiseSeverity(observation: ObservedFinding): ObservedFinding {
  const { finding } = observation;
  const fails =
    finding.code === "RefusedUpdate" || (finding.severity === "warning" && FAILING_WARNINGS.has(finding.code));
  return fails ? { ...observation, finding: { ...finding, severity: "error" } } : observation;
}

/**
 * Joins the errors of Helm or kubectl with the cluster's own findings, which win because they name the refused fields
 * and mask the values of Secrets.
 */
function joinRefusals({ refusals, observations }: StepOutcome): ObservedFinding[] {
  const found = observations.filter((observation) => !isArtefact(observation)).map(raiseSeverity);
  const causes = found.filter((each) => isError(each) && CAUSES_OF_REFUSALS.has(each.finding.code));
  const explained = new Set(causes.map(({ finding }) => keyOfObject(finding.object)));
  const hasRefusedUpdate = causes.some(({ finding }) => finding.code === "RefusedUpdate");
  const hasHelmFailure = found.some(({ finding }) => finding.code === "HelmReleaseFailed");

  function isRepeated({ finding: { code, object } }: ObservedFinding): boolean {
    if (code === "HelmReleaseFailed") return hasRefusedUpdate || hasHelmFailure;
    return explained.has(keyOfObject(object)) || (code === "Failed" && causes.length > 0);
  }
  // The objects of a refused upgrade no longer fit each other, which is no mistake of its own.
  function isEffect({ finding: { code, severity, isAboutFiles } }: ObservedFinding): boolean {
    if (!hasRefusedUpdate) return false;
    return code === "HelmReleaseFailed" || !(severity === "error" || isAboutFiles || code === NOT_RUN);
  }
  return [...refusals.filter((each) => !isRepeated(each)), ...found.filter((each) => !isEffect(each))];
}

/** A need is an error if the revision contradicts it, and otherwise a warning if it is a claim. */
function judgeNeeds(
  { unmetNeeds }: StepOutcome,
  revision: RenderedRevision,
  old?: RenderedRevision,
): ObservedFinding[] {
  const findContradiction = createContradictionFinder(revision, old);
  const locate = createLocator(indexOf(revision));
  return unmetNeeds.flatMap((need): ObservedFinding[] => {
    const contradiction = findContradiction(need);
    if (!contradiction && need.kind !== "PersistentVolumeClaim") return [];
    const message = `${need.kind} ${need.name} is not defined${contradiction ? `: ${contradiction}` : ""}`;
    const finding = createFinding("UndefinedObject", need.user, message, locate(need.user) ?? need);
    const key = JSON.stringify([finding.code, keyOfObject(need.user), keyOfObject(need)]);
    const subject = { kind: need.kind, namespace: need.namespace, name: need.name };
    return [{ key, subject, finding: { ...finding, severity: contradiction ? "error" : "warning" } }];
  });
}

/** An object that has moved, or that is protected, still meets a need although its definition is gone. */
export function withoutSurvivors({ old, rehearsal }: RehearsedRevisions): RenderedRevision | undefined {
  const survivors = rehearsal.inventories?.after.objects;
  return old && { ...old, objects: old.objects.filter((item) => !survivors?.has(keyOfObject(nameOf(item, old)))) };
}

/** Keeps each problem once: as it first appeared, or as it first was an error. */
function listSightings(unit: RehearsedRevisions): Sighting[] {
  const { current, rehearsal } = unit;
  const sightings = new Map<string, Sighting>();
  for (const [i, record] of rehearsal.steps.entries()) {
    const needs = i === 0 ? judgeNeeds(record, current, withoutSurvivors(unit)) : [];
    for (const observation of [...joinRefusals(record), ...needs]) {
      const known = sightings.get(observation.key);
      const isNews = !known || (isError(observation) && !isError(known));
      if (isNews) sightings.set(observation.key, { ...observation, step: record.step });
    }
  }
  return [...sightings.values()];
}

function listOldErrors({ old, rehearsal: { baseline } }: RehearsedRevisions): Set<string> {
  if (!old || !baseline) return new Set();
  const found = baseline.observations.filter((observation) => !isArtefact(observation)).map(raiseSeverity);
  const errors = [...found, ...judgeNeeds(baseline, old)].filter(isError);
  return new Set(errors.map(({ key }) => key));
}

/** Once a step has broken a workload, the ways in which the rehearsal's later steps find it broken are only effects. */
function withoutLaterFailures(sightings: readonly Sighting[], oldErrors: ReadonlySet<string>): Sighting[] {
  const brokenAt = new Map<string, Step>();
  return sightings.filter((sighting) => {
    const { finding, key, step } = sighting;
    if (finding.code !== "NotReady" || !isError(sighting) || oldErrors.has(key)) return true;
    return brokenAt.getOrInsert(keyOfObject(finding.object), step) === step;
  });
}

export const withFact = (finding: FileFinding, fact: string): FileFinding => ({
  ...finding,
  message: `${finding.message}\n${fact}`,
});

const withFix = (finding: FileFinding, fix: string): FileFinding => ({
  ...finding,
  fix,
  hasFix: true,
  steps: undefined,
});

/** In a rehearsal, it does not matter who has sent the update, or when. */
function adviseOnRefusedUpdate(finding: FileFinding, { step, refusedFields = [] }: Sighting): FileFinding {
  const [, ...facts] = finding.message.split("\n");
  const cause = `the API server refused an update of ${formatList(refusedFields)}`;
  const refusal = { ...finding, message: [cause, ...facts].join("\n") };
  // No replacement helps a chart that refuses its own next version.
  if (step.type === "self-upgrade") return withFix(refusal, "give that field a value that stays the same");
  // Deleting a claim would erase its data.
  if (finding.object.kind === "PersistentVolumeClaim") return refusal;
  return withFact(
    refusal,
    "if you will delete the object yourself before the upgrade, tell this check with the annotation mockube.dev/replace and any new value",
  );
}

/** The patterns are those of the error of kubectl and Helm. */
function adviseOnUnservedKind(finding: FileFinding, kinds: readonly Kind[]): FileFinding {
  const [, name] = /no matches for kind "(\w+)"/.exec(finding.message) ?? [];
  const served = kinds.find(({ kind }) => kind === name);
  if (!served) return finding;
  const message = finding.message.replace("\nensure CRDs are installed first", "");
  return withFix({ ...finding, message }, `use the apiVersion ${apiVersionOf(served)}, and the fields of that version`);
}

/** Flux gives a chart's `lookup` the cluster, which no renderer has. */
function mayUseLookup({ finding, subject }: Sighting, { current }: RehearsedRevisions): boolean {
  if (finding.code !== "StaleSecret" || !subject || current.chart) return false;
  const secret = indexOf(current).get(keyOfObject(subject));
  return secret !== undefined && ownerOf(secret.object)?.kind === "HelmRelease";
}

export function judgeFindings(
  unit: RehearsedRevisions,
  { against, kinds }: { readonly against?: string | undefined; readonly kinds: readonly Kind[] },
): ObservedFinding[] {
  const oldErrors = listOldErrors(unit);
  return withoutLaterFailures(listSightings(unit), oldErrors).map((sighting) => {
    const { step, key } = sighting;
    let { finding } = sighting;
    const isLate = step !== unit.rehearsal.steps[0].step;
    if (isLate && finding.severity !== "note")
      finding = withFact(finding, `this appeared at the step "${describeStep(step)}"`);
    if (isError(sighting) && oldErrors.has(key) && !NEVER_INHERITED.has(finding.code))
      finding = withFact({ ...finding, severity: "warning" }, `${against} has this error too`);
    if (isError(sighting) && mayUseLookup(sighting, unit))
      finding = withFact(
        { ...finding, severity: "warning" },
        "Flux keeps the old value if the chart reads it with lookup, which a renderer cannot do",
      );
    if (finding.code === "StaleSecret" && step.type === "sync")
      finding = withFact(finding, "Argo CD renders the chart for each sync, and its lookup finds nothing");
    finding =
      finding.code === "RefusedUpdate"
        ? adviseOnRefusedUpdate(finding, sighting)
        : adviseOnUnservedKind(finding, kinds);
    return { ...sighting, finding };
  });
}
