/** Runs a rehearsal whose old revision is recorded, and adds to its record what only the recording knows. */
import { cp, mkdtemp } from "node:fs/promises";
import path from "node:path";
import type { NamedObject } from "../../../client/explanations/phrase.js";
import { formatList, keyOfObject } from "../../../diagnosis/findings/finding.js";
import { helmHooksOf, isHelmTest } from "../../../diagnosis/objects/workloads.js";
import { createFinding, createLocator } from "../findings.js";
import { indexOf, isCustom } from "../needs.js";
import type { Inventory, ObservedFinding, Rehearsal, StepOutcome } from "../record.js";
import type { NamedNeed, PathRun, RenderedRevision, RenderedUnit } from "../types.js";
import { nameOfRecorded } from "./folder.js";
import type { RecordedState } from "./state.js";

type RehearsedUnit = RenderedUnit & { readonly current: RenderedRevision };

const RELEASE_FAILURES = new Set(["HelmReleaseFailed", "HelmTestFailed"]);
const STORAGE_KINDS = new Set(["PersistentVolumeClaim", "PersistentVolume"]);
/** Kubernetes creates nothing of these kinds, but a hook or an operator often does. */
const OFTEN_GENERATED = new Set(["Secret", "ConfigMap", "PersistentVolumeClaim", "Service"]);

function reportMissingNeed(need: NamedNeed, current: RenderedRevision, against: string): ObservedFinding {
  const hasProgram = current.objects.some(
    (item) => isCustom(item) || (helmHooksOf(item.object).length > 0 && !isHelmTest(item.object)),
  );
  const isDoubtful = hasProgram && OFTEN_GENERATED.has(need.kind);
  const doubt = isDoubtful ? "\na hook or an operator may create it" : "";
  const message = `${need.kind} ${need.name} is neither defined nor in ${against}${doubt}`;
  const place = createLocator(indexOf(current))(need.user) ?? need;
  const finding = createFinding("UndefinedObject", need.user, message, place);
  return {
    key: JSON.stringify([finding.code, keyOfObject(need.user), keyOfObject(need)]),
    finding: { ...finding, severity: isDoubtful ? "warning" : "error" },
  };
}

function reportOtherValues({ otherValues }: RecordedState, file: string): ObservedFinding[] {
  if (otherValues.length === 0) return [];
  const message = `the recorded release has values that the flags change or leave out: ${formatList(otherValues)}\nthe upgrade was rehearsed with those of the flags, as with helm upgrade --reset-values`;
  const finding = createFinding("OtherReleaseValues", { kind: "", name: "" }, message, { file });
  const fix = "pass the -f and --set flags that you deploy with";
  return [{ key: finding.code, finding: { ...finding, severity: "warning", fix, hasFix: true } }];
}

/** Source: the error of Helm 4's server-side apply. */
const CONFLICT = /conflict occurred while applying object (?<namespace>[^\s/]*)\/(?<name>\S+) \S+, Kind=(?<kind>\w+)/;

/** The diagnosis reports a failed release at Helm's Secret, but a conflict is about the object that has drifted. */
function explainConflict(observed: ObservedFinding, current: RenderedRevision): ObservedFinding {
  const { finding } = observed;
  const { namespace, name, kind } = CONFLICT.exec(finding.message)?.groups ?? {};
  if (finding.code !== "HelmReleaseFailed" || !kind || finding.hasFix !== false) return observed;
  const object = { kind, namespace: namespace || undefined, name };
  const file = indexOf(current).get(keyOfObject(object))?.file ?? finding.file;
  const fix =
    "another client has changed that field in your cluster. Give the chart the same value, leave the field out, or undo that change";
  return { ...observed, finding: { ...finding, object, file, fix, hasFix: true } };
}

/** A claim that only Jobs use is no scratch space if the cluster has kept it. */
function withLastingClaims(inventory: Inventory): Inventory {
  const objects = [...inventory.objects].map(([key, stocked]) => {
    const claim = stocked.claim && { ...stocked.claim, users: stocked.claim.users.filter((user) => !user.isTransient) };
    return [key, claim ? { ...stocked, claim } : stocked] as const;
  });
  return { ...inventory, objects: new Map(objects) };
}

