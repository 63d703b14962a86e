import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { type Cluster, startCluster } from "../../../cluster/index.js";
import { deployment, manifest, problems, service } from "../../diagnosis/support.js";

let cluster: Cluster;
beforeEach(async () => {
  cluster = await startCluster({ nodes: 1, dnsPort: 0, publishIngress: { port: 0 } });
  const spec = { defaultBackend: { service: { name: "shop", port: { number: 80 } } } };
  await cluster.apply([
    deployment({ image: "nginx" }),
    service(),
    manifest("networking.k8s.io/v1", "Ingress", "shop", { spec }),
  ]);
  await cluster.wait("deployment/shop", "ready");
  await cluster.settle();
});
afterEach(() => cluster.stop());

async function statusAllowing(peer: object): Promise<number> {
  const spec = { podSelector: {}, ingress: [{ from: [peer] }] };
  await cluster.apply(manifest("networking.k8s.io/v1", "NetworkPolicy", "only", { spec }));
  await cluster.settle();
  const response = await fetch(`http://127.0.0.1:${cluster.ingress?.port}/`);
  await response.text();
  return response.status;
}

const namespace = (name: string) => ({ namespaceSelector: { matchLabels: { "kubernetes.io/metadata.name": name } } });
const component = (name: string) => ({
  podSelector: { matchLabels: { "app.kubernetes.io/name": "ingress-nginx", "app.kubernetes.io/component": name } },
});

describe("the Ingress controller under NetworkPolicies", () => {
  it.each([
    [200, { namespaceSelector: {} }],
    [200, namespace("ingress-nginx")],
    [200, { ...namespace("ingress-nginx"), ...component("controller") }],
    [200, { ipBlock: { cidr: "172.18.0.1/32" } }],
    [504, { ...namespace("ingress-nginx"), ...component("default-backend") }],
    [504, component("controller")],
    [504, namespace("monitoring")],
  ])("responds with %i if a policy allows %j", async (status, peer) => {
    expect(await statusAllowing(peer)).toBe(status);
  });

  it("has the labels of its namespace, if that exists", async () => {
    const peer = { namespaceSelector: { matchLabels: { role: "edge" } } };
    expect(await statusAllowing(peer)).toBe(504);
    const metadata = { name: "ingress-nginx", labels: { role: "edge" } };
    await cluster.apply({ apiVersion: "v1", kind: "Namespace", metadata });
    expect(await statusAllowing(peer)).toBe(200);
  });

  it("does not lend its identity to cluster.fetch", async () => {
    expect(await statusAllowing({ namespaceSelector: {} })).toBe(200);
    await expect(cluster.fetch("http://shop/")).rejects.toThrow();
  });

  it("has its failures in why from the first, and in check from the third, until a request succeeds", async () => {
    const explain = () => cluster.why("ingress/shop");
    await statusAllowing(namespace("ingress-nginx"));
    await statusAllowing(namespace("kube-public"));
    expect((await explain()).text).toContain("networkpolicy only allows only");
    expect((await explain()).refusals).toEqual([
      expect.stringMatching(/^once, .*with 504: the connection to service shop/),
    ]);
    await statusAllowing(namespace("kube-public"));
    expect((await explain()).findings).toBeUndefined();
    await statusAllowing(namespace("kube-public"));
    expect(await problems(cluster, "within=0")).toMatchObject([{ code: "Refused", object: { kind: "Ingress" } }]);
    await statusAllowing(namespace("ingress-nginx"));
    expect((await explain()).text).toMatch(/^ingress shop is ready\n {2}this machine reaches it at \S+$/);
  });

  it("has a rejected upload in why", async () => {
    const response = await fetch(`http://127.0.0.1:${cluster.ingress?.port}/`, {
      method: "POST",
      body: Buffer.alloc(2 ** 20 + 1),
    });
    await response.text();
    expect((await cluster.why("ingress/shop")).text).toContain("with 413: its body is larger");
  });

  it("is named by why", async () => {
    await statusAllowing(namespace("monitoring"));
    const [{ metadata }] = await cluster.list("pods");
    expect(JSON.stringify(await cluster.why(`pod/${metadata.name}`))).toMatch(
      /cannot be reached by ingress-nginx-controller.*in namespace ingress-nginx on 80/,
    );
  });
});
