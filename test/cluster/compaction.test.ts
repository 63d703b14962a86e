import request from "supertest";
import { expect, it } from "vitest";
import { manualClock } from "../../client/clock/clock.js";
import { startCluster } from "../../cluster/index.js";

it.each(["cluster", "fork"])("expires a continue token in an idle %s at the real pace", async (where) => {
  const time = manualClock(Date.now());
  // Without `advance`, the cluster takes this for a clock that runs by itself.
  const clock = {
    now: () => time.now(),
    setTimeout: time.setTimeout.bind(time),
    clearTimeout: time.clearTimeout.bind(time),
  };
  await using origin = await startCluster({ pace: "real", clock, nodes: 1, dnsPort: false });
  const cluster = where === "fork" ? await origin.fork() : origin;
  const list = (query = {}) => request(cluster.app).get("/api/v1/namespaces?limit=1").query(query);
  async function passInterval() {
    await cluster.settle();
    await time.advance(5 * 60_000);
    await cluster.settle();
  }

  await passInterval();
  const { metadata } = (await list()).body;
  await passInterval();
  await list({ continue: metadata.continue }).expect(200);
  await passInterval();
  await expect.poll(async () => (await list({ continue: metadata.continue })).status).toBe(410);
});
