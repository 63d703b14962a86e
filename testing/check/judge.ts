/** The third step: turns what was rendered and rehearsed into a report with a verdict. Pure. */
import type { Kind } from "../../api/kinds/kind.js";
import { formatList, formatTarget, keyOfObject, NOT_RUN } from "../../diagnosis/findings/finding.js";
import { Allowances, type RemovalAllowance } from "./allowances.js";
import { ownerOf } from "./applications/owners.js";
import { createFinding } from "./findings.js";
import { judgeFindings, type RehearsedRevisions, withoutSurvivors } from "./judge-findings.js";
import { withUpgradeFindings } from "./judge-upgrade.js";
import { listChanges } from "./ledger.js";
import {
  createContradictionFinder,
  indexOf,
  isCustom,
  listExpansionNeeds,
  listForeignObjects,
  listNeeds,
  typeOf,
} from "./needs.js";
import { listNodeNeeds } from "./nodes.js";
import type { ObservedFinding, PathReport, Rehearsal } from "./record.js";
import { adaptToRecording } from "./recording/report.js";
import { reportRemovals } from "./removal-findings.js";
import { listRemovals, type Removal } from "./removals.js";
import { listPopulatorNeeds, listProvisionerNeeds } from "./stand-ins.js";
import { describeStep } from "./steps.js";
import type {
  ClusterNeed,
  FileFinding,
  NamedNeed,
  PathCheckOptions,
  RenderedRevision,
  RenderedUnit,
  UncheckedPart,
} from "./types.js";

export interface CheckedUnit extends RenderedUnit {
  /** Undefined if there was nothing to install. */
  readonly rehearsal?: Rehearsal | undefined;
}

export interface Policy extends Pick<PathCheckOptions, "against" | "render" | "failsOn" | "valuesFiles" | "helmFlags"> {
  /** The built-in kinds that the cluster serves. */
  readonly kinds: readonly Kind[];
  readonly allowances: readonly RemovalAllowance[];
}

function listSteps(
  { current, old, rehearsal, reason, formerPath, isRemoved }: CheckedUnit,
  { against }: Policy,
): string[] {
  const names: string[] = [];
  if (isRemoved) names.push(`deleted since ${against}`);
  else if (formerPath) names.push(`was ${formerPath} in ${against}`);
  else if (against && current && !old && !reason) names.push(`new since ${against}`);
  if (!rehearsal?.steps.length) return names;
  if (old) names.push(`${old.recording ? "loaded" : "installed"} ${against}`);
  const { replaced = [] } = rehearsal.steps[0];
  if (replaced.length > 0) names.push(`replaced ${formatList(replaced.map(formatTarget))}`);
  for (const { step, refusals } of rehearsal.steps)
    names.push(refusals.length > 0 ? `${describeStep(step)} (failed)` : describeStep(step));
  return names;
}

/** Says why the rehearsal proves nothing, if that is so. */
function findObstacle({ baseline, steps }: Rehearsal, { against, render }: Policy): string | undefined {
  const refusal = baseline?.refusals.at(0)?.finding;
  if (refusal && render !== undefined)
    return `${against} does not install: ${formatTarget(refusal.object)}: ${refusal.message}\nGive the renderer the API versions of your cluster, and mockube its --kubernetes-version. Otherwise, let the command leave this object out`;
  if (refusal)
    return `${against} does not install: ${refusal.file}: ${refusal.message}\nChoose another revision, or leave --against out to check only the new one`;
  const webhook = steps.at(-1)?.unreachableWebhook;
  return webhook && `the webhook "${webhook}" is outside the cluster, which dials nothing. Leave it out of the check`;
}

