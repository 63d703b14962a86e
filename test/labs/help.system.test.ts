/** The help that a learner gets in a class: solutions, skipped steps, suggested commands and slow checks. */
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { connect } from "../../client/remote/cluster-api.js";
import { openClass } from "../../labs/class/class.js";
import { runHostScript } from "../../labs/commands/run.js";
import { loadSession, nextStep, solutions, solveStep } from "../../labs/engine/course.js";
import { openLab } from "../../labs/engine/start.js";
import { createPageApi } from "../../ui/requests/api.js";
import { writeLabFiles } from "./course/own-labs.js";
import { describeSandboxed, SANDBOX } from "./laptop/sandbox.js";

function newFolder(): string {
  const folder = mkdtempSync(path.join(os.tmpdir(), "help-"));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

async function teach(lab: string) {
  const folder = newFolder();
  const address = { bindAddress: "127.0.0.1", host: "127.0.0.1" };
  const settings = { folder, address, names: ["ana"], port: 0, language: "en", pace: "instant" as const };
  const opened = await openClass({ ...settings, lab, labs: [lab], openSandbox: SANDBOX });
  onTestFinished(() => opened.stop());
  const pageAt = (link: string) => createPageApi(new URL(link).hash.slice(1), new URL(link).origin);
  const page = pageAt(opened.learners[0].link);
  await page.request("/lab/files");
  const skip = (step: number) => pageAt(opened.boardLink).request(`/board/skip?learner=ana&step=${step}`, {});
  return { page, skip, home: path.join(folder, "homes/ana") };
}

const read = (folder: string, name: string): string => readFileSync(path.join(folder, name), "utf8");
const copiesIn = (folder: string): string[] =>
  readdirSync(folder)
    .filter((name) => name.includes(".mine-"))
    .map((name) => read(folder, name))
    .sort();

/** The second step builds on what the first has done to the file. */
const editingLab = (fields = {}): string =>
  writeLabFiles(
    newFolder(),
    { ...fields, steps: [{ solution: "echo one >>app/list" }, { solution: "echo two >>app/list; echo new >own" }] },
    { "files/app/list": "zero\n", "files/other": "" },
  );

it("solves steps alone after their files were deleted or broken", async () => {
  const state = newFolder();
  const running = await openLab(editingLab(), { state, language: "en", executable: "", pagePort: 0 });
  onTestFinished(() => running.stop());
  const first = await loadSession(await connect(path.join(state, "kubeconfig"), true), running.env);
  const { folder } = first.commandEnvironment;
  expect(await solutions(first)).toEqual([{ title: "Task 1", commands: "echo one >>app/list" }]);
  rmSync(`${folder}/app`, { recursive: true });
  const second = await nextStep((await solveStep(first)).solved);

  writeFileSync(`${folder}/app/list`, "broken");
  const [{ commands, note }] = await solutions(second);
  expect([read(folder, "app/list"), note]).toEqual(["broken", expect.stringContaining(".mine")]);
  await runHostScript(commands.concat("\n", commands), second.commandEnvironment);
  expect(read(folder, "app/list")).toBe("zero\none\ntwo\n");
  expect(copiesIn(folder)).toContain("broken");
});

describeSandboxed("help in a class", () => {
  it.each([false, true])("skips steps with broken files, and keeps the learner's (sandbox: %s)", async (sandbox) => {
    const { skip, home } = await teach(editingLab({ sandbox }));
    writeFileSync(`${home}/app/list`, "a");
    await skip(0);
    for (const [name, text] of Object.entries({ "app/list": "b", own: "c", other: "d" }))
      writeFileSync(`${home}/${name}`, text);
    await skip(1);
    expect([read(home, "app/list"), read(home, "other")]).toEqual(["zero\none\ntwo\n", "d"]);
    expect(copiesIn(home)).toEqual(["a", "b", "c"]);
  });
  it("starts a node, as `mockube why` suggests", async () => {
    const before = "kubectl annotate node node-1 simulate.mockube.dev/stopped=true";
    const solution =
      "mockube node start node-1 >out; kubectl get node node-1 -o jsonpath={.metadata.annotations} >>out";
    const { skip, home } = await teach(writeLabFiles(newFolder(), { steps: [{ before, solution }] }));
    await skip(0);
    expect(read(home, "out")).toMatch(/^node\/node-1 started\n\{(?!.*stopped)/);
  });
  it("does not repeat a slow check that has passed", async () => {
    const checks = [{ name: "done", run: "echo run >>runs; until [ -e go ]; do sleep 0.05; done" }];
    const { page, home } = await teach(writeLabFiles(newFolder(), { sandbox: true, steps: [{ checks }, {}] }));
    const checked = page.request("/lab/check", {});
    await expect.poll(() => read(home, "runs")).toBe("run\n");
    const now = performance.now.bind(performance);
    const clock = vi.spyOn(performance, "now").mockImplementation(() => now() + 3000);
    onTestFinished(() => clock.mockRestore());
    writeFileSync(`${home}/go`, "");
    expect(await checked).toEqual({ missing: [] });
    expect(await page.request("/lab/next", {})).toMatchObject({ step: 1 });
    expect(read(home, "runs")).toBe("run\n");
  });
});
