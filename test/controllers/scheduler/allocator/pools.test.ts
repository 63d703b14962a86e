import { describe, expect, it } from "vitest";
import { allocate, claim, device, either, gpuClass, request, slice, tell } from "./support.js";

const one = [claim("c", [request("r")])];
const pool = (generation: number, resourceSliceCount = 1) => ({ name: "p", generation, resourceSliceCount });
const zone = (value: string) => ({
  nodeSelectorTerms: [{ matchExpressions: [{ key: "zone", operator: "In", values: [value] }] }],
});

describe("pools of devices", () => {
  it.each<[string, ReturnType<typeof slice>[], string]>([
    [
      "the newest generation counts",
      [slice("old", ["a"], { pool: pool(1) }), slice("new", ["b"], { pool: pool(2) })],
      "r=p/b",
    ],
    [
      "a newer generation for other nodes ends the old one",
      [slice("old", ["a"], { pool: pool(1, 2) }), slice("new", ["b"], { pool: pool(2), nodeName: "node-2" })],
      "cannot allocate all claims",
    ],
    ["an incomplete pool is not used", [slice("s", ["a"], { pool: pool(1, 2) })], "cannot allocate all claims"],
    [
      "slices for other nodes make it complete",
      [slice("s", ["a"], { pool: pool(1, 2) }), slice("t", ["b"], { pool: pool(1, 2), nodeName: "node-2" })],
      "r=p/a",
    ],
    ["a name that occurs twice spoils it", [slice("s", ["a", "a"])], "invalid resource pools were encountered"],
    ["another pool can still be used", [slice("s", ["a", "a"]), slice("t", ["b"])], "r=t/b"],
    ["all nodes", [slice("s", ["a"], { allNodes: true })], "r=s/a"],
    [
      "nodes with a label",
      [slice("s", ["a"], { nodeSelector: zone("b") }), slice("t", ["b"], { nodeSelector: zone("a") })],
      "r=t/b",
    ],
    [
      "nodes of each device",
      [
        slice("s", [device("a", {}, { nodeName: "node-2" }), device("b", {}, { nodeName: "node-1" })], {
          perDeviceNodeSelection: true,
        }),
      ],
      "r=s/b",
    ],
    ["names decide the order", [slice("z", ["a"]), slice("b", ["a"])], "r=b/a"],
    [
      "devices that must be made ready come last",
      [slice("a", [device("x", {}, { bindingConditions: ["ready"] })]), slice("b", ["y"])],
      "r=b/y",
    ],
  ])("%s", (_, slices, told) => expect(tell({ slices, claims: one })).toBe(told));
});

describe("the allocation in the status of a claim", () => {
  it.each([
    [
      "the node of its slice",
      {},
      { nodeSelectorTerms: [{ matchFields: [{ key: "metadata.name", operator: "In", values: ["node-1"] }] }] },
    ],
    ["the selector of its slice", { nodeSelector: zone("a") }, zone("a")],
    ["no node", { allNodes: true }, undefined],
  ])("names %s", (_, spec, nodeSelector) => {
    const results = [{ request: "r", driver: "gpu.example.com", pool: "s", device: "a" }];
    expect(allocate({ slices: [slice("s", ["a"], spec)], claims: one })).toEqual([
      { devices: { results }, ...(nodeSelector ? { nodeSelector } : {}) },
    ]);
  });

  it("has the configurations of its class and of the claim", () => {
    const opaque = (kind: string) => ({ opaque: { driver: "gpu.example.com", parameters: { kind } } });
    const config = [{ ...opaque("all") }, { requests: ["r/a"], ...opaque("a") }, { requests: ["r/b"], ...opaque("b") }];
    const claims = [claim("c", [either("r", ["a", { count: 9 }], ["b", {}]), request("s")], { config })];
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
