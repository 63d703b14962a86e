import { createServer, request, type Server } from "node:https";
import type { AddressInfo } from "node:net";
import type { TLSSocket } from "node:tls";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { KubeObject } from "../../../api/kinds/object.js";
import { type Cluster, startCluster } from "../../../cluster/index.js";
import { type Certificates, generateCertificates } from "../../../server/auth/ca.js";

const GROUP = "animals.example.com";
const VERBS = ["deletecollection", "get", "list", "watch"];
const RESOURCE = { name: "cats", singularName: "cat", namespaced: true, kind: "Cat", verbs: VERBS, shortNames: ["c"] };
const NAMED = `io.example.${GROUP}`;
/**
 * The backend's OpenAPI v2 document: one path to merge, one to ignore, and a `Status` that conflicts with the built-in
 * one.
 */
const DESCRIBED = {
  paths: {
    [`/apis/${GROUP}/v1/cats`]: { get: { $ref: `#/definitions/${NAMED}.Cat` } },
    "/version/": { get: { $ref: "#/definitions/Unused" } },
  },
  definitions: {
    [`${NAMED}.Cat`]: {
      type: "object",
      properties: { status: { $ref: "#/definitions/io.k8s.apimachinery.pkg.apis.meta.v1.Status" } },
    },
    "io.k8s.apimachinery.pkg.apis.meta.v1.Status": { type: "string" },
    Unused: { type: "string" },
  },
};
const DOCUMENT = `/openapi/v3/apis/${GROUP}/v1`;
const FIXED: Readonly<Record<string, unknown>> = {
  "/openapi/v2": DESCRIBED,
  "/openapi/v3": { paths: { [`apis/${GROUP}/v1`]: { serverRelativeURL: `${DOCUMENT}?hash=A` } } },
  [DOCUMENT]: { openapi: "3.0.0" },
};
/** Namespaces that still have cats. */
const inhabited = new Set<string>();
const RESOURCES = {
  kind: "APIResourceList",
  apiVersion: "v1",
  groupVersion: `${GROUP}/v1`,
  resources: [RESOURCE, { ...RESOURCE, name: "cats/status" }],
};
const FOLDER = "/certificates";

/** An extension API server on loopback, which echoes each request and its client certificate. */
function extension({ server: { key, cert } }: Certificates, ca: () => string): Promise<Server> {
  const server = createServer({ key, cert, requestCert: true, rejectUnauthorized: false }, (asked, answer) => {
    const path = asked.url ?? "";
    if (path === `/apis/${GROUP}/v1`)
      return void answer.setHeader("content-type", "application/json").end(JSON.stringify(RESOURCES));
    if (FIXED[path]) return void answer.end(JSON.stringify(FIXED[path]));
    const [, namespace = ""] = /\/namespaces\/([^/]+)\/cats$/.exec(path) ?? [];
    if (asked.method === "DELETE")
      return void answer.end(JSON.stringify({ kind: "Status", deleted: inhabited.delete(namespace) }));
    if (namespace)
      return void answer.end(JSON.stringify({ kind: "CatList", items: inhabited.has(namespace) ? [{}] : [] }));
    if (path === "/apis") return void answer.writeHead(404).end();
    if (path.endsWith("/moved")) return void answer.writeHead(302, { location: "https://elsewhere.example.com" }).end();
    if (path.includes("watch=")) return void answer.write("first\n");
    const shown = (asked.socket as TLSSocket).getPeerX509Certificate();
    const {
      host,
      authorization,
      "x-remote-user": user,
      "x-remote-group": groups,
      "x-remote-extra-a%2fb": extra,
    } = asked.headers;
    answer.end(
      JSON.stringify({
        path,
        host,
        authorization,
        user,
        groups,
        extra,
        subject: shown?.subject,
        isSigned: shown?.toString() !== ca(),
      }),
    );
  });
  server.on("upgrade", (_, socket) =>
    socket.end("HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: echo\r\n\r\nhello"),
  );
  return new Promise((resolve) => server.listen(0, "127.0.0.1", () => resolve(server)));
}

