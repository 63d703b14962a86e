/** `mockube check PATH…`, which checks files in a temporary cluster. `testing/check` does the work. */
import { randomUUID } from "node:crypto";
import { existsSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import path from "node:path";
import { toGateOverrides } from "../../api/kinds/releases/gate-overrides.js";
import { getRelease } from "../../api/kinds/releases/index.js";
import { resultOrError } from "../../api/machinery/unless-throws.js";
import { EXPORT_INDEX_FILE } from "../../cluster/manifests/export-folder.js";
import { toClusterOptions } from "../../cluster/options/flags/cluster-options.js";
import type { FlagValues } from "../../cluster/options/flags/types.js";
import { UserError } from "../../host/user-error.js";
import { limitAnnotations } from "../../testing/check/annotation-limit.js";
import { formatAnnotations, formatReports, isPrinted, overallVerdict } from "../../testing/check/format.js";
import { checkPaths } from "../../testing/check/index.js";
import { formatMarkdown } from "../../testing/check/markdown.js";
import type { PathReport } from "../../testing/check/record.js";
import { isRecording, readRecordedVersion } from "../../testing/check/recording/index.js";
import { withoutRecordedValues } from "../../testing/check/recording/report.js";
import { NoVerdictError, type PathCheckOptions } from "../../testing/check/types.js";
import { green, print, printJson, printProgress, printStderr, red, warn } from "../output/print.js";

export interface PathCheckRequest extends Omit<PathCheckOptions, "cluster" | "onProgress" | "onRehearsed"> {
  readonly clusterFlags: FlagValues;
  readonly json?: boolean;
  readonly allNotes?: boolean;
  /** The file to write the report to. */
  readonly markdown?: string;
}

const NO_VERDICT = 2;
const EXIT_CODES = { passed: 0, failed: 1, none: NO_VERDICT };

const paint = (verdict: PathReport["verdict"], words: string): string =>
  verdict === "passed" ? green(words) : red(words);

function validate(paths: readonly string[], { against, valuesFiles }: PathCheckRequest): void {
  const missing = valuesFiles.find((file) => !existsSync(file));
  if (missing !== undefined) throw new UserError(`the values file ${missing} does not exist`, NO_VERDICT);
  if (against === "") throw new UserError("--against may not be empty: name a Git revision or a folder", NO_VERDICT);
  if (isRecording(against)) return;
  if (against !== undefined && existsSync(path.join(against, EXPORT_INDEX_FILE)))
    warn(
      `${against} has no field managers, so it counts as an old copy of the path. To rehearse the upgrade of a cluster, record it again`,
    );
  if (against !== undefined && paths.includes("-") && (paths.length > 1 || !existsSync(against)))
    throw new UserError(
      "standard input has no Git revision: check it on its own, and pass a file with the old objects to --against",
      NO_VERDICT,
    );
  if (against !== undefined && existsSync(against) && !existsSync(path.join(against, ".git")) && paths.length > 1)
    throw new UserError(`${against} can be the old version of only one path: check each path on its own`, NO_VERDICT);
}

/** The report quotes a stranger's files, which must not be able to give commands to the runner. */
function printOnGitHub(reports: readonly PathReport[], lines: readonly string[], write: typeof print): void {
  const token = randomUUID();
  const toWorkspacePath = (file: string): string =>
    path.relative(process.env.GITHUB_WORKSPACE ?? ".", file).replaceAll(path.sep, "/");
  write(...limitAnnotations(reports.map((report) => formatAnnotations(report, toWorkspacePath))));
  if (lines.length > 0) write(`::stop-commands::${token}`, ...lines, `::${token}::`);
}

async function writeReport(file: string, text: string, flag: "a" | "w"): Promise<void> {
  await writeFile(file, text, { flag }).catch(({ message }: Error) => {
    throw new UserError(`the report cannot be written to ${file}: ${message}`, NO_VERDICT);
  });
}

function toJson(reports: readonly PathReport[]): string {
  const placeOf = ({ path, valuesFile, owners }: PathReport) => ({ path, valuesFile, owners });
  const all = <T>(list: (report: PathReport) => readonly T[]) =>
    reports.flatMap((report) => list(report).map((item) => ({ ...item, ...placeOf(report) })));
  const json = {
    apiVersion: "mockube.dev/v1",
    kind: "CheckReport",
    passed: reports.every(({ verdict }) => verdict === "passed"),
    workloads: reports.reduce((sum, { workloads }) => sum + workloads, 0),
    paths: reports.filter(isPrinted).map(({ findings, needs, notChecked, ...summary }) => summary),
    unchanged: reports.filter(({ isUnchanged }) => isUnchanged).map(placeOf),
    findings: all(({ findings }) => findings),
    needs: all(({ needs }) => needs),
    notChecked: all(({ notChecked }) => notChecked),
  };
  return JSON.stringify(json, null, 2);
}

export async function runPathCheck(paths: readonly string[], request: PathCheckRequest): Promise<void> {
  validate(paths, request);
  const { clusterFlags, json, allNotes, markdown } = request;
  const recording = isRecording(request.against) ? request.against : undefined;
  const given = await toClusterOptions(clusterFlags, warn);
  const recordedVersion = recording === undefined ? undefined : await readRecordedVersion(recording);
  const cluster = { ...given, kubernetesVersion: given.kubernetesVersion ?? recordedVersion };
  const { version } = getRelease(cluster.kubernetesVersion);
  // A cluster would refuse these only after the rendering, which can take minutes.
  const gates = resultOrError(Error, () => toGateOverrides(cluster.featureGates ?? {}, version));
  if (gates instanceof Error) throw new UserError(gates.message, NO_VERDICT);
  const platform = `Kubernetes ${version}, --environment ${cluster.environment ?? "local"}`;
  // A log has no line that could be overwritten.
  const onRehearsed = process.stderr.isTTY ? undefined : printStderr;
  const reports = await checkPaths(paths, { ...request, cluster, onProgress: printProgress, onRehearsed }).catch(
    (error) => {
      throw error instanceof NoVerdictError ? new UserError(error.message, NO_VERDICT) : error;
    },
  );
  printProgress();
  const style = { platform, allNotes, excluded: request.exclude };
  const lines = json ? [] : formatReports(reports, { ...style, paint });
  const isOnGitHub = process.env.GITHUB_ACTIONS === "true";
  if (isOnGitHub) printOnGitHub(reports, lines, json ? printStderr : print);
  else print(...lines);
  if (json) printJson(toJson(reports));
  process.exitCode = EXIT_CODES[overallVerdict(reports)];

  const jobSummary = isOnGitHub && process.env.GITHUB_STEP_SUMMARY;
  const published = recording ? reports.map(withoutRecordedValues) : reports;
  if (jobSummary) await writeReport(jobSummary, formatMarkdown(published, style), "a");
  if (markdown) await writeReport(markdown, formatMarkdown(published, style), "w");
}
