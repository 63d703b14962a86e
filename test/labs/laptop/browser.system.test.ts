import { mkdtempSync, rmSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import type { Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { type LabClass, openClass } from "../../../labs/class/class.js";
import { CHROMIUM } from "../../../scripts/bench/browser.js";
import { buildOnce } from "../../cli/mockube.js";
import { accessibilityViolations, useChromium } from "../../support/chromium.js";
import { describeSandboxed, SANDBOX } from "./sandbox.js";

const PATIENCE = { timeout: 60_000 };
const STEPS = 3;

const shown = (page: Page, text: string): Promise<void> => page.getByText(text).first().waitFor(PATIENCE);
const press = (page: Page, name: string): Promise<void> => page.getByRole("button", { name, exact: true }).click();
const onScreen = (page: Page, text: string | RegExp): Promise<void> =>
  page.locator(".terminals .screen .xterm-rows", { hasText: text }).waitFor(PATIENCE);

/** A check waits only some seconds for the cluster. On a busy machine, the learner has to ask again. */
function checked(page: Page): Promise<void> {
  const done = page.getByText("✓ Done!").first();
  return vi.waitFor(async () => {
    if (!(await done.isVisible())) await press(page, "Check");
    await done.waitFor({ timeout: 8000 });
  }, PATIENCE);
}

/** Plays the lab with nothing but the browser. */
async function play(page: Page): Promise<void> {
  for (let step = 1; step <= STEPS; step++) {
    await shown(page, `Step ${step} of ${STEPS}`);
    await press(page, "Solution");
    await page.locator(".checks .use").last().click();
    await page.keyboard.type(`\necho ended-$((${step} * 7))\n`);
    await onScreen(page, `ended-${step * 7}`);
    await checked(page);
    if (step < STEPS) await press(page, "Next step");
  }
  await shown(page, "✓ All steps are done.");
}

(CHROMIUM ? describeSandboxed : describe.runIf(false))(
  "a class in browsers, without any program on the machines of the learners",
  () => {
    let folder: string;
    let opened: LabClass;
    const browser = useChromium();
    const pages: Page[] = [];
    beforeAll(async () => {
      buildOnce();
      folder = mkdtempSync(path.join(os.tmpdir(), "class-"));
      const address = { bindAddress: "127.0.0.1", host: "127.0.0.1" };
      const names = ["Ana", "김민수", "Eve"];
      opened = await openClass({
        folder,
        address,
        names,
        lab: "deployment-or-statefulset",
        port: 0,
        language: "en",
        pace: "brisk",
        openSandbox: SANDBOX,
      });
    });
    afterAll(async () => {
      await opened?.stop();
      rmSync(folder, { recursive: true, force: true });
    });

    it("logs learners in by code, and rejects a wrong code", async () => {
      for (const { code } of opened.learners) {
        const page = await browser.newPage();
        pages.push(page);
        await page.goto(opened.url);
        if (pages.length === 1) expect(await accessibilityViolations(page)).toEqual([]);
        await page.getByLabel("Your code:").fill("aaa aaa");
        await page.keyboard.press("Enter");
        await shown(page, "That code is not valid.");
        await page.getByLabel("Your code:").fill(` ${code.replace("-", "").toUpperCase()}`);
        await press(page, "Open my page");
        await onScreen(page, "~$");
      }
    });
    it("lets two learners complete the lab independently", async () => {
      await Promise.all(pages.slice(0, 2).map(play));
      // the third learner has done nothing
      await shown(pages[2], `Step 1 of ${STEPS}`);
    }, 150_000);
    it("restores progress and shell history in a new tab", async () => {
      const page = await browser.newPage();
      await page.goto(pages[0].url());
      await shown(page, "✓ All steps are done.");
      await onScreen(page, "~$");
      await page.locator(".terminals .screen textarea").focus();
      await page.keyboard.press("ArrowUp");
      await onScreen(page, `echo ended-$((${STEPS} * 7))`);
      expect(await accessibilityViolations(page)).toEqual([]);
    });
    it("types with the Option key of a Mac", async () => {
      const page = await browser.newPage();
      await page.addInitScript("Object.defineProperty(navigator, 'platform', { value: 'MacIntel' })");
      await page.goto(pages[2].url());
      await onScreen(page, "~$");
      await page.locator(".terminals .screen textarea").focus();
      await page.keyboard.type("a");
      const devtools = await page.context().newCDPSession(page);
      const key = { modifiers: 1, key: "|", code: "Digit7", windowsVirtualKeyCode: 55 };
      await devtools.send("Input.dispatchKeyEvent", { type: "keyDown", text: "|", ...key });
      await devtools.send("Input.dispatchKeyEvent", { type: "keyUp", ...key });
      await page.keyboard.type("b");
      await onScreen(page, "$ a|b");
    });
    it("lets the teacher type in a learner's terminal", async () => {
      const board = await browser.newPage();
      await board.goto(opened.boardLink);
      const [page] = await Promise.all([
        board.waitForEvent("popup"),
        board.getByRole("link", { name: "View 김민수's page" }).click(),
      ]);
      await onScreen(page, "~$");
      await page.locator(".terminals .screen textarea").focus();
      await page.keyboard.type("echo teacher-$((6 * 7))\n");
      await onScreen(page, "teacher-42");
    });
    it("shows progress on the teacher's board at phone width", async () => {
      const page = await browser.newPage({ viewport: { width: 360, height: 700 } });
      await page.goto(opened.boardLink);
      await shown(page, "3 learners, 2 done, 0 stuck");
      await shown(page, opened.learners[1].code);
      expect(await page.evaluate<number>("document.documentElement.scrollWidth")).toBe(360);
      expect(await page.evaluate<number>("document.querySelector('.board').scrollWidth")).toBe(360);
      expect(await accessibilityViolations(page)).toEqual([]);
      // the token of the board is not in the address
      expect(page.url()).toBe(opened.url);
    });
  },
);
