import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { manualClock } from "../../../client/clock/clock.js";
import { startTestServer, type TestServer } from "../../support/cluster.js";

const START = Date.parse("2026-01-01T00:00:00Z");
const HOUR = 3_600_000;
const PODS = "/api/v1/namespaces/default/pods";
const pod = (name: string, annotations: Record<string, string>): object => ({
  metadata: { name, annotations },
  spec: { restartPolicy: "Always", containers: [{ name: "c", image: "nginx" }] },
});

/** The events of a pod that crash-loops for an hour. */
async function hourOfCrashes(): Promise<string[]> {
  const server = await startTestServer({ clock: manualClock(START), seed: 7, nodes: 1 });
  try {
    await server.request("post", PODS).send(pod("crash", { "simulate.mockube.dev/exit": "1 after 1s" }));
    await server.cluster.time?.advance(HOUR);
    const events = (await server.request("get", "/api/v1/namespaces/default/events")).body.items as Record<
      string,
      never
    >[];
    return events.map((e) => [e.lastTimestamp, e.reason, e.count, e.message].join(" "));
  } finally {
    await server.stop();
  }
}

describe("manual clock API", () => {
  let server: TestServer;
  beforeAll(async () => {
    server = await startTestServer({ clock: manualClock(START), seed: 1, nodes: 1 });
  });
  afterAll(() => server.stop());

  it("reports the time and advances by the given duration", async () => {
    const before = (await server.request("get", "/mockube/clock")).body;
    expect(before).toMatchObject({ clock: "manual" });
    const { body } = await server.request("post", "/mockube/clock/advance?by=1h30m");
    expect(Date.parse(body.now) - Date.parse(before.now)).toBe(1.5 * HOUR);
    const created = await server.request("post", "/api/v1/namespaces").send({ metadata: { name: "later" } });
    expect(created.body.metadata.creationTimestamp).toBe(`${body.now.slice(0, 19)}Z`);
  });
  it("settles until a slow pod is ready, ignoring lease renewals", async () => {
    await server.request("post", PODS).send(pod("slow", { "simulate.mockube.dev/ready": "after 40s" }));
    const { body } = await server.request("post", "/mockube/clock/settle");
    expect(body).toMatchObject({ pending: false });
    expect(body.movedMs).toBeLessThan(HOUR);
    const conditions = (await server.request("get", `${PODS}/slow`)).body.status.conditions as {
      type: string;
      status: string;
    }[];
    expect(conditions).toContainEqual(expect.objectContaining({ type: "Ready", status: "True" }));
    const again = (await server.request("post", "/mockube/clock/settle")).body;
    expect(again).toMatchObject({ movedMs: 0, pending: false });
  });
  it("stops settling at the limit and reports pending work for a crash-looping pod", async () => {
    await server.request("post", PODS).send(pod("crash", { "simulate.mockube.dev/exit": "1 after 1s" }));
    const { body } = await server.request("post", "/mockube/clock/settle?within=10m");
    expect(body.pending).toBe(true);
    expect(body.movedMs).toBeLessThanOrEqual(600_000);
    expect(
      (await server.request("get", `${PODS}/crash`)).body.status.containerStatuses[0].restartCount,
    ).toBeGreaterThan(3);
    await server.request("delete", `${PODS}/crash?gracePeriodSeconds=0`);
  });
  it("does not time out a watch when the clock advances", async () => {
    const maps = "/api/v1/namespaces/default/configmaps";
    const first = { type: "BOOKMARK", object: { metadata: { annotations: { "k8s.io/initial-events-end": "true" } } } };
    const query =
      "watch=1&timeoutSeconds=60&allowWatchBookmarks=true&sendInitialEvents=true&resourceVersionMatch=NotOlderThan&fieldSelector=metadata.name%3Dlate";
    let moved: Promise<unknown> | undefined;
    const events = await server.api.watch(`${maps}?${query}`, (seen) => {
      // once the watch is there
      moved ??= server
        .request("post", "/mockube/clock/advance?by=2h")
        .then(() => server.request("post", maps).send({ metadata: { name: "late" } }));
      return seen.length === 2;
    });
    await moved;
    expect(events).toMatchObject([first, { type: "ADDED", object: { metadata: { name: "late" } } }]);
  });
  it("produces identical events for two runs of an hour of crash back-off", async () => {
    const [first, second] = [await hourOfCrashes(), await hourOfCrashes()];
    expect(first.some((line) => line.includes("BackOff"))).toBe(true);
    expect(second).toEqual(first);
  });
  it.each([
    ["/mockube/clock/advance", "parameter by is required"],
    ["/mockube/clock/advance?by=soon", 'time: invalid duration "soon"'],
    ["/mockube/clock/advance?by=-1h", "time cannot move backwards: -1h"],
  ])("rejects POST %s with: %s", async (path, message) => {
    const { status, body } = await server.request("post", path);
    expect([status, body.message]).toEqual([400, message]);
  });
  it("returns 405, 404 and 403 for a wrong method, path and user", async () => {
    expect((await server.request("get", "/mockube/clock/advance")).status).toBe(405);
    expect((await server.request("get", "/mockube/weather")).status).toBe(404);
    expect((await server.request("get", "/mockube/clock").set("impersonate-user", "jane")).status).toBe(403);
  });
});

it("refuses to advance the real clock", async () => {
  const server = await startTestServer({ nodes: 0 });
  try {
    expect((await server.request("get", "/mockube/clock")).body.clock).toBe("real");
    const { status, body } = await server.request("post", "/mockube/clock/advance?by=1h");
    expect([status, body.message]).toEqual([
      400,
      "this cluster uses the real clock: start it with --clock manual to advance time",
    ]);
  } finally {
    await server.stop();
  }
});
