import { describe, expect, it } from "vitest";
import { toStructural } from "../../../../api/kinds/apiextensions/structural.js";
import type { KubeObject, ManagedFieldsEntry } from "../../../../api/kinds/object.js";
import type { JSONSchemaProps } from "../../../../api/kinds/schema/api/apiextensions.v1.js";
import { builtInSchema, type CustomSchema } from "../../../../api/kinds/schema/schema.js";
import { validateFieldManager } from "../../../../api/kinds/validation/metadata.js";
import { ApiError } from "../../../../server/errors.js";
import { apply, type ServerSideApplyResult } from "../../../../server/pipeline/patch/apply/apply.js";
import { getMergeType } from "../../../../server/pipeline/patch/apply/from-schema.js";
import { ignoreTimestamps, updateManagedFields } from "../../../../server/pipeline/patch/apply/managers.js";
import { defaultManager } from "../../../../server/pipeline/patch/apply/names.js";
import { fromScaleManagedFields, toScaleManagedFields } from "../../../../server/pipeline/patch/apply/scale.js";
import type { Fixture } from "../../../support/fixture.js";

const CONFIG_MAP = builtInSchema("io.k8s.api.core.v1.ConfigMap");
const DEPLOYMENT = builtInSchema("io.k8s.api.apps.v1.Deployment");
const busSchema = (props: JSONSchemaProps): CustomSchema => ({
  builtIn: false,
  name: "com.example.v1.Bus",
  structural: toStructural(props),
});
const STATUS = [["status"]];

let clock = 0;
/** Advances one second per write, so that entries sort by write order. */
const tick = (): string => new Date(1_700_000_000_000 + clock++ * 1000).toISOString();

const stored = (o: KubeObject): KubeObject => ({ ...o, metadata: { ...o.metadata, uid: "u1" } });
const entry = (o: KubeObject, manager: string, subresource = ""): ManagedFieldsEntry | undefined =>
  o.metadata.managedFields?.find((m) => m.manager === manager && (m.subresource ?? "") === subresource);
const owned = (o: KubeObject, manager: string, subresource = ""): unknown => entry(o, manager, subresource)?.fieldsV1;

function failing(run: () => unknown): ApiError["status"] {
  try {
    run();
  } catch (error) {
    if (error instanceof ApiError) return error.status;
    throw error;
  }
  throw new Error("did not fail");
}

const menu = (data: Record<string, unknown> | undefined, metadata: object = {}): KubeObject => ({
  apiVersion: "v1",
  kind: "ConfigMap",
  metadata: { name: "menu", ...metadata },
  ...(data ? { data } : {}),
});
const applyMenu = (
  live: KubeObject | undefined,
  manager: string,
  patchObject: KubeObject,
  force = false,
): ServerSideApplyResult =>
  apply({ schema: CONFIG_MAP, live, patchObject, manager, force, apiVersion: "v1", nowIso: tick() });
const writeMenu = (live: KubeObject | undefined, manager: string, next: KubeObject): KubeObject =>
  stored(updateManagedFields({ schema: CONFIG_MAP, live, next, manager, apiVersion: "v1", nowIso: tick() }));

const shop = (spec: object = {}, status?: object): KubeObject => ({
  apiVersion: "apps/v1",
  kind: "Deployment",
  metadata: { name: "shop", namespace: "mall" },
  spec: {
    replicas: 2,
    selector: { matchLabels: { app: "shop" } },
    template: {
      metadata: { labels: { app: "shop" } },
      spec: { containers: [{ name: "till", image: "till:1", ports: [{ containerPort: 80, protocol: "TCP" }] }] },
    },
    ...spec,
  },
  ...(status ? { status } : {}),
});
const writeShop = (live: KubeObject | undefined, manager: string, next: KubeObject, subresource = ""): KubeObject =>
  stored(
    updateManagedFields({
      schema: DEPLOYMENT,
      live,
      next,
      manager,
      subresource,
      apiVersion: "apps/v1",
      nowIso: tick(),
      resetFields: subresource ? [["spec"]] : STATUS,
    }),
  );

