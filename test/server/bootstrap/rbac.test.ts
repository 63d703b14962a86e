import { describe, expect, it } from "vitest";
import { ensureRbacPolicy } from "../../../server/bootstrap/rbac.js";
import { createPipeline, START } from "../pipeline/test-pipeline.js";

const AUTO = "rbac.authorization.kubernetes.io/autoupdate";

describe("RBAC bootstrap policy", () => {
  it("is written in one commit, with aggregated rules and managedFields", async () => {
    const pipeline = await createPipeline();
    const before = pipeline.store.revision;
    const commits: number[] = [];
    pipeline.store.watch({
      prefix: "/registry/clusterrole",
      afterRevision: before,
      onEvents: (events) => commits.push(events.length),
    });
    pipeline.store.watch({
      prefix: "/registry/role",
      afterRevision: before,
      onEvents: (events) => commits.push(events.length),
    });
    await ensureRbacPolicy(pipeline.services, true);
    expect(commits.sort()).toEqual([119, 14]);
    expect(pipeline.store.revision - before).toBe(133);
    const view = pipeline.get("clusterroles/view");
    expect(view.rules).toEqual(pipeline.get("clusterroles/system:aggregate-to-view").rules);
    const time = new Date(START).toISOString().replace(".000", "");
    expect(view.metadata).toEqual({
      name: "view",
      uid: expect.stringMatching(/^[0-9a-f-]{36}$/),
      resourceVersion: expect.stringMatching(/^\d+$/),
      creationTimestamp: time,
      labels: { "kubernetes.io/bootstrapping": "rbac-defaults", "rbac.authorization.k8s.io/aggregate-to-edit": "true" },
      annotations: { [AUTO]: "true" },
      managedFields: [
        {
          manager: "clusterrole-aggregation-controller",
          operation: "Apply",
          apiVersion: "rbac.authorization.k8s.io/v1",
          time,
          fieldsType: "FieldsV1",
          fieldsV1: { "f:rules": {} },
        },
        {
          manager: "kube-apiserver",
          operation: "Update",
          apiVersion: "rbac.authorization.k8s.io/v1",
          time,
          fieldsType: "FieldsV1",
          fieldsV1: {
            "f:aggregationRule": { ".": {}, "f:clusterRoleSelectors": {} },
            "f:metadata": {
              "f:annotations": { ".": {}, [`f:${AUTO}`]: {} },
              "f:labels": {
                ".": {},
                "f:kubernetes.io/bootstrapping": {},
                "f:rbac.authorization.k8s.io/aggregate-to-edit": {},
              },
            },
          },
        },
      ],
    });
    // admin includes the rules of edit, and edit those of view
    const rules = (name: string): string[] =>
      pipeline.get(`clusterroles/${name}`).rules.map((r: object) => JSON.stringify(r));
    expect(rules("admin")).toEqual([...rules("edit"), ...rules("system:aggregate-to-admin")]);
    expect(rules("edit")).toEqual([...rules("system:aggregate-to-edit"), ...rules("view")]);
  });

  it("stores the same objects as create requests would", async () => {
    const pipeline = await createPipeline();
    await ensureRbacPolicy(pipeline.services, false);
    for (const path of [
      "clusterroles/system:discovery",
      "clusterroles/view",
      "clusterrolebindings/system:kube-dns",
      "kube-system:roles/system:controller:token-cleaner",
    ]) {
      const stored = pipeline.get(path);
      const { uid: _, resourceVersion: __, creationTimestamp: ___, managedFields: ____, ...metadata } = stored.metadata;
      const { store, ...other } = await createPipeline();
      const created = await other.create(path, { ...stored, metadata }, { fieldManager: "kube-apiserver" });
      expect(store.revision).toBeGreaterThan(1);
      const comparable = ({ uid, resourceVersion, ...rest }: typeof stored.metadata) => ({
        ...rest,
        uid: typeof uid,
        resourceVersion: typeof resourceVersion,
      });
      expect(JSON.stringify({ ...created, metadata: comparable(created.metadata) })).toBe(
        JSON.stringify({ ...stored, metadata: comparable(stored.metadata) }),
      );
    }
  });

  it("does not aggregate rules when controllers are disabled", async () => {
    const pipeline = await createPipeline();
    await ensureRbacPolicy(pipeline.services, false);
    expect(pipeline.get("clusterroles/admin").rules).toBeNull();
  });

  it("restores missing roles and bindings on restart, unless autoupdate is false", async () => {
    const pipeline = await createPipeline();
    await ensureRbacPolicy(pipeline.services, true);
    const done = pipeline.store.revision;
    await ensureRbacPolicy(pipeline.services, true);
    expect(pipeline.store.revision).toBe(done);

    await pipeline.remove("clusterroles/view");
    await pipeline.remove("clusterrolebindings/system:kube-dns");
    await pipeline.patch("clusterroles/system:heapster", { rules: [] });
    await pipeline.patch("clusterroles/system:kube-dns", { rules: [], metadata: { annotations: { [AUTO]: "false" } } });
    const node = pipeline.get("clusterrolebindings/system:node");
    await pipeline.remove("clusterrolebindings/system:node");
    await pipeline.create("clusterrolebindings/system:node", {
      roleRef: { ...node.roleRef, name: "view" },
      subjects: [],
    });
    await ensureRbacPolicy(pipeline.services, true);
    expect(pipeline.get("clusterroles/view").rules.length).toBeGreaterThan(5);
    expect(pipeline.get("clusterrolebindings/system:kube-dns").subjects).toEqual([
      { kind: "ServiceAccount", name: "kube-dns", namespace: "kube-system" },
    ]);
    expect(pipeline.get("clusterroles/system:heapster").rules).toHaveLength(15);
    expect(pipeline.get("clusterroles/system:kube-dns").rules).toBeNull();
    expect(pipeline.get("clusterrolebindings/system:node").roleRef).toEqual(node.roleRef);
  });
});
