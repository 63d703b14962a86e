import { beforeEach, describe, expect, it } from "vitest";
import type { UserInfo } from "../../../server/auth/user.js";
import { createPipeline, rejectionStatus, type TestPipeline } from "./test-pipeline.js";

let pipeline: TestPipeline;
beforeEach(async () => {
  pipeline = await createPipeline();
});

const jane: UserInfo = {
  name: "jane",
  uid: "7",
  groups: ["dev", "system:authenticated"],
  extra: { k: ["v", "w"], a: ["b"] },
};
const JANE = "&{jane 7 [dev system:authenticated] map[a:[b] k:[v w]]}";
const CM = { apiVersion: "v1", kind: "ConfigMap" };
const FOO = { apiVersion: "x.io/v1", kind: "Foo" };
const matchConstraints = {
  resourceRules: [{ apiGroups: [""], apiVersions: ["v1"], resources: ["pods"], operations: ["CREATE"] }],
};

const policy = (name: string, paramKind: object | undefined, changes = {}, expression = "true") =>
  pipeline.create(
    `validatingadmissionpolicies/${name}`,
    { spec: { paramKind, matchConstraints, validations: [{ expression }] } },
    changes,
  );
const mutating = (name: string, paramKind: object, changes = {}) => {
  const mutations = [{ patchType: "JSONPatch", jsonPatch: { expression: '[JSONPatch{op: "remove", path: "/x"}]' } }];
  return pipeline.create(
    `mutatingadmissionpolicies/${name}`,
    { spec: { paramKind, matchConstraints, reinvocationPolicy: "Never", mutations } },
    changes,
  );
};
const ref = (fields: object) => ({ parameterNotFoundAction: "Deny", ...fields });
const binding = (
  kind: "validating" | "mutating",
  policyName: string,
  paramRef: object | undefined,
  changes: object = { user: jane },
) =>
  pipeline.create(
    `${kind}admissionpolicybindings/b`,
    { spec: { policyName, paramRef, ...(kind === "validating" ? { validationActions: ["Deny"] } : {}) } },
    changes,
  );
const grant = async (rules: object[], namespace?: string) => {
  await pipeline.create("clusterroles/r", { rules });
  const rest = {
    roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name: "r" },
    subjects: [{ apiGroup: "rbac.authorization.k8s.io", kind: "User", name: "jane" }],
  };
  await pipeline.create(namespace ? `${namespace}:rolebindings/r` : "clusterrolebindings/r", rest);
};
const READ = [{ apiGroups: [""], resources: ["configmaps"], verbs: ["get", "list"] }];
const denialCauses = async (promise: Promise<unknown>): Promise<string[]> => {
  const { details } = await rejectionStatus(promise);
  return ((details?.causes ?? []) as { field: string; message: string }[]).map((c) => `${c.field}: ${c.message}`);
};
const MUST = (kind: { kind: string; apiVersion: string }) =>
  `spec.paramKind: Forbidden: user ${JANE} must have "get" permission on all objects of the referenced paramKind (kind=${kind.kind}, apiVersion=${kind.apiVersion})`;

describe("authorization of an admission policy's paramKind", () => {
  it("requires get permission on all objects of the kind", async () => {
    expect(await denialCauses(policy("p", CM, { user: jane }))).toEqual([MUST(CM)]);
    expect(await denialCauses(mutating("p", FOO, { user: jane }))).toEqual([MUST(FOO)]);
    await policy("none", undefined, { user: jane });
    await policy("admin", FOO);
    await grant(READ);
    await policy("p", CM, { user: jane });
    expect(await denialCauses(policy("q", FOO, { user: jane }))).toEqual([MUST(FOO)]);
  });

  it("rejects a user whose permission is limited by resourceNames", async () => {
    await grant([{ ...READ[0], resourceNames: ["a"] }]);
    expect(await denialCauses(policy("p", CM, { user: jane }))).toEqual([MUST(CM)]);
  });

  it("runs only if paramKind changes and the policy is otherwise valid", async () => {
    const old = await policy("p", CM);
    const change = (paramKind: object, labels = {}) =>
      pipeline.put(
        "validatingadmissionpolicies/p",
        { ...old, metadata: { ...old.metadata, labels }, spec: { ...old.spec, paramKind } },
        { user: jane },
      );
    expect(await denialCauses(change(FOO))).toEqual([MUST(FOO)]);
    await change(CM, { a: "b" });
    expect((await denialCauses(policy("q", CM, { user: jane }, "1"))).map((text) => text.split(":")[0])).toEqual([
      "spec.validations[0].expression",
    ]);
  });
});

describe("authorization of a policy binding's paramRef", () => {
  const refused = (verb: string) => [
    `spec.paramRef: Forbidden: user ${JANE} does not have "${verb}" permission on the object referenced by paramRef`,
  ];
  const unable = (what: string, verb: string) => [
    `spec.paramRef: Forbidden: unable to ${what} to determine minimum required permissions and user ${JANE} does not have "${verb}" permission for all groups, versions and resources`,
  ];

  it("requires read permission on the referenced parameters", async () => {
    await policy("p", CM);
    const paramRef = ref({ name: "a", namespace: "default" });
    expect(await denialCauses(binding("validating", "p", paramRef))).toEqual(refused("get"));
    expect(await denialCauses(binding("validating", "p", ref({ selector: {} })))).toEqual(refused("list"));
    await binding("validating", "p", undefined);
    await pipeline.remove("validatingadmissionpolicybindings/b");
    await grant(READ, "default");
    expect(await denialCauses(binding("validating", "p", ref({ name: "a" })))).toEqual(refused("get"));
    await binding("validating", "p", paramRef);
  });

  it("requires permission on all resources if the paramKind cannot be resolved", async () => {
    await policy("foo", FOO);
    await policy("none", undefined);
    expect(await denialCauses(binding("validating", "missing", ref({ name: "a" })))).toEqual(
      unable("get policy missing", "get"),
    );
    expect(await denialCauses(binding("validating", "foo", ref({ selector: {} })))).toEqual(
      unable("resolve paramKind &{x.io/v1 Foo}", "list"),
    );
    await grant(READ);
    expect(await denialCauses(binding("validating", "none", ref({ name: "a" })))).toEqual(refused("get"));
    await binding("validating", "missing", ref({ name: "a" }), {});
  });

  it("swaps user and verb in the message for a mutating binding, as upstream does", async () => {
    await mutating("m", CM);
    expect(await denialCauses(binding("mutating", "m", ref({ name: "a" })))).toEqual([
      `spec.paramRef: Forbidden: user get does not have "${JANE}" permission on the object referenced by paramRef`,
    ]);
    await grant(READ);
    await binding("mutating", "m", ref({ name: "a" }));
  });
});
