import { describe, expect, it } from "vitest";
import { allocate, claim, device, firstAvailable, formatAllocation, gpuClass, request, slice } from "./support.js";

const singleClaim = [claim("c", [request("r")])];
const pool = (generation: number, resourceSliceCount = 1) => ({ name: "p", generation, resourceSliceCount });
const zone = (value: string) => ({
  nodeSelectorTerms: [{ matchExpressions: [{ key: "zone", operator: "In", values: [value] }] }],
});

describe("device allocator pools", () => {
  it.each<[string, ReturnType<typeof slice>[], string]>([
    [
      "uses only the newest generation",
      [slice("old", ["a"], { pool: pool(1) }), slice("new", ["b"], { pool: pool(2) })],
      "r=p/b",
    ],
    [
      "ignores an old generation superseded on another node",
      [slice("old", ["a"], { pool: pool(1, 2) }), slice("new", ["b"], { pool: pool(2), nodeName: "node-2" })],
      "cannot allocate all claims",
    ],
    ["ignores an incomplete pool", [slice("s", ["a"], { pool: pool(1, 2) })], "cannot allocate all claims"],
    [
      "counts other nodes' slices towards completeness",
      [slice("s", ["a"], { pool: pool(1, 2) }), slice("t", ["b"], { pool: pool(1, 2), nodeName: "node-2" })],
      "r=p/a",
    ],
    ["rejects a pool with duplicate device names", [slice("s", ["a", "a"])], "invalid resource pools were encountered"],
    ["uses a valid pool next to an invalid one", [slice("s", ["a", "a"]), slice("t", ["b"])], "r=t/b"],
    ["uses a slice with allNodes", [slice("s", ["a"], { allNodes: true })], "r=s/a"],
    [
      "honours a slice's nodeSelector",
      [slice("s", ["a"], { nodeSelector: zone("b") }), slice("t", ["b"], { nodeSelector: zone("a") })],
      "r=t/b",
    ],
    [
      "honours perDeviceNodeSelection",
      [
        slice("s", [device("a", {}, { nodeName: "node-2" }), device("b", {}, { nodeName: "node-1" })], {
          perDeviceNodeSelection: true,
        }),
      ],
      "r=s/b",
    ],
    ["tries pools in name order", [slice("z", ["a"]), slice("b", ["a"])], "r=b/a"],
    [
      "tries devices with binding conditions last",
      [slice("a", [device("x", {}, { bindingConditions: ["ready"] })]), slice("b", ["y"])],
      "r=b/y",
    ],
  ])("%s", (_, slices, expected) => expect(formatAllocation({ slices, claims: singleClaim })).toBe(expected));
});

describe("a ResourceClaim's allocation result", () => {
  it.each([
    [
      "a nodeSelector for the slice's nodeName",
      {},
      { nodeSelectorTerms: [{ matchFields: [{ key: "metadata.name", operator: "In", values: ["node-1"] }] }] },
    ],
    ["the slice's nodeSelector", { nodeSelector: zone("a") }, zone("a")],
    ["no nodeSelector for allNodes", { allNodes: true }, undefined],
  ])("has %s", (_, spec, nodeSelector) => {
    const results = [{ request: "r", driver: "gpu.example.com", pool: "s", device: "a" }];
    expect(allocate({ slices: [slice("s", ["a"], spec)], claims: singleClaim })).toEqual([
      { devices: { results }, ...(nodeSelector ? { nodeSelector } : {}) },
    ]);
  });

  it("has the configurations of its class and of the claim", () => {
    const opaque = (kind: string) => ({ opaque: { driver: "gpu.example.com", parameters: { kind } } });
    const config = [{ ...opaque("all") }, { requests: ["r/a"], ...opaque("a") }, { requests: ["r/b"], ...opaque("b") }];
    const claims = [claim("c", [firstAvailable("r", ["a", { count: 9 }], ["b", {}]), request("s")], { config })];
    const found = allocate({
      slices: [slice("p", ["x", "y"])],
      claims,
      classes: [gpuClass({ config: [opaque("class")] })],
    });
    expect(found).toMatchObject([
      {
        devices: {
          config: [
            { source: "FromClass", requests: ["r/b", "s"], ...opaque("class") },
            { source: "FromClaim", ...opaque("all") },
            { source: "FromClaim", requests: ["r/b"], ...opaque("b") },
          ],
        },
      },
    ]);
  });
});
