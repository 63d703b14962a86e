import { describe, expect, it } from "vitest";
import { parseAccept, routeAccepts } from "../../../server/http/accept.js";
import { parseMediaType } from "../../../server/transport/content-type.js";
import { createApp, createPipeline } from "../pipeline/test-pipeline.js";
import { APPLY, JSON_PATCH, MERGE, STRATEGIC } from "./support.js";

const MAPS = "/api/v1/namespaces/default/configmaps";
const SCALE = "/apis/apps/v1/namespaces/default/deployments/d/scale";
const TABLE = "application/json;as=Table;g=meta.k8s.io;v=v1";
type Method = "GET" | "POST" | "PUT" | "PATCH" | "DELETE";

/** A pipeline with a config map `a` and a deployment `d`. */
async function furnished() {
  const pipeline = await createPipeline();
  await pipeline.create("configmaps/a", { data: { k: "v" } });
  const template = { metadata: { labels: { a: "b" } }, spec: { containers: [{ name: "c", image: "i" }] } };
  await pipeline.create("deployments/d", { spec: { replicas: 2, selector: { matchLabels: { a: "b" } }, template } });
  const { app } = createApp(pipeline);
  return async (
    method: Method,
    url: string,
    body?: unknown,
    type = "application/json",
    accept = "application/json",
  ) => {
    const payload = body === undefined ? undefined : typeof body === "string" ? body : JSON.stringify(body);
    const answer = await app.inject({
      method,
      url,
      payload,
      headers: { accept, ...(payload === undefined ? {} : { "content-type": type }) },
    });
    const json = String(answer.headers["content-type"]).startsWith("application/json") ? answer.json() : undefined;
    return {
      code: answer.statusCode,
      message: json?.message as string | undefined,
      json,
      warning: answer.headers.warning,
      body: answer.body,
    };
  };
}

describe("query parameters", () => {
  it.each<[Method, string, number, string]>([
    ["GET", `${MAPS}?limit=`, 400, 'strconv.ParseInt: parsing "": invalid syntax'],
    [
      "GET",
      `${MAPS}?limit=99999999999999999999`,
      400,
      'strconv.ParseInt: parsing "99999999999999999999": value out of range',
    ],
    ["GET", `${MAPS}?watch=1&timeoutSeconds=x`, 400, 'strconv.ParseInt: parsing "x": invalid syntax'],
    [
      "GET",
      `${MAPS}/a?timeout=abc`,
      400,
      'invalid timeout specified in the request URL - time: invalid duration "abc"',
    ],
    [
      "DELETE",
      `${MAPS}/a?timeout=5`,
      400,
      'invalid timeout specified in the request URL - time: missing unit in duration "5"',
    ],
    [
      "DELETE",
      `${MAPS}/a?propagationPolicy=`,
      422,
      'propagationPolicy: Unsupported value: "": supported values: "Foreground", "Background", "Orphan", "nil"',
    ],
    ["DELETE", `${MAPS}/a?gracePeriodSeconds=x`, 400, 'strconv.ParseInt: parsing "x": invalid syntax'],
    ["DELETE", `${MAPS}/a?dryRun=`, 422, "dryRun: Unsupported value"],
    [
      "GET",
      `${MAPS}?fieldSelector=spec.x%3D1`,
      400,
      '"spec.x" is not a known field selector: only "metadata.name", "metadata.namespace"',
    ],
    ["GET", "/api/v1/nodes?fieldSelector=metadata.namespace%3Dx", 400, "field label not supported: metadata.namespace"],
    [
      "GET",
      "/apis/apps/v1/namespaces/default/replicasets?fieldSelector=status.replicas%3D0",
      400,
      '"status.replicas" is not a known field selector',
    ],
  ])("rejects %s %s", async (method, url, code, message) => {
    const answer = await (await furnished())(method, url);
    expect([answer.code, answer.message]).toEqual([code, expect.stringContaining(message)]);
  });

  it.each([
    ["fieldManager=%E2%80%A8", 'Invalid value: "\\u2028": invalid character U+2028 (at position 0)'],
    ["fieldManager=a%00", 'Invalid value: "a\\x00": invalid character U+0000 (at position 1)'],
  ])("rejects the non-printable character in %s", async (query, message) => {
    const answer = await (await furnished())("POST", `${MAPS}?${query}`, { metadata: { name: "b" } });
    expect([answer.code, answer.message]).toEqual([422, expect.stringContaining(message)]);
  });

  it.each([["fieldSelector=%3D"], ["fieldSelector=,"], ["timeout=5s"], ["timeout=0"]])(
    "lists normally with %s",
    async (query) => {
      const answer = await (await furnished())("GET", `${MAPS}?${query}`);
      expect([answer.code, answer.json.items.length]).toEqual([200, 1]);
    },
  );

  it("accepts the pod field selectors spec.host and status.podIPs", async () => {
    const request = await furnished();
    for (const field of ["spec.host", "status.podIPs"])
      expect((await request("GET", `/api/v1/pods?fieldSelector=${field}%3Dx`)).code).toBe(200);
  });
});

