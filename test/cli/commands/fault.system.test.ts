import { mkdtempSync, rmSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { buildOnce, type Ended, mockube, run, type Started } from "../mockube.js";

let home: string;
let cluster: Started;
const state = (): string => path.join(home, "state");
const runCommand = (...args: string[]): Promise<Ended> => run([...args, "--state", state()], { env: { HOME: home } });

beforeAll(async () => {
  buildOnce();
  home = mkdtempSync(path.join(os.tmpdir(), "mockube-fault-"));
  cluster = mockube(["up", "--state", state(), "--port", "0", "--dns-port", "0", "--nodes", "1"], {
    env: { HOME: home },
  });
  await cluster.shows(/export KUBECONFIG=/);
});
afterAll(async () => {
  cluster.kill("SIGKILL");
  await cluster.ended;
  rmSync(home, { recursive: true, force: true });
});

describe("mockube fault", () => {
  it("adds faults, lists and removes them", async () => {
    expect(await runCommand("fault", "add", "verb=get", "resource=nodes", "error=503", "times=1")).toMatchObject({
      code: 0,
      stdout: "fault-1\n",
    });
    // faults also affect the CLI's own requests
    expect((await runCommand("node", "stop", "node-0")).stderr).toContain("apiserver is shutting down");
    expect((await runCommand("fault", "list")).stdout).toBe(
      "fault-1  1 hit  verb=get resource=nodes error=503 times=1\n",
    );
    expect(JSON.parse((await runCommand("fault", "list", "--json")).stdout)).toMatchObject([
      { id: "fault-1", hits: 1 },
    ]);
    expect((await runCommand("fault", "remove", "fault-1")).stdout).toBe("fault-1 removed\n");
    expect(await runCommand("fault", "list")).toMatchObject({ code: 0, stdout: "", stderr: "there are no faults\n" });
  });

  it("reports an invalid option and an unknown fault", async () => {
    expect(await runCommand("fault", "add", "error=200")).toMatchObject({
      code: 1,
      stderr: "mockube: error must be a whole number, from 400 to 599\n",
    });
    expect(await runCommand("fault", "remove", "fault-7")).toMatchObject({
      code: 1,
      stderr: 'mockube: faults.mockube.dev "fault-7" not found\n',
    });
  });
});
