import { randomBytes } from "node:crypto";
import { describe, expect, it } from "vitest";
import { APPS_DEFAULT, CORE_DEFAULT, configMap, deployment, failure, itRejects, useTestServer } from "./support.js";

const server = useTestServer();
const { request, get200 } = server;
const NOT_THERE = failure(404, "NotFound", "the server could not find the requested resource", {});
const NOT_ALLOWED = failure(
  405,
  "MethodNotAllowed",
  "the server does not allow this method on the requested resource",
  {},
);
const MEDIA = "application/json, application/yaml, application/vnd.kubernetes.protobuf";

describe("request paths", () => {
  itRejects(server, [
    ["an unknown version", "get", "/apis/storage.k8s.io/v7", NOT_THERE],
    ["an unknown resource", "get", `${CORE_DEFAULT}/gadgets`, NOT_THERE],
    ["a kind instead of a resource", "get", `${CORE_DEFAULT}/Secret`, NOT_THERE],
    ["a singular resource name", "get", `${CORE_DEFAULT}/secret/x`, NOT_THERE],
    ["a cluster-scoped resource in a namespace", "get", `${CORE_DEFAULT}/storageclasses`, NOT_THERE],
    ["a namespaced object without a namespace", "get", "/api/v1/secrets/x", NOT_THERE],
    ["an unsupported subresource", "get", `${CORE_DEFAULT}/secrets/x/scale`, NOT_THERE],
    [
      "an empty namespace",
      "get",
      "/api/v1/namespaces//secrets/x",
      failure(400, "BadRequest", "Namespace parameter required."),
    ],
  ]);

  it.each([
    "/nothing",
    "/apis/shop.example.org",
    "/apis/shop.example.org/v1/carts",
    "//api/v1/nodes",
    "/healthz/teapot",
  ])("returns a plain-text 404 for %s", async (path) => {
    const { code, text, headers } = await request("get", path);
    expect([code, headers["content-type"], headers["x-content-type-options"], text]).toEqual([
      404,
      "text/plain; charset=utf-8",
      "nosniff",
      "404 page not found\n",
    ]);
  });

  it.each([
    ["/api/v1/nodes/", "NodeList"],
    ["/api/v1//", "APIResourceList"],
    ["/apis/apps//", "APIGroup"],
  ])("ignores trailing slashes in %s", async (path, kind) => expect((await get200(path)).kind).toBe(kind));

  it("lists all namespaces but rejects a create when the namespace segment is empty", async () => {
    expect((await get200("/api/v1/namespaces//configmaps")).items).not.toEqual([]);
    const { code, body } = await request("post", "/api/v1/namespaces//configmaps", {
      body: { metadata: { name: "x" } },
    });
    expect([code, body.message]).toEqual([422, 'ConfigMap "x" is invalid: metadata.namespace: Required value']);
  });
});

describe("methods and media types", () => {
  itRejects(server, [
    ["POST to an object", "post", `${CORE_DEFAULT}/secrets/x`, NOT_ALLOWED, { body: {} }],
    ["PUT to a collection", "put", `${CORE_DEFAULT}/secrets`, NOT_ALLOWED, { body: {} }],
    ["POST across all namespaces", "post", "/api/v1/secrets", NOT_ALLOWED, { body: {} }],
    ["DELETE on status", "delete", `${APPS_DEFAULT}/statefulsets/x/status`, NOT_ALLOWED],
    ["OPTIONS", "options", `${CORE_DEFAULT}/secrets`, NOT_ALLOWED],
    [
      "an unsupported Accept type on a get",
      "get",
      "/api/v1/nodes/x",
      failure(406, "NotAcceptable", `406: Not Acceptable\n\nAvailable representations: ${MEDIA}`, {}),
      { accept: "image/png", raw: true },
    ],
    [
      "an unsupported Accept type on a list",
      "get",
      "/api/v1/nodes",
      failure(
        406,
        "NotAcceptable",
        `406: Not Acceptable\n\nAvailable representations: ${MEDIA}, application/json;stream=watch, application/vnd.kubernetes.protobuf;stream=watch`,
        {},
      ),
      { accept: "application/*" },
    ],
    [
      "an unknown as= parameter",
      "get",
      "/api/v1/nodes",
      failure(406, "NotAcceptable", `only the following media types are accepted: ${MEDIA}`),
      { accept: "application/json;as=Chart;v=v1;g=meta.k8s.io", raw: true },
    ],
    [
      "an unsupported Content-Type",
      "post",
      `${CORE_DEFAULT}/secrets`,
      failure(
        415,
        "UnsupportedMediaType",
        `the body of the request was in an unknown format - accepted media types include: ${MEDIA}`,
      ),
      { body: "name=x", type: "application/x-www-form-urlencoded" },
    ],
    [
      "an unsupported patch type",
      "patch",
      "/api/v1/namespaces/default",
      failure(415, "UnsupportedMediaType", "415: Unsupported Media Type", {}),
      { body: {}, type: "application/json" },
    ],
  ]);

  it("answers HEAD with 405 and no body", async () => {
    const { code, text } = await request("head", `${CORE_DEFAULT}/secrets`);
    expect([code, text ?? ""]).toEqual([405, ""]);
  });

  it("accepts and returns YAML", async () => {
    const created = await request("post", `${CORE_DEFAULT}/configmaps`, {
      type: "application/yaml",
      body: "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: yaml\ndata:\n  when: 'on'\n",
    });
    expect([created.code, created.body.data]).toEqual([201, { when: "on" }]);
    const { headers, text } = await request("get", `${CORE_DEFAULT}/configmaps/yaml`, { accept: "application/yaml" });
    expect(headers["content-type"]).toBe("application/yaml");
    expect(text).toMatch(
      /^apiVersion: v1\ndata:\n {2}when: "on"\nkind: ConfigMap\nmetadata:\n {2}creationTimestamp: "/,
    );
  });
});

