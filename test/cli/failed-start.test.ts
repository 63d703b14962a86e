import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { createServer } from "node:net";
import os from "node:os";
import path from "node:path";
import { expect, it } from "vitest";
import { run } from "./mockube.js";

it("leaves no state folder or kubeconfig if the web UI's port is in use", async () => {
  const home = mkdtempSync(path.join(os.tmpdir(), "refused-"));
  const taken = createServer();
  await new Promise<void>((resolve) => taken.listen(0, "127.0.0.1", resolve));
  const { port } = taken.address() as { port: number };
  const at = (name: string): string => path.join(home, name);
  const args = [
    "up",
    "--state",
    at("a/state"),
    "--port",
    "0",
    "--dns-port",
    "0",
    "--page-port",
    String(port),
    "--kubeconfig",
    at("b/config"),
  ];
  const { code, stderr } = await run(args);
  expect([code, stderr]).toEqual([1, expect.stringContaining(`port ${port} on 127.0.0.1 is in use`)]);
  expect([existsSync(at("a")), existsSync(at("b"))]).toEqual([false, false]);
  taken.close();
  rmSync(home, { recursive: true });
});
