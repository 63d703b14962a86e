import { type V1ConfigMap, V1ObjectMeta, type V1Pod } from "@kubernetes/client-node";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, expectTypeOf, it } from "vitest";
import { type Cluster, startCluster, WaitError } from "../../../../cluster/index.js";

const PATIENT = { timeoutMs: 60_000 };
const labels = { app: "web" };
const WEB = {
  apiVersion: "apps/v1",
  kind: "StatefulSet",
  metadata: { name: "web" },
  spec: {
    replicas: 2,
    selector: { matchLabels: labels },
    template: { metadata: { labels }, spec: { containers: [{ name: "web", image: "nginx:1.27" }] } },
  },
};
const WIDGETS = `
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: { name: widgets.example.com }
spec:
  group: example.com
  scope: Namespaced
  names: { kind: Widget, plural: widgets }
  versions:
    - name: v1
      served: true
      storage: true
      subresources: { status: {}, scale: { specReplicasPath: .spec.size, statusReplicasPath: .status.size } }
      schema: { openAPIV3Schema: { type: object, x-kubernetes-preserve-unknown-fields: true } }
---
{ apiVersion: example.com/v1, kind: Widget, metadata: { name: one }, spec: { size: 1, color: red } }
`;
const configMap = (name: string, metadata: object = {}) => ({
  apiVersion: "v1",
  kind: "ConfigMap",
  metadata: { name, ...metadata },
});
const names = (objects: readonly { metadata: { name: string } }[]): string[] =>
  objects.map((object) => object.metadata.name);

let origin: Cluster;
let cluster: Cluster;
beforeAll(async () => {
  origin = await startCluster({ nodes: 1, dnsPort: false });
  await origin.apply([WEB, WIDGETS]);
  await origin.wait("sts/web", "ready", PATIENT);
});
beforeEach(async () => {
  cluster = await origin.fork();
});
afterEach(() => cluster.stop());
afterAll(() => origin.stop());

describe("patch", () => {
  it("is strategic for built-in kinds, a merge patch for custom ones, and a JSON Patch for an array", async () => {
    const sidecar = { spec: { template: { spec: { containers: [{ name: "proxy", image: "nginx" }] } } } };
    expect((await cluster.patch("sts/web", sidecar)).spec.template.spec?.containers).toHaveLength(2);
    expect((await cluster.patch("sts/web", sidecar, { type: "merge" })).spec.template.spec?.containers).toHaveLength(1);
    const widget = await cluster.patch("widget/one", { spec: { color: null } });
    expect(widget).toMatchObject({ kind: "Widget", spec: { size: 1 } });
    expect((await cluster.patch(widget, [{ op: "replace", path: "/spec/size", value: 4 }])).spec).toEqual({ size: 4 });
  });
  it("patches a subresource", async () => {
    expect((await cluster.patch("widget/one", { status: { size: 7 } }, { subresource: "status" })).status.size).toBe(7);
  });
  it("refuses unknown fields, missing objects and text", async () => {
    await expect(cluster.patch("sts/web", { spec: { replica: 3 } })).rejects.toThrow('unknown field "spec.replica"');
    await expect(cluster.patch("sts/wbe", {})).rejects.toThrow("not found. Found: web");
    await expect(cluster.patch("sts/web", "{}" as never)).rejects.toThrow("patch takes an object");
  });
});

describe("scale", () => {
  it("uses the scale subresource, and returns the object", async () => {
    expect(await cluster.scale("sts/web", 0)).toMatchObject({ kind: "StatefulSet", spec: { replicas: 0 } });
    expect((await cluster.scale("widget/one", 5)).spec.size).toBe(5);
  });
  it("rejects a kind without a scale subresource and a negative count", async () => {
    await expect(cluster.scale("pod/web-0", 2)).rejects.toThrow("pod/web-0 in namespace default cannot be scaled");
    await expect(cluster.scale("sts/web", -1)).rejects.toThrow("scale takes a number of replicas, not -1");
  });
});

describe("delete", () => {
  it("waits until the object is gone, even if another takes its name", async () => {
    const before = await cluster.get("pod/web-0");
    await cluster.delete(before, PATIENT);
    expect((await cluster.wait("pod/web-0", "ready", PATIENT)).metadata.uid).not.toBe(before.metadata.uid);
  });
  it("names the blocking finalizer on timeout, and returns immediately with wait: false", async () => {
    await cluster.apply(configMap("held", { finalizers: ["example.com/cleanup"] }));
    await cluster.delete("cm/held", { wait: false });
    expect((await cluster.get("cm/held")).metadata.deletionTimestamp).toBeDefined();
    await cluster.settle();
    const error = await cluster.delete("cm/held", { timeoutMs: 1 }).catch((thrown) => thrown);
    expect(error).toBeInstanceOf(WaitError);
    expect(error.message).toMatch(/^configmap\/held in namespace default is not deleted.*example\.com\/cleanup/s);
  });
  it("selects by labels, within one namespace", async () => {
    const elsewhere = configMap("a", { labels, namespace: "kube-public" });
    await cluster.apply([configMap("a", { labels }), configMap("b", { labels }), configMap("c"), elsewhere]);
    await cluster.delete("configmaps", { labels });
    await cluster.delete("configmaps", { labels });
    expect(names(await cluster.list("configmaps"))).toEqual(["c", "kube-root-ca.crt"]);
    expect(await cluster.list("configmaps", { labels, allNamespaces: true })).toHaveLength(1);
  });
  it("can orphan dependents", async () => {
    await cluster.delete("sts/web", { cascade: "orphan", ...PATIENT });
    await cluster.settle();
    expect(names(await cluster.list("pods"))).toEqual(["web-0", "web-1"]);
  });
  it("rejects a missing object without ignoreNotFound, and invalid uses of labels", async () => {
    await expect(cluster.delete("pod/none")).rejects.toMatchObject({ code: 404 });
    await cluster.delete("pod/none", { ignoreNotFound: true });
    await expect(cluster.delete("pods")).rejects.toThrow("must have a single resource and name");
    await expect(cluster.delete("pod/web-0", { labels })).rejects.toThrow("a name cannot be combined with labels");
  });
});

