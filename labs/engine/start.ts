import { stat, writeFile } from "node:fs/promises";
import path from "node:path";
import { isDeepStrictEqual } from "node:util";
import { connect } from "../../cli/target.js";
import { CliError } from "../../client/user-error.js";
import { environmentFor, runInTerminal } from "../../cli/exec.js";
import { SHORTEST_STOP_MS } from "../../cli/flags.js";
import { makeFolder } from "../../cluster/state/make-folder.js";
import { openPage, type ClusterPage } from "../../ui/server/index.js";
import { labRoutes } from "./routes.js";
import { terminalsFor } from "../../ui/server/terminal.js";
import { print } from "../../cli/print.js";
import { quote } from "../../testing/process/shell-quote.js";
import { labAfter, sessionWith } from "./course.js";
import { stateFolder } from "./done.js";
import { findLab, inLanguage, type Lab, layOut } from "./format.js";
import { resultOf } from "./exam.js";
import { readable, resultText, stepText } from "../../cli/lab/text.js";
import { firstStep, type Progress, progressOf, saveProgress } from "./progress.js";
import { shellFor } from "./shell.js";
import { begin, type LabSession } from "./steps.js";

export interface StartFlags {
  readonly language: string;
  /** Whether the user has chosen the language. Otherwise a lab that has begun keeps its own. */
  readonly isChosen?: boolean;
  readonly again?: boolean;
  readonly state?: string;
}

/** Makes a folder for the PATH with this program, because `mockube` may not be on the user's PATH. */
async function withCommand(folder: string): Promise<string> {
  const bin = path.join(folder, "bin");
  await makeFolder(bin);
  await writeFile(path.join(bin, "mockube"), `#!/bin/sh\nexec ${quote(process.execPath)} ${quote(process.argv[1] ?? "")} "$@"\n`, { mode: 0o755 });
  return bin;
}

/** Error: CliError while the lab runs, because its cluster would lose its files. */
async function beginAnew(folder: string): Promise<void> {
  const [{ forgetLab }, { StorageError }] = await Promise.all([import("./forget.js"), import("../../storage/index.js")]);
  await forgetLab(folder).catch((error: unknown) => {
    throw error instanceof StorageError ? new CliError("this lab is running: end its shell with Ctrl-D first") : error;
  });
}

/** Where the learner is: at a step, after the last one, or after an exam. */
async function placeText(lab: Lab, progress: Progress): Promise<readonly string[]> {
  if (progress.score) return resultText(lab, progress, resultOf(lab, progress));
  return stepText(lab, progress, lab.steps[progress.step] ? undefined : await labAfter(lab));
}

/** Starts a cluster for the lab, and a shell that uses it. A learner who returns continues at the same step. */
export async function startLab(name: string, words: readonly string[], { language, isChosen, again, state }: StartFlags): Promise<void> {
  const lab = await findLab(name);
  const folder = path.resolve(state ?? stateFolder(lab));
  if (again) await beginAnew(folder);
  await makeFolder(folder);
  const desk = path.join(folder, "files");
  const isNew = !(await stat(desk).catch(() => undefined));
  const { startCluster } = await import("../../cluster/index.js");
  const kubeconfig = path.join(folder, "kubeconfig");
  let page: ClusterPage | undefined;
  const cluster = await startCluster({
    state: folder,
    pace: "brisk",
    environment: "kind",
    shortestStopMs: SHORTEST_STOP_MS,
    requests: false,
    page: () => page?.url,
  });
  try {
    if (isNew) await layOut(lab, desk);
    const bin = await withCommand(folder);
    const PATH = [bin, process.env.PATH].join(path.delimiter);
    const env = { ...environmentFor(cluster, kubeconfig), PATH };
    const api = await connect(kubeconfig, true);
    const fresh: LabSession = { api, lab, desk: { folder: desk, env }, progress: firstStep(lab, desk, language) };
    // the first start may have been interrupted
    const known = isNew ? undefined : await progressOf(api).catch(() => undefined);
    const { lab: place } = fresh.progress;
    const progress = known ? { ...known, lab: place, desk, language: isChosen ? language : known.language } : (await begin(fresh, 0)).progress;
    if (known && !isDeepStrictEqual(known, progress)) await saveProgress(api, progress);
    print(...(isNew ? ["", ...readable(inLanguage(lab, language).intro)] : []), ...(await placeText(lab, progress)), "");
    const shellEnv = { ...env, MOCKUBE_LANGUAGE: progress.language };
    const own = await shellFor(process.env.SHELL || "sh", shellEnv, bin, path.join(folder, "shell"));
    const terminals = await terminalsFor(own, desk);
    page = await openPage(cluster, {
      more: labRoutes({ session: () => sessionWith(api, env), terminal: terminals !== undefined, after: () => labAfter(lab) }),
      terminals,
    });
    print(`mockube ui: ${page.url}`);
    const shell = words.length > 0 ? { words, env: shellEnv } : own;
    process.exitCode = await runInTerminal(shell.words, shell.env, desk);
  } finally {
    page?.close();
    await cluster.stop();
  }
}
