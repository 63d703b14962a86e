/** Checks pages in a real browser. Without a browser, these tests are skipped. */
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import type { Browser, BrowserContextOptions, ConsoleMessage, Page } from "playwright-core";
import { afterAll, afterEach, beforeAll, expect } from "vitest";
import { openChromium } from "../../scripts/bench/browser.js";

export interface TestBrowser {
  /** Opens a page that shares no storage with other pages. */
  newPage(options?: BrowserContextOptions): Promise<Page>;
  /** Allows the errors that the current test causes on purpose. */
  allowErrors(pattern: RegExp): void;
}

/** A page learns that its lab was replaced from a refused request, which Chromium logs. */
export const ENDED_RUN = /status of 401|WebSocket.* 403/;

/** Every page polls these routes, so a request can be on its way when a test stops the server or begins an exam. */
const INTERRUPTED_POLL = /^Failed to load resource: (?!.*status of 500).*\/mockube\/problems[/?]/;

/** The page asks for objects that may not exist, and Chromium logs each such response. */
const isMissingObject = (message: ConsoleMessage): boolean =>
  message.text().includes("status of 404") && !/\.(js|css)$/.test(message.location().url);

/**
 * Runs Chromium for the tests of a `describe` block. A test fails if any page or popup had an uncaught exception, an
 * unhandled rejection or a console error.
 */
export function useChromium(): TestBrowser {
  let browser: Browser;
  const errors: string[] = [];
  const allowed: RegExp[] = [];
  function expectNoErrors(): void {
    const unexpected = errors
      .splice(0)
      .filter((error) => ![INTERRUPTED_POLL, ...allowed].some((pattern) => pattern.test(error)));
    allowed.length = 0;
    expect(unexpected, "errors in the browser").toEqual([]);
  }
  beforeAll(async () => {
    browser = await openChromium();
  });
  afterEach(expectNoErrors);
  afterAll(() => browser?.close());
  return {
    async newPage(options) {
      const context = await browser.newContext(options);
      context.on("weberror", (failure) => errors.push(failure.error().stack || String(failure.error())));
      context.on("console", (message) => {
        if (message.type() === "error" && !isMissingObject(message))
          errors.push(`${message.text()} (${message.location().url})`);
      });
      return context.newPage();
    },
    allowErrors: (pattern) => void allowed.push(pattern),
  };
}

const AXE = readFileSync(createRequire(import.meta.url).resolve("axe-core/axe.min.js"), "utf8");

/** Serious problems for users of screen readers or keyboards. */
export async function accessibilityViolations(page: Page): Promise<string[]> {
  if (!(await page.evaluate(() => "axe" in globalThis))) await page.evaluate(AXE);
  return page.evaluate(async () => {
    const { axe } = globalThis as unknown as { axe: typeof import("axe-core") };
    // every rule still runs, but axe does not describe each element that has passed
    const { violations } = await axe.run({ resultTypes: ["violations"] });
    return violations
      .filter(({ impact }) => impact === "serious" || impact === "critical")
      .flatMap(({ id, nodes }) => nodes.map(({ html, failureSummary }) => `${id}: ${html}\n${failureSummary}`));
  });
}
