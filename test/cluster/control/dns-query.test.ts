import { Resolver } from "node:dns/promises";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { formatDnsQuery } from "../../../cli/commands/dns/query.js";
import type { runDnsQuery } from "../../../cluster/control/dns-query.js";
import { type Cluster, startCluster } from "../../../cluster/index.js";
import { defaultCorefile } from "../../../dns/corefile/default.js";

let cluster: Cluster;
beforeAll(async () => {
  cluster = await startCluster({ nodes: 1, environment: "kind", dnsPort: 0 });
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
      "nope NXDOMAIN",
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
    ["orders.shop.", "NXDOMAIN"],
  ])("reports the external name %s, which nothing forwards, as %s", async (name, rcode) => {
    expect(await queryDns({ name })).toMatchObject({ name: "orders.shop", rcode });
  });

  it("does not query cluster DNS for a pod with dnsPolicy Default", async () => {
    const found = await queryDns({ name: "nginx", from: "default/outside" });
    expect(found).toMatchObject({ from: { cluster: false, search: [], ndots: 1 }, tried: [], answers: [] });
    expect(found.rule).toMatch(/asks its node's resolver/);
  });

  it("queries cluster DNS for a pod whose dnsConfig names it", async () => {
    const containers = [{ name: "c", image: "nginx" }];
    const spec = { dnsPolicy: "None", dnsConfig: { nameservers: ["10.96.0.10"] }, containers };
    await cluster.apply({ apiVersion: "v1", kind: "Pod", metadata: { name: "explicit" }, spec });
    expect(await queryDns({ name: "nginx", from: "default/explicit" })).toMatchObject({ from: { cluster: true } });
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

describe("DNS: mockube dns query with faults", () => {
  const NAME = "kubernetes.default.svc.cluster.local";
  const outcomes = async (name: string) => (await queryDns({ name })).tried.map(({ rcode }) => rcode).join(" ");

  it.each([
    ["SERVFAIL", "SERVFAIL", "SERVFAIL NXDOMAIN NXDOMAIN NXDOMAIN"],
    ["NXDOMAIN", "NXDOMAIN", "NXDOMAIN NXDOMAIN NXDOMAIN NXDOMAIN"],
    ["REFUSED", "REFUSED", "REFUSED NXDOMAIN"],
    ["silent", "TIMEOUT", "TIMEOUT NXDOMAIN"],
  ] as const)("shows the fault %s, and leaves its only hit to a client", async (dns, rcode, tried) => {
    await using fault = cluster.fault({ dns, name: NAME, times: 1 });
    const rule = `injected fault (${fault.id}): dns=${dns}`;
    expect(await queryDns({ name: "Kubernetes" })).toMatchObject({ rcode, answers: [], rule });
    expect(await outcomes("kubernetes")).toBe(tried);
    expect(fault.hits).toBe(0);
    await expect(cluster.fetch("http://kubernetes/")).rejects.toThrow();
    expect(fault.hits).toBe(1);
    expect(await outcomes("kubernetes")).toBe("NOERROR");
  });

  it("counts skips and hits within one search, and warns that musl gives up", async () => {
    await using fault = cluster.fault({ dns: "SERVFAIL", skip: 1, times: 1 });
    for (let i = 0; i < 2; i++) expect(await outcomes(NAME)).toBe("NXDOMAIN SERVFAIL NXDOMAIN NOERROR");
    const output = formatDnsQuery(await queryDns({ name: NAME })).join("\n");
    expect(output).toContain(`(${fault.id}): dns=SERVFAIL hits ${NAME}.svc.cluster.local`);
    expect(output).toContain(`with musl, as in Alpine images, the lookup fails at ${NAME}.svc.cluster.local`);
  });

  it("warns of a fault that hits by chance", async () => {
    await using fault = cluster.fault({ dns: "REFUSED", name: NAME, chance: 0.99 });
    expect(await queryDns({ name: "kubernetes" })).toMatchObject({
      rcode: "NOERROR",
      warnings: [`injected fault (${fault.id}): dns=REFUSED matches ${NAME}, and may hit another query`],
    });
  });

  it("gets no response for a pod behind a partition, but for other pods", async () => {
    await queryDns({ name: "web-0.nginx" }, 1);
    await using _partition = await cluster.fault({ partition: "pod/web-0" });
    expect(await queryDns({ name: "kubernetes", from: "default/web-0" })).toMatchObject({
      rcode: "TIMEOUT",
      answers: [],
      rule: expect.stringContaining("partition"),
    });
    expect(await outcomes("kubernetes")).toBe("NOERROR");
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

  it("reads the cache, but stores nothing in it", async () => {
    const setCorefile = (Corefile: string) =>
      cluster.patch("configmap/coredns", { data: { Corefile } }, { namespace: "kube-system" });
    const pluginOf = async (name: string) => (await queryDns({ name })).plugin;
    onTestFinished(async () => void (await setCorefile(defaultCorefile("cluster.local"))));

    await setCorefile(".:53 {\n cache 3600\n hosts {\n 127.0.0.1 db.test\n }\n}");
    await expect.poll(() => pluginOf("db.test.")).toBe("hosts");
    expect(await pluginOf("db.test.")).toBe("hosts");
    const resolver = new Resolver();
    resolver.setServers([`127.0.0.1:${cluster.dnsPort}`]);
    await resolver.resolve4("db.test");
    expect(await pluginOf("db.test.")).toBe("cache");
  });
});
