import { describe, expect, it } from "vitest";
import { planEndpoints, subsetsFor, truncate } from "../../../controllers/endpoints/plan.js";
import { repackSubsets } from "../../../controllers/runtime/endpoints/repack.js";
import type { Fixture } from "../../support/fixture.js";

const service = (spec: object = {}, labels?: Record<string, string>): Fixture => ({
  metadata: { name: "s", namespace: "d", uid: "svc", ...(labels ? { labels } : {}) },
  spec: { selector: { app: "x" }, clusterIP: "10.96.0.9", ports: [{ port: 80, protocol: "TCP" }], ...spec },
});
const pod = (name: string, ip: string, ready = true, meta: object = {}): Fixture => ({
  metadata: { name, namespace: "d", uid: `uid-${name}`, ...meta },
  spec: { nodeName: "node-0", containers: [] },
  status: {
    phase: "Running",
    podIP: ip,
    podIPs: [{ ip }],
    conditions: [{ type: "Ready", status: ready ? "True" : "False" }],
  },
});
const address = (name: string, ip: string) => ({
  ip,
  nodeName: "node-0",
  targetRef: { kind: "Pod", namespace: "d", name, uid: `uid-${name}` },
});

describe("Endpoints subsets", () => {
  it("groups ready and unready pods with the same ports in one subset, sorted by IP", () => {
    const pods = [
      pod("b", "10.0.0.9"),
      pod("a", "10.0.0.2"),
      pod("c", "10.0.0.3", false),
      pod("d", "10.0.0.4", true, { deletionTimestamp: "x" }),
    ];
    expect(subsetsFor(service(), pods)).toEqual([
      {
        addresses: [address("a", "10.0.0.2"), address("b", "10.0.0.9")],
        notReadyAddresses: [address("c", "10.0.0.3")],
        ports: [{ port: 80, protocol: "TCP" }],
      },
    ]);
    expect(subsetsFor(service({ publishNotReadyAddresses: true }), pods)[0].addresses?.length).toBe(4);
  });
  it("creates a subset without ports only for a headless Service", () => {
    expect(subsetsFor(service({ ports: [], clusterIP: "None" }), [pod("a", "10.0.0.2")])).toEqual([
      { addresses: [address("a", "10.0.0.2")] },
    ]);
    expect(subsetsFor(service({ ports: [] }), [pod("a", "10.0.0.2")])).toEqual([]);
  });
  it("merges subsets with equal addresses, and treats an address listed both ways as not ready", () => {
    const a = { ip: "1.1.1.1" };
    const packed = repackSubsets([
      { addresses: [a], ports: [{ name: "x", port: 1 }] },
      { addresses: [a], ports: [{ name: "y", port: 2 }] },
      { notReadyAddresses: [a], ports: [{ name: "x", port: 1 }] },
    ]);
    expect(packed).toHaveLength(2);
    expect(packed.find((s) => s.ports?.[0].name === "x")).toEqual({
      notReadyAddresses: [a],
      ports: [{ name: "x", port: 1 }],
    });
    expect(
      repackSubsets([
        { addresses: [a], ports: [{ port: 1 }] },
        { addresses: [a], ports: [{ port: 2 }] },
      ]),
    ).toHaveLength(1);
  });
  it("truncates to the capacity, keeping ready addresses first", () => {
    const list = (n: number, from: number) => Array.from({ length: n }, (_, i) => ({ ip: `10.${from}.0.${i}` }));
    const shared = truncate(
      [5, 3, 1].map((size) => ({ addresses: list(size, size) })),
      6,
    );
    expect(shared.map(({ addresses }) => addresses?.length)).toEqual([4, 2, undefined]);
    const cut = truncate([{ addresses: list(3, 0), notReadyAddresses: list(2, 1) }], 4);
    expect([cut[0].addresses?.length, cut[0].notReadyAddresses?.length]).toEqual([3, 1]);
    expect(truncate([{ addresses: list(3, 0), notReadyAddresses: list(2, 1) }], 2)).toEqual([
      { addresses: list(2, 0) },
    ]);
  });
});

describe("planEndpoints", () => {
  it("creates Endpoints with the Service's labels, and updates them only on a change", () => {
    const s = service({ clusterIP: "None" }, { team: "a" });
    const first = planEndpoints(s, [pod("a", "10.0.0.2")], undefined, "2025-01-01T00:00:00Z") as Fixture;
    expect(first.metadata).toEqual({
      name: "s",
      namespace: "d",
      labels: {
        team: "a",
        "service.kubernetes.io/headless": "",
        "endpoints.kubernetes.io/managed-by": "endpoint-controller",
      },
      annotations: { "endpoints.kubernetes.io/last-change-trigger-time": "2025-01-01T00:00:00Z" },
    });
    expect(planEndpoints(s, [pod("a", "10.0.0.2")], first, undefined)).toBeUndefined();
    const none = planEndpoints(s, [], first, undefined) as Fixture;
    expect(none.subsets).toBeUndefined();
    expect(none.metadata.annotations).toBeUndefined();
  });
  it("takes over manually created Endpoints", () => {
    const object: Fixture = {
      metadata: { name: "s", namespace: "d", resourceVersion: "7", labels: { other: "1" } },
      subsets: [],
    };
    expect(planEndpoints(service(), [], object, undefined)?.metadata).toEqual({
      name: "s",
      namespace: "d",
      resourceVersion: "7",
      labels: { "endpoints.kubernetes.io/managed-by": "endpoint-controller" },
    });
  });
});
