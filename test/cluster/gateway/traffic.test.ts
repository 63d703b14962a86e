import { once } from "node:events";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import WebSocket from "ws";
import { type Cluster, startCluster } from "../../../cluster/index.js";
import {
  CORS,
  EXTENSION,
  gateway,
  grant,
  HTTP,
  https,
  manifest,
  route,
  service,
  tlsSecret,
  to,
} from "../../controllers/gateway/objects.js";
import type { Fixture } from "../../support/fixture.js";
import { issueCertificate } from "../../support/pki.js";
import { freePort } from "../../support/ports.js";

const ADDRESS = "198.51.100.1";
const ECHO = "registry.k8s.io/gateway-api/conformance/echo-basic:v0.1.0";
const LARGE = 600_000;
const keyPair = issueCertificate("CN=shop.example", { purposes: ["server"] });
const ca = keyPair.cert;
const pod = (name: string, container: object) => ({
  ...manifest("Pod", name, { containers: [{ name: "main", ...container }] }, "v1"),
  metadata: { name, labels: { app: name } },
});
const at = (value: string) => ({ matches: [{ path: { value } }] });

let origin: Cluster;
let publishedPort: number;

beforeAll(async () => {
  publishedPort = await freePort();
  origin = await startCluster({
    nodes: 1,
    clock: "manual",
    gatewayApi: true,
    programs: { "example.com/own": { fetch: ({ url }) => new Response(url) } },
    gatewayClasses: ["borrowed"],
    publishGateway: { "front:80": publishedPort },
  });
  await origin.apply([
    ...["blue", "green"].flatMap((name) => [
      pod(name, { image: ECHO, env: [{ name: "POD_NAME", value: name }] }),
      service(name),
    ]),
    pod("web", { image: "nginx" }),
    service("web", 80),
    manifest("Namespace", "team", {}, "v1"),
    tlsSecret("shop", keyPair),
    gateway("front", [HTTP, https("shop", { hostname: "shop.example" })]),
    route("shop", [to("blue"), to("web", at("/large"))]),
  ]);
  for (const name of ["pod/blue", "pod/green", "pod/web", "gatewayclass/mockube", "gateway/front", "httproute/shop"])
    await origin.wait(name, "ready");
});
afterAll(() => origin.stop());

async function forkWith(...objects: object[]): Promise<Cluster> {
  const cluster = await origin.fork();
  onTestFinished(() => cluster.stop());
  await cluster.apply(objects);
  await cluster.time.settle();
  return cluster;
}

async function answer(cluster: Cluster, url = "http://shop.example/"): Promise<string> {
  const response = await cluster.fetch(url, { ca });
  return response.ok ? ((await response.json()) as Fixture).pod : `${response.status} ${await response.text()}`;
}

