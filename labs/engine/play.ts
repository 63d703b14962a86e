/** Tests a lab by playing its solutions, alternative answers and near misses. */
import path from "node:path";
import { connect } from "../../client/remote/cluster-api.js";
import { environmentFor } from "../../cluster/identity/environment.js";
import { SHORTEST_STOP_MS } from "../../cluster/options/index.js";
import { removeFolder, temporaryFolder } from "../../cluster/state/temporary/index.js";
import { isDone } from "./check.js";
import { run } from "./commands.js";
import { copyLabFiles, type Lab } from "./format.js";
import { firstStep, restoreStep } from "./progress.js";
import { beginStep, type LabSession, waitForStep } from "./steps.js";

/** This is generous, because the cluster's clock skips idle time. */
const CHECK_TIMEOUT_MS = 10_000;
/**
 * How long to check a wrong solution, unless the cluster settles sooner. It might wrongly pass only after its pods have
 * started.
 */
const NEAR_MISS_MS = 2000;
const QUIET_MS = 300;

interface PlayOptions {
  readonly timeoutMs?: number;
  /** Plays only the solutions. */
  readonly isQuick?: boolean;
}

/** Plays a lab in a new cluster. Returns the problems found in it. */
export async function playLab(
  lab: Lab,
  { timeoutMs = CHECK_TIMEOUT_MS, isQuick = false }: PlayOptions = {},
): Promise<readonly string[]> {
  const { startCluster } = await import("../../cluster/index.js");
  const folder = temporaryFolder();
  const workDir = path.join(folder, "files");
  await copyLabFiles(lab, workDir);
  const kubeconfig = path.join(folder, "kubeconfig");
  const cluster = await startCluster({
    kubeconfig,
    clock: "skipping",
    environment: "kind",
    shortestStopMs: SHORTEST_STOP_MS,
    requests: false,
  });
  const problems: string[] = [];
  try {
    // Use a temporary cache folder, because kubectl leaves a cache behind for every cluster.
    const env = { ...environmentFor(cluster, kubeconfig), KUBECACHEDIR: path.join(folder, "cache") };
    const api = await connect(kubeconfig, true);
    let session: LabSession = { api, lab, desk: { folder: workDir, env }, progress: firstStep(lab, workDir, "en") };
    for (const [i, step] of lab.steps.entries()) {
      session = await beginStep(session, i);
      const report = (what: string): number => problems.push(`${lab.name}, step ${i + 1}: ${what}`);
      if (await isDone(step, session)) report("its checks pass before anything is done");
      for (const commands of isQuick ? [] : (step.wrong ?? [])) {
        await run(commands, session.desk);
        if ((await waitForStep(session, NEAR_MISS_MS, QUIET_MS)).length === 0)
          report(`its checks accept a wrong answer: ${commands.trim()}`);
        await restoreStep(api);
      }
      for (const commands of isQuick ? [] : (step.also ?? [])) {
        const { code, stderr } = await run(commands, session.desk);
        const [failure] = await waitForStep(session, timeoutMs);
        if (code !== 0 || failure)
          report(`its checks reject a correct answer (${failure?.check.name ?? stderr.trim()}): ${commands.trim()}`);
        await restoreStep(api);
      }
      const { code, stderr } = await run(step.solution, session.desk);
      if (code !== 0) report(`the solution fails: ${stderr.trim()}`);
      for (const { check, found } of await waitForStep(session, timeoutMs))
        report(`the check "${check.name}" fails after the solution${found ? `: ${found}` : ""}`);
    }
  } catch (error) {
    problems.push(`${lab.name}: ${(error as Error).message}`);
  } finally {
    await cluster.stop();
    await removeFolder(folder);
  }
  return problems;
}

/** Plays labs two at a time, so that one can proceed while the other waits for its commands. */
export function playAll(labs: readonly Lab[], options?: PlayOptions): readonly Promise<readonly string[]>[] {
  const lanes: Promise<unknown>[] = [Promise.resolve(), Promise.resolve()];
  return labs.map((lab, i) => {
    const played = lanes[i % lanes.length].then(() => playLab(lab, options));
    lanes[i % lanes.length] = played;
    return played;
  });
}
