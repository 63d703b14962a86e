import { describe, expect, it } from "vitest";
import { createNamespaceController } from "../../../controllers/namespace/index.js";
import { estimateTerminationSeconds, planDeletionConditions } from "../../../controllers/namespace/plan.js";
import type { ServedResource } from "../../../controllers/runtime/served-resources.js";
import { createRootCAPublisher, serviceAccountController } from "../../../controllers/serviceaccount/index.js";
import { createKubelet, defaultNodes } from "../../../kubelet/index.js";
import { FakeControlPlane } from "../../kubelet/fake-control-plane.js";
import type { Fixture } from "../../support/fixture.js";

const NS: ServedResource = { group: "", version: "v1", resource: "namespaces", kind: "Namespace", namespaced: false };
const CM: ServedResource = { group: "", version: "v1", resource: "configmaps", kind: "ConfigMap", namespaced: true };
const SA: ServedResource = {
  group: "",
  version: "v1",
  resource: "serviceaccounts",
  kind: "ServiceAccount",
  namespaced: true,
};
const POD: ServedResource = { group: "", version: "v1", resource: "pods", kind: "Pod", namespaced: true };

async function createCluster(): Promise<FakeControlPlane> {
  const cluster = new FakeControlPlane();
  createNamespaceController({ list: () => [NS, CM, SA, POD] }).start(cluster.ctx);
  serviceAccountController.start(cluster.ctx);
  createRootCAPublisher({ caCert: "PEM" }).start(cluster.ctx);
  await cluster.add(NS, {
    apiVersion: "v1",
    kind: "Namespace",
    metadata: { name: "x" },
    spec: { finalizers: ["kubernetes"] },
    status: { phase: "Active" },
  });
  await cluster.settle();
  return cluster;
}
const namespace = (cluster: FakeControlPlane): Fixture | undefined => cluster.store(NS).get("", "x");

describe("default objects in a namespace", () => {
  it("creates and restores the default ServiceAccount and kube-root-ca.crt", async () => {
    const cluster = await createCluster();
    expect(cluster.store(SA).get("x", "default")).toBeDefined();
    expect(cluster.store(CM).get("x", "kube-root-ca.crt")).toMatchObject({
      data: { "ca.crt": "PEM" },
      metadata: { annotations: { "kubernetes.io/description": expect.stringMatching(/^Contains a CA bundle/) } },
    });
    await cluster.ctx.client.resource(SA).delete("x", "default");
    await cluster.ctx.client.resource(CM).modify("x", "kube-root-ca.crt", (o) => ({ ...o, data: { other: "1" } }));
    await cluster.settle();
    expect(cluster.store(SA).get("x", "default")).toBeDefined();
    expect(cluster.store(CM).get("x", "kube-root-ca.crt")?.data).toEqual({ "ca.crt": "PEM" });
    await cluster.ctx.client.resource(CM).delete("x", "kube-root-ca.crt");
    await cluster.settle();
    expect(cluster.store(CM).get("x", "kube-root-ca.crt")).toBeDefined();
  });
});