describe("unauthenticated requests", () => {
  const bearer = (token: string) => ({ headers: { authorization: `Bearer ${token}` } });
  itRejects(server, [
    [
      "an invalid token",
      "get",
      `${CORE_DEFAULT}/secrets`,
      failure(401, "Unauthorized", "Unauthorized"),
      bearer("wrong"),
    ],
    ["an invalid token on /healthz", "get", "/healthz", failure(401, "Unauthorized", "Unauthorized"), bearer("wrong")],
    [
      "an anonymous list",
      "get",
      `${CORE_DEFAULT}/secrets`,
      failure(
        403,
        "Forbidden",
        'secrets is forbidden: User "system:anonymous" cannot list resource "secrets" in API group "" in the namespace "default"',
        {
          kind: "secrets",
        },
      ),
      { headers: { authorization: "" } },
    ],
    [
      "an anonymous watch",
      "get",
      "/api/v1/nodes?watch=1",
      failure(
        403,
        "Forbidden",
        'nodes is forbidden: User "system:anonymous" cannot watch resource "nodes" in API group "" at the cluster scope',
        {
          kind: "nodes",
        },
      ),
      { headers: { authorization: "" } },
    ],
    [
      "an anonymous update",
      "put",
      `${APPS_DEFAULT}/statefulsets/db`,
      failure(
        403,
        "Forbidden",
        'statefulsets.apps "db" is forbidden: User "system:anonymous" cannot update resource "statefulsets" in API group "apps" in the namespace "default"',
        { name: "db", group: "apps", kind: "statefulsets" },
      ),
      { headers: { authorization: "" }, body: {} },
    ],
    [
      "an anonymous request for an unknown resource with 403",
      "get",
      `${CORE_DEFAULT}/gadgets`,
      failure(
        403,
        "Forbidden",
        'gadgets is forbidden: User "system:anonymous" cannot list resource "gadgets" in API group "" in the namespace "default"',
        {
          kind: "gadgets",
        },
      ),
      { headers: { authorization: "" } },
    ],
    [
      "anonymous discovery",
      "get",
      "/apis",
      failure(403, "Forbidden", 'forbidden: User "system:anonymous" cannot get path "/apis"', {}),
      { headers: { authorization: "" } },
    ],
  ]);

  it.each(["/healthz", "/livez", "/readyz", "/version"])("allows anonymous access to %s", async (path) => {
    expect((await request("get", path, { headers: { authorization: "" } })).code).toBe(200);
  });
});

