/** Checks pages in a real browser. Without a browser, these tests are skipped. */
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import type { Page } from "playwright-core";

/** The errors on a page from now on. Missing resources (404) are not errors. */
export function troublesOf(page: Page): readonly string[] {
  const troubles: string[] = [];
  page.on(
    "console",
    (message) =>
      message.type() === "error" && !message.text().includes("status of 404") && troubles.push(message.text()),
  );
  page.on("pageerror", ({ message }) => troubles.push(message));
  return troubles;
}

const AXE = readFileSync(createRequire(import.meta.url).resolve("axe-core/axe.min.js"), "utf8");

/** Serious problems for users of screen readers or keyboards. */
export async function barriersOn(page: Page): Promise<string[]> {
  await page.evaluate(AXE);
  return page.evaluate(async () => {
    const { violations } = await (globalThis as unknown as { axe: typeof import("axe-core") }).axe.run();
    return violations
      .filter(({ impact }) => impact === "serious" || impact === "critical")
      .flatMap(({ id, nodes }) => nodes.map(({ html, failureSummary }) => `${id}: ${html}\n${failureSummary}`));
  });
}
