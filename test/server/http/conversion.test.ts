import { afterAll, beforeAll, beforeEach, describe, expect, it } from "vitest";
import { pollUntil } from "../../support/cluster.js";
import type { Json } from "../../support/http.js";
import { startWebhook, type Webhook } from "../../support/webhook.js";
import { APPLY, failure, MERGE, type RequestOptions, useTestServer } from "./support.js";

const GROUP = "toys.example.com";
const DEFINITIONS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
const server = useTestServer({ nodes: 0, environment: "none" });
const { request, get200, create } = server;

const at = (version: string, name = "", plural = "balls"): string =>
  `/apis/${GROUP}/${version}/namespaces/default/${plural}${name && `/${name}`}`;
const ball = (version: string, name: string, spec: object, metadata: object = {}): Json => ({
  apiVersion: `${GROUP}/${version}`,
  kind: "Ball",
  metadata: { name, ...metadata },
  spec,
});

/** v1 has a single `place` field, which v2 splits into `host` and `port`. */
function convert(object: Json, apiVersion: string): Json {
  // field management also converts partial objects
  if (!object.spec) return { ...object, apiVersion };
  const { place = ":", host, port, ...rest } = object.spec;
  const [first, second] = place.split(":");
  return {
    ...object,
    apiVersion,
    spec: apiVersion.endsWith("/v1") ? { ...rest, place: `${host}:${port}` } : { ...rest, host: first, port: second },
  };
}

/** Conversions requested since the last call of `seen`, as `name→version`. */
const asked: string[] = [];
const seen = (): string[] => asked.splice(0);
/** Modifies the webhook's correct response. */
type Change = (review: Json) => unknown;
const good: Change = (review) => review;
let change = good;
let hook: Webhook;

const text = { type: "string" };
const version = (name: string, properties: object, more: object = {}): Json => ({
  name,
  served: true,
  storage: name === "v1",
  schema: { openAPIV3Schema: { type: "object", properties: { spec: { type: "object", properties } } } },
  ...more,
});

function definition(plural: string, clientConfig: object = {}, reviews = ["v1"]): Json {
  const { port, caBundle } = hook;
  const versions = [
    version(
      "v1",
      { place: text, size: { type: "integer", default: 1 } },
      { subresources: { scale: { specReplicasPath: ".spec.size", statusReplicasPath: ".status.size" } } },
    ),
    version(
      "v2",
      {
        part: { type: "object", "x-kubernetes-embedded-resource": true, "x-kubernetes-preserve-unknown-fields": true },
        host: text,
        port: text,
        size: { type: "integer" },
        colour: { ...text, default: "red" },
      },
      { selectableFields: [{ jsonPath: ".spec.host" }] },
    ),
  ];
  const config = { url: `https://127.0.0.1:${port}/convert`, caBundle, ...clientConfig };
  const conversion = { strategy: "Webhook", webhook: { conversionReviewVersions: reviews, clientConfig: config } };
  return {
    metadata: { name: `${plural}.${GROUP}` },
    spec: {
      group: GROUP,
      scope: "Namespaced",
      names: { plural, kind: plural === "balls" ? "Ball" : plural },
      versions,
      conversion,
    },
  };
}

async function install(given: Json): Promise<void> {
  await create(DEFINITIONS, given);
  await pollUntil(
    () => request("get", at("v2", "", given.spec.names.plural)),
    ({ code }) => code === 200,
  );
}

beforeAll(async () => {
  hook = await startWebhook((body) => {
    const { request, ...review } = body as Json;
    asked.push(
      ...request.objects.map((object: Json) => `${object.metadata.name}→${request.desiredAPIVersion.split("/")[1]}`),
    );
    const convertedObjects = request.objects.map((object: Json) => convert(object, request.desiredAPIVersion));
    return change({ ...review, response: { uid: request.uid, result: { status: "Success" }, convertedObjects } });
  });
  await install(definition("balls"));
});
afterAll(() => hook?.stop());
beforeEach(async () => {
  change = good;
  await request("delete", at("v1"));
  seen();
});

const specs = (list: Json): unknown[] => list.items.map((item: Json) => [item.apiVersion.split("/")[1], item.spec]);

