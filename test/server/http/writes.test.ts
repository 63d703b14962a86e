import { describe, expect, it } from "vitest";
import { createApp, createPipeline } from "../pipeline/test-pipeline.js";
import { APPLY, JSON_PATCH, MERGE, STRATEGIC } from "./support.js";

const MAPS = "/api/v1/namespaces/default/configmaps";
const LEASES = "/apis/coordination.k8s.io/v1/namespaces/default/leases";
const LONG_AGO = "2020-01-01T00:00:00Z";
type Method = "GET" | "POST" | "PUT" | "PATCH" | "DELETE";

/** Returns a request function for a server that has a ConfigMap `a`. */
async function furnished() {
  const pipeline = await createPipeline();
  await pipeline.create("configmaps/a", { data: { k: "v" } });
  const { app } = createApp(pipeline);
  return async (method: Method, url: string, body?: unknown, type = "application/json") => {
    const payload = body === undefined ? undefined : typeof body === "string" ? body : JSON.stringify(body);
    const answer = await app.inject({
      method,
      url,
      payload,
      headers: payload === undefined ? {} : { "content-type": type },
    });
    const json = answer.json();
    return {
      code: answer.statusCode,
      message: json.message as string | undefined,
      json,
      body: answer.body,
      warning: answer.headers.warning,
      retryAfter: answer.headers["retry-after"],
    };
  };
}

const ownFields = (json: { metadata: { managedFields?: { fieldsV1: object }[] } }): string =>
  JSON.stringify(json.metadata.managedFields?.map((m) => m.fieldsV1));

describe("client-supplied metadata", () => {
  const sent = {
    name: "b",
    uid: "u",
    deletionTimestamp: LONG_AGO,
    deletionGracePeriodSeconds: 5,
    selfLink: "/x",
    creationTimestamp: LONG_AGO,
  };

  it("discards system fields on POST and leaves them out of managedFields", async () => {
    const request = await furnished();
    const { code, json } = await request("POST", MAPS, { metadata: sent, data: { a: "1" } });
    expect([
      code,
      json.metadata.deletionTimestamp,
      json.metadata.deletionGracePeriodSeconds,
      json.metadata.selfLink,
    ]).toEqual([201, undefined, undefined, undefined]);
    expect(json.metadata.uid).not.toBe("u");
    expect(ownFields(json)).toBe('[{"f:data":{".":{},"f:a":{}}}]');
  });

  it("keeps deletionTimestamp when a PUT or apply creates the object", async () => {
    const request = await furnished();
    const { uid: _, ...metadata } = sent;
    const put = await request("PUT", `${LEASES}/b`, { metadata, spec: {} });
    expect([put.code, put.json.metadata.deletionTimestamp]).toEqual([201, LONG_AGO]);
    const applied = await request(
      "PATCH",
      `${MAPS}/b?fieldManager=m`,
      { apiVersion: "v1", kind: "ConfigMap", metadata },
      APPLY,
    );
    expect([applied.code, applied.json.metadata.deletionTimestamp]).toEqual([201, LONG_AGO]);
  });

  it("treats the UID as a precondition when a PUT would create the object", async () => {
    const { code, message } = await (await furnished())("PUT", `${LEASES}/b`, {
      metadata: { name: "b", uid: "u" },
      spec: {},
    });
    expect([code, message]).toEqual([
      409,
      expect.stringContaining("Precondition failed: UID in precondition: u, UID in object meta: "),
    ]);
  });

  it.each([
    [
      "rejects a resourceVersion on POST",
      "POST",
      MAPS,
      "5",
      500,
      "resourceVersion should not be set on objects to be created",
    ],
    ["accepts a resourceVersion on a dry-run POST", "POST", `${MAPS}?dryRun=All`, "5", 201, undefined],
    ["ignores a non-numeric resourceVersion on POST", "POST", MAPS, "abc", 201, undefined],
    [
      "rejects a non-numeric resourceVersion on apply",
      "PATCH",
      `${MAPS}/b?fieldManager=m`,
      "abc",
      500,
      'strconv.ParseUint: parsing "abc": invalid syntax',
    ],
  ] as const)("%s", async (_what, method, url, resourceVersion, code, message) => {
    const body = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "b", resourceVersion } };
    const answer = await (await furnished())(method, url, body, method === "PATCH" ? APPLY : "application/json");
    expect([answer.code, answer.message]).toEqual([code, message]);
  });

  it("returns 409 with Retry-After for a duplicate name when generateName is also set", async () => {
    const answer = await (await furnished())("POST", MAPS, { metadata: { name: "a", generateName: "x" } });
    expect([answer.code, answer.message, answer.retryAfter]).toEqual([
      409,
      'configmaps "a" already exists, the server was not able to generate a unique name for the object',
      "1",
    ]);
  });

  it.each([
    ["drops managedFields of an unknown version", "v2", []],
    ["drops managedFields of another group", "apps/v1", []],
    ["keeps managedFields of the object's version", "v1", ["x"]],
  ])("%s", async (_what, apiVersion, managers) => {
    const request = await furnished();
    const managedFields = [
      { manager: "x", operation: "Update", apiVersion, fieldsType: "FieldsV1", fieldsV1: { "f:data": { "f:k": {} } } },
    ];
    const { code, json } = await request("PATCH", `${MAPS}/a`, { metadata: { managedFields } }, MERGE);
    expect([code, (json.metadata.managedFields ?? []).map((m: { manager: string }) => m.manager)]).toEqual([
      200,
      managers,
    ]);
  });

  it("keeps managedFields of a version that is no longer served", async () => {
    const pipeline = await createPipeline();
    const template = { metadata: { labels: { a: "b" } }, spec: { containers: [{ name: "c", image: "i" }] } };
    await pipeline.create("deployments/d", { spec: { selector: { matchLabels: { a: "b" } }, template } });
    const managedFields = [
      {
        manager: "x",
        operation: "Update",
        apiVersion: "apps/v1beta1",
        fieldsType: "FieldsV1",
        fieldsV1: { "f:spec": { "f:replicas": {} } },
      },
    ];
    const { app } = createApp(pipeline);
    const payload = JSON.stringify({ metadata: { managedFields } });
    const answer = await app.inject({
      method: "PATCH",
      url: "/apis/apps/v1/namespaces/default/deployments/d",
      payload,
      headers: { "content-type": MERGE },
    });
    expect(answer.json().metadata.managedFields).toEqual(managedFields);
  });
});

