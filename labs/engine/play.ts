import path from "node:path";
import { removeFolder, temporaryFolder } from "../../cluster/state/temporary/index.js";
import { connect } from "../../cli/target.js";
import { CliError } from "../../client/user-error.js";
import { environmentFor } from "../../cli/exec.js";
import { SHORTEST_STOP_MS } from "../../cli/flags.js";
import { linesOf, print } from "../../cli/print.js";
import { isDone } from "./check.js";
import { backToStep } from "./progress.js";
import { run } from "./commands.js";
import { findLab, type Lab, layOut, ownLabs } from "./format.js";
import { firstStep } from "./progress.js";
import { begin, waitForStep, type LabSession } from "./steps.js";

/** The cluster's clock skips waiting times, so these are long times for it. */
const PATIENCE_MS = 10_000;
const NEAR_MISS_MS = 300;

interface PlayOptions {
  readonly patienceMs?: number;
  /** Plays only the solutions. */
  readonly isQuick?: boolean;
}

/** Plays a lab in a new cluster. Returns its mistakes. */
export async function playLab(lab: Lab, { patienceMs = PATIENCE_MS, isQuick = false }: PlayOptions = {}): Promise<readonly string[]> {
  const { startCluster } = await import("../../cluster/index.js");
  const folder = temporaryFolder();
  const desk = path.join(folder, "files");
  await layOut(lab, desk);
  const kubeconfig = path.join(folder, "kubeconfig");
  const cluster = await startCluster({ kubeconfig, clock: "skipping", environment: "kind", shortestStopMs: SHORTEST_STOP_MS, requests: false });
  const wrong: string[] = [];
  try {
    // kubectl stores a cache for every cluster
    const env = { ...environmentFor(cluster, kubeconfig), KUBECACHEDIR: path.join(folder, "cache") };
    const api = await connect(kubeconfig, true);
    let session: LabSession = { api, lab, desk: { folder: desk, env }, progress: firstStep(lab, desk, "en") };
    for (const [i, step] of lab.steps.entries()) {
      session = await begin(session, i);
      const say = (what: string): number => wrong.push(`${lab.name}, step ${i + 1}: ${what}`);
      if (await isDone(step, session)) say("its checks hold before anything is done");
      for (const commands of isQuick ? [] : (step.wrong ?? [])) {
        await run(commands, session.desk);
        if ((await waitForStep(session, NEAR_MISS_MS)).length === 0) say(`its checks accept what is wrong: ${commands.trim()}`);
        await backToStep(api);
      }
      for (const commands of isQuick ? [] : (step.also ?? [])) {
        const { code, stderr } = await run(commands, session.desk);
        const [failure] = await waitForStep(session, patienceMs);
        if (code !== 0 || failure) say(`it refuses what is right (${failure?.check.name ?? stderr.trim()}): ${commands.trim()}`);
        await backToStep(api);
      }
      const { code, stderr } = await run(step.solution, session.desk);
      if (code !== 0) say(`the solution fails: ${stderr.trim()}`);
      for (const { check, found } of await waitForStep(session, patienceMs))
        say(`the check "${check.name}" fails after the solution${found ? `: ${found}` : ""}`);
    }
  } catch (error) {
    wrong.push(`${lab.name}: ${(error as Error).message}`);
  } finally {
    await cluster.stop();
    await removeFolder(folder);
  }
  return wrong;
}

/** Plays two labs at a time: one continues while the other waits for its commands. */
export function playAll(labs: readonly Lab[], options?: PlayOptions): readonly Promise<readonly string[]>[] {
  const lanes: Promise<unknown>[] = [Promise.resolve(), Promise.resolve()];
  return labs.map((lab, i) => {
    const played = lanes[i % lanes.length].then(() => playLab(lab, options));
    lanes[i % lanes.length] = played;
    return played;
  });
}

export async function testLabs(names: readonly string[], isQuick: boolean): Promise<void> {
  const labs = names.length > 0 ? await Promise.all(names.map(findLab)) : await ownLabs();
  let failed = 0;
  for (const [i, played] of playAll(labs, { isQuick }).entries()) {
    const wrong = await played;
    failed += Number(wrong.length > 0);
    print(`${wrong.length > 0 ? "✗" : "✓"} ${labs[i].name}`, ...wrong.flatMap((one) => linesOf(one).map((line) => `    ${line}`)));
  }
  if (failed > 0) throw new CliError(`${failed} of ${labs.length} labs failed`);
}
