import { describe, expect, it } from "vitest";
import { apiVersionOf } from "../../../api/kinds/kind.js";
import type { OwnerReference } from "../../../api/kinds/object.js";
import { KINDS } from "../../../api/kinds/registry.js";
import { isBuiltIn } from "../../../cluster/manifests/groups.js";
import { sortByInstallOrder } from "../../../cluster/manifests/order.js";

/** Parses `apps/v1 Deployment shop/web < v1 Pod shop/a`, where the object after `<` is the owner. */
function parse(text: string) {
  const [self, owner] = text.split(" < ").map((part) => {
    const [apiVersion, kind, place] = part.split(" ");
    const [namespace, name] = place.includes("/") ? place.split("/") : [undefined, place];
    return { apiVersion, kind, metadata: { name, namespace } };
  });
  const ownerReferences = owner && [
    { apiVersion: owner.apiVersion, kind: owner.kind, name: owner.metadata.name } as OwnerReference,
  ];
  return { text, object: { ...self, metadata: { ...self.metadata, ownerReferences } } };
}

describe("sortByInstallOrder", () => {
  it.each<[string, string[]]>([
    [
      "puts dependencies first",
      [
        "apiextensions.k8s.io/v1 CustomResourceDefinition a.b.c",
        "v1 Namespace shop",
        "v1 ServiceAccount shop/a",
        "v1 ConfigMap shop/a",
        "v1 Service shop/a",
        "apps/v1 Deployment shop/a",
        "serving.knative.dev/v1 Service shop/a",
        "admissionregistration.k8s.io/v1 ValidatingWebhookConfiguration a",
      ],
    ],
    [
      "puts owners before their dependents",
      [
        "apps/v1 Deployment a/x",
        "apps/v1 ReplicaSet a/x < apps/v1 Deployment a/x",
        "v1 Pod a/x < apps/v1 ReplicaSet a/x",
      ],
    ],
    ["recognizes a cluster-scoped owner", ["example.com/v1 Shop x", "v1 ConfigMap a/x < example.com/v1 Shop x"]],
    [
      "recognizes an owner in another API version",
      ["example.com/v2 Shop a/x", "v1 ConfigMap a/x < example.com/v1 Shop a/x"],
    ],
  ])("%s", (_, expected) => {
    for (const given of [expected, expected.toReversed()])
      expect(sortByInstallOrder(given.map(parse)).map(({ text }) => text)).toEqual(expected);
  });
  it("treats exactly the served groups as built in", () => {
    expect(KINDS.map(apiVersionOf).filter((apiVersion) => !isBuiltIn(apiVersion))).toEqual([]);
    expect(["snapshot.storage.k8s.io/v1", "cluster.x-k8s.io/v1", "example.com/v1"].filter(isBuiltIn)).toEqual([]);
  });
  it("keeps the order of objects of the same kind", () => {
    const given = ["v1 Pod a/c", "v1 Pod a/a", "v1 Pod a/b"];
    expect(sortByInstallOrder(given.map(parse)).map(({ text }) => text)).toEqual(given);
  });
  it("keeps all objects despite owner cycles and missing owners", () => {
    const given = ["v1 Pod a/a < v1 Pod a/b", "v1 Pod a/b < v1 Pod a/a", "v1 Pod a/c < v1 Pod a/none"];
    expect(sortByInstallOrder(given.map(parse))).toHaveLength(3);
  });
  it("sorts a chain of 20,000 owners", () => {
    const given = Array.from({ length: 20_000 }, (_, i) => parse(`v1 Pod a/${i} < v1 Pod a/${i + 1}`));
    expect(sortByInstallOrder(given).at(0)?.text).toBe("v1 Pod a/19999 < v1 Pod a/20000");
  });
});