describe("YAML in server-side apply", () => {
  const text = (data: string): string => `apiVersion: v1\nkind: ConfigMap\nmetadata: {name: b}\n${data}\n`;

  it.each([
    ["a lone opening bracket", "{", "yaml: line 1: did not find expected node content"],
    ["an unclosed mapping", "{a: b", "yaml: line 1: did not find expected ',' or '}'"],
    ["an unclosed sequence", "[a", "yaml: line 1: did not find expected ',' or ']'"],
    ["two keys on the first line", "a: b: c", "yaml: mapping values are not allowed in this context"],
    ["two keys on a later line", "a: b\nc: d: e", "yaml: line 2: mapping values are not allowed in this context"],
    ["YAML 1.2", `%YAML 1.2\n---\n${text("")}`, "yaml: found incompatible YAML document"],
    ["a null key", text("data: {null: b}"), 'unsupported map key of type: %!s(<nil>), key: <nil>, value: "b"'],
    [
      "a null key with a list value",
      text("data: {null: [1, null]}"),
      "unsupported map key of type: %!s(<nil>), key: <nil>, value: []interface {}{1, interface {}(nil)}",
    ],
  ])("rejects %s", async (_name, body, message) => {
    const answer = await (await furnished())("PATCH", `${MAPS}/b?fieldManager=m`, body, APPLY);
    expect([answer.code, answer.message]).toEqual([
      400,
      `error decoding YAML: error converting YAML to JSON: ${message}`,
    ]);
  });

  it.each([
    [
      "Strict",
      400,
      undefined,
      'error strict decoding YAML: error converting YAML to JSON: yaml: unmarshal errors:\n  line 4: key "a" already set in map',
    ],
    ["Warn", 201, '299 - "line 4: key \\"a\\" already set in map"', undefined],
    ["Ignore", 201, undefined, undefined],
  ])("answers a duplicate key under fieldValidation=%s with %i", async (how, code, warning, message) => {
    const answer = await (await furnished())(
      "PATCH",
      `${MAPS}/b?fieldManager=m&fieldValidation=${how}`,
      text("data: {a: b, a: c}"),
      APPLY,
    );
    expect([answer.code, answer.warning, answer.message]).toEqual([code, warning, message]);
  });

  it("rejects a non-string name and omits it from the message", async () => {
    const answer = await (await furnished())(
      "PATCH",
      `${MAPS}/b?fieldManager=m`,
      { apiVersion: "v1", kind: "ConfigMap", metadata: { name: 5 } },
      APPLY,
    );
    expect(answer.message).toMatch(
      /^failed to create typed patch object \(\/; \/v1, Kind=ConfigMap\): \.metadata\.name: expected string/,
    );
  });
});