describe("request bodies", () => {
  const odd = (what: string) =>
    failure(
      400,
      "BadRequest",
      `the object provided is unrecognized (must be of type ConfigMap): couldn't get version/kind; json parse error: ${what}`,
    );
  const at = `${CORE_DEFAULT}/configmaps`;
  itRejects(server, [
    ["an empty body", "post", at, odd("unexpected end of JSON input (<empty>)")],
    [
      "invalid JSON",
      "post",
      at,
      odd("invalid character 'o' looking for beginning of object key string ({oops)"),
      { body: "{oops" },
    ],
    [
      "an array",
      "post",
      at,
      odd(
        'json: cannot unmarshal array into Go value of type struct { APIVersion string "json:\\"apiVersion,omitempty\\""; Kind string "json:\\"kind,omitempty\\"" } (5b315d)',
      ),
      { body: "[1]" },
    ],
    [
      "the wrong apiVersion",
      "post",
      `${APPS_DEFAULT}/deployments`,
      failure(
        400,
        "BadRequest",
        "the API version in the data (apps/v1beta2) does not match the expected API version (apps/v1)",
      ),
      { body: { ...deployment("x"), apiVersion: "apps/v1beta2" } },
    ],
    [
      "a string in a numeric field",
      "post",
      `${APPS_DEFAULT}/deployments`,
      failure(
        400,
        "BadRequest",
        'Deployment in version "v1" cannot be handled as a Deployment: json: cannot unmarshal string into Go struct field DeploymentSpec.spec.replicas of type int32',
      ),
      { body: deployment("x", "many" as never) },
    ],
    [
      "a number in a string field",
      "post",
      at,
      failure(
        400,
        "BadRequest",
        'ConfigMap in version "v1" cannot be handled as a ConfigMap: json: cannot unmarshal number into Go struct field ConfigMap.data of type string',
      ),
      { body: configMap("x", { a: 7 }) },
    ],
  ]);

  it("returns 413 above 3 MiB", async () => {
    const at = 3 * 1024 * 1024;
    const { code, body } = await request("post", `${CORE_DEFAULT}/configmaps`, {
      body: configMap("big", { v: "x".repeat(at) }),
    });
    expect([code, body]).toEqual([
      413,
      failure(413, "RequestEntityTooLarge", `Request entity too large: limit is ${at}`),
    ]);
  });

  it("rejects ConfigMap data above 1 MiB", async () => {
    const { code, body } = await request("post", `${CORE_DEFAULT}/configmaps`, {
      body: configMap("big", { v: "x".repeat(1024 * 1024 + 1) }),
    });
    expect([code, body.message]).toEqual([
      422,
      'ConfigMap "big" is invalid: []: Too long: may not be more than 1048576 bytes',
    ]);
  });

  it("survives malformed paths and random bodies", async () => {
    const paths = [
      "/api/v1/%",
      "/api/v1/namespaces/%ff%fe/pods",
      "/apis/apps/v1/%2e%2e/x",
      `/${"a/".repeat(500)}`,
      "/api/v1/pods?limit=%zz",
      "/api/v1/pods?labelSelector=%00",
    ];
    for (const path of paths) expect((await request("get", path)).code).toBeLessThan(500);
    for (let i = 0; i < 30; i++) {
      const { code } = await request("post", `${CORE_DEFAULT}/configmaps`, {
        body: randomBytes(i * 7).toString("latin1") || " ",
      });
      expect([400, 415]).toContain(code);
    }
    expect((await request("get", "/readyz")).text).toBe("ok");
  });
});

describe("fieldValidation", () => {
  const typo = {
    ...deployment("typo"),
    spec: {
      ...deployment("typo").spec,
      replicsa: 3,
      template: { ...deployment("typo").spec.template, metadata: { labels: { app: "typo" }, lables: {} } },
    },
  };
  // in the order of the document
  const found = ['unknown field "spec.template.metadata.lables"', 'unknown field "spec.replicsa"'];

  itRejects(server, [
    [
      "unknown fields with Strict",
      "post",
      `${APPS_DEFAULT}/deployments?fieldValidation=Strict`,
      failure(
        400,
        "BadRequest",
        `Deployment in version "v1" cannot be handled as a Deployment: strict decoding error: ${found.join(", ")}`,
      ),
      { body: typo },
    ],
    [
      "duplicate fields with Strict",
      "post",
      `${CORE_DEFAULT}/configmaps?fieldValidation=Strict`,
      failure(
        400,
        "BadRequest",
        'ConfigMap in version "v1" cannot be handled as a ConfigMap: strict decoding error: duplicate field "data.k"',
      ),
      { body: '{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"twice"},"data":{"k":"1","k":"2"}}' },
    ],
    [
      "an unknown mode",
      "post",
      `${CORE_DEFAULT}/configmaps?fieldValidation=Relaxed`,
      failure(
        422,
        "Invalid",
        'CreateOptions.meta.k8s.io "" is invalid: fieldValidation: Unsupported value: "Relaxed": supported values: "", "Ignore", "Strict", "Warn"',
        {
          group: "meta.k8s.io",
          kind: "CreateOptions",
          causes: [
            {
              reason: "FieldValueNotSupported",
              message: 'Unsupported value: "Relaxed": supported values: "", "Ignore", "Strict", "Warn"',
              field: "fieldValidation",
            },
          ],
        },
      ),
      { body: configMap("x") },
    ],
  ]);

  it("drops unknown fields, with warnings by default and silently with Ignore", async () => {
    for (const mode of ["", "?fieldValidation=Warn", "?fieldValidation=Ignore"]) {
      const { code, body, headers } = await request("post", `${APPS_DEFAULT}/deployments${mode}`, { body: typo });
      expect([code, body.spec.replicsa]).toEqual([201, undefined]);
      const warning = headers.warning as string | undefined;
      expect(warning).toBe(
        mode.endsWith("Ignore") ? undefined : found.map((f) => `299 - "${f.replaceAll('"', '\\"')}"`).join(", "),
      );
      await request("delete", `${APPS_DEFAULT}/deployments/typo`);
    }
  });
});

