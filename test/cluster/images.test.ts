import { expect, it } from "vitest";
import { startCluster } from "../../cluster/index.js";

const PODS = { group: "", version: "v1", resource: "pods" };

it.each([
  [undefined, "ErrImagePull"],
  ["any" as const, "Running"],
])("gives a misspelt image under images: %s the state %s", async (images, expected) => {
  const cluster = await startCluster({ images, dnsPort: false, clock: "manual", environment: "none" });
  try {
    const pods = cluster.client.resource(PODS);
    await pods.create("default", {
      apiVersion: "v1",
      kind: "Pod",
      metadata: { name: "p" },
      spec: { containers: [{ name: "c", image: "ngnix" }] },
    });
    await cluster.settle();
    const { status } = await pods.get("default", "p");
    const { waiting } = status.containerStatuses[0].state;
    expect(
      waiting ? (/ErrImagePull/.exec(waiting.message ?? waiting.reason)?.[0] ?? waiting.reason) : status.phase,
    ).toBe(expected);
  } finally {
    await cluster.stop();
  }
});

it.each<[string, object, string]>([
  ["fails for an image that was never pulled", {}, "ErrImageNeverPull"],
  ["runs any image with images: any", { images: "any" }, "Running"],
  ["runs an image of a user's program", { programs: { shop: { fetch: () => new Response("hello") } } }, "Running"],
])("imagePullPolicy Never %s", async (_, options, expected) => {
  const cluster = await startCluster({ ...options, dnsPort: false, clock: "manual", environment: "none", nodes: 1 });
  try {
    const containers = [{ name: "c", image: "shop:1", imagePullPolicy: "Never" }];
    await cluster.apply({ apiVersion: "v1", kind: "Pod", metadata: { name: "p" }, spec: { containers } });
    await cluster.settle();
    const { phase, containerStatuses = [] } = (await cluster.get("pod/p")).status ?? {};
    expect(containerStatuses[0].state?.waiting?.reason ?? phase).toBe(expected);
  } finally {
    await cluster.stop();
  }
});

it("keeps a bare busybox running and allows exec with images: any", async () => {
  const cluster = await startCluster({ images: "any", dnsPort: false, clock: "manual", environment: "none" });
  try {
    await cluster.apply({
      apiVersion: "v1",
      kind: "Pod",
      metadata: { name: "p" },
      spec: { containers: [{ name: "c", image: "busybox" }] },
    });
    await cluster.settle();
    expect((await cluster.exec("pod/p", ["echo", "hi"])).stdout).toBe("hi\n");
    await cluster.settle();
    expect((await cluster.get("pod/p")).status).toMatchObject({
      phase: "Running",
      containerStatuses: [{ ready: true, restartCount: 0 }],
    });
    await cluster.client.resource(PODS).delete("default", "p");
    await cluster.wait("pod/p", "deleted");
  } finally {
    await cluster.stop();
  }
});