describe("Content-Type", () => {
  it.each([
    ["application/json", "application/json"],
    ["APPLICATION/JSON; charset=utf-8", "application/json"],
    ['application/json; a="x;y"', "application/json"],
    ["application/json;", "application/json"],
    ["json", "json"],
    ["application/json;x", undefined],
    ["application/json;;", undefined],
    ["application/json; a=b; A=c", undefined],
    ["application/", undefined],
    ["/json", undefined],
    [";;", undefined],
    ["application/json x", undefined],
  ])("parses '%s' as %s", (header, type) => {
    expect(parseMediaType(header)).toBe(type);
  });

  it.each([
    ["application/json;x", 415],
    [";;", 415],
    ["text/plain", 415],
    ["application/cbor", 415],
    ["", 201],
    ["application/json; charset=utf-8", 201],
  ])("answers a POST of type '%s' with %s", async (type, code) => {
    expect((await (await furnished())("POST", MAPS, { metadata: { name: "b" } }, type)).code).toBe(code);
  });

  it.each([["application/apply-patch+cbor"], ["application/apply-patch+json"], [""], [";;"]])(
    "returns 415 for a patch of type '%s'",
    async (type) => {
      const answer = await (await furnished())("PATCH", `${MAPS}/a?fieldManager=m`, {}, type);
      expect([answer.code, answer.message]).toEqual([415, "415: Unsupported Media Type"]);
    },
  );
});

describe("Accept header", () => {
  it.each([
    ["a/b;q=0.1, c/d, */*, e/*", ["c/d", "e/*", "*/*", "a/b"]],
    ["*", ["*/*"]],
    ["text, a/b/c, ;, x/", []],
    [" a/b ; v = 1 ", ["a/b"]],
  ])("parses and orders '%s'", (header, types) => {
    expect(parseAccept(header).map((c) => `${c.type}/${c.subtype}`)).toEqual(types);
  });

  it.each([
    ["application/json;as=Nope", true],
    ["application/*", false],
    ["text/html, */*;q=0.1", true],
    ["", true],
    [undefined, true],
  ])("matches '%s' against a JSON route: %s", (header, through) => {
    expect(routeAccepts(header, ["application/json"])).toBe(through);
  });

  it("validates includeObject only for Tables, and only after the write", async () => {
    const request = await furnished();
    expect((await request("POST", `${MAPS}?includeObject=x`, { metadata: { name: "b" } }, undefined, TABLE)).code).toBe(
      400,
    );
    expect((await request("GET", `${MAPS}/b`)).code).toBe(200);
    expect(
      (await request("GET", `${MAPS}/none?includeObject=x`, undefined, undefined, `${TABLE},application/json`)).code,
    ).toBe(404);
    const refused = await request(
      "DELETE",
      `${MAPS}/b?includeObject=x`,
      undefined,
      undefined,
      `${TABLE},application/json`,
    );
    expect([refused.code, refused.message]).toEqual([
      400,
      expect.stringContaining("must be 'Metadata', 'Object', 'None', or empty"),
    ]);
    expect((await request("GET", `${MAPS}?includeObject=x`)).code).toBe(200);
  });

  it("serves a Scale as a Table and as PartialObjectMetadata", async () => {
    const request = await furnished();
    const { json } = await request("GET", SCALE, undefined, undefined, TABLE);
    expect(json.columnDefinitions.map((c: { name: string }) => c.name)).toEqual([
      "Name",
      "Desired",
      "Available",
      "Age",
    ]);
    expect(json.rows[0].cells).toEqual(["d", 2, 0, "0s"]);
    const partial = await request(
      "GET",
      SCALE,
      undefined,
      undefined,
      "application/json;as=PartialObjectMetadata;g=meta.k8s.io;v=v1",
    );
    expect([partial.json.kind, partial.json.metadata.name]).toEqual(["PartialObjectMetadata", "d"]);
  });
});

