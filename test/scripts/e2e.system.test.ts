import { execFile } from "node:child_process";
import { chmodSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { promisify } from "node:util";
import { afterAll, describe, expect, it } from "vitest";
import { ROOT } from "../repository/files.js";

const SCRIPT = path.join(ROOT, "scripts/e2e/run.mjs");

/** A fake e2e.test binary: it lists tests, and runs those that `--ginkgo.focus` selects. It logs each call. */
const PROGRAM = `#!${process.execPath}
const names = ["[sig-a] one (a+b) [Conformance]", "[sig-a] one (a+b) [Conformance] more", "[sig-a] wrong [Conformance]", "[sig-a] other", "[sig-a] long [Slow]"];
const flag = (name) => process.argv.find((word) => word.startsWith(name + "="))?.slice(name.length + 1);
if (process.argv.includes("--list-tests")) {
  console.log("The following spec names can be used:\\n" + names.map((name, i) => "    ../a/b.go:" + i + ": " + name + "\\n").join(""));
  process.exit(0);
}
const [name, ...more] = names.filter((spec) => new RegExp(flag("--ginkgo.focus")).test(spec));
const fs = require("node:fs");
fs.appendFileSync("calls", require("node:path").basename(flag("--kubeconfig")) + " " + (more.length + 1) + "\\n");
if (flag("--ginkgo.json-report")) {
  if (more.includes("[sig-a] long [Slow]")) process.exit(2);
  const SpecReports = names.map((spec) => {
    const report = { ContainerHierarchyTexts: ["[sig-a]"], LeafNodeType: "It", LeafNodeText: spec.slice(8), RunTime: 0 };
    if (![name, ...more].includes(spec)) return { ...report, State: "skipped" };
    return spec.includes("wrong") ? { ...report, State: "failed", Failure: { Message: "expected\\ntwo" } } : { ...report, State: "passed" };
  });
  fs.writeFileSync(flag("--ginkgo.json-report"), JSON.stringify([{ SpecReports }]));
  process.exit(SpecReports.some(({ State }) => State === "failed") ? 1 : 0);
}
if (name === undefined || more.length > 0) process.exit(9);
const isWrong = name.includes("wrong");
if (name.includes("other")) console.log("  [SKIPPED] needs a cloud\\nRan 0 of 5 Specs\\nSUCCESS! -- 0 Passed | 0 Failed | 0 Pending | 5 Skipped");
else if (isWrong) console.log("  [FAILED] expected two\\nFAIL! -- 0 Passed | 1 Failed | 0 Pending | 4 Skipped");
else console.log("SUCCESS! -- 1 Passed | 0 Failed | 0 Pending | 4 Skipped");
process.exit(isWrong ? 1 : 0);
`;

const home = mkdtempSync(path.join(tmpdir(), "mockube-e2e-"));
afterAll(() => rmSync(home, { recursive: true, force: true }));

function prepared() {
  const folder = mkdtempSync(path.join(home, "run-"));
  const program = path.join(folder, "e2e.test");
  writeFileSync(program, PROGRAM);
  chmodSync(program, 0o755);
  writeFileSync(path.join(folder, "kubeconfig"), "");
  const run = async (...words: string[]): Promise<readonly [text: string, code: number]> => {
    try {
      const { stdout } = await promisify(execFile)(process.execPath, [SCRIPT, "e2e.test", "kubeconfig", ...words], {
        cwd: folder,
      });
      return [stdout, 0];
    } catch (error) {
      const { stdout, stderr, code } = error as { stdout: string; stderr: string; code: number };
      return [stdout + stderr, code];
    }
  };
  const table = (): string[] =>
    readFileSync(path.join(folder, "e2e-results.tsv"), "utf8")
      .split("\n")
      .filter((line) => line !== "")
      .map((line) => line.replace(/\t\d+\t/, "\t"))
      .sort();
  const calls = (): string[] => readFileSync(path.join(folder, "calls"), "utf8").trim().split("\n").sort();
  return { folder, run, table, calls };
}

describe("the runner for Kubernetes' e2e tests", () => {
  it("records a result for each test, and resumes where it stopped", async () => {
    const { folder, run, table } = prepared();
    expect((await run("--focus", "one"))[1]).toBe(0);
    expect(table()).toEqual([
      "passed\t[sig-a] one (a+b) [Conformance]\t",
      "passed\t[sig-a] one (a+b) [Conformance] more\t",
    ]);
    const [text, code] = await run();
    expect([text.match(/ s {2}/g)?.length, text.split("\n").at(-2), code]).toEqual([
      1,
      "3 tests: 2 passed, 1 failed",
      1,
    ]);
    expect(table()).toHaveLength(3);
    expect(table()[0]).toBe("failed\t[sig-a] wrong [Conformance]\texpected two");
    expect(readdirSync(path.join(folder, "e2e-results.tsv.logs"))).toEqual(["-sig-a-wrong-Conformance-.log"]);
    expect((await run("--again"))[0]).toMatch(/^failed .*wrong/);
    expect(table()).toHaveLength(3);
  });
  it("selects tests by label or from a file", async () => {
    const { folder, run, table } = prepared();
    expect(await run("--list", "presubmit", "--dry-run")).toEqual(["[sig-a] other\n", 0]);
    writeFileSync(path.join(folder, "mine"), "[sig-a] other\n[sig-a] long [Slow]\n");
    expect((await run("--list", "mine"))[1]).toBe(0);
    expect(table()).toEqual(["passed\t[sig-a] long [Slow]\t", "skipped\t[sig-a] other\tneeds a cloud"]);
  });
  it("divides batches between clusters, and records each test's own verdict", async () => {
    const { folder, run, table, calls } = prepared();
    writeFileSync(path.join(folder, "second"), "");
    expect((await run("second", "--batch", "10", "--at-once", "1"))[1]).toBe(1);
    expect(calls()).toEqual(["kubeconfig 2", "second 1"]);
    expect(table()).toEqual([
      "failed\t[sig-a] wrong [Conformance]\texpected two",
      "passed\t[sig-a] one (a+b) [Conformance]\t",
      "passed\t[sig-a] one (a+b) [Conformance] more\t",
    ]);
  });
  it("runs the tests of a crashed batch one by one", async () => {
    const { folder, run, table, calls } = prepared();
    writeFileSync(path.join(folder, "mine"), "[sig-a] other\n[sig-a] long [Slow]\n");
    await run("--list", "mine", "--batch", "10", "--at-once", "1");
    expect(calls()).toEqual(["kubeconfig 1", "kubeconfig 1", "kubeconfig 2"]);
    expect(table()).toEqual(["passed\t[sig-a] long [Slow]\t", "skipped\t[sig-a] other\tneeds a cloud"]);
  });
  it.each([
    ["an unknown --list", ["--list", "nothing"], "--list: there is neither a list nor a file nothing\n"],
    ["a --limit that is not a number", ["--limit", "soon"], '--limit needs a number above 0, not "soon"\n'],
    ["an invalid --focus pattern", ["--focus", "("], "--focus: Invalid regular expression: /(/: Unterminated group\n"],
  ])("rejects %s", async (_name, words, text) => {
    expect(await prepared().run(...words)).toEqual([text, 2]);
  });
});
