/** Compares a run with the clean runs. Everything here is pure. */
import { showsHealth } from "./health.js";
import { matchObjects } from "./matching.js";
import type { ObjectOutcome, RunOutcome } from "./outcome.js";
import { findMismatches } from "./shared-values.js";
import type { StateDifference } from "./types.js";

/**
 * The kinds of differences, the worst first. An `incident` or a custom resource's `health` counts even in a single run,
 * and the rest of a custom resource's `status` makes only a note.
 */
const WEIGHTS = ["incident", "loss", "fate", "state", "metadata", "health", "built-in-status", "status"] as const;

export interface RunDifference extends StateDifference {
  readonly weight: (typeof WEIGHTS)[number];
}

export const unionOf = <T>(lists: readonly Iterable<T>[]): T[] => [...new Set(lists.flatMap((list) => [...list]))];
export const commonTo = <T>(sets: readonly ReadonlySet<T>[]): T[] =>
  unionOf(sets).filter((item) => sets.every((set) => set.has(item)));

const exists = ({ fate }: ObjectOutcome): boolean => fate !== "absent" && fate !== "removed";
const eitherOf = (texts: readonly string[]): string => unionOf([texts]).join(" or ");

function weighField(field: string, isCustom = false): RunDifference["weight"] {
  if (field.startsWith("status.")) return isCustom ? "status" : "built-in-status";
  return field.startsWith("metadata.") ? "metadata" : "state";
}

function compareField(
  field: string,
  clean: readonly ObjectOutcome[],
  run: ObjectOutcome,
): Omit<RunDifference, "subject" | "field"> | undefined {
  const [{ from }] = [run, ...clean].flatMap(({ changes }) => changes.get(field) ?? []);
  const finalValue = ({ changes }: ObjectOutcome): string | undefined =>
    changes.has(field) ? changes.get(field)?.to : from;
  // Random values differ little in length, unlike an empty string or a placeholder in their place.
  const minLength = Math.min(...clean.map((object) => finalValue(object)?.length ?? 0)) / 2;
  const roughly = (object: ObjectOutcome): string => {
    const value = finalValue(object);
    if (value === undefined) return "absent";
    if (!object.changes.has(field)) return "unchanged";
    return value.startsWith('"') && value.length < minLength ? "a much shorter value" : "a new value";
  };
  const exactly = (object: ObjectOutcome): string =>
    roughly(object) === "unchanged" ? `${from} (unchanged)` : (object.changes.get(field)?.to ?? "absent");

  const concernsHealth =
    run.unhealthy.has(field) || (run.isCustom && clean.every((object) => showsHealth(field, finalValue(object))));
  const describe = run.unhealthy.has(field) || new Set(clean.map(exactly)).size === 1 ? exactly : roughly;
  if (clean.map(describe).includes(describe(run))) return undefined;
  const weight = concernsHealth ? "health" : weighField(field, run.isCustom);
  // An annotation can hold a copy of the data.
  if (run.kind !== "Secret" || !/^(data|metadata\.annotations)\./.test(field))
    return { expected: eitherOf(clean.map(describe)), actual: exactly(run), weight };
  const expected = eitherOf(clean.map(roughly));
  return { expected, actual: roughly(run) === expected ? "another value" : roughly(run), weight };
}

function compareObject(subject: string, clean: readonly ObjectOutcome[], run: ObjectOutcome): RunDifference[] {
  const differences: RunDifference[] = [];
  const fates = clean.map(({ fate }) => fate);
  const existing = clean.filter(exists);
  if (!fates.includes(run.fate)) {
    const isLost = existing.length > 0 && run.fate !== "kept" && run.fate !== "created";
    differences.push({
      subject,
      field: "",
      expected: eitherOf(fates),
      actual: run.fate,
      weight: isLost ? "loss" : "fate",
    });
  }
  if (!exists(run) || existing.length === 0) return differences;
  for (const field of unionOf([run, ...existing].map(({ changes }) => changes.keys())).sort()) {
    const values = compareField(field, existing, run);
    if (values) differences.push({ subject, field, ...values });
  }
  return differences;
}

