/** Breaks a cluster, does what the advice says, and expects the cluster to recover. */
import { execFile } from "node:child_process";
import path from "node:path";
import { promisify } from "node:util";
import { expect } from "vitest";
import type { Cluster, ClusterOptions } from "../../../cluster/index.js";
import { buildOnce } from "../../cli/mockube.js";
import { hasTool } from "../../support/tools.js";
import { type Manifest, manifest, problems, start } from "../support.js";

export const canFollowAdvice = hasTool("kubectl") && process.platform !== "win32";

/** Not the kubeconfig's namespace, so that a command that leaves it out fails. */
export const IN_NAMESPACE = { namespace: "store" };

export type Step = (cluster: Cluster, fix: string) => Promise<unknown>;

export interface Failure {
  readonly name: string;
  readonly options?: ClusterOptions;
  readonly breakWith: readonly Step[];
  readonly object: string;
  /** The code of the object's error. Default: `NotReady`. `null` if only `why` reports the problem. */
  readonly code?: string | null;
  /** Matches the first line of `why`. */
  readonly cause: RegExp;
  readonly follow: readonly Step[];
}

export const advance =
  (seconds: number): Step =>
  async (cluster) =>
    cluster.time?.advance(seconds * 1000);
export const apply =
  (...objects: Manifest[]): Step =>
  (cluster) =>
    cluster.apply(objects, IN_NAMESPACE);
export const patch =
  (object: string, change: object): Step =>
  (cluster) =>
    cluster.patch(object, change, IN_NAMESPACE);
export const remove =
  (object: string): Step =>
  (cluster) =>
    cluster.delete(object, IN_NAMESPACE);

export const shell =
  (command: string): Step =>
  (cluster) => {
    const PATH = `${buildOnce()}${path.delimiter}${process.env.PATH}`;
    // The clock stands still while a command runs, so kubectl must not wait for a grace period.
    const line = command.startsWith("kubectl delete") ? `${command} --wait=false` : command;
    const HOME = path.dirname(cluster.kubeconfigFile);
    return promisify(execFile)("sh", ["-c", line], {
      env: { ...process.env, PATH, HOME, KUBECONFIG: cluster.kubeconfigFile },
    });
  };

/** Runs the command of the fix that starts with `prefix`. `value` replaces its placeholder. */
export const run =
  (prefix: string, value = ""): Step =>
  (cluster, fix) => {
    const command = fix.split("`").find((part, i) => i % 2 === 1 && part.startsWith(prefix));
    if (!command) throw new Error(`no "${prefix}" in: ${fix}`);
    return shell(command.replace(/\b(IMAGE|VALUE|SIZE|NODE|PASSWORD)\b/g, value))(cluster, fix);
  };

/** Quotes the words of the fix that the next steps carry out. */
export const says =
  (words: string): Step =>
  async (_, fix) =>
    expect(fix).toContain(words);

export async function followAdvice({
  options,
  breakWith,
  object,
  code = "NotReady",
  cause,
  follow,
}: Failure): Promise<void> {
  const cluster = await start(options);
  const play = async (steps: readonly Step[], fix = ""): Promise<void> => {
    for (const step of steps) {
      await step(cluster, fix);
      await cluster.time?.advance(5000);
    }
  };
  const errors = async () => (await problems(cluster, "within=0")).filter(({ severity }) => severity === "error");
  await cluster.apply(manifest("v1", "Namespace", IN_NAMESPACE.namespace));
  await play([...breakWith, advance(60)]);

  const explanation = await cluster.why(object, IN_NAMESPACE);
  const { text, causes } = explanation;
  expect(text.split("\n")[0]).toMatch(cause);
  const error = (await errors()).find(
    (finding) => finding.object.kind === explanation.object.kind && finding.code === code,
  );
  expect(error?.code ?? null).toBe(code);
  const fix = error?.fix ?? causes?.[0].fix;
  expect(text).toContain(`fix: ${fix}`);
  const korean = (await cluster.why(object, { ...IN_NAMESPACE, language: "ko" })).text;
  for (const command of fix?.match(/`[^`]+`/g) ?? []) expect(korean).toContain(command);

  await play([...follow, advance(130)], fix);
  expect(await errors()).toEqual([]);
  expect((await cluster.why(object, IN_NAMESPACE)).text).toMatch(
    /^\S+( \S+)? (is ready|has completed|has no running job)/,
  );
}
