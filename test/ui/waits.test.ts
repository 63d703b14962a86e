import { afterEach, expect, it, vi } from "vitest";
import type { PageApi } from "../../ui/api.js";
import { type ObjectSummary, summaryKey } from "../../ui/history/summary.js";
import type { WaitReasons } from "../../ui/history/wait-reasons.js";
import { en } from "../../ui/texts/en.js";
import { createWaitPoller } from "../../ui/waits.js";

afterEach(() => void vi.useRealTimers());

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