function compareSharedValues(clean: readonly RunOutcome[], run: RunOutcome): RunDifference[] {
  return findMismatches(
    clean.map(({ tokens }) => tokens),
    run.tokens,
  ).map(([{ subject, field }, source]) => ({
    subject,
    field,
    expected: `the same generated value as ${source.subject}: ${source.field}`,
    actual: "another value",
    weight: "state",
  }));
}

/** Returns the differences, the worst first. */
export function compareRuns(clean: readonly RunOutcome[], run: RunOutcome): RunDifference[] {
  const unexpected = { field: "", expected: "no", actual: "yes" };
  const findNew = (list: "incidents" | "outdated"): string[] =>
    [...run[list]].filter((sentence) => !clean.some((other) => other[list].has(sentence))).sort();
  // An extra command is no difference, because a correct operator repeats one whose result it has lost.
  const missing = commonTo(clean.map(({ commands }) => commands)).filter((command) => !run.commands.has(command));
  const differences: RunDifference[] = [
    ...(run.trouble ? [{ subject: run.trouble, ...unexpected, weight: "state" } as const] : []),
    ...findNew("incidents").map((subject) => ({ subject, ...unexpected, weight: "incident" }) as const),
    ...[...matchObjects([...clean, run])].flatMap(([subject, all]) =>
      compareObject(subject, all.slice(0, -1), all[clean.length]),
    ),
    ...compareSharedValues(clean, run),
    ...findNew("outdated").map((subject) => ({ subject, ...unexpected, weight: "state" }) as const),
    ...missing.map((subject) => ({ subject, field: "", expected: "yes", actual: "no", weight: "state" }) as const),
  ];
  return differences.sort((a, b) => WEIGHTS.indexOf(a.weight) - WEIGHTS.indexOf(b.weight));
}

/** Lists the objects that only some clean runs end with. The comparison would not notice if a fault lost one. */
export const findUnstableObjects = (clean: readonly RunOutcome[]): string[] =>
  [...matchObjects(clean)].flatMap(([subject, all]) => (new Set(all.map(exists)).size > 1 ? subject : []));

function describeUnfinished({ kind, fate, isUnready, unhealthy }: ObjectOutcome): string | undefined {
  if (fate === "terminating") return "is still terminating";
  if (isUnready) return "is not ready";
  if (unhealthy.size === 0) return undefined;
  const values = [...unhealthy].map(([field, value]) => `${field} is ${value}`);
  const flags = [...unhealthy.keys()].map((field) => `--ignore '${kind}:${field}'`);
  return `ends unhealthy: ${values.join(", ")}. If the step is meant to end so, pass ${flags.join(" ")}`;
}

/** Says why a clean run cannot serve as a reference. */
export function findUnfinishedWork({ objects, trouble }: RunOutcome): string | undefined {
  if (trouble) return trouble;
  const all = [...objects].flatMap(([subject, outcomes]) => outcomes.map((object) => ({ subject, object })));
  // An unready workload is the likely cause of an unhealthy custom resource.
  for (const { subject, object } of all.sort((a, b) => a.object.unhealthy.size - b.object.unhealthy.size)) {
    const problem = describeUnfinished(object);
    if (problem) return `${subject} ${problem}`;
  }
  return undefined;
}

export const differenceKey = ({ subject, field }: StateDifference): string => `${subject} ${field}`;
export const isIncident = ({ weight }: RunDifference): boolean => weight === "incident";

export const isSerious = (differences: readonly RunDifference[]): boolean =>
  differences.some(({ weight }) => weight !== "status");

/** Returns the differences that all runs of a fault have, or all differences of a run that counts by itself. */
export function confirmDifferences(runs: readonly (readonly RunDifference[])[]): readonly RunDifference[] {
  const keys = new Set(commonTo(runs.map((differences) => new Set(differences.map(differenceKey)))));
  const repeated = runs[0].filter((difference) => keys.has(differenceKey(difference)));
  const unhealthy = runs.find((differences) => differences.some(({ weight }) => weight === "health"));
  return (
    runs.find((differences) => differences.some(isIncident)) ??
    (isSerious(repeated) ? repeated : (unhealthy ?? repeated))
  );
}
