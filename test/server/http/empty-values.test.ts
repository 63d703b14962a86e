/** Empty lists and maps, and the zero time: where they equal an absent field, and where they do not. */
import { describe, expect, it } from "vitest";
import { specPartsEqual } from "../../../api/kinds/apiextensions/definition/spec.js";
import type { Json } from "../../support/http.js";
import { APPS_DEFAULT, CORE_DEFAULT, configMap, deployment, lease, MERGE, useTestServer } from "./support.js";

const { request, create, get200 } = useTestServer({ nodes: 0, environment: "none" });
const DRY = "?dryRun=All";
const CLAIM = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
const containers = [{ name: "main", image: "shop/api:3" }];

/** The response to a dry run that replaces the object with an edited copy. */
async function replace(path: string, edit: (object: Json) => void) {
  const object = await get200(path);
  delete object.metadata.resourceVersion;
  edit(object);
  return request("put", path + DRY, { body: object });
}

describe("empty maps", () => {
  it("equal absent maps in a StatefulSet's volumeClaimTemplates", async () => {
    const { spec } = deployment("db", 0, { volumeClaimTemplates: [{ metadata: { name: "data" }, spec: CLAIM }] });
    await create(`${APPS_DEFAULT}/statefulsets`, { metadata: { name: "db" }, spec });
    const change = (edit: (claim: Json) => void) =>
      replace(`${APPS_DEFAULT}/statefulsets/db`, (set) => edit(set.spec.volumeClaimTemplates[0]));
    const { code, body } = await change((claim) => {
      Object.assign(claim.metadata, { labels: {}, annotations: {}, finalizers: [] });
      claim.spec.resources.limits = {};
      claim.status.capacity = {};
    });
    expect([code, body.metadata.generation]).toEqual([200, 1]);
    expect((await change((claim) => Object.assign(claim.metadata, { labels: { a: "" } }))).code).toBe(422);
    // a pointer to an empty struct is set
    expect((await change((claim) => Object.assign(claim.spec, { selector: {} }))).code).toBe(422);
  });

  it("equal absent maps in a PersistentVolume's source", async () => {
    const csi = { driver: "disk.example.com", volumeHandle: "vol-1" };
    const spec = { capacity: { storage: "1Gi" }, accessModes: CLAIM.accessModes, csi };
    await create("/api/v1/persistentvolumes", { metadata: { name: "disk" }, spec });
    const change = (volumeAttributes: object) =>
      replace("/api/v1/persistentvolumes/disk", (volume) => Object.assign(volume.spec.csi, { volumeAttributes }));
    expect([(await change({})).code, (await change({ a: "b" })).code]).toEqual([200, 422]);
  });

  it("equal absent maps in CRD schemas, except as a property's schema", () => {
    expect(specPartsEqual({ type: "object", properties: {} }, { type: "object" })).toBe(true);
    expect(specPartsEqual({ properties: { properties: {} } }, { properties: {} })).toBe(false);
  });

  it("equal absent maps in a pod's ephemeral volume", async () => {
    const volumes = [{ name: "scratch", ephemeral: { volumeClaimTemplate: { spec: CLAIM } } }];
    await create(`${CORE_DEFAULT}/pods`, { metadata: { name: "job" }, spec: { containers, volumes } });
    const { code, body } = await replace(`${CORE_DEFAULT}/pods/job`, (pod) => {
      pod.spec.volumes[0].ephemeral.volumeClaimTemplate.metadata = { labels: {} };
    });
    expect([code, body.metadata.generation]).toEqual([200, 1]);
  });
});

it("defaults a node's empty allocatable to its capacity", async () => {
  const node = await create("/api/v1/nodes", {
    metadata: { name: "n" },
    status: { capacity: { cpu: "2" }, allocatable: {} },
  });
  expect(node.status.allocatable).toEqual({ cpu: "2" });
});

describe("empty values that differ from absent ones", () => {
  it("rejects empty binaryData, but not empty data, in a patch of an immutable ConfigMap", async () => {
    await create(`${CORE_DEFAULT}/configmaps`, { ...configMap("fixed"), immutable: true });
    const patch = (body: object) => request("patch", `${CORE_DEFAULT}/configmaps/fixed`, { body, type: MERGE });
    expect((await patch({ data: {} })).code).toBe(200);
    expect((await patch({ binaryData: {} })).body.message).toBe(
      'ConfigMap "fixed" is invalid: binaryData: Forbidden: field is immutable when `immutable` is set',
    );
  });

  it.each([
    ["overhead", { overhead: {} }, "Pod Overhead set without corresponding RuntimeClass"],
    ["preemptionPolicy", { preemptionPolicy: "" }, "the string value of PreemptionPolicy () must not be provided"],
  ])("rejects a new pod with an empty %s", async (_name, spec, message) => {
    const { code, body } = await request("post", `${CORE_DEFAULT}/pods`, {
      body: { metadata: { name: "empty" }, spec: { containers, ...spec } },
    });
    expect([code, body.message]).toEqual([403, expect.stringContaining(message)]);
  });

  it.each([
    ["accepts empty patternProperties", { patternProperties: {} }, 201],
    ["rejects an empty required list", { required: [] }, 422],
  ])("%s in the anyOf of an int-or-string", async (_name, extra, code) => {
    const port = { "x-kubernetes-int-or-string": true, anyOf: [{ type: "integer", ...extra }, { type: "string" }] };
    const schema = { openAPIV3Schema: { type: "object", properties: { port } } };
    const response = await request("post", `/apis/apiextensions.k8s.io/v1/customresourcedefinitions${DRY}`, {
      body: {
        metadata: { name: "doors.example.com" },
        spec: {
          group: "example.com",
          scope: "Cluster",
          names: { plural: "doors", kind: "Door" },
          versions: [{ name: "v1", served: true, storage: true, schema }],
        },
      },
    });
    expect(response.code).toBe(code);
  });
});

describe("the zero time", () => {
  const ZERO = "0001-01-01T00:00:00Z";
  const MICRO_ZERO = "0001-01-01T00:00:00.000000Z";

  it("is stored as null in an optional field, while null is absent", async () => {
    const leases = "/apis/coordination.k8s.io/v1/namespaces/default/leases";
    await create(leases, lease("zero", { renewTime: MICRO_ZERO, acquireTime: null }));
    expect((await get200(`${leases}/zero`)).spec).toEqual({ renewTime: null });
  });

  it("counts as set in validation, which prints it as null", async () => {
    await create(`${CORE_DEFAULT}/configmaps`, configMap("kept"));
    const { body } = await replace(`${CORE_DEFAULT}/configmaps/kept`, (object) => {
      object.metadata.deletionTimestamp = ZERO;
    });
    expect(body.message).toBe(
      'ConfigMap "kept" is invalid: metadata.deletionTimestamp: Invalid value: null: field is immutable',
    );
  });

  it("counts as a set eventTime, which makes reportingInstance required", async () => {
    const { body } = await request("post", `${CORE_DEFAULT}/events`, {
      body: { metadata: { name: "zero" }, involvedObject: { namespace: "default" }, eventTime: MICRO_ZERO },
    });
    expect(body.message).toContain("reportingInstance: Required value");
  });
});
