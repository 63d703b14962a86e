import { beforeAll, describe, expect, it } from "vitest";
import { kindsOf } from "../../../../../api/kinds/apiextensions/kind.js";
import type { KubeObject } from "../../../../../api/kinds/object.js";
import type { CustomResourceDefinition } from "../../../../../api/kinds/schema/api/apiextensions.v1.js";
import { createPipeline, rejectionStatus, type TestPipeline } from "../../test-pipeline.js";
import { denialMessage, Policies, type PolicySpec } from "./support.js";

let pipeline: TestPipeline;
let policies: Policies;
beforeAll(async () => {
  pipeline = await createPipeline();
  policies = new Policies(pipeline, "mutating", { reinvocationPolicy: "Never" }, {});
  await pipeline.create("secrets/limits", { data: { max: "Mw==" } });
});

const dryRun = { dryRun: true };
const apply = (expression: string) => ({ patchType: "ApplyConfiguration", applyConfiguration: { expression } });
const json = (expression: string) => ({ patchType: "JSONPatch", jsonPatch: { expression } });
const about = (resources: string, apiGroups = "*") => ({
  matchConstraints: {
    resourceRules: [
      { apiGroups: [apiGroups], apiVersions: ["*"], resources: [resources], operations: ["CREATE", "UPDATE"] },
    ],
  },
});
const write = (data: object = { a: "b" }): Promise<KubeObject> => pipeline.create("configmaps/a", { data }, dryRun);
/** Adds a letter to data.x each time. */
const letter = (text: string) =>
  json(`[JSONPatch{op: 'add', path: '/data/x', value: (has(object.data.x) ? object.data.x : '') + '${text}'}]`);