let cluster: Cluster;
let server: Server;
let certificates: Certificates;

const encoded = (text: string): string => Buffer.from(text).toString("base64");
const api = (group: string, service: string, { version = "v1", ...more }: Record<string, string> = {}) => ({
  apiVersion: "apiregistration.k8s.io/v1",
  kind: "APIService",
  metadata: { name: `${version}.${group}` },
  spec: {
    group,
    version,
    groupPriorityMinimum: 1000,
    versionPriority: 10,
    service: { namespace: "default", name: service },
    caBundle: encoded(certificates.ca.cert),
    ...more,
  },
});
const service = (name: string, selector?: object) => ({
  apiVersion: "v1",
  kind: "Service",
  metadata: { name },
  spec: { selector, ports: [{ port: 443 }] },
});

interface Answer {
  readonly code: number | undefined;
  readonly text: string;
}

/** With `isOpen`, resolves after the first chunk of a streaming response. */
const sendRequest = (
  path: string,
  headers: Record<string, string> = {},
  isOpen = false,
  method = "GET",
  body?: string,
): Promise<Answer> =>
  new Promise((resolve, reject) => {
    const sent = request(`${cluster.url}${path}`, {
      method,
      ca: cluster.ca,
      headers: { authorization: `Bearer ${cluster.token}`, ...headers },
    });
    sent.on("response", async (response) => {
      const parts: string[] = [];
      for await (const part of response) {
        parts.push(String(part));
        if (isOpen) break;
      }
      resolve({ code: response.statusCode, text: parts.join("") });
    });
    sent.on("upgrade", async (response, socket, head) =>
      resolve({ code: response.statusCode, text: String(head) + (await socket.toArray()).join("") }),
    );
    sent.on("error", reject).end(body);
  });

beforeAll(async () => {
  certificates = await generateCertificates(
    ["animals", "pod"].map((name) => `${name}.default.svc`),
    [],
    Date.now(),
  );
  server = await extension(certificates, () => cluster.ca);
  cluster = await startCluster({
    nodes: 1,
    environment: "kind",
    services: { "animals.default": `127.0.0.1:${(server.address() as AddressInfo).port}` },
  });
  await cluster.apply([service("animals"), api(GROUP, "animals")]);
  await cluster.wait(`apiservice/v1.${GROUP}`, "condition=Available");
});
afterAll(async () => {
  await cluster.stop();
  server.closeAllConnections();
  server.close();
});

