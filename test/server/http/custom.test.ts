import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { until } from "../../support/cluster.js";
import type { Doc } from "../../support/http.js";
import { APPLY, failure, MERGE, type Method, type More, type Row, refusals, wired } from "./support.js";

/**
 * Answers on custom kinds that differ from those on built-in ones, seen on kube-apiserver 1.36.3: no router stands
 * before their handler.
 */

const GROUP = "odd.example.com";
const DEFINITIONS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
const server = wired({ nodes: 0, environment: "none" });
const { ask, get200, make } = server;
const at = (name = "", version = "v1"): string =>
  `/apis/${GROUP}/${version}/namespaces/default/gears${name && `/${name}`}`;
const gear = (name: string, more: object = { spec: { replicas: 3 } }): Doc => ({
  apiVersion: `${GROUP}/v1`,
  kind: "Gear",
  metadata: { name },
  ...more,
});
const scale = (name: string, replicas: unknown, more: object = {}): Doc => ({
  apiVersion: "autoscaling/v1",
  kind: "Scale",
  metadata: { name },
  spec: { replicas },
  ...more,
});

const part = { type: "object", properties: { a: { type: "string" } } };
const open = { "x-kubernetes-preserve-unknown-fields": true };
/** The other version has a default of its own. */
const version = (name: string, storage: boolean): Doc => ({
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
  await make(DEFINITIONS, {
    metadata: { name: `gears.${GROUP}` },
    spec: {
      group: GROUP,
      scope: "Namespaced",
      names: { plural: "gears", kind: "Gear" },
      versions: [version("v1", true), version("v2", false)],
    },
  });
  await until(
    () => ask("get", at()),
    ({ code }) => code === 200,
  );
  await make(at(), gear("a"));
});
afterAll(() => ask("delete", at()));

const MEDIA = "application/json, application/yaml, application/vnd.kubernetes.protobuf";
const unnamed = failure(400, "BadRequest", "name must be provided");
const notAcceptable = failure(406, "NotAcceptable", `only the following media types are accepted: ${MEDIA}`);
const notSupported = (verb: string): Doc =>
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
const unreadable = (text: string, why: string): Doc =>
  failure(
    400,
    "BadRequest",
    `the object provided is unrecognized (must be of type Gear): couldn't get version/kind; json parse error: ${why} (${text})`,
  );

const REFUSALS: readonly Row[] = [
  ["PUT on the collection", "put", at(), unnamed, { body: gear("a") }],
  ["PATCH on the collection", "patch", at(), unnamed, { body: {}, type: MERGE }],
  ["a patch type is looked at before the name", "patch", at(), unknownPatch, { body: {} }],
  [
    "a patch type is looked at before the options",
    "patch",
    `${at("a")}?force=true`,
    unknownPatch,
    { body: {}, type: "application/strategic-merge-patch+json" },
  ],
  ["DELETE on status", "delete", at("a/status"), notSupported("delete")],
  ["POST on scale", "post", at("a/scale"), notSupported("create"), { body: gear("a") }],
  ["OPTIONS", "options", at("a"), notSupported("")],
  ["a type that nobody makes", "get", at("a"), notAcceptable, { accept: "application/cbor", raw: true }],
  [
    "metadata of one object, asked of a list",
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
    "metadata of a list, asked of one object",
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
    "text that ends within a word",
    "post",
    at(),
    unreadable("747275", "invalid character ' ' in literal true (expecting 'e')"),
    { body: "tru" },
  ],
  [
    "text that ends within a number",
    "post",
    at(),
    unreadable('{"a":-', "invalid character ' ' in numeric literal"),
    { body: '{"a":-' },
  ],
  [
    "text that ends within a string",
    "post",
    at(),
    unreadable('{"a":"x', "unexpected end of JSON input"),
    { body: '{"a":"x' },
  ],
  [
    "a continue token of one character",
    "get",
    `${at()}?continue=a`,
    failure(
      400,
      "BadRequest",
      "invalid continue token: continue key is not valid: illegal base64 data at input byte 0",
    ),
  ],
];

