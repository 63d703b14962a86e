import { writeFileSync } from "node:fs";
import path from "node:path";
import { pathToFileURL } from "node:url";
import { beforeAll, describe, expect, it } from "vitest";
import { startCluster } from "../../cluster/index.js";
import { WAIT_MS } from "../support/wait-for.js";
import { buildOnce, run } from "./mockube.js";

beforeAll(() => {
  buildOnce();
});

const NAMESPACES = { group: "", version: "v1", resource: "namespaces" };

describe("library", () => {
  it("runs several clusters in one process with separate objects, ports and tokens", async () => {
    const clusters = await Promise.all([1, 2, 3].map((seed) => startCluster({ seed })));
    try {
      await clusters[0].client.resource(NAMESPACES).create("", { metadata: { name: "only-here" } });
      const names = await Promise.all(
        clusters.map(async (c) =>
          (await c.client.resource(NAMESPACES).list("")).items.map((n) => n.metadata.name).includes("only-here"),
        ),
      );
      expect(names).toEqual([true, false, false]);
      expect(new Set(clusters.flatMap((c) => [c.port, c.dnsPort])).size).toBe(6);
      expect(new Set(clusters.map((c) => c.token)).size).toBe(3);
    } finally {
      await Promise.all(clusters.map((c) => c.stop()));
    }
  });
  it("stop can be called twice and frees the port", async () => {
    const cluster = await startCluster({ dnsPort: false, nodes: 0 });
    await Promise.all([cluster.stop(), cluster.stop()]);
    const next = await startCluster({ dnsPort: false, nodes: 0, port: cluster.port });
    await next.stop();
  });
  it("a stopped cluster keeps no process alive", async () => {
    const library = pathToFileURL(path.join(buildOnce(), "../dist/cluster/index.js")).href;
    const script = path.join(buildOnce(), "../once.mjs");
    writeFileSync(
      script,
      `import { startCluster } from ${JSON.stringify(library)};\nconst c = await startCluster();\nawait c.stop();\nconsole.log("stopped");\n`,
    );
    const { spawnSync } = await import("node:child_process");
    const end = spawnSync(process.execPath, [script], { encoding: "utf8", timeout: WAIT_MS });
    expect(end).toMatchObject({ status: 0, stdout: "stopped\n", stderr: "" });
  });
  it("works while the global setTimeout is faked", async () => {
    const library = pathToFileURL(path.join(buildOnce(), "../dist/cluster/index.js")).href;
    const script = path.join(buildOnce(), "../timers.mjs");
    const lines = [
      `import { startCluster, WaitError } from ${JSON.stringify(library)};`,
      "const { setTimeout } = globalThis;",
      "const fake = (globalThis.setTimeout = () => ({ ref() {}, unref() {} }));",
      "const cluster = await startCluster({ dnsPort: false, nodes: 0 });",
      'const error = await cluster.wait("configmap/none", "deleted", { timeoutMs: 10 }).then(() => cluster.wait("pod/none", "ready", { timeoutMs: 10 })).catch((e) => e);',
      "console.log(error instanceof WaitError, globalThis.setTimeout === fake);",
      "globalThis.setTimeout = setTimeout;",
      "await cluster.stop();",
    ];
    writeFileSync(script, lines.join("\n"));
    const { spawnSync } = await import("node:child_process");
    expect(spawnSync(process.execPath, [script], { encoding: "utf8", timeout: WAIT_MS })).toMatchObject({
      status: 0,
      stdout: "true true\n",
      stderr: "",
    });
  });
  it("a start that fails leaves nothing open", async () => {
    const cluster = await startCluster({ dnsPort: false, nodes: 0 });
    try {
      await expect(startCluster({ port: cluster.port })).rejects.toMatchObject({ code: "EADDRINUSE" });
      expect((await run(["exec", "--", "true"])).code).toBe(0);
    } finally {
      await cluster.stop();
    }
  });
});
