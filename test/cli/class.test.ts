import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { assertClassFits } from "../../labs/class/limits.js";
import { mockube } from "./mockube.js";

const MIB = 1024 * 1024;
const folder = mkdtempSync(path.join(os.tmpdir(), "class-command-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

describe("mockube class", () => {
  it("refuses a list that cannot fit in memory, before it creates anything", async () => {
    const [list, state] = [path.join(folder, "list.txt"), path.join(folder, "large")];
    writeFileSync(list, Array.from({ length: 2000 }, (_, i) => `learner-${i}\n`).join(""));
    const env = { NODE_OPTIONS: "--max-old-space-size=4096" };
    const { code, stderr } = await mockube(["class", "--names-file", list, "--state", state, "--port", "0"], { env })
      .ended;
    expect(stderr).toMatch(/^mockube: 2000 learners do not fit in memory: the limit is \d+/);
    expect([code, existsSync(state)]).toEqual([1, false]);
  });
  it.each([
    [97, 200],
    [1500, 4096],
  ])("accepts %d learners with a heap of %d MiB", (count, heap) => {
    expect(() => assertClassFits(count, heap * MIB)).not.toThrow();
  });
  it("exits on Ctrl-C during startup", async () => {
    const [lab, state] = [path.join(folder, "slow"), path.join(folder, "interrupted")];
    const step = {
      before: "touch started; sleep 600",
      solution: "true",
      checks: [{ name: "a", run: "true", prints: 1 }],
    };
    mkdirSync(lab);
    writeFileSync(path.join(lab, "lab.yaml"), JSON.stringify({ level: "beginner", minutes: 1, steps: [step] }));
    writeFileSync(path.join(lab, "en.md"), "# A\n## One\n### Missing: a\nno\n");
    const started = mockube(["class", "--names", "ana", "--lab", lab, "--state", state, "--port", "0"]);
    await expect.poll(() => existsSync(path.join(state, "learners/ana/files/started"))).toBe(true);
    started.kill("SIGINT");
    expect(await started.ended).toMatchObject({ code: 130, stdout: "" });
  });
});