describe("aggregated APIs", () => {
  it("proxies requests with the user's identity in front-proxy headers", async () => {
    const path = `/apis/${GROUP}/v1/namespaces/default/cats/tom`;
    const headers = {
      "impersonate-user": "jane",
      "impersonate-group": "system:masters",
      "impersonate-extra-a%2fb": "c",
      "x-remote-user": "somebody",
    };
    const { code, text } = await sendRequest(`${path}?b=2&a=%2a`, headers);
    const { clusterIP } = (await cluster.get("service/animals")).spec;
    expect(code).toBe(200);
    expect(JSON.parse(text)).toEqual({
      path: `${path}?a=%2A&b=2`,
      host: `${clusterIP}:443`,
      user: "jane",
      groups: "system:masters, system:authenticated",
      extra: "c",
      subject: "CN=front-proxy-client",
      isSigned: true,
    });
  });

  it("includes the backend's resources in discovery", async () => {
    const accept = "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList";
    const { items } = JSON.parse((await sendRequest("/apis", { accept })).text);
    const kind = { group: "", version: "", kind: "Cat" };
    const verbs = VERBS;
    const resource = {
      resource: "cats",
      responseKind: kind,
      scope: "Namespaced",
      singularResource: "cat",
      verbs,
      shortNames: ["c"],
    };
    expect(items.find(({ metadata }: { metadata: { name: string } }) => metadata.name === GROUP)?.versions).toEqual([
      {
        version: "v1",
        resources: [{ ...resource, subresources: [{ subresource: "status", responseKind: kind, verbs }] }],
        freshness: "Current",
      },
    ]);
    expect(JSON.parse((await sendRequest(`/apis/${GROUP}/v1`)).text)).toEqual(RESOURCES);
  });

  it("proxies watches and upgrades, but rejects redirects", async () => {
    expect(await sendRequest(`/apis/${GROUP}/v1/cats?watch=true`, {}, true)).toEqual({ code: 200, text: "first\n" });
    expect(await sendRequest(`/apis/${GROUP}/v1/cats/tom/echo`, { connection: "Upgrade", upgrade: "echo" })).toEqual({
      code: 101,
      text: "hello",
    });
    const text = "the backend attempted to redirect this request, which is not permitted";
    expect(await sendRequest(`/apis/${GROUP}/v1/moved`)).toEqual({ code: 502, text });
  });

  it("merges the backend's OpenAPI documents", async () => {
    expect(JSON.parse((await sendRequest("/openapi/v3")).text).paths[`apis/${GROUP}/v1`]).toEqual({
      serverRelativeURL: `${DOCUMENT}?hash=A`,
    });
    expect(JSON.parse((await sendRequest(DOCUMENT)).text)).toEqual({ openapi: "3.0.0" });
    const { paths, definitions } = JSON.parse((await sendRequest("/openapi/v2")).text);
    const status = "io.k8s.apimachinery.pkg.apis.meta.v1.Status_v2";
    expect(paths[`/apis/${GROUP}/v1/cats`]).toEqual({ get: { $ref: `#/definitions/${NAMED}.Cat` } });
    expect(definitions[`${NAMED}.Cat`].properties.status).toEqual({ $ref: `#/definitions/${status}` });
    expect([definitions[status], definitions.Unused, paths["/version/"].get.$ref]).toEqual([
      { type: "string" },
      undefined,
      undefined,
    ]);
    expect(definitions["io.k8s.api.core.v1.Pod"]).toBeDefined();
  });

  it("deletes aggregated resources with their namespace", async () => {
    await cluster.apply({ apiVersion: "v1", kind: "Namespace", metadata: { name: "house" } });
    inhabited.add("house");
    await cluster.client.resource({ group: "", version: "v1", resource: "namespaces" }).delete("", "house");
    await cluster.wait("namespace/house", "deleted");
    expect(inhabited.has("house")).toBe(false);
  });

  it("serves sample-apiserver from a pod", async () => {
    const group = "wardle.example.com";
    const args = [
      `--tls-cert-file=${FOLDER}/tls.crt`,
      `--tls-private-key-file=${FOLDER}/tls.key`,
      "--etcd-servers=http://127.0.0.1:2379",
    ];
    const container = {
      name: "a",
      image: "registry.k8s.io/e2e-test-images/sample-apiserver:1.29.2",
      args,
      volumeMounts: [{ name: "tls", mountPath: FOLDER }],
    };
    const data = { "tls.crt": encoded(certificates.server.cert), "tls.key": encoded(certificates.server.key) };
    const volumes = [{ name: "tls", secret: { secretName: "tls" } }];
    await cluster.apply([
      { apiVersion: "v1", kind: "Secret", metadata: { name: "tls" }, data },
      {
        apiVersion: "v1",
        kind: "Pod",
        metadata: { name: "pod", labels: { app: "pod" } },
        spec: { containers: [container], volumes },
      },
      service("pod", { app: "pod" }),
      api(group, "pod", { version: "v1alpha1" }),
    ]);
    await cluster.wait(`apiservice/v1alpha1.${group}`, "condition=Available");
    const flunders = `/apis/${group}/v1alpha1/namespaces/default/flunders`;
    const send = async (
      method: string,
      path: string,
      body?: object,
      type = "application/json",
    ): Promise<readonly [number | undefined, KubeObject]> => {
      const { code, text } = await sendRequest(path, { "content-type": type }, false, method, JSON.stringify(body));
      return [code, JSON.parse(text)];
    };
    expect(await send("POST", flunders, { metadata: { name: "f", labels: { a: "b" } } })).toMatchObject([
      201,
      { kind: "Flunder", spec: {}, metadata: { namespace: "default" } },
    ]);
    expect(await send("POST", flunders, { metadata: { name: "f" } })).toMatchObject([
      409,
      { message: `flunders.${group} "f" already exists` },
    ]);
    expect(
      await send("PATCH", `${flunders}/f`, { spec: { reference: "g" } }, "application/merge-patch+json"),
    ).toMatchObject([200, { spec: { reference: "g" } }]);
    const [, { metadata }] = await send("GET", `${flunders}/f`);
    expect(await send("PUT", `${flunders}/f`, { metadata: { ...metadata, resourceVersion: "1" } })).toMatchObject([
      409,
      { reason: "Conflict" },
    ]);
    expect(await send("GET", `${flunders}?labelSelector=a%3Db`)).toMatchObject([
      200,
      { kind: "FlunderList", items: [{ metadata: { name: "f" } }] },
    ]);
    expect(await send("GET", `${flunders}?labelSelector=a!%3Db`)).toMatchObject([200, { items: [] }]);
    expect(await send("DELETE", `${flunders}/f`)).toMatchObject([200, { status: "Success" }]);
    expect(await send("GET", `${flunders}/f`)).toMatchObject([404, { message: `flunders.${group} "f" not found` }]);
  });

  it("marks an APIService unavailable if its backend is unreachable or untrusted", async () => {
    const message = async (group: string): Promise<string> => {
      await cluster.wait(`apiservice/v1.${group}`, "condition=Available=False");
      return (await cluster.get(`apiservice/v1.${group}`)).status?.conditions?.[0]?.message ?? "";
    };
    await cluster.apply([
      {
        apiVersion: "v1",
        kind: "Pod",
        metadata: { name: "shop", labels: { app: "shop" } },
        spec: { containers: [{ name: "a", image: "example.com/shop" }] },
      },
      service("shop", { app: "shop" }),
    ]);
    await cluster.wait("pod/shop", "ready");
    await cluster.apply([
      api("shop.example.com", "shop"),
      api("other.example.com", "animals", { caBundle: encoded(cluster.ca) }),
    ]);
    expect(await message("shop.example.com")).toMatch(
      /^failing or missing response from (https:\S+): Get "\1": dial tcp 10\.96\.\d+\.\d+:443: connect: connection refused$/,
    );
    expect(await message("other.example.com")).toMatch(
      /: tls: failed to verify certificate: x509: certificate signed by unknown authority/,
    );
    expect(await sendRequest("/apis/shop.example.com/v1/any")).toEqual({ code: 503, text: "service unavailable\n" });
  });
});

describe("an unavailable aggregated API", () => {
  it("does not block namespace deletion and is Stale in discovery", async () => {
    const name = "lost.example.com";
    await cluster.apply([api(name, "nowhere"), { apiVersion: "v1", kind: "Namespace", metadata: { name: "brief" } }]);
    await cluster.wait(`apiservice/v1.${name}`, "condition=Available=False");
    const { message, reason } = (await cluster.get(`apiservice/v1.${name}`)).status?.conditions?.[0] ?? {};
    expect([reason, message]).toEqual(["ServiceNotFound", 'service/nowhere in "default" is not present']);
    await cluster.client.resource({ group: "", version: "v1", resource: "namespaces" }).delete("", "brief");
    await cluster.wait("namespace/brief", "deleted");
    const accept = "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList";
    const { items } = JSON.parse((await sendRequest("/apis", { accept })).text);
    expect(items.find(({ metadata }: { metadata: { name: string } }) => metadata.name === name)?.versions).toEqual([
      { version: "v1", freshness: "Stale" },
    ]);
  });
});
