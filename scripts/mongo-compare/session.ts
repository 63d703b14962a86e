/** What both sides type into mongosh, and how its output is read. */

export interface StepResult {
  readonly output: string;
  /** The collections and documents of the current database after the step. */
  readonly data: string;
}

export interface RecordedStep {
  /** One line of input. */
  readonly step: string;
  /** Absent if mockube refused the step, so that the real shell did not run it. */
  readonly real?: StepResult;
}

const MARKER = "<<marker>>";
export const DEFINE_DUMP = `function dumpData() { print("${MARKER}"); db.getCollectionNames().forEach((name) => { if (name.startsWith("system.")) return; print("<<collection>>", name); db.getCollection(name).find().forEach((each) => print(each)) }); print("${MARKER}") }`;
/** Follows each step. */
export const DUMP = "dumpData()";

const DAY_MS = 86_400_000;
/** As in `ISODate()`, or as `Date()` returns it. */
const DATE = /\d{4}-\d\d-\d\dT[\d:.]+Z|\w{3} \w{3} \d\d \d{4} [\d:]+ GMT\+0000/g;

/** Removes the layout, warnings, an error's details, and the IDs and dates that depend on the current time. */
function normalize(text: string, now: number): string {
  const isRecent = (ms: number): boolean => Math.abs(ms - now) < DAY_MS;
  return text
    .replace(/^(?:Deprecation)?Warning: .*/gm, "")
    .replace(/^Uncaught:?\s+/m, "")
    .replace(/^(\w*Error)(?:\[\w+\])?(: .*)[\s\S]*/m, "$1$2")
    .replace(/\b([\da-f]{8})[\da-f]{16}\b/g, (id, time) => (isRecent(Number.parseInt(time, 16) * 1000) ? "new" : id))
    .replace(DATE, (date) => (isRecent(Date.parse(date)) ? "now" : date))
    .replace(/^(SyntaxError: .*) \(\d+:\d+\)$/m, "$1")
    .replace(/\s+/g, " ")
    .trim();
}

/** Splits the output of steps that were each followed by `DUMP`. */
export function readResults(transcript: string, now: number): StepResult[] {
  const parts = transcript.split(MARKER).map((part) => normalize(part, now));
  return Array.from({ length: Math.floor(parts.length / 2) }, (_, index) => {
    const collections = parts[2 * index + 1].split("<<collection>>").map((text) => text.trim());
    return { output: parts[2 * index], data: collections.sort().join(" ").trim() };
  });
}

export const isRefused = (result: StepResult | undefined): boolean =>
  result?.output.includes("not simulated by mockube") === true;
