import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { pollUntil } from "../../support/cluster.js";
import type { Json } from "../../support/http.js";
import {
  APPLY,
  failure,
  itRejects,
  MERGE,
  type Method,
  type RejectionCase,
  type RequestOptions,
  useTestServer,
} from "./support.js";

/**
 * Responses that differ between custom and built-in resources on kube-apiserver 1.36.3, where custom resources bypass
 * the router.
 */

const GROUP = "odd.example.com";
const DEFINITIONS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
const server = useTestServer({ nodes: 0, environment: "none" });
const { request, get200, create } = server;
const at = (name = "", version = "v1"): string =>
  `/apis/${GROUP}/${version}/namespaces/default/gears${name && `/${name}`}`;
const gear = (name: string, more: object = { spec: { replicas: 3 } }): Json => ({
  apiVersion: `${GROUP}/v1`,
  kind: "Gear",
  metadata: { name },
  ...more,
});
const scale = (name: string, replicas: unknown, more: object = {}): Json => ({
  apiVersion: "autoscaling/v1",
  kind: "Scale",
  metadata: { name },
  spec: { replicas },
  ...more,
});

const part = { type: "object", properties: { a: { type: "string" } } };
const open = { "x-kubernetes-preserve-unknown-fields": true };
/** The other version has a default of its own. */
const version = (name: string, storage: boolean): Json => ({
  name,
  storage,
  served: true,
  subresources: { status: {}, scale: { specReplicasPath: ".spec.replicas", statusReplicasPath: ".status.replicas" } },
  schema: {
    openAPIV3Schema: {
      type: "object",
      properties: {
        data: open,
        above: open,
        spec: {
          type: "object",
          ...open,
          properties: {
            ratio: { type: "number", default: 0.5 },
            parts: { type: "object", additionalProperties: part },
            ...(!storage && { own: { type: "string", default: name } }),
          },
        },
      },
      "x-kubernetes-validations": [{ rule: "self.metadata.name != 'never'" }],
    },
  },
});

beforeAll(async () => {
  await create(DEFINITIONS, {
    metadata: { name: `gears.${GROUP}` },
    spec: {
      group: GROUP,
      scope: "Namespaced",
      names: { plural: "gears", kind: "Gear" },
      versions: [version("v1", true), version("v2", false)],
    },
  });
  await pollUntil(
    () => request("get", at()),
    ({ code }) => code === 200,
  );
  await create(at(), gear("a"));
});
afterAll(() => request("delete", at()));

const MEDIA = "application/json, application/yaml, application/vnd.kubernetes.protobuf";
const unnamed = failure(400, "BadRequest", "name must be provided");
const notAcceptable = failure(406, "NotAcceptable", `only the following media types are accepted: ${MEDIA}`);
const notSupported = (verb: string): Json =>
  failure(405, "MethodNotAllowed", `${verb} is not supported on resources of kind "gears.${GROUP}"`, {
    group: GROUP,
    kind: "gears",
  });
const unknownPatch = failure(
  415,
  "UnsupportedMediaType",
  "the body of the request was in an unknown format - accepted media types include: application/json-patch+json, application/merge-patch+json, application/apply-patch+yaml",
);
const unreadableScale = failure(
  400,
  "BadRequest",
  'no kind is registered for the type v1.Scale in scheme "pkg/runtime/scheme.go:111"',
);
const unreadable = (text: string, why: string): Json =>
  failure(
    400,
    "BadRequest",
    `the object provided is unrecognized (must be of type Gear): couldn't get version/kind; json parse error: ${why} (${text})`,
  );