describe("a Gateway", () => {
  it("answers pods at its address, and refuses other ports", async () => {
    const { stdout } = await origin.exec("pod/web", ["curl", "-s", "-H", "Host: Shop.example:80", `${ADDRESS}/a?b`]);
    const { podIP } = (await origin.get("pod/web")).status ?? {};
    expect(JSON.parse(stdout)).toMatchObject({ pod: "blue", path: "/a?b", headers: { "X-Forwarded-For": [podIP] } });
    await expect(origin.fetch(`http://${ADDRESS}:81`)).rejects.toThrow("ECONNREFUSED");
    await expect(origin.portForward("gateway/front", 81)).rejects.toThrow("has no listener 81");
  });

  it.each(["http", "https"])("relays large bodies over %s", async (scheme) => {
    await origin.exec("pod/web", ["sh", "-c", `head -c ${LARGE} /dev/zero > /usr/share/nginx/html/large`]);
    const download = await origin.fetch(`${scheme}://shop.example/large`, { ca });
    const upload = await origin.fetch(`${scheme}://shop.example/`, { ca, method: "PUT", body: "x".repeat(4 * LARGE) });
    expect(await upload.json()).toMatchObject({ method: "PUT", headers: { "X-Forwarded-Proto": [scheme] } });
    expect((await download.text()).length).toBe(LARGE);
  });

  it.each(["ws", "wss"])("relays WebSockets over %s", async (scheme) => {
    const port = scheme === "ws" ? publishedPort : await origin.portForward("gateway/front", "https");
    const options = { ca, servername: "shop.example", headers: { host: "shop.example" } };
    const socket = new WebSocket(`${scheme}://127.0.0.1:${port}/ws`, options);
    await once(socket, "open");
    for (const message of ["", "hello", "medium".repeat(50), "long".repeat(30_000)]) {
      socket.send(message);
      expect(String((await once(socket, "message"))[0])).toBe(message);
    }
    socket.ping();
    await once(socket, "pong");
    socket.close(1000);
    expect((await once(socket, "close"))[0]).toBe(1000);
  });

  it("selects the certificate and the listener by the server name", async () => {
    await expect(origin.fetch(`https://${ADDRESS}`, { ca })).rejects.toThrow("fetch failed");
    const other = tlsSecret("other", issueCertificate("CN=other.example"));
    const cluster = await forkWith(
      other,
      gateway("front", [https("other", { name: "rest" }), https("shop", { hostname: "shop.example" })]),
    );
    expect((await cluster.fetch("https://shop.example", { ca, headers: { host: "other.example" } })).status).toBe(421);
  });

  it("splits requests by weight, and fails the share of a missing backend", async () => {
    const backendRefs = Object.entries({ blue: 3, green: 1, gone: 1, web: 0 }).map(([name, weight]) => ({
      name,
      weight,
      port: 80,
    }));
    const cluster = await forkWith(route("shop", [{ backendRefs }]));
    const answers = await Promise.all(Array.from({ length: 5 }, () => answer(cluster)));
    expect(answers.sort()).toEqual([
      expect.stringMatching(/^500 .*gone does not exist/),
      "blue",
      "blue",
      "blue",
      "green",
    ]);
  });

  it("redirects, rewrites and modifies headers", async () => {
    const modifier = { set: [{ name: "a", value: "set" }], add: [{ name: "b", value: "added" }], remove: ["c"] };
    const filters = [
      {
        type: "URLRewrite",
        urlRewrite: { hostname: "inner", path: { type: "ReplacePrefixMatch", replacePrefixMatch: "/v2" } },
      },
      { type: "RequestHeaderModifier", requestHeaderModifier: modifier },
      { type: "ResponseHeaderModifier", responseHeaderModifier: modifier },
    ];
    const redirect = { type: "RequestRedirect", requestRedirect: { scheme: "https", hostname: "shop.example" } };
    const cluster = await forkWith(route("old", [{ filters: [redirect] }]), route("shop", [to("blue", { filters })]));
    const headers = { a: "1", b: "2", c: "3", "x-echo-set-header": "A:4,B:5,C:6" };
    const response = await cluster.fetch("http://old.example/cart?x", { ca, headers });
    const seen: Fixture = await response.json();
    expect(seen).toMatchObject({ host: "inner", path: "/v2/cart?x", headers: { A: ["set"], B: ["2", "added"] } });
    expect(seen.headers).not.toHaveProperty("C");
    expect(["a", "b", "c"].map((name) => response.headers.get(name))).toEqual(["set", "5, added", null]);
  });

  it("times out by the cluster's clock", async () => {
    const cluster = await forkWith(route("shop", [to("green", { timeouts: { request: "5s", backendRequest: "0s" } })]));
    const pending = answer(cluster, "http://shop.example/?delay=1h");
    await expect.poll(() => cluster.logs("pod/green")).toContain("delay=1h");
    await cluster.time.advance(5000);
    expect(await pending).toBe("504 the backend did not respond within 5s\n");
  });

  it.each([CORS, EXTENSION])("never bypasses the filter $filters.0.type", async (filters) => {
    const cluster = await forkWith(route("shop", [to("blue"), to("blue", { ...at("/admin"), ...filters })]));
    expect(await answer(cluster, "http://shop.example/admin")).toMatch(/^500 .*mockube/);
    expect(await answer(cluster)).toBe("blue");
  });

  it("ends a request that loops", async () => {
    const { spec: _, ...endpoints } = manifest("Endpoints", "loop", {}, "v1");
    const subsets = [{ addresses: [{ ip: ADDRESS }], ports: [{ port: 80 }] }];
    const cluster = await forkWith(
      service("loop", 80, { selector: undefined }),
      { ...endpoints, subsets },
      route("shop", [to("loop")]),
    );
    expect(await answer(cluster)).toMatch(/^508/);
  });

  it("obeys NetworkPolicies", async () => {
    const policy = (spec: object) =>
      manifest(
        "NetworkPolicy",
        "lock",
        { podSelector: {}, policyTypes: ["Ingress", "Egress"], ...spec },
        "networking.k8s.io/v1",
      );
    const cluster = await forkWith(policy({}));
    expect(await answer(cluster)).toMatch(/^503 .*NetworkPolicy/);
    expect((await cluster.why("httproute/shop")).text).toContain("cannot be reached by mockube-gateway");
    await cluster.apply(
      policy({
        ingress: [
          { from: [{ namespaceSelector: { matchLabels: { "kubernetes.io/metadata.name": "mockube-gateway" } } }] },
        ],
      }),
    );
    expect(await answer(cluster)).toBe("blue");
  });

  it("records its failures in its own cluster, and warns until the backend is repaired", async () => {
    const cluster = await forkWith(service("blue", 3000, { selector: { app: "none" } }));
    for (let i = 0; i < 3; i++) await answer(cluster);
    for (let i = 0; i < 20; i++) await answer(cluster, `http://${ADDRESS}/hidden${i}`);
    const { text } = await cluster.why("httproute/shop");
    expect(text).toMatch(/with 503: .*selects app=none.*\[Refused\]/);
    expect((await cluster.why("gateway/front")).refusals).toEqual([
      "8 times, last 0 s ago: mockube-gateway answered a request with 404: no rule matches it",
    ]);
    expect((await origin.why("httproute/shop")).text).not.toContain("503");
    await cluster.apply(service("blue"));
    expect((await cluster.why("httproute/shop")).findings).toBeUndefined();
  });

  it("has its own address, also in an extra class", async () => {
    const parentRefs = [{ name: "second" }];
    const cluster = await forkWith(
      gateway("second", [HTTP], { gatewayClassName: "borrowed" }),
      route("any", [to("green")], { parentRefs, hostnames: [] }),
    );
    expect(await answer(cluster, "http://198.51.100.2")).toBe("green");
    expect(await answer(cluster, `http://${ADDRESS}`)).toMatch(/^404/);
    await expect(answer(cluster, "http://typo.example")).rejects.toThrow("has no address for typo.example");
    await cluster.apply(route("any", [to("green")], { parentRefs, hostnames: ["shop.example"] }));
    await expect(answer(cluster)).rejects.toThrow("several Gateways serve shop.example");
  });

  it("answers the first request after several Gateways were created", async () => {
    const cluster = await forkWith(route("late", [to("green")], { parentRefs: [{ name: "d" }] }));
    await expect(answer(cluster, "http://late.example")).rejects.toThrow("no working listener on port 80");
    await Promise.all(["a", "b", "c", "d"].map((name) => cluster.apply(gateway(name))));
    expect(await answer(cluster, "http://late.example")).toBe("green");
  });

  it("passes a path with two slashes to an own program", async () => {
    const cluster = await forkWith(
      pod("own", { image: "example.com/own", ports: [{ containerPort: 3000 }] }),
      service("own"),
      route("shop", [to("own")]),
    );
    expect(await (await cluster.fetch("http://shop.example//x")).text()).toBe("http://shop.example//x");
  });

  it("gives way to a Service that takes its address", async () => {
    expect(await answer(await forkWith(service("green", 3000, { externalIPs: [ADDRESS] })))).toBe("blue");
  });
});

