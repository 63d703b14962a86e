import { Command, InvalidArgumentError, Option } from "commander";
import { didYouMean } from "../../api/kinds/nearest.js";
import { parseDuration, TimeError } from "../../api/kinds/time.js";
import { connect, requireSuccess } from "../../client/remote/cluster-api.js";
import type { FlagKey } from "../../cluster/options/flags/types.js";
import type { CheckReport } from "../../diagnosis/check/index.js";
import { formatReport } from "../../diagnosis/check/report.js";
import { FINDING_CODES, FINDINGS, type Severity } from "../../diagnosis/findings/codes.js";
import { formatTarget } from "../../diagnosis/findings/finding.js";
import { UserError } from "../../host/user-error.js";
import { commandLineFlags, flagOption, refuseConflicts } from "../flags/cluster-flags.js";
import { green, print, printJson, printProgress, printStderr, red, warn } from "../output/print.js";
import { kubeconfigParameter } from "../selection/suggested-commands.js";
import { addTargetFlags, type ListFlags, resolveKubeconfig } from "../selection/target.js";

interface CheckFlags extends ListFlags {
  readonly namespace?: string;
  readonly timeout: string;
  readonly against?: string;
  readonly allowRemoval?: readonly string[];
  readonly apiVersions?: readonly string[];
  readonly markdown?: string;
  readonly release?: string;
  readonly values?: readonly string[];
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

const HELM_FLAGS = {
  set: "set a chart's value, as in Helm",
  "set-string": "set a chart's value to a string",
  "set-json": "set a chart's value to JSON",
  "set-file": "set a chart's value to a file's content",
};

const HELM_SWITCHES = {
  "skip-crds": "do not install a chart's folder crds",
  "skip-schema-validation": "do not validate a chart's values",
};

/** These decide how the temporary cluster behaves. None of them runs code on the machine, or opens a port. */
const CLUSTER_FLAGS: readonly FlagKey[] = [
  "kubernetesVersion",
  "featureGates",
  "environment",
  "nodes",
  "nodePools",
  "images",
  "containers",
  "strict",
  "failOnAssumption",
  "certManager",
  "gatewayApi",
  "gatewayClasses",
  "clusterDomain",
  "serviceClusterIpRange",
  "enableAdmissionPlugins",
  "disableAdmissionPlugins",
  "admissionControlConfigFile",
  "webhooks",
];

/** A rehearsal's clock is driven, so a long wait costs little. */
const PATH_TIMEOUT = "10m";
const WITH_PATH = "With a path:";
const OF_CLUSTER = "The temporary cluster of a path:";

/** Refuses the flags that belong to the other way of checking. */
function refuseForeignFlags(command: Command): void {
  const given = command.options.filter((option) => command.getOptionValueSource(option.attributeName()) === "cli");
  for (const { long, helpGroupHeading } of given) {
    if (command.args.length === 0 && (helpGroupHeading === WITH_PATH || helpGroupHeading === OF_CLUSTER))
      throw new UserError(`${long} needs a path, such as a chart's folder`, 2);
    if (command.args.length > 0 && /^--(name|state|kubeconfig|config)$/.test(long ?? ""))
      throw new UserError(`${long} cannot be used with a path, which is checked in a temporary cluster`, 2);
  }
  refuseConflicts(command);
}

function addPathFlags(command: Command, helmFlags: string[]): Command {
  command
    .optionsGroup(WITH_PATH)
    .option("--against <ref>", "install this Git revision, folder, packed chart or recording first, and upgrade it")
    .option("--all", "with --against, also rehearse what has not changed")
    .option("--exclude <folder>", "leave this folder out; can be repeated", (folder, folders: string[] = []) => [
      ...folders,
      folder,
    ])
    .option("--prepare <command>", "run this in a copy of each chart or kustomization, in both revisions")
    .addOption(
      new Option("--render <command>", "run this in a copy of each revision, and check its output").conflicts([
        "prepare",
        "as",
        "exclude",
      ]),
    )
    .addOption(new Option("--as <tool>", "deploy a chart as this tool does, instead of Helm").choices(["argocd"]))
    .option(
      "--allow-removal <name>",
      "accept the loss of an object or a folder, such as pvc/uploads; can be repeated",
      (name, names: string[] = []) => [...names, name],
    )
    .option("-f, --values <file>", "a chart's values file; can be repeated", (file, files: string[] = []) => [
      ...files,
      file,
    ]);
  for (const [name, description] of Object.entries(HELM_FLAGS))
    command.option(`--${name} <key=value>`, description, (text) => helmFlags.push(`--${name}=${text}`));
  for (const [name, description] of Object.entries(HELM_SWITCHES))
    command.option(`--${name}`, description, () => helmFlags.push(`--${name}`));
  command
    .option(
      "--api-versions <list>",
      "comma-separated APIs that a chart finds in the cluster, such as monitoring.coreos.com/v1; can be repeated",
      (text, earlier: string[] = []) => [...earlier, ...text.split(",").map((entry) => entry.trim())],
    )
    .option("--release <name>", "name of the Helm release (default: the chart's name)")
    .option("--markdown <file>", "also write the report to this file, for a pull request")
    .optionsGroup(OF_CLUSTER);
  for (const key of CLUSTER_FLAGS) {
    const option = flagOption(key, {});
    if (key === "environment") option.description = "platform to imitate; without it, local";
    command.addOption(option);
  }
  return command;
}

export function checkCommand(): Command {
  const command = new Command("check")
    .description("report what is wrong with a cluster, or with a chart and its upgrade")
    .argument("[paths...]", "charts, kustomizations, folders, files or - to rehearse in a temporary cluster")
    .option("-n, --namespace <name>", "check only this namespace; with a path, install into it")
    .addOption(new Option("-A, --all-namespaces", "check all namespaces, which is the default").conflicts("namespace"))
    .option(
      "--timeout <duration>",
      `how long to wait for rollouts and Jobs; 0 does not wait. With a path, the default is ${PATH_TIMEOUT} instead`,
      parseDurationFlag,
      "60s",
    )
    .option(
      "--min-uptime <duration>",
      "within the timeout, also wait this long after the last workload became ready",
      parseDurationFlag,
      "3s",
    )
    .option("--fail-on-warnings", "exit with code 1 if there are warnings")
    .option("--fail-on <codes>", "exit with code 1 if a warning has one of these comma-separated codes", parseCodes)
    .option("--all-notes", "list every skipped command and real container, instead of their summaries")
    .option("--json", "print the report as JSON")
    .hook("preAction", refuseForeignFlags);
  const helmFlags: string[] = [];
  return addPathFlags(
    addTargetFlags(command, () => command.args.length === 0),
    helmFlags,
  )
    .addHelpText(
      "after",
      `
Errors, such as a workload that is not ready, give exit code 1. Warnings are
likely mistakes. Notes say what was not really run. A manual clock is advanced
while the command waits. If a path gets no verdict, the exit code is 2.

Examples:
  $ mockube check ./chart --against origin/main -f production.yaml
  $ mockube check deploy/overlays/production
  $ helm install shop ./chart && mockube check --timeout 2m
  $ mockube check --fail-on UnmountedClaim,StaleSecret
  $ mockube check -n shop --fail-on-warnings --json
`,
    )
    .action(async (paths: string[], flags: CheckFlags) => {
      validate(flags);
      if (paths.length === 0) return checkRunningCluster(flags, command);
      const { runPathCheck } = await import("./check-paths.js");
      return runPathCheck(paths, {
        ...flags,
        valuesFiles: flags.values ?? [],
        helmFlags,
        timeoutMs: parseDuration(command.getOptionValueSource("timeout") === "cli" ? flags.timeout : PATH_TIMEOUT),
        minUptimeMs: parseDuration(flags.minUptime),
        clusterFlags: commandLineFlags(command),
        failsOn: (code) => failsOn(flags, code),
      });
    });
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

const failsOn = (flags: CheckFlags, warning: string): boolean =>
  Boolean(flags.failOnWarnings || flags.failOn?.includes(warning));

function validate(flags: CheckFlags): void {
  if (flags.namespace === "") throw new UserError("--namespace may not be empty");
  for (const code of FINDING_CODES.filter((known) => flags.failOn?.includes(known))) {
    const severities: readonly Severity[] = FINDINGS[code].severities;
    if (severities.every((severity) => severity === "note"))
      warn(`--fail-on ${code} has no effect, because that finding is always a note`);
  }
}

async function checkRunningCluster(flags: CheckFlags, command: Command): Promise<void> {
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
    ({ severity, code }) => severity === "error" || (severity === "warning" && failsOn(flags, code)),
  );
  if (flags.json) printJson(JSON.stringify({ ...report, passed }, null, 2));
  else print(...formatReport(report, passed ? green("passed") : red("failed"), flags.allNotes));
  if (!passed) process.exitCode = 1;
}
