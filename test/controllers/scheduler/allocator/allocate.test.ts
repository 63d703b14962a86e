import { describe, expect, it } from "vitest";
import {
  allocate,
  allocationOf,
  cel,
  claim,
  DRIVER,
  device,
  firstAvailable,
  formatAllocation,
  gpuClass,
  request,
  slice,
} from "./support.js";

const NONE = "cannot allocate all claims";
const big = device("big", { memory: 80, model: "A100" });
const small = device("small", { memory: 16, model: "T4" });
const memory = (least: number) => ({ selectors: [cel(`device.attributes["${DRIVER}"].memory >= ${least}`)] });
const taint = { key: "broken", effect: "NoSchedule" };

describe("device allocator", () => {
  it.each<[string, Parameters<typeof formatAllocation>[0], string]>([
    ["allocates the only device", { slices: [slice("p", ["a"])], claims: [claim("c", [request("r")])] }, "r=p/a"],
    ["fails without ResourceSlices", { slices: [], claims: [claim("c", [request("r")])] }, NONE],
    [
      "ignores devices on another node",
      { slices: [slice("p", ["a"], { nodeName: "node-2" })], claims: [claim("c", [request("r")])] },
      NONE,
    ],
    [
      "skips a device allocated to another claim",
      { slices: [slice("p", ["a", "b"])], claims: [claim("c", [request("r")])], held: [allocationOf("p", "a")] },
      "r=p/b",
    ],
    [
      "allocates the requested count",
      { slices: [slice("p", ["a", "b", "c"])], claims: [claim("c", [request("r", { count: 2 })])] },
      "r=p/a r=p/b",
    ],
    [
      "fails with too few devices",
      { slices: [slice("p", ["a"])], claims: [claim("c", [request("r", { count: 2 })])] },
      NONE,
    ],
    [
      "applies the request's selectors",
      { slices: [slice("p", [small, big])], claims: [claim("c", [request("r", memory(40))])] },
      "r=p/big",
    ],
    [
      "applies the DeviceClass's selectors",
      { slices: [slice("p", [small, big])], claims: [claim("c", [request("r")])], classes: [gpuClass(memory(40))] },
      "r=p/big",
    ],
    [
      "backtracks when a later request needs a device",
      { slices: [slice("p", [big, small])], claims: [claim("c", [request("any"), request("large", memory(40))])] },
      "any=p/small large=p/big",
    ],
    [
      "backtracks across claims",
      {
        slices: [slice("p", [big, small])],
        claims: [claim("c", [request("any")]), claim("d", [request("large", memory(40))])],
      },
      "any=p/small; large=p/big",
    ],
    [
      "allocates every device in mode All",
      { slices: [slice("p", ["a", "b"])], claims: [claim("c", [request("r", { allocationMode: "All" })])] },
      "r=p/a r=p/b",
    ],
    [
      "fails in mode All without devices",
      { slices: [], claims: [claim("c", [request("r", { allocationMode: "All" })])] },
      NONE,
    ],
    [
      "fails in mode All if a device is in use",
      {
        slices: [slice("p", ["a", "b"])],
        claims: [claim("c", [request("r", { allocationMode: "All" })])],
        held: [allocationOf("p", "b")],
      },
      NONE,
    ],
    [
      "picks the first satisfiable subrequest",
      {
        slices: [slice("p", [small])],
        claims: [claim("c", [firstAvailable("r", ["large", memory(40)], ["any", {}])])],
      },
      "r/any=p/small",
    ],
    [
      "skips a subrequest that exceeds the claim's device limit",
      {
        slices: [
          slice(
            "p",
            Array.from({ length: 40 }, (_, i) => `d${i}`),
          ),
        ],
        claims: [claim("c", [firstAvailable("r", ["many", { count: 32 }], ["one", {}]), request("s")])],
      },
      "r/one=p/d0 s=p/d1",
    ],
    [
      "picks another subrequest when a later request needs the device",
      {
        slices: [slice("p", [small, big])],
        claims: [claim("c", [firstAvailable("r", ["large", memory(40)], ["any", {}]), request("s", memory(40))])],
      },
      "r/any=p/small s=p/big",
    ],
    [
      "allocates a device in use for adminAccess",
      {
        slices: [slice("p", ["a"])],
        claims: [claim("c", [request("r", { adminAccess: true })])],
        held: [allocationOf("p", "a")],
      },
      "r=p/a",
    ],
    [
      "allocates a device held only with adminAccess",
      {
        slices: [slice("p", ["a"])],
        claims: [claim("c", [request("r")])],
        held: [allocationOf("p", "a", { adminAccess: true })],
      },
      "r=p/a",
    ],
    [
      "skips a tainted device",
      { slices: [slice("p", [device("a", {}, { taints: [taint] }), "b"])], claims: [claim("c", [request("r")])] },
      "r=p/b",
    ],
    [
      "allocates a device whose taint is tolerated",
      {
        slices: [slice("p", [device("a", {}, { taints: [taint] }), "b"])],
        claims: [claim("c", [request("r", { tolerations: [{ key: "broken", operator: "Exists" }] })])],
      },
      "r=p/a",
    ],
  ])("%s", (_, state, expected) => expect(formatAllocation(state)).toBe(expected));

  it.each<[string, Parameters<typeof formatAllocation>[0], string]>([
    [
      "a selector that fails",
      { slices: [slice("p", ["a"])], claims: [claim("c", [request("r", memory(1))])] },
      "claim default/c: selector #0: CEL runtime error: no such key: memory",
    ],
    [
      "a DeviceClass selector that fails",
      { slices: [slice("p", ["a"])], claims: [claim("c", [request("r")])], classes: [gpuClass(memory(1))] },
      "class gpu: selector #0: CEL runtime error: no such key: memory",
    ],
    [
      "more devices than a claim can have",
      { slices: [], claims: [claim("c", [request("r", { count: 30 }), request("s", { count: 3 })])] },
      "claim default/c: number of requested devices 33 exceeds the claim limit of 32",
    ],
    [
      "mode All with an incomplete pool",
      {
        slices: [slice("p", ["a"], { pool: { name: "p", generation: 1, resourceSliceCount: 2 } })],
        claims: [claim("c", [request("r", { allocationMode: "All" })])],
      },
      `claim default/c, request r: asks for all devices, but resource pool ${DRIVER}/p is currently being updated`,
    ],
    [
      "a search that times out",
      {
        slices: [
          slice(
            "p",
            Array.from({ length: 40 }, (_, i) => `d${i}`),
          ),
        ],
        claims: [
          claim("c", [
            request("r", { count: 12 }),
            request("s", { count: 12 }),
            request("t", { selectors: [cel("false")] }),
          ]),
        ],
      },
      "node node-1: timed out trying to allocate devices",
    ],
  ])("returns an error for %s", (_, state, message) => expect(formatAllocation(state)).toBe(`error: ${message}`));
});

