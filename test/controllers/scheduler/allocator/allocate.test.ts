import { describe, expect, it } from "vitest";
import { allocate, cel, claim, DRIVER, device, either, gpuClass, holds, request, slice, tell } from "./support.js";

const NONE = "cannot allocate all claims";
const big = device("big", { memory: 80, model: "A100" });
const small = device("small", { memory: 16, model: "T4" });
const memory = (least: number) => ({ selectors: [cel(`device.attributes["${DRIVER}"].memory >= ${least}`)] });
const taint = { key: "broken", effect: "NoSchedule" };

describe("devices for claims", () => {
  it.each<[string, Parameters<typeof tell>[0], string]>([
    ["one of one", { slices: [slice("p", ["a"])], claims: [claim("c", [request("r")])] }, "r=p/a"],
    ["none without slices", { slices: [], claims: [claim("c", [request("r")])] }, NONE],
    [
      "none of another node",
      { slices: [slice("p", ["a"], { nodeName: "node-2" })], claims: [claim("c", [request("r")])] },
      NONE,
    ],
    [
      "no device that another claim has",
      { slices: [slice("p", ["a", "b"])], claims: [claim("c", [request("r")])], held: [holds("p", "a")] },
      "r=p/b",
    ],
    [
      "several for one request",
      { slices: [slice("p", ["a", "b", "c"])], claims: [claim("c", [request("r", { count: 2 })])] },
      "r=p/a r=p/b",
    ],
    [
      "none when one is missing",
      { slices: [slice("p", ["a"])], claims: [claim("c", [request("r", { count: 2 })])] },
      NONE,
    ],
    [
      "those that match",
      { slices: [slice("p", [small, big])], claims: [claim("c", [request("r", memory(40))])] },
      "r=p/big",
    ],
    [
      "those that match the class, too",
      { slices: [slice("p", [small, big])], claims: [claim("c", [request("r")])], classes: [gpuClass(memory(40))] },
      "r=p/big",
    ],
    [
      "others for an earlier request, when a later one needs its device",
      { slices: [slice("p", [big, small])], claims: [claim("c", [request("any"), request("large", memory(40))])] },
      "any=p/small large=p/big",
    ],
    [
      "the same across claims",
      {
        slices: [slice("p", [big, small])],
        claims: [claim("c", [request("any")]), claim("d", [request("large", memory(40))])],
      },
      "any=p/small; large=p/big",
    ],
    [
      "all",
      { slices: [slice("p", ["a", "b"])], claims: [claim("c", [request("r", { allocationMode: "All" })])] },
      "r=p/a r=p/b",
    ],
    [
      "not all when there are none",
      { slices: [], claims: [claim("c", [request("r", { allocationMode: "All" })])] },
      NONE,
    ],
    [
      "not all when one is in use",
      {
        slices: [slice("p", ["a", "b"])],
        claims: [claim("c", [request("r", { allocationMode: "All" })])],
        held: [holds("p", "b")],
      },
      NONE,
    ],
    [
      "the first alternative that there is",
      { slices: [slice("p", [small])], claims: [claim("c", [either("r", ["large", memory(40)], ["any", {}])])] },
      "r/any=p/small",
    ],
    [
      "another alternative, when the first makes too many devices of a claim",
      {
        slices: [
          slice(
            "p",
            Array.from({ length: 40 }, (_, i) => `d${i}`),
          ),
        ],
        claims: [claim("c", [either("r", ["many", { count: 32 }], ["one", {}]), request("s")])],
      },
      "r/one=p/d0 s=p/d1",
    ],
    [
      "another alternative, when a later request needs the device",
      {
        slices: [slice("p", [small, big])],
        claims: [claim("c", [either("r", ["large", memory(40)], ["any", {}]), request("s", memory(40))])],
      },
      "r/any=p/small s=p/big",
    ],
    [
      "devices in use for admin access",
      {
        slices: [slice("p", ["a"])],
        claims: [claim("c", [request("r", { adminAccess: true })])],
        held: [holds("p", "a")],
      },
      "r=p/a",
    ],
    [
      "devices that only an administrator looks at",
      {
        slices: [slice("p", ["a"])],
        claims: [claim("c", [request("r")])],
        held: [holds("p", "a", { adminAccess: true })],
      },
      "r=p/a",
    ],
    [
      "no tainted device",
      { slices: [slice("p", [device("a", {}, { taints: [taint] }), "b"])], claims: [claim("c", [request("r")])] },
      "r=p/b",
    ],
    [
      "a tainted device for a request that tolerates it",
      {
        slices: [slice("p", [device("a", {}, { taints: [taint] }), "b"])],
        claims: [claim("c", [request("r", { tolerations: [{ key: "broken", operator: "Exists" }] })])],
      },
      "r=p/a",
    ],
  ])("%s", (_, world, told) => expect(tell(world)).toBe(told));

  it.each<[string, Parameters<typeof tell>[0], string]>([
    [
      "a selector that fails",
      { slices: [slice("p", ["a"])], claims: [claim("c", [request("r", memory(1))])] },
      "claim default/c: selector #0: CEL runtime error: no such key: memory",
    ],
    [
      "a selector of the class that fails",
      { slices: [slice("p", ["a"])], claims: [claim("c", [request("r")])], classes: [gpuClass(memory(1))] },
      "class gpu: selector #0: CEL runtime error: no such key: memory",
    ],
    [
      "more devices than a claim can have",
      { slices: [], claims: [claim("c", [request("r", { count: 30 }), request("s", { count: 3 })])] },
      "claim default/c: number of requested devices 33 exceeds the claim limit of 32",
    ],
    [
      "all devices of a pool that is not complete",
      {
        slices: [slice("p", ["a"], { pool: { name: "p", generation: 1, resourceSliceCount: 2 } })],
        claims: [claim("c", [request("r", { allocationMode: "All" })])],
      },
      `claim default/c, request r: asks for all devices, but resource pool ${DRIVER}/p is currently being updated`,
    ],
    [
      "a search without end",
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
  ])("ends with an error for %s", (_, world, message) => expect(tell(world)).toBe(`error: ${message}`));
});

describe("constraints", () => {
  const pair = [request("r", { count: 2 })];
  const numa = (name: string, node: number) => device(name, { numa: node });
  const match = { constraints: [{ matchAttribute: `${DRIVER}/numa` }] };
  it.each<[string, Parameters<typeof tell>[0], string]>([
    [
      "match",
      { slices: [slice("p", [numa("a", 0), numa("b", 1), numa("c", 1)])], claims: [claim("c", pair, match)] },
      "r=p/b r=p/c",
    ],
    ["do not match", { slices: [slice("p", [numa("a", 0), numa("b", 1)])], claims: [claim("c", pair, match)] }, NONE],
    ["need the attribute", { slices: [slice("p", ["a", "b"])], claims: [claim("c", pair, match)] }, NONE],
    [
      "are about the named requests only",
      {
        slices: [slice("p", [numa("a", 0), numa("b", 1)])],
        claims: [
          claim("c", [request("r"), request("s")], { constraints: [{ ...match.constraints[0], requests: ["r"] }] }),
        ],
      },
      "r=p/a s=p/b",
    ],
    [
      "want different values",
      {
        slices: [slice("p", [numa("a", 0), numa("b", 0), numa("c", 1)])],
        claims: [claim("c", pair, { constraints: [{ distinctAttribute: `${DRIVER}/numa` }] })],
      },
      "r=p/a r=p/c",
    ],
  ])("%s", (_, world, told) => expect(tell(world)).toBe(told));
});

describe("parts of devices", () => {
  const counters = slice("counters", [], {
    sharedCounters: [{ name: "gpu", counters: { memory: { value: "40Gi" } } }],
    pool: { name: "p", generation: 1, resourceSliceCount: 2 },
  });
  const part = (name: string, value: string) =>
    device(name, {}, { consumesCounters: [{ counterSet: "gpu", counters: { memory: { value } } }] });
  const parts = slice("parts", [part("whole", "40Gi"), part("half-0", "20Gi"), part("half-1", "20Gi")], {
    pool: { name: "p", generation: 1, resourceSliceCount: 2 },
  });
  it("share the counters of their pool", () => {
    const two = [claim("c", [request("r", { count: 2 })])];
    expect(tell({ slices: [counters, parts], claims: two })).toBe("r=p/half-0 r=p/half-1");
    expect(
      tell({ slices: [counters, parts], claims: [claim("c", [request("r")])], held: [holds("p", "half-1")] }),
    ).toBe("r=p/half-0");
    expect(tell({ slices: [counters, parts], claims: [claim("c", [request("r")])], held: [holds("p", "whole")] })).toBe(
      NONE,
    );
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
    ["the default", undefined, "1Gi"],
    ["the next step", "2500Mi", "3Gi"],
  ])("have capacity for several claims: %s", (_, wanted, got) => {
    const found = allocate({
      slices: [shared],
      claims: wants(wanted),
      held: [holds("p", "nic", { shareID: "x", consumedCapacity: { bandwidth: "7Gi" } })],
    });
    expect(found).toMatchObject([
      { devices: { results: [{ device: "nic", shareID: "share", consumedCapacity: { bandwidth: got } }] } },
    ]);
  });
  it("are refused when too little is left, or the capacity does not exist", () => {
    const held = [holds("p", "nic", { shareID: "x", consumedCapacity: { bandwidth: "7Gi" } })];
    expect(tell({ slices: [shared], claims: wants("4Gi"), held })).toBe(NONE);
    expect(tell({ slices: [slice("p", ["a"])], claims: wants("1Gi") })).toBe(NONE);
  });
});