describe("wait with labels", () => {
  it("waits for an exact count when scaling up and down", async () => {
    await cluster.scale("sts/web", 4);
    const pods = await cluster.wait("pods", "ready", { labels, count: 4, ...PATIENT });
    expectTypeOf(pods[0].spec.containers[0].name).toEqualTypeOf<string>();
    expect(names(pods)).toEqual(["web-0", "web-1", "web-2", "web-3"]);
    await cluster.scale("sts/web", 1);
    const running = await cluster.wait("pods", async (pod) => pod.status?.phase === "Running", {
      labels: "app in (web)",
      count: 1,
      ...PATIENT,
    });
    expect(names(running)).toEqual(["web-0"]);
  });
  it("needs one match by default, and forgets an object that loses its labels", async () => {
    await cluster.apply(configMap("old", { labels }));
    const waiting = cluster.wait("cm", (map) => map.data?.done === "yes", { labels, ...PATIENT });
    await cluster.patch("cm/old", { metadata: { labels: null } });
    await cluster.apply({ ...configMap("new", { labels }), data: { done: "yes" } });
    expect(names(await waiting)).toEqual(["new"]);
  });
  it("waits for deletion", async () => {
    await cluster.scale("sts/web", 0);
    await cluster.wait("pods", "deleted", { labels, ...PATIENT });
    expect(await cluster.list("pods")).toEqual([]);
  });
  it("reports a wrong count, an unmet condition and invalid options", async () => {
    await expect(cluster.wait("pods", "ready", { labels, count: 3, timeoutMs: 1 })).rejects.toThrow(
      "expected 3 pods with labels app=web in namespace default, but found 2 after 0.001 s: web-0, web-1",
    );
    await expect(cluster.wait("pods", "complete", { labels, timeoutMs: 1 })).rejects.toThrow(
      "0 of 2 pods with labels app=web in namespace default are complete: pod/web-0 in namespace default is not",
    );
    await expect(cluster.wait("pods", "ready", { labels: "a in" })).rejects.toMatchObject({ code: 400 });
    await expect(cluster.wait("pod/web-0", "ready", { count: 1 } as never)).rejects.toThrow("count needs labels");
  });
});

describe("objects of @kubernetes/client-node", () => {
  const metadata = Object.assign(new V1ObjectMeta(), { name: "ports", creationTimestamp: new Date(0) });
  const map: V1ConfigMap = {
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata,
    data: { 80: "http" },
    immutable: undefined,
  };

  it("are accepted by the cluster's methods", async () => {
    await cluster.apply(map);
    expectTypeOf(await cluster.wait(map, "created")).toEqualTypeOf<V1ConfigMap>();
    await cluster.wait(map, ({ data }) => data?.[80] === "http");
    expect((await cluster.patch(map, { immutable: true })).immutable).toBe(true);
    expect((await cluster.get(map)).data).toEqual({ 80: "http" });
    expect([(await cluster.why(map)).reasons, await cluster.events(map)]).toEqual([[], []]);
    await cluster.delete(map);
    const pod: V1Pod = { apiVersion: "v1", kind: "Pod", metadata: { name: "web-0" } };
    expect((await cluster.exec(pod, ["hostname"])).stdout).toBe("web-0\n");
    expect(await cluster.logs(pod)).toContain("nginx");
  });
  it("are accepted by the client, with their dates", async () => {
    const maps = cluster.client.resource({ group: "", version: "v1", resource: "configmaps" });
    expect((await maps.create("default", map)).data).toEqual({ 80: "http" });
    const pod: V1Pod = {
      metadata: { name: "web-0" },
      status: { conditions: [{ type: "Mine", status: "True", lastTransitionTime: new Date(86_400_000) }] },
    };
    const pods = cluster.client.resource({ group: "", version: "v1", resource: "pods" });
    const { status } = await pods.updateStatus("default", { ...(await cluster.get("pod/web-0")), ...pod });
    expect(status.conditions[0].lastTransitionTime).toBe("1970-01-02T00:00:00Z");
  });
});
