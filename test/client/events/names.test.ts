import { describe, expect, it } from "vitest";
import type { KubeObject } from "../../../api/kinds/object.js";
import { createControllerContext, silentLog } from "../../../client/controller/context.js";
import { createEventSeriesRecorder } from "../../../client/events/series.js";
import { manualClock, startCluster } from "../../../cluster/index.js";
import { FakeCluster } from "../../controllers/support/fake.js";

const pod: KubeObject = {
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name: "web-0", namespace: "default", uid: "u1", resourceVersion: "7" },
};

/** The cluster's control plane, started again at the time at which it stopped. */
const restarted = ({ context: { client, informers, activity }, clock }: FakeCluster) =>
  createControllerContext({ client, informers, clock, activity, log: silentLog, random: () => 0 });

describe("an Event's name", () => {
  it("is unique across recorders within one millisecond", async () => {
    const cluster = new FakeCluster();
    const { context } = cluster;
    createEventSeriesRecorder(context, context.client, "default-scheduler")(
      pod,
      "Normal",
      "Scheduled",
      "Binding",
      "assigned",
    );
    context.recorder("kubelet", "node-0").event(pod, "Warning", "FailedMount", "not there");
    context.recorder("kubelet", "node-1").event(pod, "Normal", "Pulled", "there");
    createEventSeriesRecorder(context, context.client, "other")(pod, "Normal", "Seen", "Seeing", "seen");
    await cluster.settle();
    expect(cluster.events("web-0")).toEqual([
      "Normal Scheduled assigned",
      "Warning FailedMount not there",
      "Normal Pulled there",
      "Normal Seen seen",
    ]);
    const first = BigInt(cluster.clock.now()) * 1_000_000n;
    expect(cluster.names("events")).toEqual([0n, 1n, 2n, 3n].map((n) => `web-0.${(first + n).toString(16)}`));
  });

  it("does not collide with stored Events after a restart on a frozen clock", async () => {
    const cluster = new FakeCluster();
    cluster.context.recorder("kubelet").event(pod, "Normal", "Old", "from before");
    createEventSeriesRecorder(cluster.context, cluster.context.client, "default-scheduler")(
      pod,
      "Normal",
      "Older",
      "Binding",
      "from before",
    );
    await cluster.settle();
    const context = restarted(cluster);
    const recorder = context.recorder("kubelet");
    const series = createEventSeriesRecorder(context, context.client, "default-scheduler");
    for (let i = 0; i < 2; i++) {
      recorder.event(pod, "Warning", "FailedMount", "not there");
      series(pod, "Warning", "FailedScheduling", "Scheduling", "no room");
    }
    await cluster.settle();
    expect(cluster.events("web-0").sort()).toEqual([
      "Normal Old from before",
      "Normal Older from before",
      "Warning FailedMount not there x2",
      "Warning FailedScheduling no room",
    ]);
    expect(cluster.list("events").find((event) => event.reason === "FailedScheduling")?.series).toMatchObject({
      count: 2,
    });
    expect(cluster.list("events").find((event) => event.reason === "Older")).not.toHaveProperty("series");
  });

  it("is unique and deterministic in clusters with the same seed", async () => {
    const names = async (): Promise<string[]> => {
      const cluster = await startCluster({
        clock: manualClock(Date.parse("2026-01-01T00:00:00Z")),
        seed: 1,
        dnsPort: false,
      });
      try {
        const pods = cluster.client.resource({ group: "", version: "v1", resource: "pods" });
        const volumes = [{ name: "v", configMap: { name: "absent" } }];
        const containers = [{ name: "c", image: "nginx", volumeMounts: [{ name: "v", mountPath: "/v" }] }];
        for (const name of ["a", "b", "c"])
          await pods.create("default", { metadata: { name }, spec: { containers, volumes } } as unknown as KubeObject);
        await cluster.settle();
        const { items } = await cluster.client
          .resource({ group: "", version: "v1", resource: "events" })
          .list("default");
        return items
          .flatMap((event) =>
            event.involvedObject.kind === "Pod" ? [`${event.metadata.name} ${event.type} ${event.reason}`] : [],
          )
          .sort();
      } finally {
        await cluster.stop();
      }
    };
    const first = await names();
    expect(first.map((line) => line.replace(/\.\S+/, ""))).toEqual(
      ["a", "b", "c"].flatMap((name) => [`${name} Normal Scheduled`, `${name} Warning FailedMount`]),
    );
    expect(await names()).toEqual(first);
  });
});