describe("conversion webhooks", () => {
  it("serves every verb in a non-storage version", async () => {
    const created = await create(at("v2"), ball("v2", "a", { host: "h", port: "1" }));
    // it is stored in v1: what only v2 has is gone, and what v1 adds is there
    expect([created.apiVersion, created.spec, seen()]).toEqual([
      `${GROUP}/v2`,
      { host: "h", port: "1", size: 1 },
      ["a→v1", "a→v2"],
    ]);
    expect([(await get200(at("v1", "a"))).spec, seen()]).toEqual([{ place: "h:1", size: 1 }, []]);
    const rows: readonly [string, "get" | "put" | "patch", string, RequestOptions, object][] = [
      ["get", "get", at("v2", "a"), {}, { host: "h", port: "1", size: 1 }],
      [
        "merge patch",
        "patch",
        at("v2", "a"),
        { type: MERGE, body: { spec: { port: "2" } } },
        { host: "h", port: "2", size: 1 },
      ],
      [
        "put",
        "put",
        at("v2", "a"),
        { body: ball("v2", "a", { host: "i", port: "3" }) },
        { host: "i", port: "3", size: 1 },
      ],
      [
        "apply",
        "patch",
        `${at("v2", "a")}?fieldManager=me&force=1`,
        { type: APPLY, body: ball("v2", "a", { host: "j" }) },
        { host: "j", port: "3", size: 1 },
      ],
      ["the other version", "get", at("v1", "a"), {}, { place: "j:3", size: 1 }],
      [
        "dry run",
        "patch",
        `${at("v2", "a")}?dryRun=All`,
        { type: MERGE, body: { spec: { port: "4" } } },
        { host: "j", port: "4", size: 1 },
      ],
    ];
    const got: unknown[] = [];
    for (const [name, method, path, more] of rows) {
      const { resourceVersion } = (await get200(at("v1", "a"))).metadata;
      const body = method === "put" ? { ...(more.body as Json), metadata: { name: "a", resourceVersion } } : more.body;
      const { code, body: answer } = await request(method, path, { ...more, body });
      got.push([name, code, answer.spec ?? answer]);
    }
    expect(got).toEqual(rows.map(([name, , , , spec]) => [name, 200, spec]));
    expect((await request("delete", at("v2", "a"))).code).toBe(200);
    expect((await request("get", at("v1", "a"))).code).toBe(404);
  });

  it("caches conversions for lists, but converts again for a consistent get", async () => {
    const names = Array.from({ length: 40 }, (_, i) => `n${String(i).padStart(2, "0")}`);
    for (const name of names)
      await create(
        at("v1"),
        ball("v1", name, { place: `${name}:1` }, { labels: { even: String(Number(name.slice(1)) % 2 === 0) } }),
      );
    const few = await get200(`${at("v2")}?limit=3`);
    expect([specs(few).length, seen()]).toEqual([3, ["n00→v2", "n01→v2", "n02→v2"]]);
    const all = await get200(at("v2"));
    expect([specs(all), seen().sort()]).toEqual([
      names.map((host) => ["v2", { host, port: "1", size: 1 }]),
      names.slice(3).map((name) => `${name}→v2`),
    ]);
    const picked = await get200(`${at("v2")}?fieldSelector=spec.host%3Dn07`);
    expect([specs(picked), specs(await get200(`${at("v2")}?labelSelector=even%3Dtrue`)).length, seen()]).toEqual([
      [["v2", { host: "n07", port: "1", size: 1 }]],
      20,
      [],
    ]);
    await get200(at("v2", "n07"));
    expect([(await get200(`${at("v2", "n07")}?resourceVersion=0`)).spec.host, seen()]).toEqual(["n07", ["n07→v2"]]);
    const deleted = await request("delete", at("v2"));
    expect([deleted.code, specs(deleted.body).length, (await get200(at("v1"))).items]).toEqual([200, 40, []]);
  });

  it("sends the stored object, without resourceVersion", async () => {
    await create(at("v1"), ball("v1", "a", { place: "h:1" }));
    let review: Json;
    change = (answer) => {
      review = answer;
      return answer;
    };
    await get200(at("v2", "a"));
    const { uid, creationTimestamp, managedFields } = (await get200(at("v1", "a"))).metadata;
    expect(review.response.convertedObjects[0].metadata).toEqual({
      name: "a",
      namespace: "default",
      generation: 1,
      uid,
      creationTimestamp,
      managedFields,
    });
  });

  it("accepts changes to labels and annotations but not to other metadata", async () => {
    await create(at("v1"), ball("v1", "a", { place: "h:1" }, { labels: { old: "" }, finalizers: ["a.example.com/b"] }));
    change = ({ response, ...rest }) => {
      const [object] = response.convertedObjects;
      object.metadata = {
        ...object.metadata,
        labels: { new: "" },
        annotations: { why: "so" },
        finalizers: [],
        generation: 7,
      };
      return { ...rest, response };
    };
    const { labels, annotations, finalizers, generation } = (await get200(at("v2", "a"))).metadata;
    expect({ labels, annotations, finalizers, generation }).toEqual({
      labels: { new: "" },
      annotations: { why: "so" },
      finalizers: ["a.example.com/b"],
      generation: 1,
    });
    change = good;
    await request("patch", at("v1", "a"), { type: MERGE, body: { metadata: { finalizers: null } } });
  });

  const webhookFor = `conversion webhook for ${GROUP}/v1, Kind=Ball`;
  const REVIEW = "apiextensions.k8s.io";
  /** Changes the response, or the object in it. */
  const response =
    (edit: (response: Json) => void): Change =>
    (review) => {
      edit(review.response);
      return review;
    };
  const object = (edit: (object: Json) => void): Change =>
    response(({ convertedObjects }) => edit(convertedObjects[0]));
  it.each<[string, Change, string]>([
    [
      "a failure",
      response((it) => Object.assign(it, { result: { status: "Failure", message: "no such port" } })),
      `${webhookFor} failed: no such port`,
    ],
    [
      "a failure without a message",
      response((it) => Object.assign(it, { result: { status: "Failure" } })),
      `${webhookFor} failed: response.result.status was 'Failure', not 'Success'`,
    ],
    [
      "no result",
      response((it) => Object.assign(it, { result: undefined })),
      `${webhookFor} failed: response.result.status was '', not 'Success'`,
    ],
    [
      "no response",
      () => ({ kind: "ConversionReview", apiVersion: `${REVIEW}/v1` }),
      `${webhookFor} failed: no response provided`,
    ],
    [
      "no apiVersion or kind",
      ({ response }) => ({ response }),
      `${webhookFor} failed: expected webhook response of ${REVIEW}/v1, Kind=ConversionReview, got /, Kind=`,
    ],
    [
      "the wrong review version",
      (it) => ({ ...it, apiVersion: `${REVIEW}/v1beta1` }),
      `${webhookFor} failed: converting (v1beta1.ConversionReview) to (v1.ConversionReview): unknown conversion`,
    ],
    [
      "the wrong review kind",
      (it) => ({ ...it, kind: "Other" }),
      `${webhookFor} failed: no kind "Other" is registered for version "${REVIEW}/v1" in scheme "pkg/runtime/scheme.go:111"`,
    ],
    [
      "plain text",
      () => "hello",
      `${webhookFor} failed: couldn't get version/kind; json parse error: json: cannot unmarshal string into Go value of type struct { APIVersion string "json:\\"apiVersion,omitempty\\""; Kind string "json:\\"kind,omitempty\\"" }`,
    ],
    [
      "broken JSON",
      (it) => `${JSON.stringify(it)} x`,
      `${webhookFor} failed: couldn't get version/kind; json parse error: invalid character 'x' after top-level value`,
    ],
    [
      "a string as convertedObjects",
      response((it) => Object.assign(it, { convertedObjects: "x" })),
      `${webhookFor} failed: json: cannot unmarshal string into Go struct field ConversionResponse.response.convertedObjects of type []runtime.RawExtension`,
    ],
    [
      "no objects",
      response((it) => Object.assign(it, { convertedObjects: [] })),
      `${webhookFor} returned 0 objects, expected 1`,
    ],
    [
      "a null object",
      response((it) => Object.assign(it, { convertedObjects: [null] })),
      "unexpected end of JSON input",
    ],
    [
      "an empty object",
      response((it) => Object.assign(it, { convertedObjects: [{}] })),
      "Object 'Kind' is missing in '{}'",
    ],
    [
      "an unconverted object",
      object((it) => Object.assign(it, { apiVersion: `${GROUP}/v1` })),
      `${webhookFor} returned invalid object at index 0: invalid groupVersion (expected ${GROUP}/v2, received ${GROUP}/v1)`,
    ],
    [
      "an object of another kind",
      object((it) => Object.assign(it, { kind: "Cube" })),
      `${webhookFor} returned invalid object at index 0: invalid kind (expected Ball, received Cube)`,
    ],
    [
      "a renamed object",
      object((it) => Object.assign(it.metadata, { name: "b" })),
      `${webhookFor} returned invalid object: must have the same name: a != b`,
    ],
    [
      "no metadata",
      object((it) => Object.assign(it, { metadata: undefined })),
      `${webhookFor} returned invalid object: must have the same name: a != `,
    ],
    [
      "labels that are a list",
      object((it) => Object.assign(it.metadata, { labels: ["x"] })),
      `${webhookFor} returned invalid metadata: invalid metadata.labels of type []interface {} in converted object`,
    ],
    [
      "a label that is a number",
      object((it) => Object.assign(it.metadata, { labels: { x: 1 } })),
      `${webhookFor} returned invalid metadata: metadata.labels[x] must be a string, but is int64 in converted object`,
    ],
    [
      "an embedded resource with invalid metadata",
      object((it) => Object.assign(it.spec, { part: { apiVersion: "v1", kind: "Lid", metadata: { name: 5 } } })),
      'spec.part.metadata: Invalid value: {"name":5}: json: cannot unmarshal number into Go struct field ObjectMeta.name of type string',
    ],
    [
      "a bad annotation",
      object((it) => Object.assign(it.metadata, { annotations: { "a/b/c": "" } })),
      `${webhookFor} returned invalid metadata: metadata.annotation: Invalid value: "a/b/c": a valid label key must consist of alphanumeric characters, '-', '_' or '.', and must start and end with an alphanumeric character (e.g. 'MyName',  or 'my.name',  or '123-abc', regex used for validation is '([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9]') with an optional DNS subdomain prefix and '/' (e.g. 'example.com/MyName')`,
    ],
  ])("returns a descriptive 500 when the webhook responds with %s", async (_, how, message) => {
    await create(at("v1"), ball("v1", "a", { place: "h:1" }));
    change = how;
    expect((await request("get", at("v2", "a"))).body).toEqual(failure(500, undefined, message));
  });

  it("stores nothing when the conversion of a write fails", async () => {
    await create(at("v1"), ball("v1", "a", { place: "h:1" }));
    await get200(at("v2", "a"));
    change = response((it) => Object.assign(it, { result: { status: "Failure", message: "closed" } }));
    const closed = (from: string) =>
      failure(500, undefined, `conversion webhook for ${GROUP}/${from}, Kind=Ball failed: closed`);
    expect((await request("post", at("v2"), { body: ball("v2", "b", { host: "h" }) })).body).toEqual(closed("v2"));
    expect((await request("patch", at("v2", "a"), { type: MERGE, body: { spec: { port: "2" } } })).body).toEqual(
      closed("v2"),
    );
    expect((await request("delete", at("v2", "a"))).body).toEqual(closed("v1"));
    // what was converted before can still be listed
    expect([specs(await get200(at("v2"))), specs(await get200(at("v1")))]).toEqual([
      [["v2", { host: "h", port: "1", size: 1 }]],
      [["v1", { place: "h:1", size: 1 }]],
    ]);
  });

  it("delivers all watch events in order after a webhook outage", async () => {
    await create(at("v1"), ball("v1", "a", { place: "h:1" }, { labels: { in: "yes" } }));
    const from = (await get200(at("v1"))).metadata.resourceVersion;
    const events = server.api.watch(`${at("v2")}?watch=1`, (all) => all.length === 5);
    const selected = server.api.watch(
      `${at("v2")}?watch=1&labelSelector=in%3Dyes&resourceVersion=${from}`,
      (all) => all.length === 2,
    );
    await pollUntil(seen, (names) => names.includes("a→v2"));
    change = response((it) => Object.assign(it, { result: { status: "Failure" } }));
    await create(at("v1"), ball("v1", "b", { place: "i:2" }));
    await pollUntil(seen, (names) => names.includes("b→v2"));
    await request("patch", at("v1", "a"), { type: MERGE, body: { spec: { place: "h:3" } } });
    await request("patch", at("v1", "a"), { type: MERGE, body: { metadata: { labels: null } } });
    await request("delete", at("v1", "b"));
    change = good;
    const brief = ({ type, object }: { type: string; object: Json }): string =>
      `${type} ${object.apiVersion.split("/")[1]} ${object.metadata.name} ${object.spec.host}:${object.spec.port}`;
    expect((await events).map(brief)).toEqual([
      "ADDED v2 a h:1",
      "ADDED v2 b i:2",
      "MODIFIED v2 a h:3",
      "MODIFIED v2 a h:3",
      "DELETED v2 b i:2",
    ]);
    expect((await selected).map(brief)).toEqual(["MODIFIED v2 a h:3", "DELETED v2 a h:3"]);
  });

  it("tracks field ownership across versions", async () => {
    const apply = (v: string, manager: string, spec: object) =>
      request("patch", `${at(v, "a")}?fieldManager=${manager}`, { type: APPLY, body: ball(v, "a", spec) });
    const owners = (object: Json): unknown[] =>
      object.metadata.managedFields.map((entry: Json) => [
        entry.manager,
        entry.apiVersion.split("/")[1],
        Object.keys(entry.fieldsV1["f:spec"] ?? {}),
      ]);
    await apply("v1", "one", { place: "h:1", size: 3 });
    const conflict = await apply("v2", "two", { host: "i", port: "1" });
    expect([conflict.code, conflict.body.message]).toEqual([
      409,
      `Apply failed with 1 conflict: conflict with "one": .spec.place`,
    ]);
    await apply("v2", "two", { size: 3 });
    // size stays while the other manager owns it
    const { body } = await apply("v2", "one", { host: "h", port: "1" });
    expect([body.spec, owners(body).sort()]).toEqual([
      { host: "h", port: "1", size: 3 },
      [
        ["one", "v2", ["f:host", "f:port"]],
        ["two", "v2", ["f:size"]],
      ],
    ]);
    expect((await apply("v1", "two", {})).body.spec).toEqual({ place: "h:1", size: 1 });
  });

  it("sends the initial-events-end bookmark after the converted events", async () => {
    await create(at("v1"), ball("v1", "a", { place: "h:1" }));
    const asked = "watch=1&sendInitialEvents=true&allowWatchBookmarks=true&resourceVersionMatch=NotOlderThan";
    const [added, end] = await server.api.watch(`${at("v2")}?${asked}`, (all) => all.length === 2);
    const { resourceVersion } = (await get200(at("v1"))).metadata;
    expect([added?.type, added?.object.apiVersion, JSON.stringify(end)]).toEqual([
      "ADDED",
      `${GROUP}/v2`,
      `{"type":"BOOKMARK","object":{"apiVersion":"${GROUP}/v2","kind":"Ball","metadata":{"annotations":{"k8s.io/initial-events-end":"true"},"resourceVersion":"${resourceVersion}"}}}`,
    ]);
  });

  it("deletes a namespace without calling the webhook", async () => {
    await create("/api/v1/namespaces", { metadata: { name: "toybox" } });
    const path = at("v1").replace("/default/", "/toybox/");
    await create(path, ball("v1", "a", { place: "h:1" }, { finalizers: ["a.example.com/b"] }));
    change = response((it) => Object.assign(it, { result: { status: "Failure" } }));
    await request("delete", "/api/v1/namespaces/toybox");
    await pollUntil(
      () => get200(`${path}/a`),
      ({ metadata }) => metadata.deletionTimestamp !== undefined,
    );
    await request("patch", `${path}/a`, { type: MERGE, body: { metadata: { finalizers: null } } });
    await pollUntil(
      () => request("get", "/api/v1/namespaces/toybox"),
      ({ code }) => code === 404,
    );
    expect(seen()).toEqual([]);
  });

  it("serves Tables and the scale subresource across versions", async () => {
    await create(at("v1"), ball("v1", "a", { place: "h:1", size: 3 }));
    const Table = "application/json;as=Table;v=v1;g=meta.k8s.io";
    expect((await get200(at("v2"), { accept: Table })).rows.map((row: Json) => row.cells[0])).toEqual(["a"]);
    const scaled = await request("patch", `${at("v1", "a")}/scale`, { type: MERGE, body: { spec: { replicas: 5 } } });
    expect([scaled.code, (await get200(at("v2", "a"))).spec.size]).toEqual([200, 5]);
  });

  it("keeps an object in its old storage version until it is written", async () => {
    const plural = "cubes";
    const given = definition(plural);
    await install(given);
    const cube = (v: string, name: string, spec: object): Json => ({ ...ball(v, name, spec), kind: plural });
    await create(at("v1", "", plural), cube("v1", "old", { place: "h:1" }));
    const name = `${DEFINITIONS}/${plural}.${GROUP}`;
    const versions = given.spec.versions.map((version: Json) => ({ ...version, storage: version.name === "v2" }));
    expect(
      (await request("patch", name, { type: MERGE, body: { spec: { versions } } })).body.status.storedVersions,
    ).toEqual(["v1", "v2"]);
    await create(at("v2", "", plural), cube("v2", "new", { host: "i", port: "2" }));
    seen();
    expect([specs(await get200(at("v1", "", plural))), seen()]).toEqual([
      [
        ["v1", { place: "i:2" }],
        ["v1", { place: "h:1", size: 1 }],
      ],
      ["new→v1"],
    ]);
    expect([specs(await get200(at("v2", "", plural))), seen()]).toEqual([
      [
        ["v2", { host: "i", port: "2", colour: "red" }],
        ["v2", { host: "h", port: "1", size: 1 }],
      ],
      ["old→v2"],
    ]);
    // even a no-op write migrates the object
    const touch = async (): Promise<string> =>
      (await request("patch", at("v1", "old", plural), { type: MERGE, body: {} })).body.metadata.resourceVersion;
    const [first, second] = [await touch(), await touch()];
    expect(second).toBe(first);
    await request("patch", at("v1", "old", plural), { type: MERGE, body: { spec: { size: 2 } } });
    seen();
    expect([(await get200(at("v2", "old", plural))).spec.size, seen()]).toEqual([2, []]);
    await request("patch", name, { type: MERGE, body: { spec: { versions: versions.slice(1) } } });
    expect((await request("delete", name)).code).toBe(200);
    await pollUntil(
      () => request("get", name),
      ({ code }) => code === 404,
    );
  });

  it("falls back to ConversionReview v1beta1, and reports a missing webhook Service", async () => {
    await install(definition("olds", {}, ["v9", "v1beta1", "v1"]));
    await create(at("v1", "", "olds"), { ...ball("v1", "a", { place: "h:1" }), kind: "olds" });
    let review: Json;
    change = (answer) => {
      review = answer;
      return { response: { ...answer.response, uid: "any" } };
    };
    expect([(await get200(at("v2", "a", "olds"))).spec.host, review.apiVersion]).toEqual([
      "h",
      "apiextensions.k8s.io/v1beta1",
    ]);

    await install(
      definition("lost", { url: undefined, service: { namespace: "default", name: "nobody", path: "/convert" } }),
    );
    await create(at("v1", "", "lost"), { ...ball("v1", "a", { place: "h:1" }), kind: "lost" });
    const message = `conversion webhook for ${GROUP}/v1, Kind=lost failed: Post "https://nobody.default.svc:443/convert?timeout=30s": service "nobody" not found`;
    expect((await request("get", at("v2", "a", "lost"))).body).toEqual(failure(500, undefined, message));
  });
});
