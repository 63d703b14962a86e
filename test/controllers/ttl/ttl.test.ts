import { describe, expect, it } from "vitest";
import { NODES } from "../../../client/api.js";
import { nodeTtl, TTL_ANNOTATION } from "../../../client/helpers/node-ttl.js";
import { ttlController } from "../../../controllers/ttl/index.js";
import { defaultNodes } from "../../../kubelet/index.js";
import { FakeControlPlane } from "../../kubelet/fake-control-plane.js";

const ttlOf = (cluster: FakeControlPlane, name: string) =>
  cluster.store(NODES).get("", name)?.metadata.annotations?.[TTL_ANNOTATION];

describe("the TTL annotation of nodes", () => {
  it.each([
    [1, undefined, "0"],
    [100, undefined, "0"],
    [101, "0", "15"],
    [90, "15", "15"],
    [89, "15", "0"],
    [1000, "soon", "30"],
    [5000, undefined, "300"],
  ])("is recomputed for %i nodes from %s to %s", (count, current, expected) => {
    expect(nodeTtl(count, current)).toBe(expected);
  });

  it("is added to a new node, and again after a client removes it", async () => {
    const cluster = new FakeControlPlane();
    const running = ttlController.start(cluster.ctx);
    await cluster.add(NODES, { metadata: { name: "n" } });
    await cluster.settle();
    expect(ttlOf(cluster, "n")).toBe("0");
    await cluster.ctx.client
      .resource(NODES)
      .modify("", "n", (node) => ({ ...node, metadata: { ...node.metadata, annotations: { other: "kept" } } }));
    await cluster.settle();
    running.stop();
    expect(cluster.store(NODES).get("", "n")?.metadata.annotations).toEqual({ other: "kept", [TTL_ANNOTATION]: "0" });
  });

  it("needs no extra write for the nodes of a new cluster", async () => {
    const cluster = new FakeControlPlane();
    for (const node of defaultNodes(120)) await cluster.add(NODES, node);
    cluster.writes.length = 0;
    const running = ttlController.start(cluster.ctx);
    await cluster.settle();
    running.stop();
    expect([ttlOf(cluster, "node-0"), cluster.writes]).toEqual(["15", []]);
  });
});
