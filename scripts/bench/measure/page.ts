import type { Browser, Page } from "playwright-core";
import type { BenchApi } from "../api.js";
import { CHROMIUM, openChromium } from "../browser.js";
import { deployment, inNamespace } from "../objects.js";
import { pause } from "../server.js";
import { type Bench, type Figure, type Measurement, scaled } from "../types.js";
import { until } from "./deployments.js";
import { measureInput } from "./page-input.js";

/** Counts the frames that the page draws. */
const COUNT = "globalThis.drawn = 0; (function count() { globalThis.drawn++; requestAnimationFrame(count); })()";

/** The frames a second that the page draws during `work`. */
async function framesWhile(page: Page, work: () => Promise<void>): Promise<number> {
  await page.evaluate(COUNT);
  const startedAt = performance.now();
  await work();
  return (await page.evaluate<number>("globalThis.drawn")) / ((performance.now() - startedAt) / 1000);
}

/** Undefined if the server has no page. A new server answers 400 for a moment, until it has opened its page. */
async function pageUrl(api: BenchApi): Promise<string | undefined> {
  for (let tries = 0; tries < 100; tries++) {
    const { code, body } = await api.request("GET", "/mockube/page");
    if (code === 200) return (JSON.parse(body.toString()) as { url: string }).url;
    if (code !== 400) break;
    await pause(100);
  }
  return undefined;
}

async function timeFirstPaint(browser: Browser, url: string): Promise<number> {
  const page = await browser.newPage();
  await page.goto(url);
  await page.waitForSelector("main");
  const shown = await page.evaluate<number>(
    "new Promise((tell) => new PerformanceObserver((list) => tell(list.getEntries().at(-1).startTime)).observe({ type: 'paint', buffered: true }))",
  );
  await page.close();
  return shown;
}

function measureRollout(api: BenchApi, browser: Browser, url: string, count: number): Promise<Figure[]> {
  return inNamespace(api, "page", async (namespace) => {
    const path = `/apis/apps/v1/namespaces/${namespace}/deployments`;
    const shown = await timeFirstPaint(browser, url);
    const web = deployment("web");
    await api.requestOk("POST", path, { ...web, spec: { ...web.spec, replicas: count } });
    await until(api, path, (items) => items.every(({ status }) => status?.readyReplicas === count));
    const large = await browser.newPage();
    await large.goto(url);
    await large.waitForSelector(".map .box");
    const frames = await framesWhile(large, async () => {
      await api.requestOk(
        "PATCH",
        `${path}/web`,
        { spec: { template: { metadata: { labels: { release: "2" } } } } },
        "application/merge-patch+json",
      );
      await until(api, path, (items) =>
        items.every(
          ({ status }) =>
            status?.observedGeneration === 2 && status.updatedReplicas === count && status.readyReplicas === count,
        ),
      );
    });
    await large.close();
    return [
      { name: "first picture of the page", unit: "ms", value: shown },
      { name: `frames of the page while ${count} pods are replaced`, unit: "/s", value: frames },
    ];
  });
}

/** Each measurement has its own server, so that the cleanup of one does not disturb the next. */
const withPage = (bench: Bench, measure: typeof measureRollout, size: number): Promise<Figure[]> =>
  bench.withSubject(async ({ api }) => {
    const url = CHROMIUM && (await pageUrl(api));
    if (!url) return [];
    const browser = await openChromium();
    try {
      return await measure(api, browser, url, scaled(size, bench));
    } finally {
      await browser.close();
    }
  }, 10);

/**
 * The web UI in Chromium on the same machine: the time to its first paint, how smoothly it shows a rollout, and how
 * quickly it responds to input.
 */
export const page: Measurement = {
  name: "page",
  run: async (bench) => [
    ...(await withPage(bench, measureRollout, 1000)),
    ...(await withPage(bench, measureInput, 100)),
  ],
};
