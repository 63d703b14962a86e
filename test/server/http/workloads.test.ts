import { describe, expect, it } from "vitest";
import { APPLY, APPS_DEFAULT, CORE_DEFAULT, failure, MERGE, STRATEGIC, useTestServer } from "./support.js";

const { request, create } = useTestServer({ controllers: false });
const KEY = "deprecated.daemonset.template.generation";
const PARTIAL = "application/json;as=PartialObjectMetadata;v=v1;g=meta.k8s.io";
const TABLE = "application/json;as=Table;v=v1;g=meta.k8s.io";

const workload = (kind: string, name: string, annotations?: object) => ({
  apiVersion: "apps/v1",
  kind,
  metadata: { name, ...(annotations ? { annotations } : {}) },
  spec: {
    selector: { matchLabels: { app: "d" } },
    template: { metadata: { labels: { app: "d" } }, spec: { containers: [{ name: "c", image: "i" }] } },
  },
});

describe("annotations that upstream converts to fields", () => {
  it("appear in the object and its managedFields, but not in PartialObjectMetadata", async () => {
    const created = await create(`${APPS_DEFAULT}/daemonsets`, workload("DaemonSet", "ds", { own: "1" }));
    expect(created.metadata.annotations).toEqual({ own: "1", [KEY]: "1" });
    expect(created.metadata.managedFields[0].fieldsV1["f:metadata"]).toEqual({
      "f:annotations": { ".": {}, "f:own": {}, [`f:${KEY}`]: {} },
    });
    const as = async (accept: string, query = "") =>
      (await request("get", `${APPS_DEFAULT}/daemonsets/ds${query}`, { accept })).body;
    expect((await as(PARTIAL)).metadata.annotations).toEqual({ own: "1" });
    expect((await as(TABLE)).rows[0].object.metadata.annotations).toEqual({ own: "1" });
    expect((await as(TABLE, "?includeObject=Object")).rows[0].object.metadata.annotations).toEqual({
      own: "1",
      [KEY]: "1",
    });
    await create(`${APPS_DEFAULT}/daemonsets`, workload("DaemonSet", "bare"));
    expect(
      (await request("get", `${APPS_DEFAULT}/daemonsets/bare`, { accept: PARTIAL })).body.metadata.annotations,
    ).toBeUndefined();
  });

  it.each<[string, string, string, string]>([
    ["DaemonSet", KEY, "x1", 'strconv.ParseInt: parsing "x1": invalid syntax'],
    ["DaemonSet", KEY, "", 'strconv.ParseInt: parsing "": invalid syntax'],
    ["DaemonSet", KEY, "9223372036854775808", 'strconv.ParseInt: parsing "9223372036854775808": value out of range'],
    [
      "Deployment",
      "deprecated.deployment.rollback.to",
      "1.0",
      'failed to parse annotation[deprecated.deployment.rollback.to]=1.0 as int64: strconv.ParseInt: parsing "1.0": invalid syntax',
    ],
  ])("rejects a %s with %s='%s'", async (kind, key, value, why) => {
    const { code, body } = await request("post", `${APPS_DEFAULT}/${kind.toLowerCase()}s`, {
      body: workload(kind, "odd", { [key]: value }),
    });
    expect([code, body]).toEqual([
      400,
      failure(400, "BadRequest", `${kind} in version "v1" cannot be handled as a ${kind}: ${why}`),
    ]);
  });
});

describe("parsing of converted annotations", () => {
  const why = 'strconv.ParseInt: parsing "x": invalid syntax';
  const patch = (type: string, body: unknown, path = "patched") =>
    request("patch", `${APPS_DEFAULT}/daemonsets/${path}?fieldManager=m`, { type, body });
  const annotated = { metadata: { annotations: { [KEY]: "x" } } };

  it("returns upstream's error for each patch type", async () => {
    await create(`${APPS_DEFAULT}/daemonsets`, workload("DaemonSet", "patched"));
    const merged = (await patch(MERGE, annotated)).body;
    expect([merged.code, merged.details.causes[0].field]).toEqual([422, "patch"]);
    expect(merged.message.endsWith(`: ${why}`)).toBe(true);
    expect((await patch(STRATEGIC, annotated)).body).toEqual(failure(500, undefined, why));
    const applied = workload("DaemonSet", "applied", { [KEY]: "x" });
    expect((await patch(APPLY, applied, "applied")).body).toEqual(
      failure(500, undefined, `failed to convert to unversioned (/applied; apps/v1, Kind=DaemonSet): ${why}`),
    );
    expect((await patch(APPLY, { ...applied, metadata: { name: false } }, "applied")).body.message).toMatch(
      /^failed to create typed patch object \(\/; apps\/v1, Kind=DaemonSet\): \.metadata\.name: expected string, got/,
    );
  });

  it("normalizes a Deployment's rollback annotation, and drops it if empty", async () => {
    const key = "deprecated.deployment.rollback.to";
    const createWith = async (name: string, value: string) =>
      (await create(`${APPS_DEFAULT}/deployments`, workload("Deployment", name, { [key]: value }))).metadata
        .annotations;
    expect([await createWith("seven", "+007"), await createWith("none", "")]).toEqual([{ [key]: "7" }, undefined]);
  });
});

describe("an empty list without omitempty", () => {
  it("is stored as null but owned by its field manager", async () => {
    const created = await create(`${CORE_DEFAULT}/limitranges`, {
      apiVersion: "v1",
      kind: "LimitRange",
      metadata: { name: "empty" },
      spec: { limits: [] },
    });
    expect([created.spec, created.metadata.managedFields[0].fieldsV1]).toEqual([
      { limits: null },
      { "f:spec": { "f:limits": {} } },
    ]);
    const bare = await create(`${CORE_DEFAULT}/limitranges`, {
      apiVersion: "v1",
      kind: "LimitRange",
      metadata: { name: "bare" },
      spec: {},
    });
    expect([bare.spec, bare.metadata.managedFields]).toEqual([{ limits: null }, undefined]);
  });
});
