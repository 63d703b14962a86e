import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { formatDnsQuery } from "../../../cli/dns/query.js";
import type { runDnsQuery } from "../../../cluster/control/dns-query.js";
import { type Cluster, startCluster } from "../../../cluster/index.js";
import { defaultCorefile } from "../../../dns/corefile/default.js";

let cluster: Cluster;
beforeAll(async () => {
  cluster = await startCluster({ nodes: 1, environment: "kind" });
  const create = (resource: string, object: object) =>
    cluster.client.resource({ group: "", version: "v1", resource }).create("default", object as never);
  await create("services", {
    apiVersion: "v1",
    kind: "Service",
    metadata: { name: "nginx", namespace: "default" },
    spec: { clusterIP: "None", selector: { app: "nginx" }, ports: [{ name: "web", port: 80 }] },
  });
  const pod = (name: string, more: object) => ({
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name, namespace: "default", labels: { app: "nginx" } },
    spec: { subdomain: "nginx", hostname: name, containers: [{ name: "c", image: "nginx" }], ...more },
  });
  await create("pods", pod("web-0", {}));
  await create("pods", pod("outside", { dnsPolicy: "Default" }));
});
afterAll(() => cluster.stop());

/** Repeats the query until it fails or has at least `records` answers. */
async function queryDns(query: Readonly<Record<string, string>>, records = 0) {
  const url = `${cluster.url}/mockube/dns/query?${new URLSearchParams(query)}`;
  const { get } = await import("node:https");
  for (;;) {
    const { code, body } = await new Promise<{ code: number; body: never }>((resolve, reject) => {
      get(url, { ca: cluster.ca, headers: { authorization: `Bearer ${cluster.token}` } }, (response) => {
        let text = "";
        response.on("data", (chunk: Buffer) => {
          text += chunk;
        });
        response.on("end", () => resolve({ code: response.statusCode ?? 0, body: JSON.parse(text) as never }));
      }).on("error", reject);
    });
    const found = body as Awaited<ReturnType<typeof runDnsQuery>> & { readonly message?: string };
    if (code !== 200 || found.answers.length >= records) return { code, ...found };
  }
}

describe("DNS: mockube dns query", () => {
  it("resolves a name as a pod would and lists the objects behind the answer", async () => {
    const found = await queryDns({ name: "web-0.nginx", from: "default/web-0" }, 1);
    expect(found).toMatchObject({
      from: { namespace: "default", pod: "web-0", cluster: true, ndots: 5 },
      tried: [{ name: "web-0.nginx.default.svc.cluster.local", rcode: "NOERROR", records: 1 }],
      type: "A",
      plugin: "kubernetes",
      rule: "one endpoint by its hostname, or by its address with dashes",
    });
    expect(found.answers[0]).toMatch(/^web-0\.nginx\.default\.svc\.cluster\.local\. 5 IN A 10\.244\.0\.\d+$/);
    expect(found.objects[0]).toBe("Service default/nginx (headless)");
    expect(found.objects.slice(1)).toEqual([
      expect.stringMatching(/^EndpointSlice default\/nginx-\w+: 10\.244\.0\.\d+ web-0 ready, Pod web-0$/),
    ]);
    const all = await queryDns({ name: "nginx", from: "default/web-0" }, 2);
    expect(all.objects).toHaveLength(3);
    expect(formatDnsQuery(found).join("\n")).toMatch(
      /^from {5}pod default\/web-0, ndots:5\nsearch {3}default\.svc.*\ntried {4}web-0\.nginx\.default\.svc\.cluster\.local\. 1 record\nanswer /,
    );
  });

  it("tries the whole search list for an unknown name and explains the first candidate", async () => {
    const found = await queryDns({ name: "nope" });
    expect(found.tried.map(({ name, rcode }) => `${name} ${rcode}`)).toEqual([
      "nope.default.svc.cluster.local NXDOMAIN",
      "nope.svc.cluster.local NXDOMAIN",
      "nope.cluster.local NXDOMAIN",
      "nope REFUSED",
    ]);
    expect(found).toMatchObject({
      name: "nope.default.svc.cluster.local",
      answers: [],
      rule: "there is no service default/nope",
    });
    expect(formatDnsQuery(found).join("\n")).toContain(
      "tried    nope.default.svc.cluster.local. NXDOMAIN\n         nope.svc",
    );
  });

  it.each([
    ["orders.default.svc.cluster.local", "there is no service default/orders"],
    ["Orders.Default.SVC.Cluster.Local", "there is no service default/orders"],
    ["orders.default.svc", "there is no service default/orders"],
    ["orders.shop.svc", "there is no namespace shop"],
    ["orders.kube-system", "there is no service kube-system/orders"],
    ["db-0.orders.kube-system", "there is no service kube-system/orders"],
    ["_web._tcp.orders", "there is no service default/orders"],
    ["kube-system", "there is no service default/kube-system"],
    ["web-7.nginx", "is named web-7"],
    ["web-7.nginx.default", "is named web-7"],
    ["orders.shop", "there is no service default/shop and no namespace shop; as an external name, "],
    ["www.example.test", "there is no namespace test; as an external name, "],
    ["nginx.default.svc.corp.test", "the cluster domain is cluster.local, not corp.test; "],
    ["nginx.default.svc.corp.test.", "the cluster domain is cluster.local, not corp.test; "],
  ])("explains the name that %s stands for", async (name, reason) => {
    expect((await queryDns({ name })).rule).toContain(reason);
  });

  it.each([
    ["orders.shop", "NXDOMAIN"],
    ["orders.shop.", "REFUSED"],
  ])("reports the external name %s, which nothing forwards, as %s", async (name, rcode) => {
    expect(await queryDns({ name })).toMatchObject({ name: "orders.shop", rcode });
  });

  it("does not query cluster DNS for a pod with dnsPolicy Default", async () => {
    const found = await queryDns({ name: "nginx", from: "default/outside" });
    expect(found).toMatchObject({ from: { cluster: false, search: [], ndots: 1 }, tried: [], answers: [] });
    expect(found.rule).toMatch(/uses its node's resolver/);
  });

  it.each([
    ["an unknown record type", { name: "nginx", type: "NOPE" }, 400, "unknown record type NOPE"],
    ["an invalid name", { name: "a..b" }, 400, "a..b is not a valid DNS name"],
    ["a missing name", { type: "A" }, 400, "parameter name is required"],
    ["a missing client pod", { name: "nginx", from: "default/gone" }, 404, 'pods "gone" not found'],
  ])("rejects %s", async (_name, query, code, message) => {
    expect(await queryDns(query as never)).toMatchObject({ code, message });
  });
});

describe("DNS: mockube dns query with an edited Corefile", () => {
  it("reports a rejected Corefile until it is corrected, and a missing fallthrough", async () => {
    const setCorefile = (Corefile: string) =>
      cluster.patch("configmap/coredns", { data: { Corefile } }, { namespace: "kube-system" });
    const output = async () => formatDnsQuery(await queryDns({ name: "kubernetes" })).join("\n");
    onTestFinished(async () => void (await setCorefile(defaultCorefile("cluster.local"))));

    await setCorefile(".:53 {\n rewrit name a b\n}");
    await expect.poll(output).toMatch(/10\.96\.0\.1.*was rejected.*Corefile:2: .*rewrit/s);
    await setCorefile(".:53 {\n hosts {\n 10.0.0.1 db.test\n }\n kubernetes cluster.local\n}");
    await expect.poll(output).toContain("add fallthrough");
    await expect.poll(output).not.toContain("rejected");
  });
});