const listNeedsOf = (revision: RenderedRevision, named: readonly NamedNeed[]): ClusterNeed[] => [
  ...named.map(({ user, isOptional, ...need }) => need),
  ...listForeignObjects(revision.objects).map((item) => ({
    kind: "CustomResourceDefinition",
    name: `for ${typeOf(item)}`,
    file: item.file,
  })),
  ...listProvisionerNeeds(revision),
  ...listPopulatorNeeds(revision),
  ...listNodeNeeds(revision.objects),
];

function listClusterNeeds(unit: RehearsedRevisions): ClusterNeed[] {
  const { current, old, rehearsal } = unit;
  const findContradiction = createContradictionFinder(current, withoutSurvivors(unit));
  const unmet = rehearsal.steps.at(-1)?.unmetNeeds ?? [];
  const named = unmet.filter((need) => !findContradiction(need));
  const needs = listNeedsOf(current, named);
  if (!old) return needs;
  const known = new Set(listNeedsOf(old, listNeeds(old)).map(keyOfObject));
  return [
    ...listExpansionNeeds(current, old),
    ...needs.map((need) => ({ ...need, isNew: !known.has(keyOfObject(need)) })),
  ];
}

const wasRefused = ({ baseline, steps }: Rehearsal): boolean =>
  baseline !== undefined && steps.slice(0, 1).some(({ refusals }) => refusals.length > 0);

/** What Flux and Argo CD do besides applying and deleting. */
const UNCHECKED_IN_APPLICATIONS =
  "CRD policies, the order of hooks, sync waves, dependsOn, remediation, field conflicts, operators' data, and Secrets or CRDs that the input lacks";

function listUnchecked(
  { type, valuesFile }: CheckedUnit,
  { current, old, rehearsal }: RehearsedRevisions,
  findings: readonly FileFinding[],
  { valuesFiles, helmFlags }: Policy,
): UncheckedPart[] {
  const parts: UncheckedPart[] = [];
  if (wasRefused(rehearsal))
    parts.push({ what: "what else the upgrade does, such as to your data, because it was refused" });
  for (const [type, items] of Map.groupBy(rehearsal.withoutSchema, typeOf))
    parts.push({ what: `${items.length} of kind ${type}`, file: items[0].file });
  for (const { object, message, file } of findings.filter(({ code }) => code === "HelmTestNotRun"))
    parts.push({ what: `${formatTarget(object)}: ${message.split("\n", 1)[0]}`, file });
  const skipped = findings.filter(({ code }) => code === NOT_RUN).map(({ object }) => formatTarget(object));
  if (skipped.length > 0) parts.push({ what: `the programs of ${formatList(skipped)}` });
  const hasOwner =
    !current.chart && [...current.objects, ...(old?.objects ?? [])].some(({ object }) => ownerOf(object));
  if (hasOwner) parts.push({ what: UNCHECKED_IN_APPLICATIONS });
  const values = valuesFile ? "those of the chart's folder ci" : "the chart's own";
  if (type === "chart") parts.push({ what: `other values than ${values} and those of your flags` });
  else if (valuesFiles.length + helmFlags.length > 0)
    parts.push({ what: "the flags for Helm, because this is no chart" });
  return parts;
}

/** Says why a unit has nothing to check, if that is so. */
function findEmptiness({ type, current }: CheckedUnit): string | undefined {
  const objects = current?.objects ?? [];
  const namespaces = objects.filter(({ object }) => object.kind === "Namespace");
  const custom = objects.filter(isCustom);
  if (objects.length > namespaces.length + custom.length) return undefined;
  const kinds: string[] = [];
  if (namespaces.length > 0) kinds.push("Namespaces");
  if (custom.length > 0) kinds.push("objects of other projects' kinds");
  const content = kinds.length > 0 ? `only ${kinds.join(" and ")}` : "no objects";
  const advice =
    type === "chart" ? "Pass values that enable more with -f or --set" : "Name a chart, a kustomization or manifests";
  return `there is nothing to check, because it has ${content}. ${advice}`;
}

