/** Judges what was recorded while an upgrade ran, and joins that with the diagnosis's findings. Pure. */
import type { NamedObject } from "../../client/explanations/phrase.js";
import { digestOf } from "../../diagnosis/containers/credentials.js";
import { keyOfObject } from "../../diagnosis/findings/finding.js";
import { IGNORE_WARNINGS } from "../../diagnosis/findings/ignored.js";
import { type Conclusion, createFinding } from "./findings.js";
import { judgeAvailability } from "./judge-availability.js";
import { judgeCrdsFolder, judgeSecrets, judgeVariables } from "./judge-configuration.js";
import { judgeDatabases } from "./judge-databases.js";
import type { RehearsedRevisions } from "./judge-findings.js";
import { createHeirFinder } from "./ledger.js";
import { indexOf } from "./needs.js";
import type { ObservedFinding, StepRecord } from "./record.js";
import { describeStep } from "./steps.js";
import type { FileFinding } from "./types.js";

/** With one of these, pods come and go for a reason of their own. */
const UNSTABLE = new Set(["Restarting", "LivenessProbeFails"]);
/** These say that a Service selects nothing, which an outage includes. */
const EMPTY_SELECTION = new Set(["MisspeltSelector", "UnmatchedSelector"]);

function selectObjects(objects: readonly (NamedObject | undefined)[]): (object: NamedObject) => boolean {
  const keys = new Set(objects.flatMap((object) => (object ? keyOfObject(object) : [])));
  return (object) => keys.has(keyOfObject(object));
}

/** What only the chart's upgrade to itself shows will happen at each of its releases. */
function inStep(conclusions: readonly Conclusion[], { step }: StepRecord): Conclusion[] {
  if (step.type === "upgrade") return [...conclusions];
  const fact = `this appeared at the step "${describeStep(step)}"`;
  const problems = conclusions.filter(({ severity }) => severity !== "note");
  return problems.map((conclusion) => ({ ...conclusion, facts: [...conclusion.facts, fact] }));
}

function conclude(unit: RehearsedRevisions, observed: readonly ObservedFinding[], path: string): Conclusion[] {
  const { steps, inventories } = unit.rehearsal;
  const findings = observed.map(({ finding }) => finding);
  const failures = findings.filter(({ severity, code }) => severity === "error" || UNSTABLE.has(code));
  const isFailing = selectObjects(failures.map(({ object }) => object));
  const staleSecrets = observed.filter(({ finding }) => finding.code === "StaleSecret" && finding.severity !== "note");
  const isStaleSecret = selectObjects(staleSecrets.map(({ subject }) => subject));
  const isUnfinished = selectObjects(findings.filter(({ code }) => code === "NotReady").map(({ object }) => object));
  const findHeirs = inventories ? createHeirFinder(inventories.before, inventories.after) : () => [];

  const conclusions: Conclusion[] = [];
  for (const record of steps) {
    const { availability, staleVariables = [], changedSecrets = [], refusals } = record;
    // Half of an upgrade says nothing about the whole.
    if (refusals.length > 0) continue;
    if (availability) conclusions.push(...inStep(judgeAvailability(availability, isFailing, findHeirs), record));
    // A rollout that is stuck has old pods which it was going to replace.
    const lasting = staleVariables.filter(({ workload }) => !isUnfinished(workload) && !isFailing(workload));
    conclusions.push(...judgeVariables(lasting, isStaleSecret));
    conclusions.push(...judgeSecrets(changedSecrets, isStaleSecret));
  }
  if (inventories) conclusions.push(...judgeDatabases(inventories, isFailing));
  return [...conclusions, ...judgeCrdsFolder(unit, path)];
}

/** Keeps the first conclusion about an object, unless a later one with that code is more than a note. */
function withoutRepeats(conclusions: readonly Conclusion[]): Conclusion[] {
  const keyOf = ({ code, object, cause }: Conclusion): string =>
    [code, keyOfObject(object), code === "StaleVariables" ? cause : ""].join();
  const groups = [...Map.groupBy(conclusions, keyOf).values()];
  return groups.map((group) => group.find(({ severity }) => severity !== "note") ?? group[0]);
}

/** Returns `observed` with the findings about the course of the upgrade. `path` is the unit's. */
export function withUpgradeFindings(
  unit: RehearsedRevisions,
  observed: readonly ObservedFinding[],
  path: string,
): ObservedFinding[] {
  const definitions = indexOf(unit.current);
  const all = withoutRepeats(conclude(unit, observed, path));
  const conclusions = all.filter(({ code, silencedCodes }) => !silencedCodes.includes(code));

  function toFinding({ severity, code, object, cause, facts, fix = "" }: Conclusion): FileFinding {
    const hint = `if you accept this, the annotation ${IGNORE_WARNINGS}=${code} on the ${object.kind} silences it`;
    const message = [cause, ...facts, ...(severity === "note" ? [] : [hint])].join("\n");
    const finding = createFinding(code, object, message, definitions.get(keyOfObject(object)) ?? { file: path });
    // The report prints objects together if all that it says about them is the same.
    return { ...finding, severity, fix, hasFix: fix !== "", causeId: digestOf(message) };
  }
  const outages = conclusions.filter(({ code, severity }) => code === "ServiceOutage" && severity === "error");
  const hasOutage = selectObjects(outages.map(({ object }) => object));
  const kept = observed.filter(({ finding }) => !(EMPTY_SELECTION.has(finding.code) && hasOutage(finding.object)));
  const added = conclusions.map((each) => ({ key: each.code + keyOfObject(each.object), finding: toFinding(each) }));
  return [...kept, ...added];
}
