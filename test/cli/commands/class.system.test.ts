import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import type { Page } from "playwright-core";
import { afterAll, describe, expect, it, onTestFinished } from "vitest";
import { connect } from "../../../client/remote/cluster-api.js";
import { assertClassFits } from "../../../labs/class/limits.js";
import { CHROMIUM } from "../../../scripts/bench/browser.js";
import { accessibilityViolations, ENDED_RUN, useChromium } from "../../support/chromium.js";
import { WAIT_MS } from "../../support/wait-for.js";
import { mockube } from "../mockube.js";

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

describe.runIf(CHROMIUM)("a class exam in Chromium", () => {
  const browser = useChromium();
  const [lab, state] = [path.join(folder, "quiz"), path.join(folder, "exam")];
  const MINUTE_MS = 60_000;

  async function startClass(...flags: string[]) {
    const server = mockube(["class", "--state", state, "--language", "en", ...flags]);
    onTestFinished(async () => {
      server.kill("SIGKILL");
      await server.ended;
    });
    await server.shows(/kubeconfigs/);
    return server;
  }
  const shown = (page: Page, text: string | RegExp) => page.getByText(text).first().waitFor();
  const press = (page: Page, name: string) => page.getByRole("button", { name, exact: true }).press("Enter");
  const notesFile = (id: string): string => path.join(state, "learners", id, "notes.json");
  const readNotes = (id: string) => JSON.parse(readFileSync(notesFile(id), "utf8"));
  const setUsedTime = (id: string, usedMs: number): void =>
    writeFileSync(notesFile(id), JSON.stringify({ ...readNotes(id), sitting: { usedMs } }));
  async function solve(id: string): Promise<void> {
    const api = await connect(path.join(state, "kubeconfigs", id));
    await api.request("POST", "/api/v1/namespaces/default/configmaps", { metadata: { name: "a" } });
  }

  it("is fair to a late learner, one who never finishes and one who retakes it, across a kill -9", async () => {
    const steps = [{ solution: "echo solved", checks: [{ name: "a", get: "configmap/a", holds: "true" }] }];
    mkdirSync(lab);
    writeFileSync(
      path.join(lab, "lab.yaml"),
      JSON.stringify({ level: "beginner", minutes: 30, exam: { pass: 50 }, steps }),
    );
    writeFileSync(path.join(lab, "en.md"), "# Quiz\n## One\nCreate the map.\n### Missing: a\nIt is missing.\n");
    const server = await startClass("--names", "ana,ben,eve", "--lab", lab, "--port", "0", "--withhold");
    browser.allowErrors(ENDED_RUN);
    // The kill cuts off whatever a page is loading.
    browser.allowErrors(/net::ERR_|Failed to fetch/);
    async function visit(name: string): Promise<Page> {
      const page = await browser.newPage();
      page.setDefaultTimeout(WAIT_MS);
      await page.goto(String(new RegExp(`^ *${name} .*(http\\S+)`, "m").exec(server.output())?.[1]));
      return page;
    }
    const [teacher, ana] = [await visit("board"), await visit("ana")];
    const rowShows = (text: RegExp) => teacher.getByRole("row", { name: text }).waitFor();

    await shown(ana, "The exam has not been released yet");
    expect(await accessibilityViolations(ana)).toEqual([]);
    await teacher.getByLabel("Withhold exams").press("Space");
    await shown(ana, "Create the map.");
    await solve("ana");
    await ana.close();

    const ben = await visit("ben");
    await press(ben, "Finish the exam");
    await press(ben, "OK");
    await shown(ben, "Your teacher has not released the solutions yet.");
    expect(await accessibilityViolations(ben)).toEqual([]);
    await teacher.getByLabel("Withhold exam solutions").press("Space");
    await shown(ben, "It is missing.");
    await rowShows(/ben.*0 of 1 points/);
    expect(await accessibilityViolations(teacher)).toEqual([]);
    await press(teacher, "Restart exam for ben");
    await press(teacher, "OK");
    await shown(ben, "Create the map.");

    // The clock is saved while it runs. The test then moves it on, instead of waiting for half an hour.
    await expect.poll(() => readNotes("ana").sitting.usedMs).toBeGreaterThan(0);
    server.kill("SIGKILL");
    await server.ended;
    setUsedTime("ana", 30 * MINUTE_MS - 100);
    setUsedTime("ben", 10 * MINUTE_MS);
    await startClass();
    await rowShows(/ana.*1 of 1 points, passed/);
    await rowShows(/ben.*(20|19) min left/);
    await solve("ben");
    await press(ben, "Finish the exam");
    await press(ben, "OK");
    await shown(ben, "✓ Passed");

    await rowShows(/eve.*not opened yet · 30 min left/);
    await press(teacher, "+5 min for eve");
    await shown(await visit("eve"), "35 min left");
    await shown(await visit("ana"), "Time is up");
    const [download] = await Promise.all([teacher.waitForEvent("download"), press(teacher, "Download results (CSV)")]);
    expect(
      readFileSync(await download.path(), "utf8")
        .replaceAll('"', "")
        .split("\r\n")
        .slice(1, -1),
    ).toEqual([
      "ana,quiz,finished,,1,0,0,1,1,yes",
      "ben,quiz,finished,,1,0,0,0,1,no",
      "ben,quiz,finished,,1,0,0,1,1,yes",
      "eve,quiz,unfinished,,1,0,0,,,",
    ]);
  }, 300_000);
});
