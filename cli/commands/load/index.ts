import { Command, InvalidArgumentError } from "commander";
import { type ClusterApi, connect } from "../../../client/remote/cluster-api.js";
import { UserError } from "../../../host/user-error.js";
import type { LoadSource, LoadTarget } from "../../../testing/load/source.js";
import { print, printJson, printProgress, printStderr } from "../../output/print.js";
import { untilSignal } from "../../process/signals.js";
import { addTargetFlags, resolveKubeconfig, type TargetFlags } from "../../selection/target.js";
import { formatCount } from "../data/summary.js";
import { formatSummary } from "./summary.js";

interface LoadRunFlags extends TargetFlags {
  readonly auditLog?: string;
  readonly speed?: number;
  readonly clean?: boolean;
  readonly yes?: boolean;
  readonly json?: boolean;
}

export function loadCommand(): Command {
  const command = new Command("load")
    .summary("generate load by creating, updating and deleting objects")
    .description(
      "create, scale, update and delete objects as described in a load file, until it is finished or you press Ctrl-C",
    )
    .argument("[file]", "load file with object templates, counts and a rate")
    .option("--audit-log <file>", "replay the writes in an audit log instead")
    .option("--speed <factor>", "replay speed for --audit-log; 10 is ten times as fast (default: 1)", parseFactor)
    .option("--clean", "delete leftovers of earlier runs first, and the created objects on exit")
    .option("--yes", "do not ask before writing to a cluster other than mockube")
    .option("--json", "print the result as JSON");
  return addTargetFlags(command)
    .addHelpText(
      "after",
      `
A minimal load file, where deployment.yaml is an ordinary manifest:
  rate: 20
  objects:
    - { count: 100, scale: 30%, delete: 10%, template: deployment.yaml }

Examples:
  $ mockube load shop.yaml
  $ mockube load shop.yaml --clean --json
  $ mockube load --audit-log audit.log --speed 10
`,
    )
    .action(load);
}

function parseFactor(text: string): number {
  const value = Number(text);
  if (!(value > 0 && value <= 1e6)) throw new InvalidArgumentError("must be a number above 0.");
  return value;
}

async function load(file: string | undefined, flags: LoadRunFlags, command: Command): Promise<void> {
  const { auditLog, speed } = flags;
  const sourceCount = [file, auditLog].filter((source) => source !== undefined).length;
  if (sourceCount !== 1)
    throw new UserError("specify either a file that describes the load, or an audit log with --audit-log");
  if (speed !== undefined && auditLog === undefined) throw new UserError("--speed requires --audit-log");

  const description =
    file === undefined ? undefined : await (await import("../../../testing/load/description.js")).readDescription(file);
  const api = await connect(resolveKubeconfig(command, flags));
  const { confirmTarget } = await import("./confirm.js");
  await confirmTarget(api, flags.yes === true);

  const { sourceFromDescription, sourceFromAuditLog } = await import("../../../testing/load/source.js");
  const errorCount = await run(api, flags, (target) =>
    description
      ? sourceFromDescription(description, target)
      : Promise.resolve(sourceFromAuditLog(auditLog as string, speed ?? 1, target)),
  );
  if (errorCount > 0) process.exitCode = 1;
}

const REFRESH_MS = 250;

const clearProgress = (): void => printProgress();

/** Generates the load, prints a summary, and returns the number of failed requests. */
async function run(
  api: ClusterApi,
  { clean = false, json }: LoadRunFlags,
  openSource: (target: LoadTarget) => Promise<LoadSource>,
): Promise<number> {
  const { createTransport } = await import("../../../client/remote/transport.js");
  const { LoadReport } = await import("../../../testing/load/report.js");
  const { play } = await import("../../../testing/load/player.js");
  const { watchPods } = await import("../../../testing/load/pod-watch.js");
  const { removeOwned } = await import("../../../testing/load/owned.js");

  const server = createTransport(api.access);
  const abortController = new AbortController();
  const { signal } = abortController;
  void untilSignal().then(() => abortController.abort());
  const source = await openSource({ api, shouldCleanUp: clean, signal });
  const pods = await watchPods(api, server, source.namespaces);
  const report = new LoadReport((warning) => {
    clearProgress();
    printStderr(`Warning: ${warning}`);
  });

  const startedAt = performance.now();
  const secondsSinceStart = (): number => (performance.now() - startedAt) / 1000;
  const showProgress = (): void => {
    const podCounts = pods
      ? `, ${pods.times.createToRun.count} pods have started, ${pods.times.pendingCount} wait`
      : "";
    printProgress(
      `${secondsSinceStart().toFixed(0)} s: ${report.requests} requests, ${report.errors} errors${podCounts}`,
    );
  };
  const progressTimer = setInterval(showProgress, REFRESH_MS);

  try {
    await play(source.requests, {
      server,
      report,
      signal,
      beforeRequest: source.beforeRequest,
      onCreated: source.onCreated,
    });
    const elapsedSeconds = secondsSinceStart();
    await pods?.whenSettled(signal);
    const summary = report.summary(elapsedSeconds, pods?.times);
    pods?.close();

    clearInterval(progressTimer);
    clearProgress();
    if (json) printJson(JSON.stringify(summary));
    else print(...formatSummary(summary));
    printStderr(...source.notes());
  } finally {
    clearInterval(progressTimer);
    clearProgress();
    if (clean) {
      printProgress("deleting the objects that this run created");
      const owned = await source.listOwned();
      // If Ctrl-C ended the run, only a second Ctrl-C aborts the cleanup.
      const cleanupSignal = signal.aborted ? new AbortController().signal : signal;
      const count = await removeOwned(api, owned, cleanupSignal);
      clearProgress();
      const objects = `${formatCount(count, "object")} that this run created`;
      printStderr(
        cleanupSignal.aborted
          ? `stopped waiting for the deletion of ${objects}, so they may still exist`
          : `deleted ${objects}, and everything in its namespaces`,
      );
    }
    server.close();
  }
  return report.errors;
}
