import { existsSync, mkdtempSync, readdirSync, rmSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { pollUntil } from "../../support/cluster.js";
import { buildOnce, type Ended, mockube, run, type Started } from "../mockube.js";

let home: string;
let cluster: Started;
const state = (): string => path.join(home, "state");
const runCommand = (...args: string[]): Promise<Ended> =>
  run(["snapshot", ...args, "--state", state()], { env: { HOME: home } });
const start = async (): Promise<void> => {
  cluster = mockube(["up", "--state", state(), "--port", "0", "--dns-port", "0", "--nodes", "1"], {
    env: { HOME: home },
  });
  await cluster.shows(/export KUBECONFIG=/);
};
const kill = async (): Promise<void> => {
  cluster.kill("SIGKILL");
  await cluster.ended;
};

beforeAll(async () => {
  buildOnce();
  home = mkdtempSync(path.join(os.tmpdir(), "mockube-snapshot-"));
  await start();
});
afterAll(async () => {
  await kill();
  rmSync(home, { recursive: true, force: true });
});

describe("mockube snapshot", () => {
  it("saves, lists, restores and removes snapshots", async () => {
    expect(await runCommand("list")).toMatchObject({ code: 0, stdout: "", stderr: "there are no snapshots\n" });
    expect(await runCommand("list", "--json")).toEqual({ code: 0, stdout: "[]\n", stderr: "" });
    expect(await runCommand("save", "lesson-1")).toMatchObject({ code: 0, stdout: "lesson-1 saved\n" });
    expect(await runCommand("save", "two")).toMatchObject({ stdout: "two saved\n" });
    expect((await runCommand("list")).stdout).toMatch(/^lesson-1 {2}20\S+Z\ntwo {7}20\S+Z\n$/);
    expect(JSON.parse((await runCommand("list", "--json")).stdout)).toMatchObject([
      { name: "lesson-1" },
      { name: "two" },
    ]);
    expect(await runCommand("restore", "lesson-1")).toMatchObject({ code: 0, stdout: "lesson-1 restored\n" });
    expect(await runCommand("remove", "lesson-1", "two")).toMatchObject({
      code: 0,
      stdout: "lesson-1 removed\ntwo removed\n",
    });
  });
  it("refuses a damaged snapshot, and names the flag that restores it", async () => {
    await runCommand("save", "damaged");
    rmSync(path.join(state(), "snapshots/damaged/snapshot.json"));
    const { code, stdout, stderr } = await runCommand("restore", "damaged");
    expect([code, stdout]).toEqual([1, ""]);
    const flag = /add (\S+) to the command/.exec(stderr)?.[1] ?? "";
    expect(await runCommand("restore", "damaged", flag)).toMatchObject({ code: 0, stdout: "damaged restored\n" });
    expect(await runCommand("remove", "damaged")).toMatchObject({ code: 0 });
  });
  it("reports an unknown snapshot and an invalid name", async () => {
    expect(await runCommand("restore", "none")).toMatchObject({
      code: 1,
      stderr: 'mockube: snapshots.mockube.dev "none" not found\n',
    });
    expect((await runCommand("save", "Lesson 1")).stderr).toMatch(
      /^mockube: invalid snapshot name "Lesson 1": a lowercase RFC 1123 label must/,
    );
  });
  it("leaves no partial snapshot if killed during a save", async () => {
    const folder = path.join(state(), "snapshots");
    const files = (): string[] => (existsSync(folder) ? readdirSync(folder, { recursive: true }).map(String) : []);
    // kill after the first file, after the last file and after the rename
    const moments = ["store.db", "snapshot.json", "cut-2"];
    for (const [round, moment] of moments.entries()) {
      const saving = runCommand("save", `cut-${round}`);
      await pollUntil(files, (names) => names.some((name) => name.endsWith(moment)));
      await kill();
      await saving;
      await start();
      const { stdout } = await runCommand("list");
      for (const name of stdout.split("\n").flatMap((line) => line.split("  ")[0] || []))
        expect((await runCommand("restore", name)).stdout).toBe(`${name} restored\n`);
      expect(files().filter((name) => name.startsWith("."))).toEqual([]);
    }
    expect((await runCommand("list")).stdout).toContain("cut-2");
  });
});