describe("requests on custom kinds", () => {
  refusals(server, REFUSALS);

  it.each<[string, Method, string, number, More?]>([
    ["a POST needs no name in its path, and may have one", "post", at("b"), 201, { body: gear("b") }],
    ["HEAD is a GET", "head", at("a"), 200],
    ["HEAD on a list", "head", at(), 200],
    ["HEAD on what is not there", "head", at("zz"), 404],
    ["what stands behind a subresource is nothing", "get", at("a/status/x"), 200],
    ["a list in no namespace is one of all", "get", `/apis/${GROUP}/v1/namespaces//gears`, 200],
    ["an object in no namespace", "get", `/apis/${GROUP}/v1/namespaces//gears/a`, 404],
    ["application/* is one of ours", "get", at("a"), 200, { accept: "application/*" }],
  ])("%s", async (_name, method, path, code, more) => {
    expect((await ask(method, path, more)).code).toBe(code);
  });

  it("fields stand in order, those around the kind too, and a fraction is a default", async () => {
    await make(at(), gear("order", { data: 1, above: 2 }));
    await make(at(), gear("ratio", { spec: {} }));
    for (const path of [at("order"), at("order", "v2"), `${at()}?fieldSelector=metadata.name%3Dorder`])
      expect((await ask("get", path)).text).toMatch(
        /"above":2,"apiVersion":"[^"]*","data":1,"kind":"Gear","metadata":/,
      );
    expect((await get200(at("ratio"))).spec).toEqual({ ratio: 0.5 });
  });

  it("a spec that a Scale brings about has its defaults", async () => {
    await make(at(), gear("scaled", {}));
    await ask("patch", at("scaled/scale"), { type: MERGE, body: { spec: { replicas: 2 } } });
    expect((await get200(at("scaled"))).spec).toEqual({ ratio: 0.5, replicas: 2 });
  });

  it("a change of the status through another version leaves the spec without that version's defaults", async () => {
    await make(at(), gear("plain"));
    const body = { status: { replicas: 1 } };
    expect((await ask("patch", at("plain/status", "v2"), { type: MERGE, body })).body.spec).toEqual({
      ratio: 0.5,
      replicas: 3,
    });
    expect((await ask("patch", at("plain/status", "v2"), { type: MERGE, body: { status: null } })).body.spec).toEqual({
      ratio: 0.5,
      replicas: 3,
    });
  });

  it("a Scale is a row of its own columns", async () => {
    const { columnDefinitions, rows } = await get200(at("a/scale"), {
      accept: "application/json;as=Table;g=meta.k8s.io;v=v1",
    });
    expect(columnDefinitions.map(({ name, type }: Doc) => `${name} ${type}`)).toEqual([
      "Name string",
      "Desired integer",
      "Available integer",
      "Age date",
    ]);
    expect(rows[0].cells.slice(0, 3)).toEqual(["a", 3, 0]);
  });

  it("whole objects in rows are maps, as everywhere", async () => {
    const { rows } = await get200(`${at()}?includeObject=Object`, {
      accept: "application/json;as=Table;g=meta.k8s.io;v=v1",
    });
    const { object } = rows[0];
    expect([Object.keys(object), Object.keys(object.metadata)[0]]).toEqual([
      ["apiVersion", "kind", "metadata", "spec"],
      "creationTimestamp",
    ]);
  });

  it("a list by name shows the version that is asked for", async () => {
    await make(at(), gear("named"));
    const { items } = await get200(`${at("", "v2")}?fieldSelector=metadata.name%3Dnamed`);
    expect(items.map(({ apiVersion }: Doc) => apiVersion)).toEqual([`${GROUP}/v2`]);
  });

  it("without a name, rules are not looked at", async () => {
    const { body } = await ask("post", at(), { body: { ...gear(""), metadata: {} } });
    expect(body.details.causes.map(({ field }: Doc) => field).sort()).toEqual(["<nil>", "metadata.name"]);
  });
});

