import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { writeLabFiles } from "../../../labs/course/own-labs.js";
import { describeSandboxed } from "../../../labs/laptop/sandbox.js";
import { mockube, run } from "../../mockube.js";

const home = mkdtempSync(path.join(os.tmpdir(), "lab-teacher-"));
afterAll(() => rmSync(home, { recursive: true, force: true }));
const inHome = { cwd: home, env: { HOME: home } };

describe("mockube lab import", () => {
  it("prints a summary by cause, and writes every note to a file", async () => {
    for (let i = 0; i < 30; i++) {
      const folder = path.join(home, "source", `tea-${i}`);
      mkdirSync(folder, { recursive: true });
      writeFileSync(`${folder}/index.json`, '{"details": {"intro": {"background": "a.sh"}}}');
      writeFileSync(`${folder}/a.sh`, i < 2 ? "true" : "docker ps\n".repeat(10));
    }
    const { stdout } = await run(["lab", "import", "source", "course", "--language", "en"], inHome);
    expect(stdout.trimEnd().split("\n")).toEqual([
      "Imported 30 scenarios into course.",
      "Found nothing to edit in 2 scenarios:",
      "  tea-0, tea-1",
      "Found something to replace or remove in 28 scenarios:",
      "  Commands that the terminal lacks (28 scenarios):",
      "    docker",
      expect.stringMatching(/in tea-2, .*tea-14, and 15 more$/),
      "The full report is in course/import-report.txt.",
      expect.stringContaining("mockube lab test ./course"),
    ]);
    const details = readFileSync(`${home}/course/import-report.txt`, "utf8");
    expect(details.match(/a.sh:\d+: the terminal has no docker/g)).toHaveLength(280);
  });
  it("warns if the sandbox cannot run this machine's kubectl", async () => {
    for (const name of ["bin", "single"]) mkdirSync(`${home}/${name}`);
    writeFileSync(`${home}/bin/kubectl`, "#!/bin/sh\n", { mode: 0o755 });
    writeFileSync(`${home}/single/index.json`, '{"details": {"steps": [{"title": "Tea"}]}}');
    const env = { HOME: home, PATH: `${home}/bin:${process.env.PATH}` };
    const { code, stderr } = await run(["lab", "import", "single", "--language", "en"], { cwd: home, env });
    expect(stderr).toContain("imported labs run only in a sandbox, which is not available here: ");
    expect(code).toBe(0);
  });
});

describeSandboxed("a failed setup", () => {
  const writeLab = (name: string, setup: string): string =>
    writeLabFiles(
      path.join(home, name),
      { sandbox: true, dialect: "killercoda", steps: [{ setup: "a.sh" }] },
      { "scripts/a.sh": setup },
    );
  const FAILING = "set -e\nsh -c 'exit 3'\necho done";

  it("is named by mockube lab test, with its last command and in the summary", async () => {
    writeLab("labs/broken", FAILING);
    // Endless output gets a script killed, as the time limit does.
    writeLab("labs/endless", "true\nyes");
    writeLab("labs/fine", "true");
    const { code, stdout, stderr } = await run(["lab", "test", "./labs"], inHome);
    expect(stderr).toContain("… endless (2 of 3)");
    expect(stdout).toMatch(/a.sh exited with code 3.\s+Last command, on line 2: sh -c exit 3/);
    expect(stdout).toMatch(/a.sh did not finish.*Last command, on line 2: yes/s);
    expect(stdout).toMatch(
      /\n\n1 started, but had no check: fine\n1 had an error in the setup: broken\n1 failed: endless\n$/,
    );
    expect(code).toBe(1);
  });

  it("is noticed when a script goes on after an error of kubectl", async () => {
    const lab = writeLab("careless", "kubectl create configmap a -n missing\necho ready");
    const { stdout } = await run(["lab", "test", lab], inHome);
    expect(stdout).toMatch(/^! careless\n.*a.sh went on after this error: .*"missing" not found/);
  });

  it("is explained when it keeps a class from starting", async () => {
    const lab = writeLab("stuck", "true\nyes");
    const args = ["class", "--learners", "1", "--lab", lab, "--state", "stuck-class", "--port", "0"];
    const { code, stderr } = await run(args, inHome);
    expect(stderr).toMatch(/the setup of stuck.*Last command, on line 2: yes.*mockube lab test/s);
    expect(code).toBe(1);
  });

  it("is reported once by mockube class, and again after a restart", async () => {
    const lab = writeLab("taught", FAILING);
    let advice = "";
    for (const detail of ["Last command, on line 2", "before the class was restarted"]) {
      const started = mockube(["class", "--learners", "2", "--lab", lab, "--state", "class", "--port", "0"], inHome);
      await started.shows(/mockube is ready/).finally(() => started.kill("SIGTERM"));
      const { stderr } = await started.ended;
      expect(stderr.match(/the setup of taught, step 1, had an error/g)).toHaveLength(1);
      expect(stderr).toContain(detail);
      advice = /`mockube (lab test .*)`/.exec(stderr)?.[1] ?? "";
    }
    const { stdout, stderr } = await run(advice.split(" "), inHome);
    expect(stdout + stderr).toContain("Last command, on line 2");
  });
});