describe("the status", () => {
  const selective = gateway("front", [
    { ...HTTP, allowedRoutes: { namespaces: { from: "Selector", selector: { matchLabels: { a: "b" } } } } },
  ]);
  const labelled = { apiVersion: "v1", kind: "Namespace", metadata: { name: "default", labels: { a: "b" } } };

  it.each([
    ["BackendNotFound", "httproute/shop", [route("shop", [to("late")])], service("late")],
    [
      "RefNotPermitted",
      "httproute/shop",
      [service("team/api"), route("shop", [to("team/api")])],
      grant("team", "HTTPRoute", { kind: "Service" }),
    ],
    ["NotAllowedByListeners", "httproute/shop", [selective], labelled],
    [
      "NoMatchingListenerHostname",
      "httproute/shop",
      [gateway("front", [{ ...HTTP, hostname: "a.example" }])],
      gateway("front"),
    ],
    ["InvalidCertificateRef", "gateway/front", [gateway("front", [https("late")])], tlsSecret("late", keyPair)],
  ])("reports %s once, until it is repaired", async (reason, name, objects, repair) => {
    const cluster = await forkWith(...objects);
    const warnings = async () =>
      (await cluster.why(name)).findings?.filter(({ severity }) => severity !== "note") ?? [];
    expect(await warnings()).toMatchObject([
      { severity: "warning", message: expect.stringContaining(`is False (${reason})`) },
    ]);
    await expect(cluster.wait(name, "ready", { timeoutMs: 1 })).rejects.toThrow("is False");
    await cluster.apply(repair);
    await cluster.wait(name, "ready");
    expect(await warnings()).toEqual([]);
  });

  it.each([
    ["port 81", service("web", 81)],
    ["selects app=none", service("blue", 3000, { selector: { app: "none" } })],
    ["GatewayClass mockub does not exist", gateway("front", [HTTP], { gatewayClassName: "mockub" })],
    ["spec.rules[0] responds with 500", route("shop", [at("/"), to("blue")])],
    ["/* is not a wildcard", route("shop", [to("blue", at("/*"))])],
  ])("lets why say of a route: %s", async (expected, object) => {
    expect((await (await forkWith(object)).why("httproute/shop")).text).toContain(expected);
  });

  it("is withdrawn with the class", async () => {
    const cluster = await forkWith(gateway("front"));
    await cluster.delete("gatewayclass/mockube");
    await expect(cluster.wait("httproute/shop", "ready", { timeoutMs: 1 })).rejects.toThrow(
      "no status for Gateway front",
    );
    await expect(cluster.wait("gateway/front", "ready", { timeoutMs: 1 })).rejects.toThrow("Accepted is Unknown");
  });

  it("gives check a note for what is not supported", async () => {
    const cluster = await forkWith(
      gateway("foreign", [HTTP], { gatewayClassName: "other" }),
      gateway("raw", [{ ...HTTP, protocol: "TCP" }]),
      route("cors", [to("blue", CORS)]),
      { ...route("calls", [to("blue")]), kind: "GRPCRoute" },
      manifest("ListenerSet", "more", { parentRef: { name: "front" }, listeners: [HTTP] }),
      pod("tcp", { image: ECHO, env: [{ name: "TCP_ECHO_SERVER", value: "1" }] }),
    );
    const { findings } = await cluster.check();
    expect(findings.filter(({ severity }) => severity !== "note")).toEqual([]);
    expect(Object.fromEntries(findings.map(({ object, message }) => [object.name, message]))).toEqual({
      foreign: expect.stringContaining('gatewayClasses: ["other"]'),
      raw: expect.stringContaining("UnsupportedProtocol"),
      cors: expect.stringContaining("does not support the filter CORS"),
      calls: expect.stringContaining("but not GRPCRoute"),
      more: expect.stringContaining("ignore every ListenerSet"),
      tcp: expect.stringContaining("was not really run"),
    });
  });

  it("follows a route after a restore has brought its CRD back", async () => {
    const cluster = await forkWith(route("shop", [to("green")]));
    const snapshot = await cluster.snapshot();
    await cluster.delete("crd/httproutes.gateway.networking.k8s.io");
    await cluster.wait("gateway/front", ({ status }: Fixture) => status.listeners[0].attachedRoutes === 0);
    await cluster.restore(snapshot);
    expect(await answer(cluster)).toBe("green");
    await cluster.delete("gateway/front");
    await cluster.wait("httproute/shop", ({ status }: Fixture) => status.parents.length === 0);
  });
});