describe("device allocator constraints", () => {
  const pair = [request("r", { count: 2 })];
  const numa = (name: string, node: number) => device(name, { numa: node });
  const match = { constraints: [{ matchAttribute: `${DRIVER}/numa` }] };
  it.each<[string, Parameters<typeof formatAllocation>[0], string]>([
    [
      "picks devices that satisfy matchAttribute",
      { slices: [slice("p", [numa("a", 0), numa("b", 1), numa("c", 1)])], claims: [claim("c", pair, match)] },
      "r=p/b r=p/c",
    ],
    [
      "fails if no devices satisfy matchAttribute",
      { slices: [slice("p", [numa("a", 0), numa("b", 1)])], claims: [claim("c", pair, match)] },
      NONE,
    ],
    [
      "fails if devices lack the attribute",
      { slices: [slice("p", ["a", "b"])], claims: [claim("c", pair, match)] },
      NONE,
    ],
    [
      "applies a constraint only to the requests it names",
      {
        slices: [slice("p", [numa("a", 0), numa("b", 1)])],
        claims: [
          claim("c", [request("r"), request("s")], { constraints: [{ ...match.constraints[0], requests: ["r"] }] }),
        ],
      },
      "r=p/a s=p/b",
    ],
    [
      "picks devices that satisfy distinctAttribute",
      {
        slices: [slice("p", [numa("a", 0), numa("b", 0), numa("c", 1)])],
        claims: [claim("c", pair, { constraints: [{ distinctAttribute: `${DRIVER}/numa` }] })],
      },
      "r=p/a r=p/c",
    ],
  ])("%s", (_, state, expected) => expect(formatAllocation(state)).toBe(expected));
});

describe("allocation of partitionable and shared devices", () => {
  const counters = slice("counters", [], {
    sharedCounters: [{ name: "gpu", counters: { memory: { value: "40Gi" } } }],
    pool: { name: "p", generation: 1, resourceSliceCount: 2 },
  });
  const part = (name: string, value: string) =>
    device(name, {}, { consumesCounters: [{ counterSet: "gpu", counters: { memory: { value } } }] });
  const parts = slice("parts", [part("whole", "40Gi"), part("half-0", "20Gi"), part("half-1", "20Gi")], {
    pool: { name: "p", generation: 1, resourceSliceCount: 2 },
  });
  it("stays within the pool's shared counters", () => {
    const two = [claim("c", [request("r", { count: 2 })])];
    expect(formatAllocation({ slices: [counters, parts], claims: two })).toBe("r=p/half-0 r=p/half-1");
    expect(
      formatAllocation({
        slices: [counters, parts],
        claims: [claim("c", [request("r")])],
        held: [allocationOf("p", "half-1")],
      }),
    ).toBe("r=p/half-0");
    expect(
      formatAllocation({
        slices: [counters, parts],
        claims: [claim("c", [request("r")])],
        held: [allocationOf("p", "whole")],
      }),
    ).toBe(NONE);
  });

  const shared = slice("p", [
    device(
      "nic",
      {},
      {
        allowMultipleAllocations: true,
        capacity: {
          bandwidth: { value: "10Gi", requestPolicy: { default: "1Gi", validRange: { min: "1Gi", step: "1Gi" } } },
        },
      },
    ),
  ]);
  const wants = (bandwidth?: string) => [
    claim("c", [request("r", bandwidth ? { capacity: { requests: { bandwidth } } } : {})]),
  ];
  it.each([
    ["the default capacity without a request", undefined, "1Gi"],
    ["the requested capacity rounded up to the next step", "2500Mi", "3Gi"],
  ])("consumes %s", (_, wanted, got) => {
    const found = allocate({
      slices: [shared],
      claims: wants(wanted),
      held: [allocationOf("p", "nic", { shareID: "x", consumedCapacity: { bandwidth: "7Gi" } })],
    });
    expect(found).toMatchObject([
      { devices: { results: [{ device: "nic", shareID: "share", consumedCapacity: { bandwidth: got } }] } },
    ]);
  });
  it("fails if the requested capacity is exhausted or undefined", () => {
    const held = [allocationOf("p", "nic", { shareID: "x", consumedCapacity: { bandwidth: "7Gi" } })];
    expect(formatAllocation({ slices: [shared], claims: wants("4Gi"), held })).toBe(NONE);
    expect(formatAllocation({ slices: [slice("p", ["a"])], claims: wants("1Gi") })).toBe(NONE);
  });
});
