import { AppsV1Api, KubeConfig, NetworkingV1Api } from "@kubernetes/client-node";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { type Cluster, startCluster } from "../../../cluster/index.js";

let cluster: Cluster;
const config = new KubeConfig();
beforeAll(async () => {
  cluster = await startCluster({ nodes: 1 });
  config.loadFromString(cluster.kubeconfig);
});
afterAll(() => cluster.stop());

describe("the objects of @kubernetes/client-node", () => {
  it("are manifests and patches, although they rename fields", async () => {
    const spec = { podSelector: {}, ingress: [{ from: [{ podSelector: {} }] }] };
    await cluster.apply({ apiVersion: "networking.k8s.io/v1", kind: "NetworkPolicy", metadata: { name: "a" }, spec });
    const { items } = await config.makeApiClient(NetworkingV1Api).listNetworkPolicyForAllNamespaces();
    expect(await cluster.patch(items[0], { spec: items[0].spec })).toMatchObject({ spec });
    await cluster.delete(items[0]);
    expect(await cluster.apply(items)).toMatchObject([{ kind: "NetworkPolicy", spec }]);
  });

  it("are names, although the items of a list have no kind", async () => {
    await cluster.apply("examples/statefulset/web.yaml");
    const { items } = await config.makeApiClient(AppsV1Api).listStatefulSetForAllNamespaces();
    expect(await cluster.wait(items[0], "created")).toMatchObject({ apiVersion: "apps/v1", kind: "StatefulSet" });
    expect(items[0].kind).toBeUndefined();
  });

  it("do not affect plain data with the same keys", async () => {
    const data = { _from: "a", constructor: "b" };
    const [stored] = await cluster.apply({ apiVersion: "v1", kind: "ConfigMap", metadata: { name: "a" }, data });
    expect(JSON.stringify(stored.data)).toBe(JSON.stringify(data));
  });
});
