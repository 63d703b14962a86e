import { describe, expect, it } from "vitest";
import { NODES } from "../../../client/api.js";
import { nodeTtl, TTL_ANNOTATION } from "../../../client/helpers/node-ttl.js";
import { ttlController } from "../../../controllers/ttl/index.js";
import { defaultNodes } from "../../../kubelet/index.js";
import { World } from "../../kubelet/world.js";

const ttlOf = (world: World, name: string) => world.store(NODES).get("", name)?.metadata.annotations?.[TTL_ANNOTATION];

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
    const world = new World();
    const running = ttlController.start(world.ctx);
    await world.add(NODES, { metadata: { name: "n" } });
    await world.settle();
    expect(ttlOf(world, "n")).toBe("0");
    await world.ctx.client
      .resource(NODES)
      .modify("", "n", (node) => ({ ...node, metadata: { ...node.metadata, annotations: { other: "kept" } } }));
    await world.settle();
    running.stop();
    expect(world.store(NODES).get("", "n")?.metadata.annotations).toEqual({ other: "kept", [TTL_ANNOTATION]: "0" });
  });

  it("needs no extra write for the nodes of a new cluster", async () => {
    const world = new World();
    for (const node of defaultNodes(120)) await world.add(NODES, node);
    world.writes.length = 0;
    const running = ttlController.start(world.ctx);
    await world.settle();
    running.stop();
    expect([ttlOf(world, "node-0"), world.writes]).toEqual(["15", []]);
  });
});