describe("namespace deletion", () => {
  it("deletes all content and finalizes the namespace without recreating the default objects", async () => {
    const cluster = await createCluster();
    await cluster.add(CM, { metadata: { name: "c", namespace: "x" } });
    await cluster.ctx.client.resource(NS).delete("", "x");
    await cluster.advance(500);
    expect(namespace(cluster)).toBeUndefined();
    expect([...cluster.store(CM).list("x"), ...cluster.store(SA).list("x")]).toEqual([]);
    expect(cluster.writes.find((x) => x.subresource === "finalize")).toMatchObject({
      user: "system:serviceaccount:kube-system:namespace-controller",
    });
  });

  it("waits briefly before deleting the content", async () => {
    const cluster = await createCluster();
    await cluster.ctx.client.resource(NS).delete("", "x");
    await cluster.advance(400);
    expect(cluster.store(SA).get("x", "default")?.metadata.deletionTimestamp).toBeUndefined();
    expect(namespace(cluster)?.status.conditions).toBeUndefined();
  });

  it("reports remaining content and finalizers in conditions, and finishes once they are gone", async () => {
    const cluster = await createCluster();
    await cluster.add(CM, { metadata: { name: "held", namespace: "x", finalizers: ["example.com/hold"] } });
    await cluster.ctx.client.resource(NS).delete("", "x");
    await cluster.advance(500);
    expect(namespace(cluster)?.status.phase).toBe("Terminating");
    expect(
      namespace(cluster)?.status.conditions.map(
        (c: { type: string; status: string; reason: string; message: string }) => [
          c.type,
          c.status,
          c.reason,
          c.message,
        ],
      ),
    ).toEqual([
      ["NamespaceDeletionDiscoveryFailure", "False", "ResourcesDiscovered", "All resources successfully discovered"],
      [
        "NamespaceDeletionGroupVersionParsingFailure",
        "False",
        "ParsedGroupVersions",
        "All legacy kube types successfully parsed",
      ],
      [
        "NamespaceDeletionContentFailure",
        "False",
        "ContentDeleted",
        "All content successfully deleted, may be waiting on finalization",
      ],
      [
        "NamespaceContentRemaining",
        "True",
        "SomeResourcesRemain",
        "Some resources are remaining: configmaps. has 1 resource instances",
      ],
      [
        "NamespaceFinalizersRemaining",
        "True",
        "SomeFinalizersRemain",
        "Some content in the namespace has finalizers remaining: example.com/hold in 1 resource instances",
      ],
    ]);
    await cluster.ctx.client
      .resource(CM)
      .modify("x", "held", (o) => ({ ...o, metadata: { ...o.metadata, finalizers: [] } }));
    await cluster.settle();
    expect(namespace(cluster)).toBeUndefined();
  });

  it("deletes pods before other resources", async () => {
    const cluster = await createCluster();
    await cluster.add(CM, { metadata: { name: "c", namespace: "x" } });
    await cluster.add(POD, {
      metadata: { name: "p", namespace: "x" },
      spec: { nodeName: "node-0", terminationGracePeriodSeconds: 30, containers: [{ name: "c", image: "i" }] },
    });
    await cluster.ctx.client.resource(NS).delete("", "x");
    await cluster.advance(500);
    expect(cluster.store(CM).get("x", "c")).toBeDefined();
    createKubelet({ pace: "instant" }).start(cluster.ctx);
    for (const node of defaultNodes(1)) await cluster.add({ group: "", version: "v1", resource: "nodes" }, node);
    await cluster.settle();
    expect(namespace(cluster)).toBeUndefined();
  });

  it("keeps third-party finalizers on the namespace", async () => {
    const cluster = await createCluster();
    await cluster.ctx.client
      .resource(NS)
      .modify("", "x", (o) => ({ ...o, spec: { finalizers: ["kubernetes", "example.com/f"] } }));
    await cluster.ctx.client.resource(NS).delete("", "x");
    await cluster.advance(500);
    expect(namespace(cluster)?.spec.finalizers).toEqual(["example.com/f"]);
  });
});

describe("namespace deletion planning", () => {
  it("keeps lastTransitionTime while a condition's status is unchanged, and skips no-op updates", () => {
    const held = {
      errors: [],
      remaining: new Map([
        ["secrets.", 2],
        ["configmaps.", 1],
      ]),
      finalizers: new Map(),
    };
    const first = planDeletionConditions([], held, "t1");
    expect(first?.find((c) => c.type === "NamespaceContentRemaining")?.message).toBe(
      "Some resources are remaining: configmaps. has 1 resource instances, secrets. has 2 resource instances",
    );
    expect(planDeletionConditions(first ?? [], held, "t2")).toBeUndefined();
    const next = planDeletionConditions(first ?? [], { ...held, remaining: new Map([["secrets.", 1]]) }, "t3");
    expect(next?.find((c) => c.type === "NamespaceContentRemaining")?.lastTransitionTime).toBe("t1");
    const failed = planDeletionConditions(first ?? [], { ...held, errors: ["b", "a"] }, "t4")?.find(
      (c) => c.type === "NamespaceDeletionContentFailure",
    );
    expect(failed).toMatchObject({
      status: "True",
      reason: "ContentDeletionFailed",
      message: "Failed to delete all resource types, 2 remaining: a, b",
      lastTransitionTime: "t4",
    });
  });
  it("estimates the wait from the longest grace period of running pods", () => {
    const pod = (grace: number, phase = "Running"): Fixture => ({
      metadata: {},
      spec: { terminationGracePeriodSeconds: grace },
      status: { phase },
    });
    expect(estimateTerminationSeconds([pod(30), pod(60, "Succeeded")], 0, 1000)).toBe(30);
    expect(estimateTerminationSeconds([pod(30)], 0, 30_000)).toBe(0);
  });
});
