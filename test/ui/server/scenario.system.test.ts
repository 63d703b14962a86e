import { mkdtempSync, rmSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { openLab } from "../../../labs/engine/start.js";
import { CHROMIUM } from "../../../scripts/bench/browser.js";
import { buildOnce } from "../../cli/mockube.js";
import { writeLabFiles } from "../../labs/course/own-labs.js";
import { accessibilityViolations, useChromium } from "../../support/chromium.js";
import { WAIT_MS } from "../../support/wait-for.js";

const TEXT = [
  "# Lab\n## One",
  "`[ $(stty size | cut -d' ' -f2) -ge 80 ] && echo wide-$((6 * 7))`{{exec}}",
  "![A box](box.svg)",
  `<details><summary>Tip</summary>\n\n\`\`\`yaml\na: ${"long-".repeat(20)}\n\`\`\`{{copy}}\n</details>`,
  "## Two",
].join("\n\n");

describe.runIf(CHROMIUM)("a ported lesson on a small laptop", () => {
  const browser = useChromium();
  it("runs, copies, folds and enlarges by keyboard, and ends without a check", async () => {
    buildOnce();
    const folder = mkdtempSync(path.join(os.tmpdir(), "scenario-"));
    vi.stubEnv("SHELL", "sh");
    const svg = '<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 4 1"/>';
    writeLabFiles(folder, { steps: [{}, {}] }, { "en.md": TEXT, "box.svg": svg, "files/a.yaml": "" });
    const lab = await openLab(folder, {
      language: "en",
      executable: "",
      state: path.join(folder, "state"),
      pagePort: 0,
    });
    const page = await browser.newPage({
      locale: "en-US",
      viewport: { width: 1366, height: 768 },
      permissions: ["clipboard-read"],
    });
    onTestFinished(async () => {
      vi.unstubAllEnvs();
      await page.close();
      await lab.stop();
      rmSync(folder, { recursive: true, force: true });
    });
    page.setDefaultTimeout(WAIT_MS);
    const press = (name: string) => page.getByRole("button", { name, exact: true }).press("Enter");
    await page.goto(lab.pageUrl);
    await press("Editor");
    await page.locator(".editor").waitFor();

    expect(await page.getByText("long-").isVisible()).toBe(false);
    await page.getByText("Tip", { exact: true }).press("Enter");
    expect(await page.getByText("long-").evaluate((word) => word.getClientRects().length)).toBe(1);
    await press("Copy");
    expect(await page.evaluate("navigator.clipboard.readText()")).toMatch(/^a: long-/);
    expect(await accessibilityViolations(page)).toEqual([]);

    await press("A box");
    expect((await page.getByRole("dialog").getByRole("img").boundingBox())?.width).toBeGreaterThan(1200);
    await page.keyboard.press("Escape");
    await press("Run");
    await page.locator(".xterm-rows", { hasText: "wide-42" }).waitFor();
    await press("Next step");
    await press("Finish the lab");
    await page.getByText("All steps are done.").waitFor();
  });
});
