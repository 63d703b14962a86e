import { Readable } from "node:stream";
import { describe, expect, it } from "vitest";
import type { RestTransport } from "../../../client/remote/transport.js";
import { Latencies } from "../../../testing/load/latencies.js";
import { play } from "../../../testing/load/player.js";
import { PodTimes } from "../../../testing/load/pod-times.js";
import { LoadReport } from "../../../testing/load/report.js";
import type { LoadRequest } from "../../../testing/load/request.js";
import type { Fixture } from "../../support/fixture.js";

const request = (object: string, more: Partial<LoadRequest> = {}): LoadRequest => ({
  sendAtMs: 0,
  verb: "create",
  resource: "pods",
  method: "POST",
  path: object,
  objectPath: object,
  creates: true,
  ...more,
});

/** A server that answers when the test says so. */
function slowServer() {
  const open: { path: string; answer: (code: number, text?: string) => void }[] = [];
  const send = (_: string, path: string) =>
    new Promise((resolve) =>
      open.push({
        path,
        answer: (statusCode, text = "{}") =>
          resolve(Object.assign(Readable.from([Buffer.from(text)]), { statusCode, headers: {} })),
      }),
    );
  return { server: { request: send } as unknown as RestTransport, open };
}
const turns = async (): Promise<void> => {
  for (let i = 0; i < 20; i++) await new Promise(setImmediate);
};

describe("sending requests", () => {
  it("serializes requests for the same object, and waits for their namespace", async () => {
    const { server, open } = slowServer();
    const report = new LoadReport();
    const all = [
      request("/a"),
      request("/a", { path: "/a/scale" }),
      request("/api/v1/namespaces/shop"),
      request("/b", { namespace: "shop" }),
      request("/c"),
    ];
    const done = play(all, { server, report, signal: new AbortController().signal });
    await turns();
    expect(open.map(({ path }) => path)).toEqual(["/a", "/api/v1/namespaces/shop", "/c"]);
    for (const request of open.splice(0)) request.answer(201);
    await turns();
    expect(open.map(({ path }) => path)).toEqual(["/a/scale", "/b"]);
    open[0].answer(404, '{"reason":"NotFound","message":"gone"}');
    open[1].answer(201);
    await done;
    expect([report.requests, report.summary(1).errors]).toEqual([
      5,
      [{ reason: "404 NotFound", count: 1, message: "gone" }],
    ]);
  });
  it("keeps at most 50 requests in flight, and stops on abort", async () => {
    const { server, open } = slowServer();
    const stop = new AbortController();
    const report = new LoadReport();
    const done = play(
      Array.from({ length: 80 }, (_, i) => request(`/${i}`)),
      { server, report, signal: stop.signal },
    );
    await turns();
    expect(open).toHaveLength(50);
    open[0].answer(201);
    await turns();
    expect(open).toHaveLength(51);
    stop.abort();
    for (const request of open) request.answer(201);
    await done;
    expect(report.requests).toBe(51);
  });
  it("stops on abort while it only skips requests", async () => {
    const stop = new AbortController();
    let skipped = 0;
    function* requests() {
      yield request("/a", { requiresOwnObject: false });
      setImmediate(() => stop.abort());
      for (; skipped < 100_000; skipped++) yield request("/a", { creates: false, requiresOwnObject: true });
    }
    const server = { request: () => Promise.reject(new Error("refused")) } as unknown as RestTransport;
    await play(requests(), { server, report: new LoadReport(), signal: stop.signal });
    expect(skipped).toBeLessThan(100_000);
  });
});

describe("load measurement", () => {
  it("estimates latency quantiles within 2 percent", () => {
    const latencies = new Latencies();
    expect(latencies.quantile(0.5)).toBeUndefined();
    for (let ms = 1; ms <= 1000; ms++) latencies.add(ms);
    expect(Math.abs((latencies.quantile(0.5) ?? 0) / 500 - 1)).toBeLessThan(0.02);
    expect(Math.abs((latencies.quantile(0.99) ?? 0) / 990 - 1)).toBeLessThan(0.02);
  });
  it("tracks each pod until it is Running or deleted", () => {
    const times = new PodTimes();
    const pod = (uid: string, nodeName?: string, phase = "Pending"): Fixture => ({
      metadata: { uid },
      spec: { nodeName },
      status: { phase },
    });
    times.observe("ADDED", pod("a"), 0);
    times.observe("ADDED", pod("b"), 0);
    times.observe("ADDED", pod("c"), 0);
    times.observe("MODIFIED", pod("a", "n"), 10);
    times.observe("MODIFIED", pod("a", "n"), 20);
    times.observe("MODIFIED", pod("a", "n", "Running"), 1000);
    times.observe("MODIFIED", pod("a", "n", "Running"), 2000);
    times.observe("DELETED", pod("b"), 50);
    times.observe("MODIFIED", pod("earlier", "n", "Running"), 60);
    expect([times.createToSchedule.count, times.createToRun.count, times.pendingCount]).toEqual([1, 1, 1]);
    expect(Math.round(times.createToRun.quantile(0.5) ?? 0)).toBeCloseTo(1000, -2);
  });
});
