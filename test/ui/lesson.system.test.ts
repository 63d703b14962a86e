import { mkdtempSync, rmSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import type { Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { CHROMIUM } from "../../scripts/bench/browser.js";
import { mockube, type Started } from "../cli/mockube.js";
import { accessibilityViolations, useChromium } from "../support/chromium.js";
import { WAIT_MS } from "../support/wait-for.js";

/** What a browser may load before a lesson can begin. */
const MAX_BYTES = 400_000;
/** Commands of a lesson wait for pods. */
const PATIENCE = { timeout: WAIT_MS };

describe.runIf(CHROMIUM)("the deployment-or-statefulset lesson in a browser", () => {
  let home: string;
  let lab: Started;
  const browser = useChromium();
  let page: Page;
  let loaded = 0;

  beforeAll(async () => {
    home = mkdtempSync(path.join(os.tmpdir(), "mockube-page-"));
    // the lab's cluster runs as long as its shell
    lab = mockube(
      [
        "lab",
        "start",
        "deployment-or-statefulset",
        "--state",
        path.join(home, "lab"),
        "--language",
        "en",
        "--",
        "sleep",
        "600",
      ],
      {
        env: { HOME: home, SHELL: "sh" },
      },
    );
    const [url = ""] = await lab.shows(/http:\S+/);
    page = await browser.newPage({ colorScheme: "dark" });
    page.on("requestfinished", async (request) => {
      // the last requests may be aborted when the browser closes
      const { responseBodySize, responseHeadersSize } = await request
        .sizes()
        .catch(() => ({ responseBodySize: 0, responseHeadersSize: 0 }));
      loaded += responseBodySize + responseHeadersSize;
    });
    await page.goto(url);
  });
  afterAll(async () => {
    lab.kill("SIGTERM");
    await lab.ended;
    rmSync(home, { recursive: true, force: true });
  });

  const shown = (text: string): Promise<void> => page.getByText(text).first().waitFor(PATIENCE);
  const press = (name: string): Promise<void> => page.getByRole("button", { name, exact: true }).click();

  /** Pastes the solution into the terminal, runs it, and waits until it has finished. */
  async function solve(step: number): Promise<void> {
    await press("Solution");
    await page.locator(".checks .use").last().click();
    await page.keyboard.type(`\necho ended-$((${step} * 7))\n`);
    await page.locator(".xterm-rows", { hasText: `ended-${step * 7}` }).waitFor(PATIENCE);
  }

  it("loads with its terminal within the download budget", async () => {
    await shown("Step 1 of 3");
    await page.locator(".xterm-rows", { hasText: /[$#]/ }).waitFor(PATIENCE);
    await page.locator(".xterm-helper-textarea").focus();
    await page.keyboard.press("Shift+Tab");
    expect(await page.evaluate("document.activeElement.closest('.terminal')")).toBeNull();
    // the terminal does not overlap the scrolled view
    await page.evaluate("document.querySelector('main').scrollTo(0, 200)");
    expect(
      await page.evaluate(
        "document.querySelector('main').getBoundingClientRect().bottom <= document.querySelector('.terminal').getBoundingClientRect().top",
      ),
    ).toBe(true);
    expect(loaded).toBeGreaterThan(50_000);
    expect(loaded).toBeLessThan(MAX_BYTES);
  });
  it("starts exactly one new shell when the user types after an exit", async () => {
    let shells = 0;
    page.on("websocket", () => shells++);
    await page.locator(".xterm-helper-textarea").focus();
    await page.keyboard.type("exit\n");
    await page.locator(".xterm-rows", { hasText: "The shell has exited." }).waitFor(PATIENCE);
    await page.keyboard.type("echo again-$((6 * 7))\n");
    await page.locator(".xterm-rows", { hasText: "again-42" }).waitFor(PATIENCE);
    expect(shells).toBe(1);
  });
  it("shows a failed check, and has no accessibility violations", async () => {
    await press("Check");
    await shown("✕ The db Deployment does not have two ready pods.");
    expect(await accessibilityViolations(page)).toEqual([]);
  });
  it("can be completed with its solutions", async () => {
    for (const step of [1, 2, 3]) {
      await shown(`Step ${step} of 3`);
      await solve(step);
      await press("Check");
      await shown("✓ Done!");
      if (step < 3) await press("Next step");
    }
    await shown("✓ All steps are done.");
    await shown("What you did");
    await shown("The next lab is");
    await page.locator(".map .slot-tile.ready", { hasText: "redis-1" }).waitFor(PATIENCE);
    expect(await accessibilityViolations(page)).toEqual([]);
  });
});