const REFUSALS: readonly RejectionCase[] = [
  ["PUT on the collection", "put", at(), unnamed, { body: gear("a") }],
  ["PATCH on the collection", "patch", at(), unnamed, { body: {}, type: MERGE }],
  ["an unknown patch type before checking the name", "patch", at(), unknownPatch, { body: {} }],
  [
    "an unsupported patch type before checking the options",
    "patch",
    `${at("a")}?force=true`,
    unknownPatch,
    { body: {}, type: "application/strategic-merge-patch+json" },
  ],
  ["DELETE on status", "delete", at("a/status"), notSupported("delete")],
  ["POST on scale", "post", at("a/scale"), notSupported("create"), { body: gear("a") }],
  ["OPTIONS", "options", at("a"), notSupported("")],
  ["an unsupported Accept type", "get", at("a"), notAcceptable, { accept: "application/cbor", raw: true }],
  [
    "PartialObjectMetadata for a list",
    "get",
    at(),
    failure(
      406,
      "NotAcceptable",
      "you requested PartialObjectMetadata, but the requested object is a list (*unstructured.UnstructuredList)",
    ),
    { accept: "application/json;as=PartialObjectMetadata;g=meta.k8s.io;v=v1", raw: true },
  ],
  [
    "PartialObjectMetadataList for one object",
    "get",
    at("a"),
    failure(500, undefined, "content is not a list"),
    { accept: "application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1", raw: true },
  ],
  [
    "a Scale of another group",
    "put",
    at("a/scale"),
    unreadableScale,
    { body: scale("a", 1, { apiVersion: "apps/v1" }) },
  ],
  [
    "an unknown field in a Scale",
    "put",
    `${at("a/scale")}?fieldValidation=Strict`,
    unreadableScale,
    { body: scale("a", 1, { odd: 1 }) },
  ],
  [
    "JSON truncated in a literal",
    "post",
    at(),
    unreadable("747275", "invalid character ' ' in literal true (expecting 'e')"),
    { body: "tru" },
  ],
  [
    "JSON truncated in a number",
    "post",
    at(),
    unreadable('{"a":-', "invalid character ' ' in numeric literal"),
    { body: '{"a":-' },
  ],
  [
    "JSON truncated in a string",
    "post",
    at(),
    unreadable('{"a":"x', "unexpected end of JSON input"),
    { body: '{"a":"x' },
  ],
  [
    "a one-character continue token",
    "get",
    `${at()}?continue=a`,
    failure(
      400,
      "BadRequest",
      "invalid continue token: continue key is not valid: illegal base64 data at input byte 0",
    ),
  ],
];

describe("custom resource requests", () => {
  itRejects(server, REFUSALS);

  it.each<[string, Method, string, number, RequestOptions?]>([
    ["accepts a POST with a name in the path", "post", at("b"), 201, { body: gear("b") }],
    ["serves HEAD on an object", "head", at("a"), 200],
    ["serves HEAD on a list", "head", at(), 200],
    ["returns 404 for HEAD on a missing object", "head", at("zz"), 404],
    ["ignores path segments after a subresource", "get", at("a/status/x"), 200],
    ["lists all namespaces for an empty namespace segment", "get", `/apis/${GROUP}/v1/namespaces//gears`, 200],
    ["returns 404 for an object with an empty namespace segment", "get", `/apis/${GROUP}/v1/namespaces//gears/a`, 404],
    ["accepts application/*", "get", at("a"), 200, { accept: "application/*" }],
  ])("%s", async (_name, method, path, code, more) => {
    expect((await request(method, path, more)).code).toBe(code);
  });

  it("sorts top-level keys and applies a fractional default", async () => {
    await create(at(), gear("order", { data: 1, above: 2 }));
    await create(at(), gear("ratio", { spec: {} }));
    for (const path of [at("order"), at("order", "v2"), `${at()}?fieldSelector=metadata.name%3Dorder`])
      expect((await request("get", path)).text).toMatch(
        /"above":2,"apiVersion":"[^"]*","data":1,"kind":"Gear","metadata":/,
      );
    expect((await get200(at("ratio"))).spec).toEqual({ ratio: 0.5 });
  });

  it("defaults a spec that is created through the scale subresource", async () => {
    await create(at(), gear("scaled", {}));
    await request("patch", at("scaled/scale"), { type: MERGE, body: { spec: { replicas: 2 } } });
    expect((await get200(at("scaled"))).spec).toEqual({ ratio: 0.5, replicas: 2 });
  });

  it("does not apply another version's spec defaults on a status update", async () => {
    await create(at(), gear("plain"));
    const body = { status: { replicas: 1 } };
    expect((await request("patch", at("plain/status", "v2"), { type: MERGE, body })).body.spec).toEqual({
      ratio: 0.5,
      replicas: 3,
    });
    expect(
      (await request("patch", at("plain/status", "v2"), { type: MERGE, body: { status: null } })).body.spec,
    ).toEqual({
      ratio: 0.5,
      replicas: 3,
    });
  });

  it("prints a Scale as a Table with its own columns", async () => {
    const { columnDefinitions, rows } = await get200(at("a/scale"), {
      accept: "application/json;as=Table;g=meta.k8s.io;v=v1",
    });
    expect(columnDefinitions.map(({ name, type }: Json) => `${name} ${type}`)).toEqual([
      "Name string",
      "Desired integer",
      "Available integer",
      "Age date",
    ]);
    expect(rows[0].cells.slice(0, 3)).toEqual(["a", 3, 0]);
  });

  it("sorts the keys of objects included in Table rows", async () => {
    const { rows } = await get200(`${at()}?includeObject=Object`, {
      accept: "application/json;as=Table;g=meta.k8s.io;v=v1",
    });
    const { object } = rows[0];
    expect([Object.keys(object), Object.keys(object.metadata)[0]]).toEqual([
      ["apiVersion", "kind", "metadata", "spec"],
      "creationTimestamp",
    ]);
  });

  it("returns the requested version when listing by name", async () => {
    await create(at(), gear("named"));
    const { items } = await get200(`${at("", "v2")}?fieldSelector=metadata.name%3Dnamed`);
    expect(items.map(({ apiVersion }: Json) => apiVersion)).toEqual([`${GROUP}/v2`]);
  });

  it("skips CEL rules if the object has no name", async () => {
    const { body } = await request("post", at(), { body: { ...gear(""), metadata: {} } });
    expect(body.details.causes.map(({ field }: Json) => field).sort()).toEqual(["<nil>", "metadata.name"]);
  });
});

