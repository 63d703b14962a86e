import { mkdtempSync, rmSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { openClass } from "../../../labs/class/class.js";
import { openLab } from "../../../labs/engine/start.js";
import { CHROMIUM } from "../../../scripts/bench/browser.js";
import { createPageApi, type PageApi } from "../../../ui/requests/api.js";
import { useChromium } from "../../support/chromium.js";
import { press, shown } from "../../ui/server/lab-page/page.js";
import { writeLabFiles } from "../course/own-labs.js";

const STEP = { checks: [{ name: "done", run: "test -f tea" }], solution: "touch tea" };

function writeLab(fields: object = {}): string {
  const folder = mkdtempSync(path.join(os.tmpdir(), "skip-"));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  return writeLabFiles(path.join(folder, "lab"), { ...fields, steps: [STEP, STEP] });
}

async function openAlone(lab: string): Promise<string> {
  const running = await openLab(lab, { state: `${lab}-state`, language: "en", executable: "", pagePort: 0 });
  onTestFinished(() => running.stop());
  return running.pageUrl;
}

async function openInClass(lab: string): Promise<string> {
  const address = { bindAddress: "127.0.0.1", host: "127.0.0.1" };
  const opened = await openClass({
    folder: `${lab}-state`,
    lab,
    names: ["ana"],
    address,
    port: 0,
    language: "en",
    pace: "instant",
  });
  onTestFinished(() => opened.stop());
  return opened.learners[0].link;
}

const apiAt = (link: string): PageApi => createPageApi(link.split("/#")[1], link.split("/#")[0]);

describe("a learner's request to skip a step", () => {
  it("skips only the step that it names", async () => {
    const api = apiAt(await openAlone(writeLab()));
    expect(await api.request("/lab/skip?step=0", {})).toMatchObject({ step: 1, executedCommands: "touch tea" });
    expect(await api.request("/lab/skip?step=0", {})).toMatchObject({ step: 1 });
  });
  it.each([
    ["an exam", () => openAlone(writeLab({ exam: { pass: 50 } }))],
    ["a class", () => openInClass(writeLab())],
  ])("is neither offered nor served in %s", async (_, open) => {
    const api = apiAt(await open());
    expect(await api.request("/lab")).not.toMatchObject({ canSkip: true });
    await expect(api.request("/lab/skip?step=0", {})).rejects.toMatchObject({ code: 404 });
  });
});

describe.runIf(CHROMIUM)("the Skip button", () => {
  const browser = useChromium();

  it("solves the step after a failed check, and shows how", async () => {
    const url = await openAlone(writeLab());
    const page = await browser.newPage({ locale: "en" });
    onTestFinished(() => page.close());
    await page.goto(url);
    await press(page, "Check");
    await press(page, "Skip");
    await press(page, "OK");
    await shown(page, "Step 2 of 2");
    await shown(page, "touch tea");
    await press(page, "Check");
    await shown(page, "All steps are done.");
  });
});
