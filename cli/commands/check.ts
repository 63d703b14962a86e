import { Command, InvalidArgumentError, Option } from "commander";
import { didYouMean } from "../../api/kinds/nearest.js";
import { parseDuration, TimeError } from "../../api/kinds/time.js";
import { connect, requireSuccess } from "../../client/remote/cluster-api.js";
import type { CheckReport } from "../../diagnosis/check/index.js";
import { formatReport } from "../../diagnosis/check/report.js";
import { FINDING_CODES, FINDINGS, type Severity } from "../../diagnosis/findings/codes.js";
import { formatTarget } from "../../diagnosis/findings/finding.js";
import { UserError } from "../../host/user-error.js";
import { green, print, printJson, printProgress, printStderr, red, warn } from "../output/print.js";
import { kubeconfigParameter } from "../selection/suggested-commands.js";
import { addTargetFlags, type ListFlags, resolveKubeconfig } from "../selection/target.js";

interface CheckFlags extends ListFlags {
  readonly namespace?: string;
  readonly timeout: string;
  readonly minUptime: string;
  readonly allNotes?: boolean;
  readonly failOnWarnings?: boolean;
  readonly failOn?: readonly string[];
}

function parseDurationFlag(text: string): string {
  try {
    if (parseDuration(text) >= 0) return text;
  } catch (error) {
    if (!(error instanceof TimeError)) throw error;
  }
  throw new InvalidArgumentError("must be a duration, such as 30s or 2m.");
}

/** A misspelt code would never match, and the check would pass. */
function parseCodes(text: string, earlier: readonly string[] = []): string[] {
  const codes = text.split(",").map((code) => code.trim());
  const unknown = codes.find((code) => !FINDING_CODES.some((known) => known === code));
  if (unknown === undefined) return [...earlier, ...codes];
  const hint = didYouMean(unknown, FINDING_CODES) || ` Use one of: ${FINDING_CODES.join(", ")}.`;
  throw new InvalidArgumentError(`no finding has the code ${JSON.stringify(unknown)}.${hint}`);
}

export function checkCommand(): Command {
  const command = new Command("check")
    .description("wait for rollouts, then report what is wrong and what was not run")
    .option("-n, --namespace <name>", "check only this namespace")
    .addOption(new Option("-A, --all-namespaces", "check all namespaces, which is the default").conflicts("namespace"))
    .option("--timeout <duration>", "how long to wait for rollouts and Jobs; 0 does not wait", parseDurationFlag, "60s")
    .option(
      "--min-uptime <duration>",
      "within the timeout, also wait this long after the last workload became ready",
      parseDurationFlag,
      "3s",
    )
    .option("--fail-on-warnings", "exit with code 1 if there are warnings")
    .option("--fail-on <codes>", "exit with code 1 if a warning has one of these comma-separated codes", parseCodes)
    .option("--all-notes", "list every skipped command and real container, instead of their summaries")
    .option("--json", "print the report as JSON");
  return addTargetFlags(command)
    .addHelpText(
      "after",
      `
Errors, such as a workload that is not ready, give exit code 1. Warnings are
likely mistakes. Notes say what was not really run. A manual clock is advanced
while the command waits.

Examples:
  $ mockube exec --from manifests -- mockube check
  $ helm install shop ./chart && mockube check --timeout 2m
  $ mockube check --fail-on UnmountedClaim,StaleSecret
  $ mockube check -n shop --fail-on-warnings --json
`,
    )
    .action(check);
}

/** Most checks end sooner, and print only their report. */
const LONG_WAIT_MS = 5000;

/** Says once, on standard error, what a long wait is for. Returns the function that cancels this. */
function reportLongWait(
  api: Awaited<ReturnType<typeof connect>>,
  { namespace = "", timeout }: CheckFlags,
  kubeconfig: string,
): () => void {
  let isWaiting = true;
  const report = async (): Promise<void> => {
    const query = new URLSearchParams({ namespace, within: "0", kubeconfig });
    const { findings }: CheckReport = await requireSuccess(api.request("POST", `/mockube/check?${query}`));
    const error = findings.find(({ severity, causedBy }) => severity === "error" && !causedBy);
    if (!error || !isWaiting) return;
    const line = `Waiting up to ${timeout} for ${formatTarget(error.object)}: ${error.message.split("\n", 1)[0]}`;
    if (process.stderr.isTTY) printProgress(line);
    else printStderr(line);
  };
  // If the cluster cannot be reached, the check itself fails with that error.
  const timer = setTimeout(() => report().catch(() => {}), LONG_WAIT_MS);
  return () => {
    isWaiting = false;
    clearTimeout(timer);
  };
}

async function check(flags: CheckFlags, command: Command): Promise<void> {
  if (flags.namespace === "") throw new UserError("--namespace may not be empty");
  for (const code of FINDING_CODES.filter((known) => flags.failOn?.includes(known))) {
    const severities: readonly Severity[] = FINDINGS[code].severities;
    if (severities.every((severity) => severity === "note"))
      warn(`--fail-on ${code} has no effect, because that finding is always a note`);
  }
  const kubeconfigs = resolveKubeconfig(command, flags);
  const api = await connect(kubeconfigs);
  const kubeconfig = await kubeconfigParameter(api, kubeconfigs);
  const query = new URLSearchParams({
    kubeconfig,
    namespace: flags.namespace ?? "",
    within: flags.timeout,
    minUptime: flags.minUptime,
  });

  printProgress(`Waiting up to ${flags.timeout} for rollouts`);
  const stopReporting = reportLongWait(api, flags, kubeconfig);
  const clearProgress = (): void => {
    stopReporting();
    printProgress();
  };
  // The server's `text` and `passed` do not follow the flags.
  const { text: _, ...report }: CheckReport & { readonly text?: string } = await requireSuccess(
    api.request("POST", `/mockube/check?${query}`),
  ).finally(clearProgress);

  const passed = !report.findings.some(
    ({ severity, code }) =>
      severity === "error" || (severity === "warning" && (flags.failOnWarnings || flags.failOn?.includes(code))),
  );
  if (flags.json) printJson(JSON.stringify({ ...report, passed }, null, 2));
  else print(...formatReport(report, passed ? green("passed") : red("failed"), flags.allNotes));
  if (!passed) process.exitCode = 1;
}
