/** How quickly the web UI responds to input in a large cluster. */
import type { Browser, Page } from "playwright-core";
import type { BenchApi } from "../api.js";
import { deploymentOf, inNamespace, serviceOf } from "../objects.js";
import type { Figure } from "../types.js";
import { until } from "./deployments.js";

const PODS_PER_WORKLOAD = 30;
const RUNS = 7;
const VIEWS = ["Map", "Workloads", "Services", "Nodes"];

/** A script that takes the milliseconds from an input until the frame that shows its result has been painted. */
const timed = (input: string, isShown: string): string => `(async () => {
  const frame = () => new Promise((done) => requestAnimationFrame(() => setTimeout(done)));
  const begun = performance.now();
  ${input};
  do await frame(); while (!(${isShown}));
  return performance.now() - begun;
})()`;

const SELECT = timed(
  `document.querySelector(".view [data-choose]").click()`,
  `document.querySelector(".view .chosen")`,
);
const CLOSE = timed(`document.querySelector(".details .close").click()`, `!document.querySelector(".view .chosen")`);
const searchFor = (query: string): string =>
  timed(
    `const field = document.querySelector("[type=search]");
    field.value = ${JSON.stringify(query)};
    field.dispatchEvent(new Event("input"))`,
    "true",
  );
/** The queries match every workload, some and none. The last one restores the whole view. */
const QUERIES = ["a", "app-1", "nothing", ""];

/** Returns a function that runs a script, and reports its duration and the CPU time of the page's main thread. */
async function timerOf(page: Page) {
  const session = await page.context().newCDPSession(page);
  await session.send("Performance.enable", { timeDomain: "threadTicks" });
  const cpu = async (): Promise<number> =>
    1000 *
    ((await session.send("Performance.getMetrics")).metrics.find(({ name }) => name === "TaskDuration")?.value ?? 0);
  return async (script: string) => {
    const before = await cpu();
    const ms = await page.evaluate<number>(script);
    return { ms, cpu: (await cpu()) - before };
  };
}

const median = (all: readonly number[]): number => all.toSorted((a, b) => a - b)[all.length >> 1] ?? 0;

/** Each figure is for the slowest view and query: the median of several runs, or the fastest one. */
export function measureInput(api: BenchApi, browser: Browser, url: string, workloads: number): Promise<Figure[]> {
  return inNamespace(api, "page-input", async (namespace) => {
    const path = `/apis/apps/v1/namespaces/${namespace}/deployments`;
    for (let i = 0; i < workloads; i++) {
      await api.requestOk("POST", path, deploymentOf(`app-${i}`, PODS_PER_WORKLOAD));
      await api.requestOk("POST", `/api/v1/namespaces/${namespace}/services`, serviceOf(`app-${i}`));
    }
    await until(api, path, (items) => items.every(({ status }) => status?.readyReplicas === PODS_PER_WORKLOAD));
    const page = await browser.newPage({ viewport: { width: 1440, height: 900 }, locale: "en" });
    await page.goto(url);
    await page.waitForSelector(".map .box");
    const time = await timerOf(page);
    const scripts = [SELECT, CLOSE, ...QUERIES.map(searchFor)];
    const slowest = { selecting: { ms: 0, cpu: 0, best: 0 }, searching: { ms: 0, cpu: 0, best: 0 } };
    for (const view of VIEWS) {
      await page.getByRole("tab", { name: view }).click();
      const runs = scripts.map((): { ms: number; cpu: number }[] => []);
      for (let run = 0; run < RUNS; run++)
        for (const [i, script] of scripts.entries()) runs[i]?.push(await time(script));
      for (const [i, times] of runs.entries()) {
        const worst = scripts[i] === SELECT || scripts[i] === CLOSE ? slowest.selecting : slowest.searching;
        worst.best = Math.max(worst.best, Math.min(...times.map(({ ms }) => ms)));
        for (const unit of ["ms", "cpu"] as const)
          worst[unit] = Math.max(worst[unit], median(times.map((sample) => sample[unit])));
      }
    }
    await page.close();
    const pods = workloads * PODS_PER_WORKLOAD;
    return Object.entries(slowest).flatMap(([input, { ms, cpu, best }]): Figure[] => [
      { name: `${input} on the page with ${pods} pods`, unit: "ms", value: ms },
      { name: `fastest run of ${input} on the page with ${pods} pods`, unit: "ms", value: best },
      { name: `CPU time of ${input} on the page with ${pods} pods`, unit: "ms", value: cpu },
    ]);
  });
}
