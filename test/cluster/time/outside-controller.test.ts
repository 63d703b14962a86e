import type { IncomingMessage } from "node:http";
import { request } from "node:https";
import { describe, expect, it, onTestFinished } from "vitest";
import type { Cluster } from "../../../cluster/index.js";
import { freshCluster } from "../../support/fresh-cluster.js";

const JOBS = "/apis/batch/v1/namespaces/default/jobs";
const job = (container: object, spec = {}) => ({
  apiVersion: "batch/v1",
  kind: "Job",
  metadata: { name: "a" },
  spec: {
    ...spec,
    template: { spec: { restartPolicy: "Never", containers: [{ name: "a", image: "busybox", ...container }] } },
  },
});

async function start(clock: "manual" | "skipping" | "real" = "manual"): Promise<Cluster> {
  const cluster = await freshCluster({ clock, nodes: 1 });
  onTestFinished(() => cluster.stop());
  return cluster;
}

const send = ({ url, ca, token }: Cluster, path: string, body?: object): Promise<IncomingMessage> =>
  new Promise((resolve, reject) => {
    const headers = { authorization: `Bearer ${token}`, "content-type": "application/json" };
    request(url + path, { method: body ? "POST" : "GET", ca, headers }, (response) =>
      resolve(response.on("error", () => {}).resume()),
    )
      .on("error", reject)
      .end(body && JSON.stringify(body));
  });

describe("a controller outside the cluster", () => {
  it.each([
    ["manual", "wait"],
    ["manual", "check"],
    ["skipping", "wait"],
  ] as const)("meets a Job's deadline with a %s clock during %s", async (clock, call) => {
    const cluster = await start(clock);
    const watch = await send(cluster, `${JOBS}?watch=1`);
    const reconciled = new Promise((resolve) => watch.once("data", resolve)).then(async () => {
      for (let i = 0; i < 100; i++) await send(cluster, `${JOBS}/${i}`);
      await send(cluster, "/api/v1/namespaces/default/secrets", { metadata: { name: "a" } });
    });
    await cluster.apply(
      job({ command: ["true"], envFrom: [{ secretRef: { name: "a" } }] }, { activeDeadlineSeconds: 30 }),
    );
    await Promise.all([reconciled, call === "wait" ? cluster.wait("job/a", "complete") : cluster.check()]);
    expect((await cluster.get("job/a")).status?.succeeded).toBe(1);
  });

  it("can cause a timer after a wait has run out of timers", async () => {
    const cluster = await start();
    const waiting = cluster.wait("job/a", "complete");
    await cluster.time.settle();
    await send(cluster, JOBS, job({ command: ["sleep", "600"] }));
    expect((await waiting).status?.succeeded).toBe(1);
  });
});

describe("a wait with a manual clock", () => {
  it.each([
    ["has no timer to advance to", []],
    ["by an hour at most", [job({ command: ["sleep", "9999"] })]],
  ])("does not advise a longer timeout, but says: %s", async (reason, manifests) => {
    const cluster = await start();
    for (const manifest of manifests) await cluster.apply(manifest);
    const lastLine = (): Promise<unknown> =>
      cluster.wait("job/a", "complete", { timeoutMs: 50 }).catch(({ message }: Error) => message.split("\n").at(-1));
    await expect.poll(lastLine).toContain(reason);
  });
});

describe.each(["real", "skipping"] as const)("a wait with a %s clock", (clock) => {
  it("advises a longer timeout for a missing Secret only while a client watches", async () => {
    const cluster = await start(clock);
    const containers = [{ name: "a", image: "nginx", envFrom: [{ secretRef: { name: "a" } }] }];
    await cluster.apply({ apiVersion: "v1", kind: "Pod", metadata: { name: "a" }, spec: { containers } });
    const failure = (): Promise<unknown> => cluster.wait("pod/a", "ready", { timeoutMs: 1 }).catch(String);
    await expect.poll(failure).toMatch(/^(?!.*to raise the timeout).*secret "a" not found/is);
    const watch = await send(cluster, `${JOBS}?watch=1`);
    expect(await failure()).toContain("to raise the timeout");
    watch.destroy();
    await expect.poll(failure).not.toContain("to raise the timeout");
  });
});
