/** A second mockube that plays the user's production cluster. */
import { execFile } from "node:child_process";
import path from "node:path";
import { expect } from "vitest";
import type { ClusterOptions } from "../../../cluster/index.js";
import { run } from "../../cli/mockube.js";
import { problems, start } from "../../diagnosis/support.js";
import { createProject } from "./support.js";

export async function startProduction(files: Parameters<typeof createProject>[0], options: ClusterOptions = {}) {
  const project = createProject(files);
  const cluster = await start({ environment: "local", ...options });
  const { folder: cwd, home } = project;
  const helmHome = path.join(home, "helm");
  const env = {
    ...process.env,
    HOME: home,
    KUBECONFIG: cluster.kubeconfigFile,
    HELM_CONFIG_HOME: helmHome,
    HELM_CACHE_HOME: helmHome,
    HELM_DATA_HOME: helmHome,
  };

  /** Returns the error of helm or kubectl, if it has failed. */
  async function attempt(command: string): Promise<string | undefined> {
    const [program, ...args] = command.split(" ");
    const { promise, resolve } = Promise.withResolvers<string | undefined>();
    execFile(program, args, { cwd, env }, (failure) => resolve(failure?.message));
    const error = await promise;
    await cluster.time.advance(10_000);
    return error;
  }

  return {
    ...project,
    cluster,
    attempt,
    async must(command: string): Promise<void> {
      expect(await attempt(command)).toBeUndefined();
    },
    /** Writes the folder `prod`. */
    async record(flags = "--secrets"): Promise<void> {
      const args = ["record", "prod", ...flags.split(" ").filter(Boolean)];
      expect(await run(args, { cwd, env })).toMatchObject({ code: 0 });
    },
    /** Whether the command succeeds, and the rollouts finish. */
    async deploys(command: string): Promise<boolean> {
      if (await attempt(command)) return false;
      await cluster.time.advance(60_000);
      const found = await problems(cluster, "within=0s");
      return !found.some(({ code }) => code === "NotReady");
    },
  };
}

export type Production = Awaited<ReturnType<typeof startProduction>>;