describe("server-side apply on custom kinds", () => {
  const apply = (path: string, manager: string, object: Json) =>
    request("patch", `${path}?fieldManager=${manager}`, { type: APPLY, body: object });

  it("prunes unknown fields in a typed object below x-kubernetes-preserve-unknown-fields", async () => {
    const { body } = await apply(
      at("parts"),
      "me",
      gear("parts", { spec: { odd: 1, parts: { x: { a: "b", odd: 1 } } } }),
    );
    expect(body.spec).toEqual({ odd: 1, parts: { x: { a: "b" } }, ratio: 0.5 });
  });

  it("fails if managedFields refer to a removed version, until an update clears them", async () => {
    const names = { plural: "cogs", kind: "Cog" };
    const cog = (of: string): Json => ({
      apiVersion: `${GROUP}/${of}`,
      kind: "Cog",
      metadata: { name: "a" },
      spec: { replicas: 1 },
    });
    const path = (of: string): string => `/apis/${GROUP}/${of}/cogs/a`;
    const definition = `${DEFINITIONS}/cogs.${GROUP}`;
    const served = (code: number): Promise<unknown> =>
      pollUntil(
        () => request("get", `/apis/${GROUP}/v2/cogs`),
        (answer) => answer.code === code,
      );
    await create(DEFINITIONS, {
      metadata: { name: `cogs.${GROUP}` },
      spec: { group: GROUP, scope: "Cluster", names, versions: [version("v1", true), version("v2", false)] },
    });
    await served(200);
    expect((await apply(path("v2"), "one", cog("v2"))).code).toBe(201);
    await request("patch", definition, { type: MERGE, body: { spec: { versions: [version("v1", true)] } } });
    await served(404);
    const { body } = await apply(path("v1"), "two", cog("v1"));
    expect([body.code, body.message]).toEqual([500, `request to convert CR to an invalid group/version: ${GROUP}/v2`]);
    expect(
      (await request("patch", path("v1"), { type: MERGE, body: { spec: { odd: 1 } } })).body.metadata.managedFields,
    ).toBeUndefined();
  });

  it("reports no spec conflicts for an apply to status, across versions", async () => {
    await apply(at("spec", "v2"), "one", { ...gear("spec"), apiVersion: `${GROUP}/v2` });
    const { code, body } = await apply(at("spec/status"), "two", gear("spec", { spec: { replicas: 9 } }));
    expect([code, body.spec.replicas]).toEqual([200, 3]);
  });
});

/** The managedFields entries, as `manager operation subresource fields`. */
const owners = async (name: string): Promise<string[]> =>
  ((await get200(at(name))).metadata.managedFields ?? []).map((entry: Json) =>
    [entry.manager, entry.operation, entry.subresource, Object.keys(entry.fieldsV1["f:spec"])]
      .filter((part) => part !== undefined)
      .join(" "),
  );

describe("field ownership through a custom resource's scale subresource", () => {
  const apply = (name: string, replicas: number, force = false) =>
    request("patch", `${at(name, "v2")}/scale?fieldManager=me&force=${force}`, {
      type: APPLY,
      body: scale(name, replicas),
    });
  const unconverted = (which: string, object: string): string =>
    `failed to convert ${which} object (${object}; autoscaling/v1, Kind=Scale) to proper version: request to convert CR to an invalid group/version: autoscaling/v1`;

  it("transfers replicas from their previous manager", async () => {
    await create(`${at()}?fieldManager=maker`, gear("owned"));
    await request("put", `${at("owned", "v2")}/scale?fieldManager=me`, { body: scale("owned", 5) });
    expect(await owners("owned")).toEqual(["me Update scale f:replicas", "maker Update .,f:ratio"]);
    expect((await apply("owned", 6, true)).body.message).toBe(unconverted("new", "/owned"));
  });

  it("records no manager if replicas had none, as upstream does", async () => {
    await create(`${at()}?fieldManager=maker`, gear("bare", { spec: { x: 1 } }));
    expect((await apply("bare", 5)).body.message).toBe(
      `failed to create manager for existing fields: ${unconverted("live", "/")}`,
    );
    await request("put", `${at("bare", "v2")}/scale?fieldManager=me`, { body: scale("bare", 5) });
    expect(await owners("bare")).toEqual(["maker Update .,f:ratio,f:x"]);
  });
});
