/**
 * Runs languages/scenarios.json with the Vitest fixture. The Python and Go packages run the same file with theirs.
 *
 * A scenario has the `options` of its cluster, the `env` that is set before it gets one, and `steps`. A step makes one
 * of the CALLS, whose result is text. It may say what that `returns` or `contains`, or that it `fails` with a message.
 * An expected text that differs between languages is an object with a key for each.
 */
import { readFileSync } from "node:fs";
import { afterEach, beforeEach, describe, expect, vi } from "vitest";
import type { Cluster, ClusterOptions } from "../../cluster/index.js";
import { test } from "../../testing/runners/vitest.js";
import { read } from "../repository/files.js";

type Expected = string | { readonly javascript: string };
interface Step extends Partial<Record<"returns" | "contains" | "fails", Expected>> {
  readonly call: readonly [name: string, ...args: string[]];
}
interface Scenario {
  readonly name: string;
  readonly options?: ClusterOptions;
  readonly env?: Readonly<Record<string, string>>;
  readonly steps: readonly Step[];
}

const refOf = ({ kind, name }: { readonly kind?: string; readonly name?: string }): string => `${kind}/${name}`;

const CALLS: Readonly<Record<string, (cluster: Cluster, ...args: string[]) => unknown>> = {
  setenv: (_, name, value) => vi.stubEnv(name, value),
  getenv: (cluster, name) =>
    process.env[name] === cluster.kubeconfigFile ? "the cluster's kubeconfig" : (process.env[name] ?? ""),
  apply: (cluster, text) => cluster.apply(text),
  wait: (cluster, object, state) => cluster.wait(object, state as "ready"),
  get: async (cluster, object) => JSON.stringify(await cluster.get(object)),
  list: async (cluster, kind) => (await cluster.list(kind)).map(({ metadata }) => metadata.name).join(),
  delete: (cluster, object) => cluster.delete(object),
  startDelete: (cluster, object) => cluster.delete(object, { wait: false }),
  settle: (cluster) => cluster.settle(),
  diagnose: (cluster) => cluster.diagnose(),
  waitForHits: (cluster) => cluster.fault({ error: 500 }).waitForHits(),
  async advance({ time }, ms) {
    const before = time.now();
    await time.advance(Number(ms));
    return String(time.now() - before);
  },
  async why(cluster, object) {
    const { reasons, text } = await cluster.why(object);
    return `${reasons.map(({ by, about }) => `${by} ${refOf(about)}`)}\n${text}`;
  },
  async check(cluster) {
    const { passed, findings, text } = await cluster.check();
    return `passed: ${passed}, findings: ${findings.map(({ code, object }) => `${code} ${refOf(object)}`)}\n${text}`;
  },
  events: async (cluster, object) =>
    (await cluster.events(object))
      .map((event) => `${event.type} ${event.reason} ${refOf(event.involvedObject)}`)
      .join(),
  async fetch(cluster, url) {
    const response = await cluster.fetch(url);
    return `${response.status} ${response.headers.get("Content-Type")} ${await response.text()}`;
  },
  user(cluster, name, group) {
    const user = cluster.user({ name, groups: [group] });
    return `${user.name} ${user.groups} ${readFileSync(user.kubeconfigFile, "utf8").includes(`${cluster.url}\n`)}`;
  },
};

const textOf = (expected: Expected): string => (typeof expected === "string" ? expected : expected.javascript);

async function runStep(cluster: Cluster, { call, returns, contains, fails }: Step): Promise<void> {
  const [name, ...args] = call;
  const result = Promise.resolve(CALLS[name](cluster, ...args));
  const title = call.join(" ");
  if (fails !== undefined) await expect(result, title).rejects.toThrow(textOf(fails));
  else if (returns !== undefined) expect(await result, title).toBe(textOf(returns));
  else if (contains !== undefined) expect(await result, title).toContain(textOf(contains));
  else await result;
}

const scenarios: readonly Scenario[] = JSON.parse(read("languages/scenarios.json"));
for (const { name, options = {}, env = {}, steps } of scenarios) {
  describe("the Vitest fixture", () => {
    beforeEach(() => {
      for (const [variable, value] of Object.entries(env)) vi.stubEnv(variable, value);
    });
    afterEach(() => void vi.unstubAllEnvs());
    test.extend({ clusterOptions: options })(name, async ({ cluster }) => {
      for (const step of steps) await runStep(cluster, step);
    });
  });
}
