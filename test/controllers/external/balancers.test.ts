import { afterEach, describe, expect, it } from "vitest";
import { createClient } from "../../../client/index.js";
import { createBalancerController } from "../../../controllers/external/index.js";
import {
  allocateAddresses,
  CLEANUP_FINALIZER,
  isBackendNode,
  loadBalancerAction,
  needsLoadBalancerUpdate,
} from "../../../controllers/external/plan.js";
import type { ClusterEnvironment } from "../../../controllers/runtime/environment.js";
import type { Fixture } from "../../support/fixture.js";
import { type ControllerHarness, startControllers } from "../support/harness.js";

const service = (spec: object = {}, metadata: object = {}): Fixture => ({
  metadata: { name: "web", namespace: "default", uid: "0a1b2c3d-4e5f-4061-8273-849506a7b8c9", ...metadata },
  spec: { type: "LoadBalancer", ports: [{ port: 80 }], ...spec },
});
const aws = (name: string, value: string) => ({
  annotations: { [`service.beta.kubernetes.io/aws-load-balancer-${name}`]: value },
});

describe("cloud load balancer planning", () => {
  const free = { region: "local", isTaken: () => false };
  it.each<[string, ClusterEnvironment, Fixture, unknown]>([
    [
      "assigns a Classic ELB hostname on EKS",
      "eks",
      service(),
      [{ hostname: "a0a1b2c3d4e5f40618273849506a7b8c-1169552957.us-east-1.elb.amazonaws.com" }],
    ],
    [
      "assigns an NLB hostname on EKS",
      "eks",
      service({}, aws("type", "nlb")),
      [{ hostname: "a0a1b2c3d4e5f40618273849506a7b8c-9c8b7a6059483728.elb.us-east-1.amazonaws.com" }],
    ],
    [
      "assigns an internal hostname on EKS",
      "eks",
      service({}, aws("internal", "true")),
      [{ hostname: expect.stringMatching(/^internal-a0a1b2c3d4/) }],
    ],
    [
      "rejects UDP on EKS",
      "eks",
      service({ ports: [{ port: 53, protocol: "UDP" }] }),
      "Only TCP LoadBalancer is supported for AWS ELB",
    ],
    [
      "rejects loadBalancerIP on EKS",
      "eks",
      service({ loadBalancerIP: "192.0.2.7" }),
      "LoadBalancerIP cannot be specified for AWS ELB",
    ],
    ["assigns an IP on GKE", "gke", service(), [{ ip: "203.0.113.1" }]],
    ["honours loadBalancerIP on AKS", "aks", service({ loadBalancerIP: "192.0.2.7" }), [{ ip: "192.0.2.7" }]],
  ])("%s", (_title, environment, asked, expected) =>
    expect(allocateAddresses(environment, asked, free)).toEqual(expected),
  );

  it("skips IPs in use, fails when none is left, and puts the region in AWS hostnames", () => {
    expect(allocateAddresses("gke", service(), { ...free, isTaken: (ip) => ip.startsWith("203.") })).toEqual([
      { ip: "198.51.100.1" },
    ]);
    expect(allocateAddresses("gke", service(), { ...free, isTaken: () => true })).toBe("no address is left");
    expect(allocateAddresses("eks", service(), { ...free, region: "eu-central-1" })).toEqual([
      { hostname: expect.stringContaining(".eu-central-1.elb.") },
    ]);
  });

  it.each([
    ["ensures a load balancer for a LoadBalancer Service", service(), "ensure"],
    ["ignores a Service with a loadBalancerClass", service({ loadBalancerClass: "example.com/own" }), undefined],
    ["ignores a ClusterIP Service", service({ type: "ClusterIP" }), undefined],
    [
      "deletes the load balancer when the type changes to ClusterIP",
      service({ type: "ClusterIP" }, { finalizers: [CLEANUP_FINALIZER] }),
      "delete",
    ],
    [
      "deletes the load balancer of a terminating Service",
      service({}, { finalizers: [CLEANUP_FINALIZER], deletionTimestamp: "2026-01-01T00:00:00Z" }),
      "delete",
    ],
    [
      "ignores a terminating Service without the cleanup finalizer",
      service({}, { finalizers: ["other"], deletionTimestamp: "2026-01-01T00:00:00Z" }),
      undefined,
    ],
  ])("%s", (_title, asked, step) => expect(loadBalancerAction(asked)).toBe(step));

  it("resyncs when ports or annotations change, but not labels or status", () => {
    const old = service();
    expect([
      needsLoadBalancerUpdate(service({ ports: [{ port: 81 }] }), old),
      needsLoadBalancerUpdate(service({}, aws("type", "nlb")), old),
      needsLoadBalancerUpdate({ ...service({}, { labels: { a: "b" } }), status: { loadBalancer: {} } }, old),
    ]).toEqual([true, true, false]);
  });

  it("excludes nodes with the exclusion label or the autoscaler's deletion taint", () => {
    const label = (value: string) => ({
      metadata: { labels: { "node.kubernetes.io/exclude-from-external-load-balancers": value } },
    });
    const going = { metadata: {}, spec: { taints: [{ key: "ToBeDeletedByClusterAutoscaler" }] } };
    expect([{ metadata: {} }, label("false"), label(""), label("true"), going].map(isBackendNode as Fixture)).toEqual([
      true,
      true,
      false,
      false,
      false,
    ]);
  });
});

