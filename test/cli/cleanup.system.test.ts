import { spawn, spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { pathToFileURL } from "node:url";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { pollUntil } from "../support/cluster.js";
import { buildOnce, mockube, run } from "./mockube.js";

let home: string;
let library: string;
beforeAll(() => {
  library = pathToFileURL(path.join(buildOnce(), "../dist/cluster/index.js")).href;
  home = mkdtempSync(path.join(os.tmpdir(), "ends-"));
});
afterAll(() => rmSync(home, { recursive: true, force: true }));

const left = (): string[] => readdirSync(home).filter((name) => name.startsWith("mockube-"));
const env = (): NodeJS.ProcessEnv => ({ TMPDIR: home, HOME: home });
const isThere = (pid: number): boolean => {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
};

/** Runs a program that starts a cluster, and then does this. */
function program(then: string): { readonly end: number | string | null; readonly output: string } {
  const text = `import { startCluster } from ${JSON.stringify(library)}; const cluster = await startCluster({ dnsPort: false, nodes: 0 }); ${then}`;
  const { status, signal, stdout } = spawnSync(process.execPath, ["--input-type=module", "-e", text], {
    env: { ...process.env, ...env() },
    encoding: "utf8",
    timeout: 60_000,
  });
  return { end: status ?? signal, output: stdout };
}

describe("temporary folder cleanup", () => {
  const send = (signal: string): string => `process.kill(process.pid, "${signal}"); setInterval(() => {}, 1000);`;
  it.each<[how: string, then: string, end: number | string, output?: string]>([
    ["exits without stop()", "process.exit(3)", 3],
    ["throws", "throw new Error()", 1],
    ["gets SIGINT", send("SIGINT"), "SIGINT"],
    ["gets SIGTERM", send("SIGTERM"), "SIGTERM"],
    ["gets SIGHUP", send("SIGHUP"), "SIGHUP"],
    [
      "handles SIGTERM itself",
      `process.once("SIGTERM", async () => { await cluster.stop(); console.log("stopped"); process.exit(); }); ${send("SIGTERM")}`,
      0,
      "stopped\n",
    ],
  ])("leaves no folder when the program %s", (_how, then, end, output = "") => {
    expect(program(then)).toEqual({ end, output });
    expect(left()).toEqual([]);
  });
  it("removes a killed program's folder on the next start", () => {
    expect(program(send("SIGKILL")).end).toBe("SIGKILL");
    expect(left()).toHaveLength(1);
    expect(
      program(`const { readdirSync } = await import("node:fs");
      while (readdirSync(process.env.TMPDIR).filter((name) => name.startsWith("mockube-")).length > 1) await new Promise(setImmediate);
      await cluster.stop()`).end,
    ).toBe(0);
    expect(left()).toEqual([]);
  });
});

describe("commands", () => {
  it("up --end-with-parent exits when its parent is killed", async () => {
    const log = path.join(home, "log");
    const flags = "--memory --port 0 --dns-port 0 --nodes 0 --end-with-parent";
    const parent = spawn(
      "sh",
      ["-c", `"$0" up ${flags} > "$1" & echo $!; wait`, path.join(buildOnce(), "mockube"), log],
      {
        env: { ...process.env, ...env() },
        stdio: ["ignore", "pipe", "ignore"],
      },
    );
    const pid = await new Promise<number>((resolve) => parent.stdout.once("data", (text) => resolve(Number(text))));
    await pollUntil(
      () => existsSync(log) && readFileSync(log, "utf8"),
      (text) => text !== false && text.includes("mockube is ready"),
      25_000,
    );
    parent.kill("SIGKILL");
    await pollUntil(
      () => isThere(pid),
      (is) => !is,
    );
    expect(left()).toEqual([]);
  });
  it("exec --keep-on-failure keeps the cluster of a command that fails, and says how to open it", async () => {
    const exec = (script: string) =>
      run(["exec", "--nodes", "0", "--clock", "skipping", "--keep-on-failure", "--", "sh", "-c", script], {
        env: env(),
      });
    expect(await exec("true")).toEqual({ code: 0, stdout: "", stderr: "" });
    expect(left()).toEqual([]);
    const { code, stderr } = await exec("exit 4");
    const [, folder = "", words = ""] =
      /^mockube: the command failed\. Its cluster is in (\S+); to open it: mockube (.*)\n$/.exec(stderr) ?? [];
    expect([code, left()]).toEqual([4, [path.basename(folder)]]);
    const again = mockube([...words.split(" "), "--port", "0", "--dns-port", "0"], { env: env() });
    await again.shows(/resumed, 0 nodes/);
    again.kill("SIGTERM");
    expect((await again.ended).code).toBe(0);
    rmSync(folder, { recursive: true });
  });
});
