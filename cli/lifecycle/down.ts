import { homedir } from "node:os";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { Command, Option } from "commander";
import { isProcessRunning } from "../../client/local-machine.js";
import { UserError } from "../../client/user-error.js";
import { readProcessFile } from "../../cluster/state/process-file.js";
import { confirm, isInteractive } from "../confirm.js";
import { print } from "../print.js";
import { kubeconfigFiles } from "../target.js";
import { controlRequest, type FoundCluster, findAt, findCluster, isFolderInUse } from "./find.js";
import { addLifecycleFlags, type LifecycleFlags } from "./flags.js";

interface DownFlags extends LifecycleFlags {
  readonly delete?: boolean;
  readonly yes?: boolean;
}

/** How long a cluster may take to finish starting, or to stop. */
const TIMEOUT_MS = 120_000;
/**
 * How long to wait for the PID to disappear. An exited process remains a zombie until its parent reaps it, which may
 * never happen.
 */
const EXIT_TIMEOUT_MS = 1000;
const POLL_MS = 50;

export function downCommand(): Command {
  return addLifecycleFlags(new Command("down").description("stop a cluster, and optionally delete it"))
    .addOption(
      new Option(
        "--delete",
        "also delete the cluster's objects, volumes and snapshots, and remove it from kubeconfigs",
      ).conflicts("kubeconfig"),
    )
    .option("-y, --yes", "delete without asking for confirmation")
    .addHelpText(
      "after",
      `
Examples:
  $ mockube down
  $ mockube down --state ./cluster --delete --yes
`,
    )
    .action(down);
}

async function down(flags: DownFlags, command: Command): Promise<void> {
  const state = path.resolve(flags.state);
  let cluster = await findCluster(command, flags);
  if (flags.delete && !flags.yes && cluster.status.status !== "absent") {
    if (!isInteractive())
      throw new UserError(
        `cannot ask for confirmation without a terminal: add --yes to delete the cluster in ${state}`,
      );
    await confirm(`Delete the cluster in ${state}, with its volumes and snapshots?`, "nothing was deleted");
    cluster = await findCluster(command, flags);
  }
  await waitUntil(async () => {
    if (cluster.status.status === "starting") cluster = await findCluster(command, flags);
    return cluster.status.status !== "starting";
  }, TIMEOUT_MS);
  if (cluster.status.status === "absent") return print(`there is no cluster in ${state}`);
  if (cluster.status.status !== "stopped") await stop(cluster);
  else if (!flags.delete) print("mockube is not running");
  if (flags.delete) await remove(state);
}

async function stop({ status: { status, pid, state, url }, access }: FoundCluster): Promise<void> {
  const name = `the cluster ${state === undefined ? `at ${url}` : `in ${state}`}${pid ? ` (process ${pid})` : ""}`;
  if (!access)
    throw new UserError(
      status === "running"
        ? `${name} belongs to a lab, a program or an older mockube: stop that instead`
        : `${name} does not respond: end its process yourself`,
    );
  const { code, body } = await controlRequest(access, "POST", "stop");
  if (code !== 200) throw new UserError(`${name} is still running: ${body.message ?? `it responded with ${code}`}`);
  const hasStopped = async (): Promise<boolean> => {
    if (state === undefined) return (await findAt(access).catch(() => undefined))?.status.status === "stopped";
    // a supervisor may have started the cluster again
    const holder = readProcessFile(state)?.pid;
    return (holder !== undefined && holder !== pid) || !isFolderInUse(state);
  };
  if (!(await waitUntil(hasStopped, TIMEOUT_MS)))
    throw new UserError(`${name} has not stopped after ${TIMEOUT_MS / 1000} s`);
  await waitUntil(async () => !isProcessRunning(pid), EXIT_TIMEOUT_MS);
  print("mockube has stopped");
}

async function remove(state: string): Promise<void> {
  const { deleteCluster } = await import("../../cluster/state/delete.js");
  // older versions do not remember which kubeconfigs they have written to
  const defaultKubeconfigs = [...kubeconfigFiles(process.env.KUBECONFIG), path.join(homedir(), ".kube/config")];
  const { kubeconfigs, kept } = await deleteCluster(
    state,
    defaultKubeconfigs.map((file) => path.resolve(file)),
  );
  print(
    ...kubeconfigs.map(({ file, contexts }) => `removed ${contexts.join(", ")} from ${file}`),
    `deleted the cluster in ${state}`,
    ...(kept.length > 0 ? [`kept other files there: ${kept.join(", ")}`] : []),
  );
}

/** Polls until `isDone` returns true. Returns false on timeout. */
async function waitUntil(isDone: () => Promise<boolean>, timeoutMs: number): Promise<boolean> {
  for (const deadline = performance.now() + timeoutMs; !(await isDone()); await sleep(POLL_MS))
    if (performance.now() > deadline) return false;
  return true;
}