function completeRecord(
  rehearsal: Rehearsal,
  unit: RehearsedUnit,
  recording: RecordedState,
  against: string,
): Rehearsal {
  const { baseline, inventories } = rehearsal;
  const others = recording.surroundings.map(nameOfRecorded).filter(({ kind }) => !STORAGE_KINDS.has(kind));
  const foreign = new Set(others.map(keyOfObject));
  const oldFailures = baseline?.observations.filter(({ finding }) => RELEASE_FAILURES.has(finding.code)) ?? [];
  // The failure of a recorded revision says nothing about this upgrade, and would hide Helm's own error.
  const isRelevant = ({ finding, key }: ObservedFinding): boolean =>
    !foreign.has(keyOfObject(finding.object)) && !oldFailures.some((failure) => failure.key === key);
  const isMissing = (need: NamedNeed): boolean => recording.missingNeeds.has(keyOfObject(need)) && !need.createdBy;
  const trim = <Outcome extends StepOutcome>(outcome: Outcome): Outcome => ({
    ...outcome,
    observations: outcome.observations.filter(isRelevant).map((each) => explainConflict(each, unit.current)),
    unmetNeeds: outcome.unmetNeeds.filter((need) => !recording.metNeeds.has(keyOfObject(need))),
  });

  const steps = rehearsal.steps.map(trim).map((record, i) => {
    if (i > 0) return record;
    const missing = record.unmetNeeds.filter(isMissing).map((need) => reportMissingNeed(need, unit.current, against));
    return {
      ...record,
      observations: [...record.observations, ...missing, ...reportOtherValues(recording, unit.path)],
    };
  });
  return {
    ...rehearsal,
    baseline: baseline && trim(baseline),
    steps,
    inventories: inventories && { ...inventories, before: withLastingClaims(inventories.before) },
  };
}

const PROGRAM_FAILURES = new Set(["NotReady", "Failed", "Restarting", "LivenessProbeFails", "HelmTestFailed"]);
/** These are about what the upgrade does to data, whatever that is. A program that fails then is only their effect. */
const DATA_CODES = new Set(["StaleSecret", "HiddenData"]);

/** Whether a simulated program has failed, which may have missed the files or the tables of the real volume. */
function mayLackData({ baseline, steps }: Rehearsal): boolean {
  const observations = [baseline, ...steps].flatMap((outcome) => outcome?.observations ?? []);
  const findings = observations.filter(({ isSubjectInvented }) => !isSubjectInvented).map(({ finding }) => finding);
  const problems = findings.filter(({ severity }) => severity !== "note");
  if (problems.some(({ code }) => DATA_CODES.has(code))) return false;
  return problems.some(({ code }) => PROGRAM_FAILURES.has(code));
}

/** A rehearsal raises the version in the chart's folder. */
async function withCopiedChart(scratch: string, unit: RehearsedUnit): Promise<RehearsedUnit> {
  const { chart } = unit.current;
  if (!chart) return unit;
  const folder = await mkdtemp(path.join(scratch, "copy-"));
  await cp(chart.folder, folder, { recursive: true });
  return { ...unit, current: { ...unit.current, chart: { ...chart, folder } } };
}

/**
 * The recorded volumes are empty here. Their programs run nevertheless, because they show where their data is. If any
 * program fails, the rehearsal is repeated without them, and only that one counts.
 */
export async function rehearseOnRecording(
  run: PathRun,
  unit: RehearsedUnit,
  old: RenderedRevision & { readonly recording: RecordedState },
  rehearse: (run: PathRun, unit: RehearsedUnit) => Promise<Rehearsal>,
): Promise<Rehearsal> {
  const unloaded: NamedObject[] = [];
  const recording = { ...old.recording, onUnloaded: (object: NamedObject) => void unloaded.push(object) };
  const { against = "", cluster } = run.options;
  const addOns = {
    certManager: recording.groups.has("cert-manager.io") ? cluster.certManager : false,
    gatewayApi: recording.groups.has("gateway.networking.k8s.io") ? cluster.gatewayApi : false,
  };
  const recordedRun = { ...run, options: { ...run.options, cluster: { ...cluster, ...addOns } } };
  const names = [...recording.own, ...recording.surroundings].map(nameOfRecorded);
  const claims = new Set(names.filter(({ kind }) => kind === "PersistentVolumeClaim").map(keyOfObject));

  const first = claims.size > 0 ? await withCopiedChart(run.scratch, unit) : unit;
  let rehearsal = await rehearse(recordedRun, { ...first, old: { ...old, recording } });
  if (claims.size > 0 && mayLackData(rehearsal))
    rehearsal = await rehearse(recordedRun, {
      ...unit,
      old: { ...old, recording: { ...recording, opaqueClaims: claims } },
    });
  return { ...completeRecord(rehearsal, unit, recording, against), unloaded };
}