describe("MutatingAdmissionPolicy", () => {
  it.each<[string, PolicySpec, object]>([
    [
      "applies an ApplyConfiguration",
      { mutations: [apply("Object{data: {'x': object.metadata.name}}")] },
      { data: { a: "b", x: "a" } },
    ],
    [
      "applies several mutations",
      { mutations: [apply("Object{metadata: Object.metadata{labels: {'a': 'b'}}}"), letter("y")] },
      { metadata: { labels: { a: "b" } }, data: { a: "b", x: "y" } },
    ],
    [
      "supports jsonpatch.escapeKey",
      { mutations: [json("[JSONPatch{op: 'add', path: '/data/' + jsonpatch.escapeKey('a.b'), value: 'c'}]")] },
      { data: { a: "b", "a.b": "c" } },
    ],
    [
      "applies a JSON patch move",
      { mutations: [json("[JSONPatch{op: 'move', from: '/data/a', path: '/data/b'}]")] },
      { data: { b: "b" } },
    ],
    [
      "skips a JSON patch whose test fails",
      {
        mutations: [
          json("[JSONPatch{op: 'test', path: '/data/a', value: 'x'}, JSONPatch{op: 'remove', path: '/data/a'}]"),
        ],
      },
      { data: { a: "b" } },
    ],
    [
      "accepts a typed object as a patch value",
      { mutations: [json("[JSONPatch{op: 'add', path: '/metadata/labels', value: Object.metadata.labels{x: 'y'}}]")] },
      { metadata: { labels: { x: "y" } } },
    ],
    [
      "evaluates variables",
      {
        variables: [{ name: "who", expression: "request.operation + namespaceObject.metadata.name" }],
        mutations: [apply("Object{data: {'x': variables.who}}")],
      },
      { data: { a: "b", x: "CREATEdefault" } },
    ],
    [
      "skips requests that fail matchConditions",
      { matchConditions: [{ name: "a", expression: "object.metadata.name == 'b'" }], mutations: [letter("y")] },
      { data: { a: "b" } },
    ],
    [
      "skips a failing mutation with failurePolicy Ignore",
      { failurePolicy: "Ignore", mutations: [apply("Object{data: {'x': string(object.x)}}"), letter("y")] },
      { data: { a: "b", x: "y" } },
    ],
    [
      "reads params",
      {
        paramKind: { apiVersion: "v1", kind: "Secret" },
        binding: { paramRef: { name: "limits", parameterNotFoundAction: "Deny" } },
        mutations: [apply("Object{data: {'x': string(params.data.max)}}")],
      },
      { data: { a: "b", x: "Mw==" } },
    ],
  ])("%s", async (_name, policy, expected) => {
    await policies.set(policy);
    expect(await write()).toMatchObject({ metadata: { name: "a" }, ...expected });
    expect((await write()).data).toEqual((expected as KubeObject).data ?? { a: "b" });
  });

  it("merges lists by key and defaults new items", async () => {
    const env =
      "object.spec.containers.map(c, Object.spec.containers{name: c.name, env: [Object.spec.containers.env{name: 'B', value: '2'}]})";
    const sidecar = "[Object.spec.initContainers{name: 's', image: 'i', restartPolicy: 'Always'}]";
    await policies.set({
      ...about("pods"),
      mutations: [apply(`Object{spec: Object.spec{containers: ${env}, initContainers: ${sidecar}}}`)],
    });
    const { spec } = await pipeline.create(
      "pods/p",
      { spec: { containers: [{ name: "c", image: "i", env: [{ name: "A", value: "1" }] }] } },
      dryRun,
    );
    const both = { terminationMessagePolicy: "File", volumeMounts: [{ readOnly: true }] };
    expect(spec).toMatchObject({
      containers: [
        {
          name: "c",
          image: "i",
          env: [
            { name: "A", value: "1" },
            { name: "B", value: "2" },
          ],
          ...both,
        },
      ],
      initContainers: [{ name: "s", image: "i", restartPolicy: "Always", ...both }],
    });
  });

  it("mutates custom resources according to their schema", async () => {
    const properties = {
      spec: {
        type: "object",
        properties: {
          size: { type: "integer" },
          tags: { type: "array", "x-kubernetes-list-type": "set", items: { type: "string" } },
        },
      },
    };
    const definition = {
      metadata: { name: "boxes.x.io" },
      spec: {
        group: "x.io",
        scope: "Namespaced",
        names: { kind: "Box", plural: "boxes", singular: "box", listKind: "BoxList" },
        versions: [
          { name: "v1", served: true, storage: true, schema: { openAPIV3Schema: { type: "object", properties } } },
        ],
      },
    } as unknown as CustomResourceDefinition;
    pipeline.services.kinds.change({ added: kindsOf(definition) });
    await policies.set({ ...about("boxes"), mutations: [apply("Object{spec: Object.spec{size: 3, tags: ['b']}}")] });
    expect(
      (await pipeline.create("boxes/b", { apiVersion: "x.io/v1", kind: "Box", spec: { tags: ["a"] } }, dryRun)).spec,
    ).toEqual({ size: 3, tags: ["a", "b"] });
    await policies.set({ ...about("boxes"), mutations: [apply("Object{spec: Object.spec{size: 'x'}}")] });
    const wrong =
      "error applying patch: failed to convert patch object to typed object: .spec.size: expected numeric (int or float), got string";
    expect(await denialMessage(pipeline.create("boxes/b", { apiVersion: "x.io/v1", kind: "Box" }, dryRun))).toBe(wrong);
  });

  it("reinvokes a policy with reinvocationPolicy IfNeeded", async () => {
    await policies.set({ mutations: [letter("n")] }, "a");
    await policies.set({ reinvocationPolicy: "IfNeeded", mutations: [letter("i")] }, "b");
    await policies.set({ mutations: [letter("m")] }, "p");
    expect((await write({ x: "" })).data).toEqual({ x: "nimi" });
    await policies.remove("a");
    await policies.remove("b");
  });
});