/** An error that both revisions have is only a warning. With this one, though, the upgrade of the data was never tried. */
function findUnboundClaim({ rehearsal }: CheckedUnit, findings: readonly FileFinding[]): string | undefined {
  const { before, after } = rehearsal?.inventories ?? {};
  const waiting = new Set(findings.filter(({ code }) => code === "NotReady").map(({ object }) => keyOfObject(object)));
  for (const [key, { object, claim }] of after?.objects ?? []) {
    const old = before?.objects.get(key)?.claim;
    const user = claim?.users.find((each) => waiting.has(keyOfObject(each)));
    if (!user || !old || old.disk || claim?.disk) continue;
    return `claim ${object.name} binds in neither revision, so ${formatTarget(user)} never ran with it\nCorrect the claim, or include the PersistentVolume that it has in your cluster`;
  }
  return undefined;
}

function decide(
  unit: CheckedUnit,
  { findings, allowedRemovals }: Pick<PathReport, "findings" | "allowedRemovals">,
  policy: Policy,
): Pick<PathReport, "verdict" | "reason"> & Partial<Pick<PathReport, "steps">> {
  const fails = ({ severity, code }: FileFinding): boolean =>
    severity === "error" || (severity === "warning" && policy.failsOn(code));
  if (findings.some(fails)) return { verdict: "failed" };
  const reason = unit.reservation ?? findUnboundClaim(unit, findings);
  if (reason) return { verdict: "none", reason };
  const emptiness = findEmptiness(unit);
  // An application can consist of the definitions of others.
  const mayBeEmpty = unit.isRemoved || unit.isUnchanged || unit.owners !== undefined;
  if (!emptiness || mayBeEmpty || allowedRemovals.length > 0) return { verdict: "passed" };
  // The steps of the rehearsal would suggest that something was checked.
  return { verdict: "none", reason: emptiness, steps: listSteps({ ...unit, rehearsal: undefined }, policy) };
}

const withoutRepeats = (needs: readonly ClusterNeed[]): ClusterNeed[] =>
  [...Map.groupBy(needs, keyOfObject).values()].map(([first]) => first);

/** What is known of a unit before its removals are compared with the acknowledgements. */
interface Assessment {
  readonly unit: CheckedUnit;
  /** Why there is no verdict. */
  readonly reason: string | undefined;
  readonly revisions?: RehearsedRevisions;
  readonly observed: readonly ObservedFinding[];
  readonly removals: readonly Removal[];
}

function assess(unit: CheckedUnit, policy: Policy): Assessment {
  const { current, old, rehearsal } = unit;
  const reason = unit.reason ?? (rehearsal && findObstacle(rehearsal, policy));
  if (reason || !current || !rehearsal) return { unit, reason, observed: [], removals: [] };
  const revisions = { current, old, rehearsal };
  const observed = withUpgradeFindings(revisions, judgeFindings(revisions, policy), unit.path);
  // The objects of a document that cannot be read only seem to be removed.
  const removals = unit.findings.length > 0 ? [] : listRemovals(revisions, observed, unit.movedObjects);
  return { unit, reason, revisions, observed, removals };
}