describe("server-side apply on custom kinds", () => {
  const apply = (path: string, manager: string, object: Doc) =>
    ask("patch", `${path}?fieldManager=${manager}`, { type: APPLY, body: object });

  it("drops unknown fields where something above takes any", async () => {
    const { body } = await apply(
      at("parts"),
      "me",
      gear("parts", { spec: { odd: 1, parts: { x: { a: "b", odd: 1 } } } }),
    );
    expect(body.spec).toEqual({ odd: 1, parts: { x: { a: "b" } }, ratio: 0.5 });
  });

  it("fails while somebody owns fields in a version that is gone; an update forgets them all", async () => {
    const names = { plural: "cogs", kind: "Cog" };
    const cog = (of: string): Doc => ({
      apiVersion: `${GROUP}/${of}`,
      kind: "Cog",
      metadata: { name: "a" },
      spec: { replicas: 1 },
    });
    const path = (of: string): string => `/apis/${GROUP}/${of}/cogs/a`;
    const definition = `${DEFINITIONS}/cogs.${GROUP}`;
    const served = (code: number): Promise<unknown> =>
      until(
        () => ask("get", `/apis/${GROUP}/v2/cogs`),
        (answer) => answer.code === code,
      );
    await make(DEFINITIONS, {
      metadata: { name: `cogs.${GROUP}` },
      spec: { group: GROUP, scope: "Cluster", names, versions: [version("v1", true), version("v2", false)] },
    });
    await served(200);
    expect((await apply(path("v2"), "one", cog("v2"))).code).toBe(201);
    await ask("patch", definition, { type: MERGE, body: { spec: { versions: [version("v1", true)] } } });
    await served(404);
    const { body } = await apply(path("v1"), "two", cog("v1"));
    expect([body.code, body.message]).toEqual([500, `request to convert CR to an invalid group/version: ${GROUP}/v2`]);
    expect(
      (await ask("patch", path("v1"), { type: MERGE, body: { spec: { odd: 1 } } })).body.metadata.managedFields,
    ).toBeUndefined();
  });

  it("on status, nobody minds what is said below spec, in whichever version it is owned", async () => {
    await apply(at("spec", "v2"), "one", { ...gear("spec"), apiVersion: `${GROUP}/v2` });
    const { code, body } = await apply(at("spec/status"), "two", gear("spec", { spec: { replicas: 9 } }));
    expect([code, body.spec.replicas]).toEqual([200, 3]);
  });
});

/** What becomes of those who own fields, as `manager operation subresource fields`. */
const owners = async (name: string): Promise<string[]> =>
  ((await get200(at(name))).metadata.managedFields ?? []).map((one: Doc) =>
    [one.manager, one.operation, one.subresource, Object.keys(one.fieldsV1["f:spec"])]
      .filter((part) => part !== undefined)
      .join(" "),
  );

describe("who owns the replicas of a custom object", () => {
  const apply = (name: string, replicas: number, force = false) =>
    ask("patch", `${at(name, "v2")}/scale?fieldManager=me&force=${force}`, {
      type: APPLY,
      body: scale(name, replicas),
    });
  const unconverted = (which: string, object: string): string =>
    `failed to convert ${which} object (${object}; autoscaling/v1, Kind=Scale) to proper version: request to convert CR to an invalid group/version: autoscaling/v1`;

  it("is told where somebody owned them before", async () => {
    await make(`${at()}?fieldManager=maker`, gear("owned"));
    await ask("put", `${at("owned", "v2")}/scale?fieldManager=me`, { body: scale("owned", 5) });
    expect(await owners("owned")).toEqual(["me Update scale f:replicas", "maker Update .,f:ratio"]);
    expect((await apply("owned", 6, true)).body.message).toBe(unconverted("new", "/owned"));
  });

  it("and else is not: upstream cannot convert these Scales", async () => {
    await make(`${at()}?fieldManager=maker`, gear("bare", { spec: { x: 1 } }));
    expect((await apply("bare", 5)).body.message).toBe(
      `failed to create manager for existing fields: ${unconverted("live", "/")}`,
    );
    await ask("put", `${at("bare", "v2")}/scale?fieldManager=me`, { body: scale("bare", 5) });
    expect(await owners("bare")).toEqual(["maker Update .,f:ratio,f:x"]);
  });
});