describe("cloud load balancer controller", () => {
  const SERVICES = { group: "", version: "v1", resource: "services" };
  let running: ControllerHarness | undefined;
  afterEach(() => running?.stop());
  const open = async (environment: ClusterEnvironment) => {
    const pipeline = await startControllers(createBalancerController(environment));
    running = pipeline;
    const client = createClient(pipeline.services);
    const eventMessages = async (): Promise<string[]> => {
      await pipeline.settle();
      const { items } = await client
        .resource<Fixture>({ group: "", version: "v1", resource: "events" })
        .list("default");
      return items.map((event) => (event as unknown as { reason: string }).reason);
    };
    return { pipeline, services: client.resource<Fixture>(SERVICES), eventMessages };
  };

  it("assigns an ingress IP, and cleans up when the Service changes type or is deleted", async () => {
    const { pipeline, services, eventMessages } = await open("gke");
    await services.create("default", {
      metadata: { name: "web" },
      spec: { type: "LoadBalancer", ports: [{ port: 80 }] },
    });
    expect((await eventMessages()).sort()).toEqual([
      "EnsuredLoadBalancer",
      "EnsuringLoadBalancer",
      "UnAvailableLoadBalancer",
    ]);
    const service = await services.get("default", "web");
    expect([service.metadata.finalizers, service.status]).toEqual([
      [CLEANUP_FINALIZER],
      { loadBalancer: { ingress: [{ ip: "203.0.113.1", ipMode: "VIP" }] } },
    ]);
    await services.create("default", {
      metadata: { name: "next" },
      spec: { type: "LoadBalancer", ports: [{ port: 80 }] },
    });
    await pipeline.settle();
    expect((await services.get("default", "next")).status?.loadBalancer.ingress[0].ip).toBe("203.0.113.2");
    await services.modify("default", "next", (now) => ({ ...now, spec: { ...now.spec, type: "ClusterIP" } }));
    await pipeline.settle();
    const changed = await services.get("default", "next");
    expect([changed.metadata.finalizers, changed.status]).toEqual([undefined, { loadBalancer: {} }]);
    await services.delete("default", "web");
    expect(await eventMessages()).toEqual(expect.arrayContaining(["DeletingLoadBalancer", "DeletedLoadBalancer"]));
    expect((await services.list("default")).items.map(({ metadata }) => metadata.name)).toEqual(["next"]);
  });

  it("emits SyncLoadBalancerFailed, and retries when the Service changes", async () => {
    const { pipeline, services, eventMessages } = await open("eks");
    const ports = (protocol: string) => [{ port: 53, protocol }];
    await services.create("default", {
      metadata: { name: "dns" },
      spec: { type: "LoadBalancer", ports: ports("UDP") },
    });
    expect(await eventMessages()).toContain("SyncLoadBalancerFailed");
    await services.modify("default", "dns", (now) => ({ ...now, spec: { ...now.spec, ports: ports("TCP") } }));
    await pipeline.settle();
    expect((await services.get("default", "dns")).status?.loadBalancer.ingress).toEqual([
      { hostname: expect.stringContaining(".elb.amazonaws.com") },
    ]);
  });
});
