import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { parseSelection } from "../../../../../server/pipeline/options/selection.js";
import { removeCollection } from "../../../../../server/pipeline/verbs/deletecollection.js";
import { putScale } from "../../../../../server/pipeline/verbs/scale.js";
import type { Fixture } from "../../../../support/fixture.js";
import { createPipeline, podSpec, rejectionStatus, type TestPipeline } from "../../test-pipeline.js";
import { connect } from "./connect.js";
import { EVERYTHING, type Hooks, hooksOf, patchOf, type Request, rule } from "./hooks.js";

let pipeline: TestPipeline;
let hooks: Hooks;
beforeEach(async () => {
  pipeline = await createPipeline();
  hooks = await hooksOf(pipeline);
});
afterEach(async () => {
  await pipeline.server.stop();
  await hooks.stop();
  await pipeline.store.close();
});

describe("admission webhook requests", () => {
  it("sends validating webhooks the final object and honours a denial", async () => {
    await hooks.configure("validating", "a", { path: "v" });
    const stored = await pipeline.create("configmaps/one", { data: { a: "b" } });
    hooks.on("v", () => ({ allowed: false, status: { code: 418, reason: "Teapot", message: "no coffee" } }));
    expect(await rejectionStatus(pipeline.create("configmaps/two", {}))).toEqual({
      kind: "Status",
      apiVersion: "v1",
      metadata: {},
      status: "Failure",
      message: 'admission webhook "v.example.com" denied the request: no coffee',
      reason: "Teapot",
      code: 418,
    });
    expect(pipeline.has("configmaps/two")).toBe(false);
    const [first] = hooks.asked;
    expect(first?.request.object).toEqual({ ...stored, metadata: { ...stored.metadata, resourceVersion: undefined } });
    expect(hooks.asked).toHaveLength(2);
  });

  it("calls mutating webhooks in order, before validating ones", async () => {
    await hooks.configure("validating", "a", { path: "v" });
    await hooks.configure("mutating", "b", { path: "m" }, { path: "n" });
    await hooks.configure("mutating", "a", { path: "l" });
    hooks.on("m", () => patchOf({ op: "add", path: "/data", value: { a: "m" } }));
    hooks.on("n", () => patchOf({ op: "add", path: "/data/b", value: "n" }));
    expect((await pipeline.create("configmaps/one", {})).data).toEqual({ a: "m", b: "n" });
    expect(hooks.asked.map(({ path, request }) => [path, request.object?.data])).toEqual([
      ["l", undefined],
      ["m", undefined],
      ["n", { a: "m" }],
      ["v", { a: "m", b: "n" }],
    ]);
  });

  it("populates every field of the AdmissionRequest", async () => {
    await hooks.configure("validating", "a", { path: "v", admissionReviewVersions: ["v9", "v1beta1", "v1"] });
    const user = { name: "ann", uid: "7", groups: ["system:masters"], extra: { from: ["home"] } };
    await pipeline.create("configmaps/one", {});
    await pipeline.patch("configmaps/one", { data: { a: "b" } }, undefined, {
      user,
      dryRun: true,
      options: { fieldManager: "me" },
    });
    const [first, second] = hooks.asked.map(({ request }) => request) as [Request, Request];
    const { uid, object, oldObject, ...rest } = second;
    const type = { group: "", version: "v1", kind: "ConfigMap" };
    const resource = { group: "", version: "v1", resource: "configmaps" };
    expect(rest).toEqual({
      kind: type,
      resource,
      requestKind: type,
      requestResource: resource,
      name: "one",
      namespace: "default",
      operation: "UPDATE",
      userInfo: { username: "ann", uid: "7", groups: ["system:masters"], extra: { from: ["home"] } },
      dryRun: true,
      options: { kind: "UpdateOptions", apiVersion: "meta.k8s.io/v1", dryRun: ["All"], fieldManager: "me" },
    });
    expect([uid === first.uid, object?.data, oldObject]).toEqual([false, { a: "b" }, pipeline.get("configmaps/one")]);
  });

  it("calls webhooks for subresources and deletions", async () => {
    await pipeline.create("pods/a", { spec: { ...podSpec, nodeName: "n" } });
    await pipeline.create("pods/b", { spec: podSpec });
    await pipeline.create("deployments/d", {
      spec: { selector: { matchLabels: { a: "b" } }, template: { metadata: { labels: { a: "b" } }, spec: podSpec } },
    });
    await hooks.configure("validating", "a", { path: "v", rules: EVERYTHING });
    await connect(pipeline, "pods/b/binding", { target: { kind: "Node", name: "n" } });
    await putScale(pipeline.services, pipeline.ctx(), pipeline.target("deployments/d/scale"), {
      metadata: { name: "d" },
      spec: { replicas: 3 },
    } as Fixture);
    await connect(pipeline, "pods/a/eviction", {});
    await pipeline.patch("pods/b/status", { status: { phase: "Running" } });
    await pipeline.remove("pods/b", { gracePeriodSeconds: 5 });
    await pipeline.remove("pods/b", { gracePeriodSeconds: 0 });
    await pipeline.remove("namespaces/kube-system").catch(() => {});
    const shown = hooks.asked.map(
      ({ request: { operation, requestResource, subResource = "", kind, object, options } }) =>
        [
          operation,
          `${requestResource?.resource}/${subResource}`,
          kind.kind,
          object?.spec?.replicas ?? options?.gracePeriodSeconds,
        ]
          .join(" ")
          .trim(),
    );
    expect(shown).toEqual([
      "CREATE pods/binding Binding",
      "UPDATE deployments/scale Scale 3",
      "CREATE pods/eviction Eviction",
      "UPDATE pods/status Pod",
      "DELETE pods/ Pod 5",
      "DELETE pods/ Pod 0",
      // upstream calls the webhook again for the final removal
      "DELETE pods/ Pod 0",
    ]);
  });

  it("calls webhooks for each object of a deletecollection and for quota status updates", async () => {
    await pipeline.create("resourcequotas/q", { spec: { hard: { configmaps: "2" } } });
    await pipeline.patch("resourcequotas/q/status", {
      status: { hard: { configmaps: "2" }, used: { configmaps: "0" } },
    });
    await hooks.configure("validating", "a", { path: "v", rules: rule("configmaps,resourcequotas/status") });
    await pipeline.create("configmaps/one", {});
    await pipeline.create("configmaps/two", {});
    const { kind, namespace } = pipeline.target("configmaps/");
    const parameters = { limit: 0, continue: "", resourceVersion: "", resourceVersionMatch: "" };
    await removeCollection(
      pipeline.services,
      pipeline.ctx(),
      { kind, namespace, selection: parseSelection(kind, "", "") },
      {},
      parameters,
    );
    const shown = hooks.asked.map(({ request: { operation, name = "", oldObject, userInfo } }) => [
      operation,
      name,
      oldObject?.metadata.name,
      userInfo?.username,
    ]);
    const charged = ["UPDATE", "q", "q", "system:apiserver"];
    expect(shown).toEqual([
      ["CREATE", "one", undefined, "admin"],
      charged,
      ["CREATE", "two", undefined, "admin"],
      charged,
      ["DELETE", "", "one", "admin"],
      ["DELETE", "", "two", "admin"],
    ]);
  });

  it("a match-all webhook is called once for a ConfigMap, and never for a webhook configuration", async () => {
    await hooks.configure("validating", "a", { path: "v", rules: EVERYTHING });
    await hooks.configure("mutating", "a", { path: "m", rules: EVERYTHING });
    // the pipeline's store decides every write twice
    await pipeline.create("configmaps/one", {});
    expect(hooks.asked.map(({ path }) => path)).toEqual(["m", "v"]);
  });

  it("applies a configuration change from the next request on", async () => {
    await hooks.configure("validating", "a", { path: "v" });
    await pipeline.create("configmaps/one", {});
    await pipeline.patch(
      "validatingwebhookconfigurations/a",
      [{ op: "replace", path: "/webhooks/0/rules", value: rule("secrets") }],
      "application/json-patch+json",
    );
    await pipeline.create("configmaps/two", {});
    await pipeline.create("secrets/three", {});
    await pipeline.remove("validatingwebhookconfigurations/a");
    await pipeline.create("secrets/four", {});
    expect(hooks.asked.map(({ request }) => request.name)).toEqual(["one", "three"]);
  });

  it("lets a mutating webhook rename a new object", async () => {
    await pipeline.create("configmaps/taken", {});
    await hooks.configure("mutating", "a", { path: "m", rules: rule("configmaps", "CREATE") });
    hooks.on("m", () => patchOf({ op: "replace", path: "/metadata/name", value: "other" }));
    expect((await pipeline.create("configmaps/one", {})).metadata.name).toBe("other");
    expect([pipeline.has("configmaps/one"), pipeline.has("configmaps/other")]).toEqual([false, true]);
    hooks.on("m", () => patchOf({ op: "replace", path: "/metadata/name", value: "taken" }));
    expect(await rejectionStatus(pipeline.create("configmaps/two", {}))).toMatchObject({
      message: 'configmaps "taken" already exists',
    });
  });

  it("bypasses webhooks for writes during server startup", async () => {
    await hooks.configure("validating", "a", { path: "v" });
    hooks.on("v", () => ({ allowed: false }));
    await pipeline.create("configmaps/one", {}, { isBootstrap: true });
    expect(hooks.asked).toEqual([]);
  });
});
