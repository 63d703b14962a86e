import { afterEach, expect, it, vi } from "vitest";
import { type ObjectSummary, summaryKey } from "../../../ui/history/summary.js";
import type { WaitReasons } from "../../../ui/model/wait-reasons.js";
import type { PageApi } from "../../../ui/requests/api.js";
import { createWaitPoller } from "../../../ui/requests/waits.js";
import { en } from "../../../ui/texts/en.js";

afterEach(() => void vi.useRealTimers());

it("asks about every waiting workload after one change, and then stops", async () => {
  vi.useFakeTimers();
  const workloads = Array.from(
    { length: 30 },
    (_, i): ObjectSummary => ({ kind: "Deployment", namespace: "default", name: `web-${i}`, wanted: 1, ready: 0 }),
  );
  const request = vi.fn(async () => ({ reasons: [{ because: "quota", sentence: "quota", below: [] }], text: "" }));
  const reasons: WaitReasons[] = [];
  const poll = createWaitPoller({ request } as unknown as PageApi, (waits) => void reasons.push(waits));
  poll(new Map(workloads.map((workload) => [summaryKey(workload), workload])), () => true, en);
  await vi.advanceTimersByTimeAsync(10_000);
  expect(reasons.at(-1)?.size).toBe(30);
  expect(request).toHaveBeenCalledTimes(30);
});

it.each([
  ["marks a persistent wait reason as stuck after a delay", undefined, true],
  ["does not mark a wait reason with a scheduled retry as stuck", { what: "next try" }, false],
])("%s", async (_, next, isStuck) => {
  vi.useFakeTimers();
  const web: ObjectSummary = { kind: "Deployment", namespace: "default", name: "web", wanted: 1, ready: 0 };
  const cause = {
    because: "0/3 nodes are available",
    sentence: "web-1 is not scheduled: 0/3 nodes are available",
    next,
    below: [],
  };
  const server = { request: async () => ({ reasons: [cause], text: "" }) } as unknown as PageApi;
  const reasons: WaitReasons[] = [];
  const look = createWaitPoller(server, (waits) => void reasons.push(waits));
  for (let i = 0; i < 3; i++) {
    look(new Map([[summaryKey(web), web]]), () => true, en);
    await vi.advanceTimersByTimeAsync(1000);
  }
  expect(reasons[0]?.get(summaryKey(web))).toMatchObject({ short: "0/3 nodes are available", isStuck: false });
  expect(reasons.at(-1)?.get(summaryKey(web))?.isStuck).toBe(isStuck);
});