describe("patch edge cases", () => {
  const dry = `${MAPS}/a?dryRun=All`;
  it.each<[string, string, unknown, number, string | undefined]>([
    [
      "rejects a changed kind",
      MERGE,
      { kind: "Pod" },
      422,
      "converting (v1.Pod) to (core.ConfigMap): unknown conversion",
    ],
    [
      "rejects a non-string kind",
      MERGE,
      { kind: 5 },
      422,
      "couldn't get version/kind; json parse error: json: cannot unmarshal number into Go struct field .kind of type string",
    ],
    ["accepts a removed kind", JSON_PATCH, [{ op: "remove", path: "/kind" }], 200, undefined],
    [
      "rejects an unknown apiVersion",
      MERGE,
      { apiVersion: "v2" },
      422,
      'no kind "ConfigMap" is registered for version "v2" in scheme "pkg/runtime/scheme.go:111"',
    ],
    [
      "rejects an apiVersion of another group",
      MERGE,
      { apiVersion: "apps/v1" },
      422,
      'no kind "ConfigMap" is registered for version "apps/v1"',
    ],
    [
      "rejects a removed apiVersion",
      MERGE,
      { apiVersion: null },
      400,
      "the name of the object (a based on URL) was undeterminable: name must be provided",
    ],
    ["rejects a malformed apiVersion", MERGE, { apiVersion: "a/b/c" }, 422, "unexpected GroupVersion string: a/b/c"],
    [
      "rejects a JSON patch that empties the object",
      JSON_PATCH,
      [{ op: "replace", path: "", value: {} }],
      400,
      "the name of the object (a based on URL) was undeterminable: name must be provided",
    ],
    [
      "ignores a changed kind in a strategic merge patch",
      STRATEGIC,
      { kind: "Pod", apiVersion: "x/y/z" },
      200,
      undefined,
    ],
    [
      "rejects a non-string kind in a strategic merge patch",
      STRATEGIC,
      { kind: 5 },
      422,
      "cannot convert int64 to string",
    ],
    [
      "rejects a strategic merge patch that empties the object",
      STRATEGIC,
      { $patch: "replace" },
      400,
      "name must be provided",
    ],
  ])("%s", async (_what, type, body, code, message) => {
    const answer = await (await furnished())("PATCH", dry, body, type);
    expect([answer.code, answer.message]).toEqual([
      code,
      message === undefined ? undefined : expect.stringContaining(message),
    ]);
  });

  it.each([
    ["", "Invalid JSON Patch"],
    ["{", "Invalid JSON Patch"],
    ["null", "Invalid JSON Patch"],
    ["[]", "cannot unmarshal array into Go value of type struct { APIVersion string"],
  ])("rejects the merge patch '%s' with fieldValidation=Ignore", async (body, message) => {
    const answer = await (await furnished())("PATCH", `${dry}&fieldValidation=Ignore`, body, MERGE);
    expect([answer.code, answer.message]).toEqual([body === "[]" ? 422 : 400, expect.stringContaining(message)]);
  });

  it.each([[MERGE], [STRATEGIC]])("reports duplicate fields in %s according to fieldValidation", async (type) => {
    const request = await furnished();
    const body = '{"metadata":{"labels":{"a":"1","a":"2"}}}';
    expect((await request("PATCH", dry, body, type)).warning).toBe('299 - "duplicate field \\"metadata.labels.a\\""');
    expect((await request("PATCH", `${dry}&fieldValidation=Strict`, body, type)).message).toContain(
      'strict decoding error: duplicate field "metadata.labels.a"',
    );
    expect((await request("PATCH", `${dry}&fieldValidation=Ignore`, body, type)).warning).toBeUndefined();
  });

  it("clears managedFields when patched with an empty list", async () => {
    const request = await furnished();
    expect((await request("GET", `${MAPS}/a`)).json.metadata.managedFields).toHaveLength(1);
    expect(
      (await request("PATCH", `${MAPS}/a`, { metadata: { managedFields: [] } }, MERGE)).json.metadata.managedFields,
    ).toBeUndefined();
  });

  it.each([
    [1.5, "unable to convert unstructured object to apps/v1, Kind=Deployment: cannot convert float64 to int32"],
    ["x", "expected numeric (int or float), got string"],
  ])("rejects an apply with replicas: %s", async (replicas, message) => {
    const body = { apiVersion: "apps/v1", kind: "Deployment", metadata: { name: "d" }, spec: { replicas } };
    const answer = await (await furnished())(
      "PATCH",
      "/apis/apps/v1/namespaces/default/deployments/d?fieldManager=m&force=true",
      body,
      APPLY,
    );
    expect([answer.code, answer.message]).toEqual([500, expect.stringContaining(message)]);
  });

  it("truncates an applied integer that overflows int32, as Go does", async () => {
    const body =
      '{"apiVersion":"apps/v1","kind":"Deployment","metadata":{"name":"d"},"spec":{"replicas":9223372036854775807}}';
    const answer = await (await furnished())(
      "PATCH",
      "/apis/apps/v1/namespaces/default/deployments/d?fieldManager=m&force=true",
      body,
      APPLY,
    );
    expect([answer.code, answer.message]).toEqual([
      422,
      expect.stringContaining("spec.replicas: Invalid value: -1: must be greater than or equal to 0"),
    ]);
  });
});
