/** The temporary cluster and folders in which `mockube lab test` plays a lab. */
import { cp, mkdir, rm } from "node:fs/promises";
import path from "node:path";
import { connect } from "../../client/remote/cluster-api.js";
import { childProcessEnv } from "../../cluster/identity/environment.js";
import { startCluster } from "../../cluster/index.js";
import { createTemporaryFolder, removeTemporaryFolder } from "../../host/temporary/index.js";
import { runHostScript, type ScriptResult } from "../commands/run.js";
import { copyLabFiles, type Lab } from "../definition/format.js";
import { clusterOptionsOf, LEARNER_LIMITS } from "../engine/cluster.js";
import { openMachine, type SoloMachine } from "../engine/machine.js";
import { initialProgress, restoreStep } from "../engine/progress.js";
import type { LabSession } from "../engine/session.js";
import { type LearnerHome, requiredSandbox } from "../laptop/learner-home.js";
import type { OpenSandbox } from "../sandbox/types.js";

export interface ClassConditions {
  /** Without a sandbox, a class has no terminals, and learners keep their files on their own machines. */
  readonly openSandbox?: OpenSandbox;
}

/**
 * Verify scripts are written for a real cluster. With a skipping clock, hours could pass between two of their commands,
 * and a CronJob would delete the Job that a script has just found.
 */
export const needsRealTime = ({ steps }: Lab): boolean =>
  steps.some(({ checks }) => checks.some(({ script }) => script));

export interface LabFixture {
  /** The session before its first step. */
  readonly session: LabSession;
  runAsLearner(commands: string): Promise<ScriptResult>;
  /** Runs `attempt`, then restores the cluster and the learner's files to the start of the step. */
  tryAndUndo(attempt: () => Promise<void>): Promise<void>;
}

/**
 * Creates a temporary cluster and folders, calls `play` with them, and cleans up. They are set up as by `mockube class`
 * if `inClass` is given, and as by `mockube lab start` otherwise.
 */
export async function withLabFixture(
  lab: Lab,
  inClass: ClassConditions | undefined,
  play: (stage: LabFixture) => Promise<void>,
): Promise<void> {
  const folder = createTemporaryFolder();
  const workDir = path.join(folder, "files");
  const kubeconfig = path.join(folder, "kubeconfig");
  const cluster = await startCluster({
    kubeconfig,
    ...(needsRealTime(lab) ? { pace: "brisk" } : { clock: "skipping" }),
    ...clusterOptionsOf(lab),
    ...(inClass && !inClass.openSandbox?.isUnconfined && LEARNER_LIMITS),
  });
  let machine: SoloMachine | undefined;
  try {
    // Use a temporary cache folder, because kubectl leaves a cache behind for every cluster.
    const env = { ...childProcessEnv(cluster, kubeconfig), KUBECACHEDIR: path.join(folder, "cache") };
    const isInProcess = true;
    const api = await connect(kubeconfig, isInProcess);
    // In a class, the learner's files are on another machine: a sandboxed one, or else their own.
    const learnerDir = inClass ? path.join(folder, "machine") : workDir;
    const openSandbox = inClass?.openSandbox;
    await copyLabFiles(lab, workDir);
    if (inClass) await (openSandbox ? mkdir(learnerDir) : copyLabFiles(lab, learnerDir));

    const owner = { cluster, lab, language: () => "en", resetStep: () => restoreStep(api) };
    machine = openSandbox && (await openMachine(learnerDir, openSandbox, owner));
    const home: LearnerHome | undefined = machine && { ...machine.home };
    requiredSandbox({ lab, home });

    /** Copies the learner's files. A sandboxed machine is stopped meanwhile, and `home` then leads to the new one. */
    async function copyFiles(target: string, source: string): Promise<void> {
      await machine?.close();
      await replaceFolder(target, source);
      machine = openSandbox && (await openMachine(learnerDir, openSandbox, owner));
      if (home) Object.assign(home, machine?.home);
    }

    await play({
      session: {
        api,
        lab,
        commandEnvironment: { folder: workDir, env },
        home,
        progress: initialProgress(lab, workDir, "en"),
      },
      runAsLearner: (commands) => home?.runAsLearner(commands) ?? runHostScript(commands, { folder: learnerDir, env }),
      async tryAndUndo(attempt) {
        const backup = path.join(folder, "backup");
        await copyFiles(backup, learnerDir);
        await attempt();
        await restoreStep(api);
        await copyFiles(learnerDir, backup);
      },
    });
  } finally {
    await machine?.close();
    await cluster.stop();
    await removeTemporaryFolder(folder);
  }
}

async function replaceFolder(target: string, source: string): Promise<void> {
  await rm(target, { recursive: true, force: true });
  await cp(source, target, { recursive: true, verbatimSymlinks: true });
}