describe("MutatingAdmissionPolicy failures", () => {
  const type = (expected: string, found: string): string =>
    `type mismatch: unexpected type name "${found}", expected "${expected}", which matches field name path from root Object type`;
  const apart = (why: string): string => `error applying patch: failed to convert patch object to typed object: ${why}`;

  it("denies the request with one cause per failed mutation", async () => {
    const expression = "Object{data: {'x': string(object.x)}}";
    await policies.set({ mutations: [apply(expression), apply("Object{spec: 1}")] });
    const first = `policy 'p' with binding 'p' denied request: expression '${expression}' resulted in error: no such key: x`;
    const second = `policy 'p' with binding 'p' denied request: ${apart(".spec: field not declared in schema")}`;
    const causes = [{ message: first }, { message: second }];
    expect(await rejectionStatus(write())).toMatchObject({
      code: 403,
      reason: "Invalid",
      message: first,
      details: { name: "a", kind: "configmaps", causes },
    });
  });

  it.each<[string, object, string]>([
    ["a mismatched type name", apply("Object{data: Object.spec{x: 'y'}}"), type("Object.data", "Object.spec")],
    [
      "a mismatched type name in a JSON patch",
      json("[JSONPatch{op: 'add', path: '/data', value: Object.data{a: Object.data.b{}}}]"),
      type("Object.data.a", "Object.data.b"),
    ],
    [
      "a number in a string field",
      apply("Object{data: {'x': 1}}"),
      apart(".data.x: expected string, got &value.valueUnstructured{Value:1}"),
    ],
    [
      "null in a boolean field",
      apply("Object{immutable: null}"),
      apart(".immutable: expected boolean, got &{NULL_VALUE}"),
    ],
    [
      "bytes in a string field",
      apply("Object{data: {'x': b'x'}}"),
      apart(".data.x: expected string, got &value.valueUnstructured{Value:[]uint8{0x78}}"),
    ],
    [
      "a timestamp in a string field",
      apply("Object{data: {'x': timestamp('2020-01-02T00:00:00Z')}}"),
      apart(
        ".data.x: expected string, got &value.valueUnstructured{Value:time.Date(2020, time.January, 2, 0, 0, 0, 0, time.UTC)}",
      ),
    ],
    [
      "the removal of a missing key",
      json("[JSONPatch{op: 'remove', path: '/data/x'}]"),
      "JSON Patch: error in remove for path: '/data/x': Unable to remove nonexistent key: x: missing value",
    ],
    ["an unknown operation", json("[JSONPatch{op: 'nope', path: '/data/x'}]"), "JSON Patch: Unexpected kind: nope"],
    [
      "a non-string map key",
      json("[JSONPatch{op: 'add', path: '/data', value: {1: 'a'}}]"),
      "JSONPath valueExpression evaluated to a type that could not marshal to JSON: unsupported type conversion from 'int' to string",
    ],
    [
      "an unknown field",
      json("[JSONPatch{op: 'add', path: '/x', value: 1}]"),
      'Internal error occurred: strict decoding error: unknown field "x"',
    ],
  ])("reports %s", async (_name, mutation, expected) => {
    await policies.set({ mutations: [mutation] });
    expect(await denialMessage(write())).toBe(expected);
  });

  it("rejects an ApplyConfiguration that mutates atomic lists or maps", async () => {
    const containers = "containers: [Object.spec.containers{name: 'c', command: ['x']}]";
    await policies.set({
      ...about("pods"),
      mutations: [apply(`Object{spec: Object.spec{${containers}, nodeSelector: {'a': 'b'}}}`)],
    });
    const why =
      "invalid ApplyConfiguration: may not mutate atomic arrays, maps or structs: .spec.containers[0].command, .spec.nodeSelector";
    expect(
      await denialMessage(pipeline.create("pods/p", { spec: { containers: [{ name: "c", image: "i" }] } }, dryRun)),
    ).toBe(`error applying patch: ${why}`);
  });

  it("denies the request if the paramKind does not exist", async () => {
    await policies.set({ paramKind: { apiVersion: "x.io/v1", kind: "None" }, mutations: [letter("y")] });
    const { message, reason } = await rejectionStatus(write());
    const why = "failed to configure policy: failed to find resource referenced by paramKind: 'x.io/v1, Kind=None'";
    expect([message, reason]).toEqual([`policy "p" denied request: ${why}`, "Forbidden"]);
  });
});