describe("managedFields: creates and updates", () => {
  it("owns the sent fields and Go's struct defaults, but not identity or reset fields", () => {
    const o = writeShop(undefined, "kubectl", shop({}, { replicas: 7 }));
    expect(o.metadata.managedFields).toEqual([
      {
        manager: "kubectl",
        operation: "Update",
        apiVersion: "apps/v1",
        time: expect.stringMatching(/^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ$/),
        fieldsType: "FieldsV1",
        fieldsV1: {
          "f:spec": {
            "f:replicas": {},
            "f:selector": {},
            "f:template": {
              "f:metadata": { "f:labels": { ".": {}, "f:app": {} } },
              "f:spec": {
                "f:containers": {
                  'k:{"name":"till"}': {
                    ".": {},
                    "f:image": {},
                    "f:name": {},
                    "f:ports": {
                      ".": {},
                      'k:{"containerPort":80,"protocol":"TCP"}': { ".": {}, "f:containerPort": {}, "f:protocol": {} },
                    },
                    "f:resources": {},
                  },
                },
              },
            },
          },
        },
      },
    ]);
  });

  it("transfers changed fields and keeps the previous manager's timestamp", () => {
    const first = writeShop(undefined, "ann", shop());
    const second = writeShop(first, "bob", shop({ replicas: 3 }));
    expect(owned(second, "bob")).toEqual({ "f:spec": { "f:replicas": {} } });
    expect((owned(second, "ann") as { "f:spec": object })["f:spec"]).not.toHaveProperty("f:replicas");
    expect(entry(second, "ann")?.time).toBe(entry(first, "ann")?.time);
    expect(second.metadata.managedFields?.map((m) => m.manager)).toEqual(["ann", "bob"]);
  });

  it("leaves managedFields unchanged when only empty values differ", () => {
    const first = writeShop(undefined, "ann", shop());
    const next = shop({ strategy: {}, minReadySeconds: 0 });
    next.metadata.managedFields = undefined;
    const second = writeShop(first, "bob", next);
    expect(second.metadata.managedFields).toBe(first.metadata.managedFields);
  });

  it("keeps one entry per manager and subresource", () => {
    const first = writeShop(undefined, "ann", shop());
    const second = writeShop(
      first,
      "ann",
      { ...first, status: { replicas: 2, conditions: [{ type: "Available", status: "True" }] } },
      "status",
    );
    expect(second.metadata.managedFields?.map((m) => [m.manager, m.subresource])).toEqual([
      ["ann", undefined],
      ["ann", "status"],
    ]);
    expect(owned(second, "ann", "status")).toEqual({
      "f:status": {
        "f:conditions": {
          ".": {},
          'k:{"type":"Available"}': {
            ".": {},
            "f:lastTransitionTime": {},
            "f:lastUpdateTime": {},
            "f:status": {},
            "f:type": {},
          },
        },
        "f:replicas": {},
      },
    });
  });

  it("sorts numeric list keys by value", () => {
    const ports = [{ containerPort: 443 }, { containerPort: 80 }, { containerPort: 8080 }];
    const o = writeShop(undefined, "ann", shop({ template: { spec: { containers: [{ name: "till", ports }] } } }));
    const text = JSON.stringify(owned(o, "ann"));
    expect([...text.matchAll(/containerPort\\":(\d+)/g)].map((m) => m[1])).toEqual(["80", "443", "8080"]);
  });

  it("accepts or resets client-supplied managedFields only on the main resource", () => {
    const first = writeMenu(undefined, "ann", menu({ soup: "1" }));
    const mine: ManagedFieldsEntry = {
      manager: "me",
      operation: "Apply",
      apiVersion: "v1",
      fieldsType: "FieldsV1",
      fieldsV1: { "f:data": { "f:soup": {} } },
    };
    expect(writeMenu(first, "bob", menu({ soup: "1" }, { managedFields: [mine] })).metadata.managedFields).toEqual([
      mine,
    ]);
    expect(
      writeMenu(first, "bob", menu({ soup: "1" }, { managedFields: [{ operation: "Nonsense" }] })).metadata
        .managedFields,
    ).toEqual(first.metadata.managedFields);
    for (const reset of [[], [{}]]) {
      const gone = writeMenu(first, "bob", menu({ soup: "1" }, { managedFields: reset }));
      expect(gone.metadata).not.toHaveProperty("managedFields");
      // untracked objects stay so through updates
      expect(writeMenu(gone, "bob", menu({ soup: "2" })).metadata).not.toHaveProperty("managedFields");
    }
    const sub = updateManagedFields({
      schema: CONFIG_MAP,
      live: first,
      next: menu({ soup: "1" }, { managedFields: [] }),
      manager: "x",
      subresource: "status",
      apiVersion: "v1",
      nowIso: tick(),
    });
    expect(sub.metadata.managedFields).toEqual(first.metadata.managedFields);
  });

  it("folds the oldest of more than ten updaters into ancient-changes", () => {
    let o = writeMenu(undefined, "m0", menu({ k0: "v" }));
    for (let i = 1; i <= 11; i++) o = writeMenu(o, `m${i}`, menu({ ...(o.data as object), [`k${i}`]: "v" }));
    const names = o.metadata.managedFields?.map((m) => m.manager);
    expect(names).toHaveLength(10);
    expect(names?.[0]).toBe("ancient-changes");
    expect(owned(o, "ancient-changes")).toEqual({ "f:data": { ".": {}, "f:k0": {}, "f:k1": {}, "f:k2": {} } });
  });

  it("tracks duplicate keys in a list as one atomic item", () => {
    const env = [
      { name: "A", value: "1" },
      { name: "A", value: "2" },
    ];
    const o = writeShop(undefined, "ann", shop({ template: { spec: { containers: [{ name: "till", env }] } } }));
    expect(JSON.stringify(owned(o, "ann"))).toContain('"f:env":{".":{},"k:{\\"name\\":\\"A\\"}":{}}');
  });

  it("tracks custom resources by their schema, and drops managedFields on a schema mismatch", () => {
    const schema = busSchema({
      type: "object",
      properties: {
        spec: {
          type: "object",
          properties: {
            seats: {
              type: "array",
              items: { type: "object", properties: { no: { type: "integer" } } },
              "x-kubernetes-list-type": "map",
              "x-kubernetes-list-map-keys": ["no"],
            },
            tags: { type: "array", items: { type: "string" } },
          },
        },
      },
    });
    const bus = (spec: object): KubeObject => ({
      apiVersion: "example.com/v1",
      kind: "Bus",
      metadata: { name: "b" },
      spec,
    });
    const run = (spec: object) =>
      updateManagedFields({
        schema,
        live: undefined,
        next: bus(spec),
        manager: "ann",
        apiVersion: "example.com/v1",
        nowIso: tick(),
      });
    expect(owned(run({ seats: [{ no: 12 }, { no: 7 }], tags: ["x"] }), "ann")).toEqual({
      "f:spec": {
        ".": {},
        "f:seats": { ".": {}, 'k:{"no":12}': { ".": {}, "f:no": {} }, 'k:{"no":7}': { ".": {}, "f:no": {} } },
        "f:tags": {},
      },
    });
    expect(run({ seats: [{}] }).metadata).not.toHaveProperty("managedFields");
  });
});

describe("apply: custom resources", () => {
  const busType = (seats: JSONSchemaProps) =>
    busSchema({ type: "object", properties: { spec: { type: "object", properties: { seats } } } });
  const seat = { type: "object", properties: { no: { type: "integer" }, who: { type: "string" } } };
  const keyed = busType({
    type: "array",
    items: seat,
    "x-kubernetes-list-type": "map",
    "x-kubernetes-list-map-keys": ["no"],
  });
  const atomic = busType({ type: "array", items: seat, "x-kubernetes-list-type": "atomic" });
  const bus = (seats: object[]): KubeObject => ({
    apiVersion: "example.com/v1",
    kind: "Bus",
    metadata: { name: "b" },
    spec: { seats },
  });
  const run = (schema: CustomSchema, live: KubeObject | undefined, manager: string, seats: object[]) =>
    stored(
      apply({ schema, live, patchObject: bus(seats), manager, apiVersion: "example.com/v1", nowIso: tick() }).object,
    );

  it("merges lists by x-kubernetes-list-map-keys", () => {
    const first = run(keyed, undefined, "ann", [{ no: 1, who: "x" }]);
    const second = run(keyed, first, "bob", [{ no: 2, who: "y" }]);
    expect(second.spec.seats).toEqual([
      { no: 1, who: "x" },
      { no: 2, who: "y" },
    ]);
    expect(run(keyed, second, "ann", []).spec.seats).toEqual([{ no: 2, who: "y" }]);
  });

  it("clears managedFields on update, and fails an apply, if a manager's version lacks a field", () => {
    const older = busType({ type: "array", items: { type: "object", properties: { no: { type: "integer" } } } });
    const convert = (object: KubeObject, apiVersion: string) => ({
      type: getMergeType(older),
      object: { ...object, apiVersion },
    });
    const context = { schema: keyed, manager: "ann", apiVersion: "example.com/v1", convert };
    const first = run(keyed, undefined, "ann", [{ no: 1, who: "x" }]);
    const old = {
      manager: "old",
      operation: "Update",
      apiVersion: "example.com/v0",
      fieldsType: "FieldsV1",
      fieldsV1: { "f:spec": {} },
    } as const;
    const live = {
      ...first,
      metadata: { ...first.metadata, managedFields: [...(first.metadata.managedFields ?? []), old] },
    };
    expect(updateManagedFields({ ...context, live, next: live, nowIso: tick() }).metadata).not.toHaveProperty(
      "managedFields",
    );
    const applied = () => apply({ ...context, live, patchObject: bus([{ no: 2 }]), nowIso: tick() });
    expect(failing(applied)).toMatchObject({ code: 500, message: ".spec.seats[0].who: field not declared in schema" });
  });

  it("owns a whole list after the schema makes it atomic", () => {
    const first = run(keyed, undefined, "ann", [{ no: 1, who: "x" }]);
    expect(failing(() => run(atomic, first, "bob", [{ no: 2 }])).message).toBe(
      'Apply failed with 1 conflict: conflict with "ann": .spec.seats',
    );
    const edited = updateManagedFields({
      schema: atomic,
      live: first,
      next: { ...first, metadata: { ...first.metadata, labels: { a: "1" }, managedFields: undefined } },
      manager: "bob",
      apiVersion: "example.com/v1",
      nowIso: tick(),
    });
    expect(owned(edited, "ann")).toEqual({ "f:spec": { "f:seats": {} } });
  });
});

describe("server-side apply", () => {
  it("prunes omitted keys but keeps those of other managers", () => {
    const first = stored(applyMenu(undefined, "cook", menu({ soup: "tomato", salad: "green" })).object);
    expect(owned(first, "cook")).toEqual({ "f:data": { "f:salad": {}, "f:soup": {} } });
    const second = writeMenu(first, "waiter", { ...first, data: { ...(first.data as object), wine: "red" } });
    const third = applyMenu(second, "cook", menu({ soup: "tomato" }));
    expect(third.isChanged).toBe(true);
    expect((third.object as Fixture).data).toEqual({ soup: "tomato", wine: "red" });
    expect(owned(third.object, "waiter")).toEqual({ "f:data": { "f:wine": {} } });
  });

  it("treats a repeated apply as a no-op, including timestamps", () => {
    const first = stored(applyMenu(undefined, "cook", menu({ soup: "tomato" })).object);
    const again = applyMenu(first, "cook", menu({ soup: "tomato" }));
    expect(again).toEqual({ object: first, isChanged: false });
  });

  it("conflicts on different values, shares equal ones and transfers ownership with force", () => {
    const first = stored(applyMenu(undefined, "cook", menu({ soup: "tomato", salad: "green" })).object);
    const both = failing(() => applyMenu(first, "chef", menu({ soup: "onion", salad: "mixed" })));
    expect(both).toMatchObject({ code: 409, reason: "Conflict" });
    expect(both.message).toBe('Apply failed with 2 conflicts: conflicts with "cook":\n- .data.salad\n- .data.soup');
    expect(both.details).toEqual({
      causes: [".data.salad", ".data.soup"].map((field) => ({
        reason: "FieldManagerConflict",
        message: 'conflict with "cook"',
        field,
      })),
    });
    const shared = stored(applyMenu(first, "chef", menu({ salad: "green" })).object);
    expect(entry(shared, "chef")).not.toHaveProperty("time");
    const forced = applyMenu(shared, "chef", menu({ soup: "onion", salad: "green" }), true).object;
    expect((forced as Fixture).data).toEqual({ soup: "onion", salad: "green" });
    expect(owned(forced, "cook")).toEqual({ "f:data": { "f:salad": {} } });
    // a shared field stays until both managers omit it
    const left = stored(applyMenu(forced, "cook", menu(undefined)).object);
    expect(left.data).toEqual({ soup: "onion", salad: "green" });
    expect((applyMenu(left, "chef", menu({ soup: "onion" })).object as Fixture).data).toEqual({ soup: "onion" });
  });

  it("names an updater's apiVersion and subresource in conflicts", () => {
    const first = writeShop(undefined, "kubectl-edit", shop());
    const scaled = {
      apiVersion: "apps/v1",
      kind: "Deployment",
      metadata: { name: "shop", namespace: "mall" },
      spec: { replicas: 9 },
    };
    const run = (live: KubeObject) =>
      apply({ schema: DEPLOYMENT, live, patchObject: scaled, manager: "robot", apiVersion: "apps/v1", nowIso: tick() });
    expect(failing(() => run(first)).message).toBe(
      'Apply failed with 1 conflict: conflict with "kubectl-edit" using apps/v1: .spec.replicas',
    );
    const byScale = {
      ...first,
      metadata: {
        ...first.metadata,
        managedFields: [{ ...(entry(first, "kubectl-edit") as object), subresource: "scale" }],
      },
    };
    expect(failing(() => run(byScale)).message).toBe(
      'Apply failed with 1 conflict: conflict with "kubectl-edit" with subresource "scale" using apps/v1: .spec.replicas',
    );
  });

  it("merges, orders and prunes keyed lists, defaulting missing key fields", () => {
    const containers = (list: object[]) => ({
      apiVersion: "apps/v1",
      kind: "Deployment",
      metadata: { name: "shop" },
      spec: {
        selector: { matchLabels: { app: "shop" } },
        template: { metadata: { labels: { app: "shop" } }, spec: { containers: list } },
      },
    });
    const run = (live: KubeObject | undefined, manager: string, list: object[], force = false) =>
      stored(
        apply({
          schema: DEPLOYMENT,
          live,
          patchObject: containers(list) as KubeObject,
          manager,
          force,
          apiVersion: "apps/v1",
          nowIso: tick(),
          resetFields: STATUS,
        }).object,
      );
    const list = (o: KubeObject) =>
      o.spec.template.spec.containers as { name: string; image?: string; ports?: object[] }[];
    const first = run(undefined, "ann", [
      { name: "a", image: "a:1", ports: [{ containerPort: 80 }] },
      { name: "b", image: "b:1" },
    ]);
    expect(JSON.stringify(owned(first, "ann"))).toContain(
      '"f:ports":{"k:{\\"containerPort\\":80,\\"protocol\\":\\"TCP\\"}":{".":{},"f:containerPort":{}}}',
    );
    const second = run(first, "bob", [
      { name: "c", image: "c:1" },
      { name: "a", ports: [{ containerPort: 80, protocol: "TCP", name: "web" }] },
    ]);
    expect(list(second).map((c) => c.name)).toEqual(["c", "a", "b"]);
    expect(list(second)[1]?.ports).toEqual([{ containerPort: 80, protocol: "TCP", name: "web" }]);
    // simulate defaulting, whose fields have no manager
    for (const c of list(second)) Object.assign(c, { imagePullPolicy: "Always" });
    const third = run(second, "ann", [{ name: "a", image: "a:1" }]);
    expect(list(third).map((c) => c.name)).toEqual(["c", "a"]);
    expect(list(third)[1]).toMatchObject({
      image: "a:1",
      imagePullPolicy: "Always",
      ports: [{ containerPort: 80, protocol: "TCP", name: "web" }],
    });
    expect(
      list(
        run(third, "ann", [
          { name: "z", image: "z" },
          { name: "a", image: "a:1" },
        ]),
      ).map((c) => c.name),
    ).toEqual(["c", "z", "a"]);
  });

  it("assigns an untracked object's fields to before-first-apply", () => {
    const bare = stored(menu({ soup: "tomato" }));
    const conflict = failing(() => applyMenu(bare, "cook", menu({ soup: "onion" })));
    expect(conflict.message).toBe(
      'Apply failed with 1 conflict: conflict with "before-first-apply" using v1: .data.soup',
    );
    const same = applyMenu(bare, "cook", menu({ soup: "tomato" })).object;
    expect(same.metadata.managedFields?.map((m) => [m.manager, m.operation])).toEqual([
      ["cook", "Apply"],
      ["before-first-apply", "Update"],
    ]);
  });

  it("migrates from client-side apply for kubectl and updates the last-applied annotation", () => {
    const last = {
      apiVersion: "v1",
      kind: "ConfigMap",
      metadata: { name: "menu" },
      data: { soup: "tomato", salad: "green" },
    };
    const annotation = "kubectl.kubernetes.io/last-applied-configuration";
    const first = writeMenu(
      undefined,
      "kubectl-client-side-apply",
      menu({ soup: "tomato", salad: "green" }, { annotations: { [annotation]: `${JSON.stringify(last)}\n` } }),
    );
    const second = applyMenu(first, "kubectl", menu({ soup: "<onion>" })).object;
    expect((second as Fixture).data).toEqual({ soup: "<onion>", salad: "green" });
    expect(second.metadata.annotations?.[annotation]).toBe(
      '{"apiVersion":"v1","data":{"soup":"\\u003conion\\u003e"},"kind":"ConfigMap","metadata":{"name":"menu"}}\n',
    );
    expect(owned(second, "kubectl-client-side-apply")).not.toHaveProperty("f:data.f:soup");
    // somebody else changed the value since: that is a conflict
    const edited = writeMenu(first, "editor", { ...first, data: { soup: "pea", salad: "green" } });
    expect(failing(() => applyMenu(edited, "kubectl", menu({ soup: "onion" }))).message).toContain(
      'conflict with "editor" using v1: .data.soup',
    );
    expect(failing(() => applyMenu(first, "other", menu({ soup: "onion" }))).code).toBe(409);
  });

  it("discards changes that affect only managedFields timestamps", () => {
    const first = stored(applyMenu(undefined, "cook", menu({ soup: "tomato" })).object);
    const later = {
      ...first,
      metadata: {
        ...first.metadata,
        managedFields: first.metadata.managedFields?.map((m) => ({ ...m, time: "2030-01-01T00:00:00Z" })),
      },
    };
    expect(ignoreTimestamps(first, later)).toEqual(first);
    const changed = { ...later, data: { soup: "pea" } };
    expect(ignoreTimestamps(first, changed)).toBe(changed);
  });
});

describe("server-side apply errors", () => {
  const table: [string, object, number, string][] = [
    ["another kind", { kind: "Secret" }, 400, "invalid object type: /v1, Kind=Secret"],
    ["another version", { apiVersion: "v2" }, 400, "invalid object type: /v2, Kind=ConfigMap"],
    ["managedFields", { metadata: { name: "menu", managedFields: [] } }, 400, "metadata.managedFields must be nil"],
    [
      "an unknown field",
      { dish: 1 },
      500,
      "failed to create typed patch object (/menu; /v1, Kind=ConfigMap): .dish: field not declared in schema",
    ],
    [
      "a number in a string field",
      { data: { soup: 1 } },
      500,
      "failed to create typed patch object (/menu; /v1, Kind=ConfigMap): .data.soup: expected string, got &value.valueUnstructured{Value:1}",
    ],
    [
      "a string in a map field",
      { data: "soup" },
      500,
      "failed to create typed patch object (/menu; /v1, Kind=ConfigMap): .data: expected map, got &{soup}",
    ],
    [
      "a map in a list field",
      { metadata: { name: "menu", finalizers: {} } },
      500,
      "failed to create typed patch object (/menu; /v1, Kind=ConfigMap): .metadata.finalizers: expected list, got &{map[]}",
    ],
    [
      "a string in a boolean field",
      { immutable: "yes" },
      500,
      "failed to create typed patch object (/menu; /v1, Kind=ConfigMap): .immutable: expected boolean, got &{yes}",
    ],
    [
      "several type errors in one message",
      { immutable: 1, data: 2 },
      500,
      "failed to create typed patch object (/menu; /v1, Kind=ConfigMap): errors:\n  .immutable: expected boolean, got &{1}\n  .data: expected map, got &{2}",
    ],
    [
      "a duplicate value in a set",
      { metadata: { name: "menu", namespace: "inn", finalizers: ["x/y", "x/y"] } },
      500,
      'failed to create typed patch object (inn/menu; /v1, Kind=ConfigMap): .metadata.finalizers: duplicate entries for key [="x/y"]',
    ],
  ];
  it.each(table)("rejects %s", (_, change, code, message) => {
    const status = failing(() => applyMenu(undefined, "cook", { ...menu(undefined), ...change } as KubeObject));
    expect([status.code, status.message]).toEqual([code, message]);
    expect(status.reason).toBe(code === 400 ? "BadRequest" : undefined);
  });
});

describe("managedFields: scale and names", () => {
  const paths = { "apps/v1": ["spec", "replicas"] };
  it("maps ownership of replicas to and from a Scale", () => {
    const first = writeShop(undefined, "ann", shop());
    const scale = toScaleManagedFields(first.metadata.managedFields, paths) as ManagedFieldsEntry[];
    expect(scale.map((m) => [m.manager, m.apiVersion, m.fieldsV1])).toEqual([
      ["ann", "autoscaling/v1", { "f:spec": { "f:replicas": {} } }],
    ]);
    const bob: ManagedFieldsEntry = {
      manager: "bob",
      operation: "Update",
      apiVersion: "autoscaling/v1",
      subresource: "scale",
      fieldsType: "FieldsV1",
      fieldsV1: { "f:spec": { "f:replicas": {} } },
    };
    const back = fromScaleManagedFields(first.metadata.managedFields, [bob], "apps/v1", paths) as ManagedFieldsEntry[];
    const after = { ...first, metadata: { ...first.metadata, managedFields: back } };
    expect(owned(after, "bob", "scale")).toEqual({ "f:spec": { "f:replicas": {} } });
    expect(entry(after, "bob", "scale")?.apiVersion).toBe("apps/v1");
    expect((owned(after, "ann") as { "f:spec": object })["f:spec"]).not.toHaveProperty("f:replicas");
    // an applier that keeps the replicas keeps its entry as it is
    const applied = (first.metadata.managedFields ?? []).map((m) => ({ ...m, operation: "Apply" as const }));
    expect(fromScaleManagedFields(applied, toScaleManagedFields(applied, paths), "apps/v1", paths)).toEqual(applied);
  });

  it("derives and checks manager names", () => {
    expect(defaultManager("kubectl/v1.36.3 (linux/amd64)")).toBe("kubectl");
    expect(defaultManager("a\u0007b é/1")).toBe("ab é");
    expect(defaultManager(`${"x".repeat(127)}éy/1`)).toBe("x".repeat(127));
    expect(defaultManager("")).toBe("");
    expect(validateFieldManager("x".repeat(129), "fieldManager").map((e) => e.message)).toEqual([
      "Too long: may not be more than 128 bytes",
    ]);
    expect(validateFieldManager("é\n", "fieldManager").map((e) => e.message)).toEqual([
      'Invalid value: "é\\n": invalid character U+000A (at position 2)',
    ]);
  });
});