function report(
  { unit, reason, revisions, observed, removals }: Assessment,
  allowed: Allowances,
  policy: Policy,
): PathReport {
  const inventories = unit.rehearsal?.inventories;
  const rendered = {
    path: unit.path,
    valuesFile: unit.valuesFile,
    owners: unit.owners,
    ...(unit.isUnchanged && { isUnchanged: true }),
    remark: unit.remark,
    steps: listSteps(unit, policy),
    objects: 0,
    workloads: 0,
    findings: unit.findings,
    needs: withoutRepeats(unit.needs),
    notChecked: unit.notChecked,
    changes: inventories && unit.old ? listChanges(inventories.before, inventories.after, indexOf(unit.old)) : [],
    allowedRemovals: allowed.listFor(unit),
  };
  if (allowed.coversFolder(unit)) return { ...rendered, verdict: "passed" };
  const obstacle = reason ?? allowed.findAmbiguity(unit);
  if (obstacle) return { ...rendered, verdict: "none", reason: obstacle };
  if (!revisions) return { ...rendered, ...decide(unit, rendered, policy) };

  const { current, rehearsal } = revisions;
  const found = reportRemovals(unit, observed, removals, allowed);
  const findings = [...unit.findings, ...found.filter(({ code }) => code !== "HelmTestNotRun")];
  return {
    ...rendered,
    objects: current.objects.length - rehearsal.withoutSchema.length,
    workloads: rehearsal.steps.at(-1)?.workloads ?? 0,
    findings,
    needs: withoutRepeats([...unit.needs, ...listClusterNeeds(revisions)]),
    notChecked: [...unit.notChecked, ...listUnchecked(unit, revisions, found, policy)],
    ...decide(unit, { ...rendered, findings }, policy),
  };
}

/** A deleted folder can be acknowledged without a verdict. */
function withFolderAdvice(report: PathReport, unit: CheckedUnit, allowed: Allowances): PathReport {
  if (!report.reason || !unit.deletedFolders || allowed.findAmbiguity(unit)) return report;
  return { ...report, reason: `${report.reason}\n${allowed.adviseOnFolder(unit)}` };
}

/** Whether an upgrade was not rehearsed to its end, so that its removals are unknown. */
function isIncomplete({ unit: { findings, rehearsal }, reason }: Assessment): boolean {
  const lacksLedger = rehearsal?.baseline !== undefined && !rehearsal.inventories;
  return reason !== undefined || findings.length > 0 || lacksLedger;
}

/** Nobody has installed the default values that the old revision's cluster refuses, so the chart's other values stand for it. */
function withoutUninstallableDefaults(units: readonly CheckedUnit[], { against }: Policy): CheckedUnit[] {
  const isRefused = ({ rehearsal }: CheckedUnit): boolean => Boolean(rehearsal?.baseline?.refusals.length);
  const pathsOf = (list: readonly CheckedUnit[]) => new Set(list.map(({ absolutePath }) => absolutePath));
  const defaults = units.filter((unit) => unit.type === "chart" && !unit.valuesFile && isRefused(unit));
  const installed = units.filter((unit) => unit.valuesFile && unit.rehearsal?.baseline && !isRefused(unit));
  const charts = pathsOf(defaults).intersection(pathsOf(installed));
  const skipped = { what: `the default values, with which ${against} does not install` };
  return units.flatMap((unit) => {
    if (unit.type !== "chart" || !charts.has(unit.absolutePath)) return unit;
    return unit.valuesFile ? { ...unit, notChecked: [...unit.notChecked, skipped] } : [];
  });
}

/** Returns a report for each unit. */
export function judge(units: readonly CheckedUnit[], policy: Policy): PathReport[] {
  const assessments = withoutUninstallableDefaults(units, policy).map((unit) => assess(unit, policy));
  const allowed = new Allowances(policy.allowances, assessments);
  const reports = assessments.map((assessment) => {
    const { unit } = assessment;
    return adaptToRecording(withFolderAdvice(report(assessment, allowed, policy), unit, allowed), unit);
  });
  if (assessments.some(isIncomplete)) return reports;

  // These belong to no unit, so the first one that is printed carries them.
  const first = reports.find(({ isUnchanged }) => !isUnchanged) ?? reports[0];
  const unused = allowed.listUnused().map((message): FileFinding => {
    const finding = createFinding("UnusedAllowance", { kind: "", name: "" }, message, { file: first.path });
    return { ...finding, severity: "warning" };
  });
  const fails = unused.length > 0 && first.verdict === "passed" && policy.failsOn("UnusedAllowance");
  const findings = [...first.findings, ...unused];
  return reports.with(reports.indexOf(first), { ...first, findings, verdict: fails ? "failed" : first.verdict });
}