describe("DeleteOptions", () => {
  it.each([
    [
      "uid=x",
      /^Operation cannot be fulfilled on ConfigMap "a": the UID in the precondition \(x\) does not match the UID in record/,
    ],
    ["resourceVersion=1", /the ResourceVersion in the precondition \(1\) does not match the ResourceVersion in record/],
  ])("treats ?%s as a precondition only if there is no body", async (query, message) => {
    const request = await furnished();
    const refused = await request("DELETE", `${MAPS}/a?${query}`);
    expect([refused.code, refused.message]).toEqual([409, expect.stringMatching(message)]);
    expect((await request("DELETE", `${MAPS}/a?${query}`, { kind: "DeleteOptions", apiVersion: "v1" })).code).toBe(200);
  });

  it("stops a deletecollection at the first failed precondition", async () => {
    const request = await furnished();
    await request("POST", MAPS, { metadata: { name: "b" } });
    expect((await request("DELETE", `${MAPS}?resourceVersion=0`)).code).toBe(409);
    expect((await request("GET", MAPS)).json.items.length).toBe(2);
    expect((await request("DELETE", MAPS)).json.items.length).toBe(2);
    expect((await request("GET", MAPS)).json.items.length).toBe(0);
  });

  it.each([
    [
      "without apiVersion",
      { kind: "Pod" },
      'no kind "Pod" is registered for version "meta.k8s.io/v1" in scheme "pkg/runtime/scheme.go:111"',
    ],
    [
      "with apiVersion",
      { kind: "Pod", apiVersion: "v1" },
      'no kind "Pod" is registered for version "v1" in scheme "pkg/runtime/scheme.go:111"',
    ],
  ])("rejects a body of another kind %s", async (_name, body, message) => {
    const answer = await (await furnished())("DELETE", `${MAPS}/a`, body);
    expect([answer.code, answer.message]).toEqual([400, message]);
  });
});

describe("number literals in patches", () => {
  const generation = (number: string): string => `{"metadata":{"generation":${number}}}`;
  const add = (number: string): string => `[{"op":"add","path":"/metadata/generation","value":${number}}]`;

  it.each<[string, string, number, string]>([
    [
      MERGE,
      generation("1e5"),
      422,
      "json: cannot unmarshal number 1e5 into Go struct field ObjectMeta.metadata.generation of type int64",
    ],
    [
      MERGE,
      generation("1.0"),
      422,
      "json: cannot unmarshal number 1.0 into Go struct field ObjectMeta.metadata.generation of type int64",
    ],
    [
      MERGE,
      generation("9223372036854775808"),
      422,
      "json: cannot unmarshal number 9223372036854775808 into Go struct field",
    ],
    [
      MERGE,
      generation("1e400"),
      400,
      "error decoding patch: json: cannot unmarshal number 1e400 into Go value of type float64",
    ],
    [MERGE, '{"metadata":{"finalizers":[1e5]}}', 422, '\\"finalizers\\":[1e5]'],
    [JSON_PATCH, add("1e5"), 422, "json: cannot unmarshal number 1e5 into Go struct field"],
    [
      JSON_PATCH,
      add("1e400"),
      400,
      "error decoding patch: json: cannot unmarshal number 1e400 into Go struct field jsonPatchOp.value of type float64",
    ],
    [STRATEGIC, generation("1.5"), 422, '"map[metadata:map[generation:1.5]]": cannot convert float64 to int64'],
    [STRATEGIC, generation("1e400"), 400, "json: cannot unmarshal number 1e400 into Go value of type float64"],
    [STRATEGIC, '{"data":{"k":1E6}}', 422, '"map[data:map[k:1e+06]]": unrecognized type: string'],
    [STRATEGIC, '{"data":{"k":1000000}}', 422, '"map[data:map[k:1000000]]": cannot convert int64 to string'],
    [STRATEGIC, '{"data":{"k":0.00001}}', 422, '"map[data:map[k:1e-05]]"'],
    [
      STRATEGIC,
      '{"data":18446744073709551616}',
      422,
      '"map[data:1.8446744073709552e+19]": cannot restore map from float64',
    ],
    [
      APPLY,
      '{"apiVersion":"v1","kind":"ConfigMap","data":{"k":1e6}}',
      500,
      ".data.k: expected string, got &value.valueUnstructured{Value:1000000}",
    ],
    [
      APPLY,
      '{"apiVersion":"v1","kind":"ConfigMap","data":{"k":1e20}}',
      500,
      ".data.k: expected string, got &value.valueUnstructured{Value:1e+20}",
    ],
    [
      APPLY,
      '{"apiVersion":"v1","kind":"ConfigMap","metadata":{"finalizers":[9007199254740993]}}',
      500,
      ".metadata.finalizers[=9007199254740993]: expected string",
    ],
    [APPLY, '{"apiVersion":5,"kind":"ConfigMap"}', 400, "invalid object type: /, Kind=ConfigMap"],
  ])("rejects the %s body %s", async (type, body, code, message) => {
    const answer = await (await furnished())("PATCH", `${MAPS}/a?fieldManager=m`, body, type);
    expect([answer.code, answer.message]).toEqual([code, expect.stringContaining(message)]);
  });

  it.each(["1e5", "1.0", "9007199254740993"])(
    "accepts %s for an integer in a strategic merge patch",
    async (number) => {
      expect((await (await furnished())("PATCH", `${MAPS}/a`, generation(number), STRATEGIC)).code).toBe(200);
    },
  );

  it("distinguishes 1.0 from 1 in a JSON patch test", async () => {
    const request = await furnished();
    const test = (value: string): string =>
      `[{"op":"add","path":"/x","value":1.0},{"op":"test","path":"/x","value":${value}},{"op":"remove","path":"/x"}]`;
    expect((await request("PATCH", `${MAPS}/a`, test("1.0"), JSON_PATCH)).code).toBe(200);
    expect((await request("PATCH", `${MAPS}/a`, test("1"), JSON_PATCH)).code).toBe(422);
  });

  it("preserves integers beyond 2^53 on create", async () => {
    const { code, body } = await (await furnished())(
      "POST",
      MAPS,
      '{"metadata":{"name":"b","generation":9007199254740993}}',
    );
    expect([code, body]).toEqual([201, expect.stringContaining('"generation":9007199254740993')]);
  });
});

