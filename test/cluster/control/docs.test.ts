import { execFile } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, expect, it } from "vitest";
import { marked } from "../../docs/commands/markdown.js";
import { ROOT, read } from "../../repository/files.js";
import { buildOnce } from "../../support/build.js";
import { startTestServer, type TestServer } from "../../support/cluster.js";
import { hasTool } from "../../support/tools.js";

let server: TestServer;
let folder: string;
beforeAll(async () => {
  server = await startTestServer({ nodes: 1, environment: "eks" });
  folder = mkdtempSync(path.join(os.tmpdir(), "control-"));
  writeFileSync(path.join(folder, "kubeconfig"), server.cluster.kubeconfig);
  symlinkSync(path.join(ROOT, "examples"), path.join(folder, "examples"));
});
afterAll(async () => {
  await server.stop();
  rmSync(folder, { recursive: true, force: true });
});

it.runIf(hasTool("kubectl") && hasTool("curl"))("docs/control.md: runs the curl session successfully", async () => {
  const session = (marked(read("docs/control.md"), "sh session") as string).replaceAll(/^ask .*$/gm, "$&\necho");
  const { stdout } = await promisify(execFile)("bash", ["-ec", session], {
    cwd: folder,
    env: { ...process.env, KUBECONFIG: path.join(folder, "kubeconfig") },
  });
  // responses to curl are pretty-printed
  const answers = stdout
    .trim()
    .split(/\n(?=\{)/)
    .map((text) => JSON.parse(text));
  expect(answers).toMatchObject([
    { name: "before" },
    {
      objects: [
        { kind: "Service", name: "nginx" },
        { kind: "StatefulSet", name: "web" },
      ],
    },
    { kind: "StatefulSet", status: { readyReplicas: 3 } },
    { id: "fault-1" },
    { name: "before" },
    { id: "fork-1", url: expect.stringContaining("https://") },
  ]);
});

it("docs/control.md: creates a fork with the Node gRPC client", async () => {
  const installed = path.join(folder, "node_modules/mockube");
  mkdirSync(installed, { recursive: true });
  writeFileSync(path.join(installed, "package.json"), read("package.json"));
  symlinkSync(path.join(buildOnce(), "dist"), path.join(installed, "dist"));
  symlinkSync(path.join(ROOT, "proto"), path.join(installed, "proto"));
  symlinkSync(path.join(ROOT, "node_modules/@grpc"), path.join(folder, "node_modules/@grpc"));
  writeFileSync(path.join(folder, "client.mjs"), marked(read("docs/control.md"), "js grpc") ?? "");
  const { stdout } = await promisify(execFile)(process.execPath, ["client.mjs"], { cwd: folder });
  expect(stdout).toBe("fork-1\n");
});
