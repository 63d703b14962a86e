/** The report for a failed test. It has the findings of `mockube check`, so only what a test alone knows needs a new section. */

import { inEnglish } from "../../../client/explanations/phrase.js";
import { describeFault } from "../../../diagnosis/records/faults.js";
import { text, validateCallOptions } from "../../arguments/rules.js";
import type { ControlPlane } from "../../plane/types.js";
import { describeReplay } from "../../randomness/replay.js";
import type { CallContext } from "../context/call-context.js";
import { describeCollectedObjects } from "./collected-objects.js";
import { describeDroppedFields } from "./dropped-fields.js";
import {
  collectReportFindings,
  describeFindings,
  describeRefusedOperations,
  describeSkippedCommands,
  type ReportFindings,
} from "./findings.js";
import { describeKeptCluster } from "./kept-cluster.js";
import { describeMissingObjects } from "./missing-objects.js";
import { describeOutput } from "./program-output.js";
import { describeRefusedRequests } from "./refused-requests.js";
import { describeUnreadyObjects } from "./unready-objects.js";

/** The options of `cluster.diagnose`. */
export interface DiagnoseOptions {
  /**
   * The test's error message. Details that it already contains are omitted from the report. With a message, the report
   * also has the warnings of `check` and the last 404s, and says how to open the test's cluster. With a manual clock, it says how to replay the test.
   */
  readonly failure?: string;
}

/** The type of `cluster.diagnose`. */
export type Diagnose = (options?: DiagnoseOptions) => Promise<string>;

/** A costly entry is a function, which is called only if there is room for it. It returns "" if its problem has ended. */
type SectionEntry = string | (() => Promise<string>);

interface SectionInput {
  readonly context: CallContext;
  readonly findings: ReportFindings;
  readonly unready: readonly SectionEntry[];
  /** The test's error and the earlier sections. */
  readonly said: string;
}

interface DiagnosisSection {
  readonly title: string;
  /** The maximum number of entries that are shown. */
  readonly max: number;
  /** Whether the section is left out unless a test has failed. */
  readonly needsFailure?: true;
  /** Returns one message per finding, most important first. A message may span several lines. */
  find(input: SectionInput): readonly SectionEntry[];
}

/** The latest come first. */
const describeInjectedFaults = ({ checkContext }: CallContext): string[] =>
  checkContext.faults
    .describe()
    .map((fault) => `${fault.id}: ${inEnglish(describeFault(fault))}`)
    .reverse();

const SECTIONS: readonly DiagnosisSection[] = [
  { title: "Still waiting", max: 3, find: ({ context }) => [...context.pendingWaits].map((describe) => describe()) },
  { title: "Injected faults", max: 5, find: ({ context }) => describeInjectedFaults(context) },
  { title: "Failed calls of fetch", max: 3, find: ({ context }) => [...context.failedConnections.values()].reverse() },
  {
    title: "Objects that report a failure",
    max: 3,
    find: ({ findings, said }) => describeFindings(findings, "verdicts", said),
  },
  { title: "Not ready in this test's cluster", max: 3, find: ({ unready }) => unready },
  {
    title: "Other problems",
    max: 5,
    find: ({ findings, said }) => describeFindings(findings, "problems", said),
  },
  {
    title: "Refused in pods and proxies",
    max: 3,
    needsFailure: true,
    find: ({ findings, said }) => describeRefusedOperations(findings, said),
  },
  { title: "Write loops", max: 3, find: ({ findings, said }) => describeFindings(findings, "writeLoops", said) },
  { title: "Skipped commands", max: 3, find: ({ findings }) => describeSkippedCommands(findings) },
  { title: "Refused requests", max: 5, find: ({ context }) => describeRefusedRequests(context) },
  {
    title: "Objects that were not found",
    max: 3,
    needsFailure: true,
    find: ({ context }) => describeMissingObjects(context),
  },
  {
    title: "Fields of refused updates",
    max: 3,
    find: ({ findings, said }) => describeFindings(findings, "refusedUpdates", said),
  },
  { title: "Fields that were not stored", max: 5, find: ({ context }) => describeDroppedFields(context) },
  { title: "Deleted by the garbage collector", max: 3, find: ({ context }) => describeCollectedObjects(context) },
  {
    title: "Output of local programs",
    max: 5,
    needsFailure: true,
    find: ({ context, said }) => describeOutput(context, "local", said),
  },
  {
    title: "Output of real containers",
    max: 3,
    needsFailure: true,
    find: ({ context, said }) => describeOutput(context, "real", said),
  },
];

const MAX_LINE_LENGTH = 2100;

/** Returns "" if the test's error has the first line of each entry. */
async function formatSection(
  { title, max }: DiagnosisSection,
  all: readonly SectionEntry[],
  failure = "",
): Promise<string> {
  const shown: string[] = [];
  let omitted = 0;
  const isNew = (entry: string): boolean => !failure.includes(entry.split("\n", 1)[0]);
  for (const entry of all.filter((each) => typeof each !== "string" || isNew(each))) {
    if (shown.length === max) omitted++;
    else shown.push(...[typeof entry === "string" ? entry : await entry()].filter(isNew));
  }
  const lines = shown.flatMap((entry) => entry.split("\n"));
  const truncated = lines.map((line) => (line.length > MAX_LINE_LENGTH ? `${line.slice(0, MAX_LINE_LENGTH)} …` : line));
  if (omitted > 0) truncated.push(`and ${omitted} more`);
  return shown.length > 0 ? [`${title}:`, ...truncated].join("\n  ") : "";
}

export const createDiagnoseCall =
  (context: CallContext, plane: ControlPlane): Diagnose =>
  async (options = {}) => {
    validateCallOptions("diagnose", options, { failure: text });
    await plane.time.startupGate.wait();
    const afterFailure = Boolean(options.failure);
    const unready = describeUnreadyObjects(context);
    const findings = await collectReportFindings(context.checkContext, afterFailure, new Set(unready.keys()));
    const report: string[] = [];
    for (const section of SECTIONS.filter(({ needsFailure }) => afterFailure || !needsFailure)) {
      const said = [options.failure, ...report].join("\n");
      const entries = section.find({ context, findings, unready: [...unready.values()], said });
      const formatted = await formatSection(section, entries, options.failure);
      if (formatted) report.push(formatted);
    }
    const { replay } = plane.seeds;
    const kept = options.failure && (await describeKeptCluster(plane));
    if (kept) report.push(kept);
    if (replay && options.failure) report.push(describeReplay(replay));
    return report.join("\n\n");
  };
