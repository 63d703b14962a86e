import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readdirSync } from "node:fs";
import path from "node:path";
import { describe, expect, inject, it, onTestFinished } from "vitest";
import { buildOnce } from "../mockube.js";

describe.skipIf(process.platform === "win32")("SIGHUP", () => {
  it.each([
    { name: "up", args: ["--memory", "--port", "0", "--dns-port", "0", "--no-page"], code: 0 },
    { name: "exec", args: ["--", "sh", "-c", "echo ready; exec sleep 99"], code: 129 },
  ])("lets $name export and clean up, although nothing reads its output", async ({ name, args, code }) => {
    const home = mkdtempSync(path.join(inject("scratch"), "hang-up-"));
    const flags = ["--nodes", "1", "--export-on-exit", `${home}/export`];
    const env = { ...process.env, HOME: home, TMPDIR: home };
    const child = spawn(path.join(buildOnce(), "mockube"), [name, ...flags, ...args], { env });
    onTestFinished(() => void child.kill("SIGKILL"));
    await once(child.stdout, "data");
    child.stderr.destroy();
    child.kill("SIGHUP");
    expect(await once(child, "exit")).toEqual([code, null]);
    expect(readdirSync(`${home}/export`)).not.toEqual([]);
    expect(readdirSync(home).filter((entry) => entry.startsWith("mockube-"))).toEqual([]);
  });
});
