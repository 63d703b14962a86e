/** The temporary cluster and folders in which `mockube lab test` plays a lab. */
import { cp, rm } from "node:fs/promises";
import path from "node:path";
import { connect } from "../../client/remote/cluster-api.js";
import { environmentFor } from "../../cluster/identity/environment.js";
import { startCluster } from "../../cluster/index.js";
import { SHORTEST_STOP_MS } from "../../cluster/options/index.js";
import { removeFolder, temporaryFolder } from "../../cluster/state/temporary/index.js";
import { LEARNER_LIMITS } from "../class/limits.js";
import type { OpenSandbox } from "../class/terminal/laptop.js";
import { createLaptops } from "../class/terminal/laptops.js";
import { run, type ScriptResult } from "../engine/commands.js";
import { copyLabFiles, type Lab } from "../engine/format.js";
import { initialProgress, restoreStep } from "../engine/progress.js";
import type { LabSession } from "../engine/steps.js";

export interface ClassConditions {
  /** Without a sandbox, a class has no terminals, and learners keep their files on their own machines. */
  readonly sandbox?: OpenSandbox;
}

export interface LabStage {
  /** The session before its first step. */
  readonly session: LabSession;
  runAsLearner(commands: string): Promise<ScriptResult>;
  /**
   * Runs `attempt`, then restores the cluster and the files to the start of the step. Must not be used when testing
   * under class conditions.
   */
  tryAndUndo(attempt: () => Promise<void>): Promise<void>;
}

/**
 * Creates a temporary cluster and folders, calls `play` with them, and cleans up. They are set up as by `mockube class`
 * if `inClass` is given, and as by `mockube lab start` otherwise.
 */
export async function withStage(
  lab: Lab,
  inClass: ClassConditions | undefined,
  play: (stage: LabStage) => Promise<void>,
): Promise<void> {
  const folder = temporaryFolder();
  const workDir = path.join(folder, "files");
  const kubeconfig = path.join(folder, "kubeconfig");
  const cluster = await startCluster({
    kubeconfig,
    clock: "skipping",
    environment: "kind",
    shortestStopMs: SHORTEST_STOP_MS,
    requests: false,
    ...(inClass && LEARNER_LIMITS),
  });
  // A "laptop" is a learner's sandboxed terminal and home folder in a class.
  const laptops = inClass?.sandbox && createLaptops(path.join(folder, "homes"), inClass.sandbox);
  try {
    // Use a temporary cache folder, because kubectl leaves a cache behind for every cluster.
    const env = { ...environmentFor(cluster, kubeconfig), KUBECACHEDIR: path.join(folder, "cache") };
    const isInProcess = true;
    const api = await connect(kubeconfig, isInProcess);
    const learner = { id: "learner", name: "learner" };
    const laptop = laptops?.open({
      learner,
      cluster,
      files: path.join(lab.folder, "files"),
      language: () => "en",
      resetStep: () => restoreStep(api),
    });

    // In a class without a sandbox, the learner's files are on another machine. Simulate that with a separate folder.
    const learnerDir = inClass && !laptop ? path.join(folder, "own-machine") : workDir;
    for (const dir of new Set([workDir, learnerDir])) await copyLabFiles(lab, dir);

    await play({
      session: {
        api,
        lab,
        desk: { folder: workDir, env },
        home: laptop?.home,
        progress: initialProgress(lab, workDir, "en"),
      },
      runAsLearner: laptop?.run ?? ((commands) => run(commands, { folder: learnerDir, env })),
      async tryAndUndo(attempt) {
        const backup = path.join(folder, "backup");
        await replaceFolder(backup, workDir);
        await attempt();
        await restoreStep(api);
        await replaceFolder(workDir, backup);
      },
    });
  } finally {
    await laptops?.close();
    await cluster.stop();
    await removeFolder(folder);
  }
}

async function replaceFolder(target: string, source: string): Promise<void> {
  await rm(target, { recursive: true, force: true });
  await cp(source, target, { recursive: true, verbatimSymlinks: true });
}