describe("object identity checks", () => {
  const SCALE = "/apis/apps/v1/namespaces/default/deployments/d/scale";
  const template = { metadata: { labels: { a: "b" } }, spec: { containers: [{ name: "c", image: "i" }] } };
  const deployment = { metadata: { name: "d" }, spec: { selector: { matchLabels: { a: "b" } }, template } };
  const elsewhere = "the namespace of the provided object does not match the namespace sent on the request";

  it.each<[string, Method, object, number, string]>([
    [
      "a PUT with another name",
      "PUT",
      { name: "e" },
      400,
      "the name of the object (e) does not match the name on the URL (d)",
    ],
    ["a PUT with another namespace", "PUT", { name: "d", namespace: "o" }, 400, elsewhere],
    ["a patch with another namespace", "PATCH", { namespace: "o" }, 400, elsewhere],
    [
      "a PUT with another UID",
      "PUT",
      { name: "d", uid: "x" },
      409,
      'on deployments.apps "d": StorageError: invalid object, Code: 4, Key: /registry/deployments/default/d, ',
    ],
    [
      "a patch with another UID",
      "PATCH",
      { uid: "x" },
      409,
      'on deployments/scale.apps "d": Precondition failed: UID in precondition: x, ',
    ],
  ])("rejects %s on /scale", async (_what, method, metadata, code, message) => {
    const request = await furnished();
    expect((await request("POST", "/apis/apps/v1/namespaces/default/deployments", deployment)).code).toBe(201);
    const answer = await request(
      method,
      SCALE,
      { metadata, spec: { replicas: 1 } },
      method === "PATCH" ? MERGE : "application/json",
    );
    expect([answer.code, answer.message]).toEqual([code, expect.stringContaining(message)]);
  });

  it("omits /registry from the key in a dry run's precondition error", async () => {
    const request = await furnished();
    await request("POST", "/apis/apps/v1/namespaces/default/deployments", deployment);
    const answer = await request("PUT", `${SCALE}?dryRun=All`, { metadata: { name: "d", uid: "x" }, spec: {} });
    expect(answer.message).toContain("Key: /deployments/default/d, ");
  });

  it("fails to allocate a cluster IP for a Service with an empty or invalid name", async () => {
    const request = await furnished();
    const service = (name: string, spec: object) =>
      request("POST", "/api/v1/namespaces/default/services", { metadata: { name }, spec });
    const { code, message } = await service("", { ports: [{ port: 80 }] });
    expect([code, message]).toEqual([
      422,
      expect.stringMatching(
        /^Service "" is invalid: spec\.clusterIPs: Invalid value: \[""\]: failed to allocate IP: IPAddress\.networking\.k8s\.io "[\d.]+" is invalid: spec\.parentRef\.name: Required value$/,
      ),
    ]);
    expect((await service("a/b", { clusterIP: "10.96.7.7", ports: [{ port: 80 }] })).message).toContain(
      `spec.parentRef.name: Invalid value: "a/b": may not contain '/'`,
    );
  });
});