describe("discovery, version and health endpoints", () => {
  it("lists API groups and their resources", async () => {
    expect(await get200("/api")).toEqual({
      kind: "APIVersions",
      versions: ["v1"],
      serverAddressByClientCIDRs: [
        { clientCIDR: "0.0.0.0/0", serverAddress: expect.stringMatching(/^127\.0\.0\.1:\d+$/) },
      ],
    });
    const groups = await get200("/apis");
    expect([groups.kind, groups.apiVersion]).toEqual(["APIGroupList", "v1"]);
    expect(await get200("/apis/apps")).toEqual({
      kind: "APIGroup",
      apiVersion: "v1",
      name: "apps",
      versions: [{ groupVersion: "apps/v1", version: "v1" }],
      preferredVersion: { groupVersion: "apps/v1", version: "v1" },
    });
    const { resources } = await get200("/apis/apps/v1");
    const named = (name: string) => resources.find((r: { name: string }) => r.name === name);
    expect(named("statefulsets")).toEqual({
      name: "statefulsets",
      singularName: "statefulset",
      namespaced: true,
      kind: "StatefulSet",
      verbs: ["create", "delete", "deletecollection", "get", "list", "patch", "update", "watch"],
      shortNames: ["sts"],
      categories: ["all"],
      storageVersionHash: expect.any(String),
    });
    expect(named("statefulsets/scale")).toEqual({
      name: "statefulsets/scale",
      singularName: "",
      namespaced: true,
      group: "autoscaling",
      version: "v1",
      kind: "Scale",
      verbs: ["get", "patch", "update"],
    });
  });

  it("serves aggregated discovery with an ETag", async () => {
    const accept = "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList,application/json";
    const { body, headers } = await request("get", "/apis", { accept });
    expect([body.kind, body.apiVersion, headers["content-type"]]).toEqual([
      "APIGroupDiscoveryList",
      "apidiscovery.k8s.io/v2",
      "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList",
    ]);
    const apps = body.items.find((g: { metadata: { name: string } }) => g.metadata.name === "apps");
    expect(apps.versions[0]).toMatchObject({ version: "v1", freshness: "Current" });
    const sets = apps.versions[0].resources.find((r: { resource: string }) => r.resource === "statefulsets");
    expect(sets).toMatchObject({
      responseKind: { group: "", version: "", kind: "StatefulSet" },
      scope: "Namespaced",
      singularResource: "statefulset",
      shortNames: ["sts"],
    });
    expect(sets.subresources.map((s: { subresource: string }) => s.subresource).sort()).toEqual(["scale", "status"]);
    expect(headers.etag).toMatch(/^"[0-9A-F]{128}"$/);
    const again = await request("get", "/apis", { accept, headers: { "if-none-match": String(headers.etag) } });
    expect([again.code, again.text]).toEqual([304, ""]);
  });

  it("reports the version and passes health checks", async () => {
    expect(await get200("/version")).toMatchObject({
      major: "1",
      minor: "36",
      gitVersion: "v1.36.3",
      platform: "linux/amd64",
    });
    for (const path of ["/healthz", "/livez", "/readyz", "/healthz/ping", "/livez?exclude=etcd"]) {
      const { code, text, headers } = await request("get", path);
      expect([code, text, headers["content-type"]]).toEqual([200, "ok", "text/plain; charset=utf-8"]);
    }
  });
});
