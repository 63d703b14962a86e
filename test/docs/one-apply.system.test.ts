import { execFile } from "node:child_process";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { Session } from "node:inspector/promises";
import os from "node:os";
import path from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { describe, expect, it } from "vitest";
import { startCluster } from "../../cluster/index.js";
import { ROOT, read } from "../repository/files.js";
import { HttpClient } from "../support/http.js";
import { hasTool } from "../support/tools.js";
import { waitFor } from "../support/wait-for.js";

const MANIFEST = "examples/statefulset/web.yaml";
const run = promisify(execFile);

/** The steps of the page: a number, a file, a function in it, and the reason. */
const steps = [...read("docs/contributing/one-apply.md").matchAll(/^(\d+)\. `([^`]+)` `([^`]+)`: /gm)].map(
  ([, number, file, name]) => ({ number, file, name }),
);

const isDeclared = (file: string, name: string): boolean =>
  existsSync(path.join(ROOT, file)) &&
  new RegExp(
    `(?:\\bfunction\\*?|\\bconst) ${name}\\b|^ +(?:(?:private|readonly|async|override|static) )*${name}(?:<.*>)?(?:\\(.*[{,(]$|: )`,
    "m",
  ).test(read(file));

/**
 * What runs while a client applies the manifest, waits for its pods and asks for the name of the first:
 * `FILE FUNCTION`.
 */
async function functionsOfAnApply(): Promise<ReadonlySet<string>> {
  const state = mkdtempSync(path.join(os.tmpdir(), "mockube-apply-"));
  const session = new Session();
  session.connect();
  const cluster = await startCluster({ state });
  const api = new HttpClient(cluster.url, cluster);
  try {
    await session.post("Profiler.enable");
    await session.post("Profiler.startPreciseCoverage", { callCount: true, detailed: false });
    const env = { ...process.env, KUBECONFIG: path.join(state, "kubeconfig") };
    // the pods can be ready before kubectl begins to watch, so this watch starts at a version before the apply
    const { resourceVersion } = await cluster.client
      .resource({ group: "apps", version: "v1", resource: "statefulsets" })
      .list("");
    await run("kubectl", ["apply", "-f", MANIFEST], { cwd: ROOT, env });
    await run("kubectl", ["rollout", "status", "statefulset/web", "--timeout=20s"], { env });
    await api.watch(
      `/apis/apps/v1/statefulsets?watch=true&resourceVersion=${resourceVersion}`,
      (events) => events.length > 0,
    );
    const dig = ["@127.0.0.1", "-p", String(cluster.dnsPort), "+short", "web-0.nginx.default.svc.cluster.local"];
    await waitFor(async () => expect((await run("dig", dig)).stdout).toMatch(/^10\./));
    const { result } = await session.post("Profiler.takePreciseCoverage");
    await session.post("Profiler.stopPreciseCoverage");
    return new Set(
      result.flatMap(({ url, functions }) => {
        const file = url.startsWith("file:") && path.relative(ROOT, fileURLToPath(url)).replaceAll(path.sep, "/");
        return functions.flatMap(({ functionName, ranges }) =>
          file && ranges[0]?.count ? [`${file} ${functionName}`] : [],
        );
      }),
    );
  } finally {
    api.close();
    session.disconnect();
    await cluster.stop();
    rmSync(state, { recursive: true, force: true });
  }
}

describe("docs/contributing/one-apply.md", () => {
  it.each(steps)("$number: $file declares $name", ({ file, name }) => expect(isDeclared(file, name)).toBe(true));
  it.runIf(hasTool("kubectl") && hasTool("dig"))("names only functions that an apply runs", async () => {
    expect(steps).not.toEqual([]);
    const ran = await functionsOfAnApply();
    expect(steps.map(({ file, name }) => `${file} ${name}`).filter((step) => !ran.has(step))).toEqual([]);
  });
});
