import { Command } from "commander";
import { parseDuration } from "../../api/kinds/time.js";
import { openAuditLog } from "../../cluster/audit/flags.js";
import { toClusterOptions } from "../../cluster/options/flags/cluster-options.js";
import { type DefaultedFlags, FLAG_DEFAULTS } from "../../cluster/options/flags/definitions.js";
import { duration } from "../../cluster/options/flags/value-types.js";
import { overrideFlags } from "../../cluster/options/flags/values.js";
import { defaultNodeCount, shortestStopFor } from "../../cluster/options/index.js";
import { UserError } from "../../host/user-error.js";
import { formatExploreFinding, formatExploreSummary, formatStepProgress } from "../../testing/explore/format.js";
import type { ExploredStep, ExploreFinding, ExploreOptions, ExploreReport } from "../../testing/explore/types.js";
import { quoteForHostShell, setVariableCommands } from "../../testing/process/shell-quote.js";
import { addClusterFlags, anonymousAccessWarning, commandLineFlags } from "../flags/cluster-flags.js";
import { argumentParser, integerParser } from "../flags/common.js";
import { print, printJson, printProgress, printStderr, warn } from "../output/print.js";
import { needsUserNamespace, readExecConfig, rerunInUserNamespace } from "../process/real-images.js";
import { untilSignal } from "../process/signals.js";

const DEFAULTS: DefaultedFlags = { ...FLAG_DEFAULTS, pace: "instant", port: 0, dnsPort: 0 };
/** 1 is the exit code of every command's errors. */
const EXIT_CODES = { passed: 0, findings: 2, incomplete: 3 };

interface ExploreFlags extends Pick<ExploreOptions, "step" | "fault" | "keep" | "ignore" | "parallel"> {
  readonly quietPeriod?: number;
  readonly timeout?: number;
  readonly json?: boolean;
  readonly config?: string;
}

export function exploreCommand(): Command {
  const milliseconds = argumentParser((text: string) =>
    Math.ceil(parseDuration(String(duration.parse?.(text, undefined)))),
  );
  const command = new Command("explore")
    .description("find an operator's bugs with crashes and API faults")
    .argument("<steps>", "folder of numbered manifests and scripts")
    .argument("<command...>", "command that runs the operator; put it after --")
    .option("--step <step>", "explore only the step with this number or file name")
    .option("--fault <id>", "inject only this fault of the step")
    .option("--keep", "keep that fault's cluster open for kubectl, until Ctrl-C")
    .option(
      "--quiet-period <duration>",
      "how long nothing must change before the operator counts as finished (default: 70s)",
      milliseconds,
    )
    .option("--timeout <duration>", "end the exploration as incomplete after this time", milliseconds)
    .option(
      "--ignore <field>",
      "do not compare KIND, KIND:FIELD or FIELD; repeatable",
      (field, earlier: string[] = []) => [...earlier, field],
    )
    .option(
      "--parallel <count>",
      "most runs at once; use 1 for an operator with a fixed port (default: up to 32)",
      integerParser(1000),
    )
    .option("--json", "print the report as JSON");
  return addClusterFlags(command, { ...DEFAULTS, pace: undefined }, "exec")
    .addHelpText(
      "after",
      `
The exit code is 0 for a pass, 2 for findings, 3 for an incomplete exploration,
and 1 for an error. Without --pace, new pods start at once and stay unready for
1.5 seconds.

Examples:
  $ mockube explore steps --from config/crd/bases -- bin/manager
  $ mockube explore steps --from crd.yaml --step 2 -- kopf run -A handlers.py
`,
    )
    .action(explore);
}

/** Repeats this process's command line for one fault. */
function replayCommand({ step, faults }: ExploreFinding, operator: readonly string[]): string {
  const words = process.argv.slice(2, -operator.length);
  const kept = words.filter(
    (word, i) => !/^--((step|fault)(=.*)?|keep|json|)$/.test(word) && !/^--(step|fault)$/.test(words[i - 1]),
  );
  return ["mockube", ...kept, "--step", step, "--fault", faults[0].id, "--keep", "--", ...operator]
    .map((word) => quoteForHostShell(word))
    .join(" ");
}

/** A terminal gets one line for all active steps. A log gets a line for each stage, and for every tenth fault. */
function createProgress(): (step: ExploredStep) => void {
  const active = new Set<ExploredStep>();
  return (step) => {
    if (step.state === "done") active.delete(step);
    else active.add(step);
    printProgress([...active].map(formatStepProgress).join("; "));
    if (!process.stderr.isTTY && (!active.has(step) || step.explored % 10 === 0)) printStderr(formatStepProgress(step));
  };
}

function toJson(report: ExploreReport, operator: readonly string[]): string {
  const withReplay = (finding: ExploreFinding): object => ({ ...finding, replay: replayCommand(finding, operator) });
  return JSON.stringify(
    { ...report, findings: report.findings.map(withReplay), notes: report.notes.map(withReplay) },
    null,
    2,
  );
}

async function explore(steps: string, operator: string[], own: ExploreFlags, command: Command): Promise<void> {
  const { step, fault, keep, ignore, parallel, quietPeriod: quietMs, timeout: timeoutMs, json, config } = own;
  const fromFile = config === undefined ? undefined : await readExecConfig(config);
  const specified = overrideFlags(fromFile ?? {}, commandLineFlags(command));
  const flags = { ...DEFAULTS, nodes: defaultNodeCount(specified.environment), ...specified };
  if (flags.exportOnExit)
    throw new UserError("explore has many clusters, so it cannot use --export-on-exit: use --keep");
  if (needsUserNamespace(flags)) return rerunInUserNamespace(flags, fromFile);
  const options = await toClusterOptions(flags, warn);
  warn(...anonymousAccessWarning(flags));
  const audit = await openAuditLog(flags, warn);

  const interruption = new AbortController();
  const interrupted = untilSignal().then(() => interruption.abort());
  const { startCluster } = await import("../../cluster/index.js");
  const { exploreOperator } = await import("../../testing/explore/index.js");
  // Every fork would repeat the same notice.
  const notices = new Set<string>();
  const cluster = await startCluster({
    ...options,
    state: undefined,
    // Only a pace that the user has chosen turns off the time for which new pods stay unready.
    pace: specified.pace,
    audit: audit.settings,
    shortestStopMs: shortestStopFor(options),
    onNotice(notice) {
      if (!notices.has(notice)) warn(notice);
      notices.add(notice);
    },
  });
  try {
    const report = await exploreOperator(cluster, {
      ...{ steps, step, fault, keep, ignore, parallel, quietMs, timeoutMs },
      command: operator,
      signal: interruption.signal,
      onProgress: createProgress(),
      onFinding(finding) {
        if (finding.faults.length > 1) return;
        printProgress();
        (json ? printStderr : print)(...formatExploreFinding(finding, replayCommand(finding, operator)));
      },
    });
    printProgress();
    if (json) printJson(toJson(report, operator));
    else print(...formatExploreSummary(report));
    process.exitCode = EXIT_CODES[report.result];
    if (!report.kubeconfigFile || interruption.signal.aborted) return;
    printStderr(
      "The cluster stays open until you press Ctrl-C:",
      ...setVariableCommands("KUBECONFIG", report.kubeconfigFile),
    );
    await interrupted;
  } finally {
    await cluster.stop();
    await audit.close();
  }
}
