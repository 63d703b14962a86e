import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { createServer } from "node:net";
import os from "node:os";
import path from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { mockube, run } from "./mockube.js";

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

it("names the flag of a busy port, and a command for a separate cluster that works", async () => {
  const home = mkdtempSync(path.join(os.tmpdir(), "refused-"));
  const env = { HOME: home };
  const taken = createServer();
  await new Promise<void>((resolve) => taken.listen(0, "127.0.0.1", resolve));
  onTestFinished(() => {
    taken.close();
    rmSync(home, { recursive: true });
  });
  const { port } = taken.address() as { port: number };
  const args = ["up", "--port", String(port), "--dns-port", "0", "--no-page", "--nodes", "0"];
  const { stderr } = await run(args, { env });
  expect(stderr).toContain("choose another with --port (0 picks a free port), or start a separate cluster");

  const advised = mockube(/mockube (up .*--name .*)/.exec(stderr)![1].split(" "), { env });
  try {
    await advised.shows(/API +https/);
  } finally {
    advised.kill("SIGKILL");
    await advised.ended;
  }
});
