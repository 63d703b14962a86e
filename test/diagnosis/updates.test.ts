import { gzipSync } from "node:zlib";
import { describe, expect, it } from "vitest";
import { STATEFUL_SETS } from "../../client/api.js";
import type { Cluster } from "../../cluster/index.js";
import type { Json } from "../support/http.js";
import { withMetadata } from "./data/support.js";
import {
  claim,
  deployment,
  job,
  type Manifest,
  manifest,
  pod,
  script,
  secretVariable,
  service,
  start,
  statefulSet,
} from "./support.js";

const OF_RELEASE = { "meta.helm.sh/release-name": "shop", "meta.helm.sh/release-namespace": "default" };

function changedSet(edit: (set: Json) => unknown): Manifest {
  const set = JSON.parse(JSON.stringify(statefulSet()));
  edit(set);
  return set;
}
const setNamed = (name: string, template = "data") =>
  changedSet(({ metadata, spec }) => {
    Object.assign(metadata, { name, annotations: OF_RELEASE });
    spec.selector.matchLabels.app = spec.template.metadata.labels.app = name;
    spec.volumeClaimTemplates[0].metadata.name = spec.template.spec.containers[0].volumeMounts[0].name = template;
  });

function revision(version: number, status: string, set = "shop", description = "", moreManifests = "") {
  const content = { info: { description }, manifest: `kind: StatefulSet\nmetadata: {name: ${set}}\n${moreManifests}` };
  return manifest("v1", "Secret", "", {
    metadata: { name: `shop.v${version}`, labels: { owner: "helm", name: "shop", version: `${version}`, status } },
    stringData: { release: gzipSync(JSON.stringify(content)).toString("base64") },
  });
}

async function applyAndRun(cluster: Cluster, ...objects: Manifest[]): Promise<Cluster> {
  await cluster.apply(objects);
  await cluster.time.advance(5000);
  return cluster;
}
const startWith = async (...objects: Manifest[]) => applyAndRun(await start({ pace: "instant" }), ...objects);
const found = async (cluster: Cluster, code: string) =>
  (await cluster.check({ timeoutMs: 0 })).findings.filter((finding) => finding.code === code);
const refuse = (cluster: Cluster, object: Manifest) =>
  expect(cluster.apply(object)).rejects.toThrow(/is (invalid|forbidden)/);

describe("a refused resize", () => {
  it.each([
    ["2Gi", /\nits reason: only dynamically provisioned pvc can be resized/],
    ["1Mi", /\nits reason: spec.resources.requests.storage: Forbidden: field can not be less than/],
  ])("to %s has the API server's reason", async (storage, reason) => {
    const user = pod("user", {}, { volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }] });
    const cluster = await startWith(claim(), user);
    await refuse(cluster, claim({ resources: { requests: { storage } } }));
    expect((await found(cluster, "RefusedUpdate"))[0].message).toMatch(reason);
  });
});

describe("a refused update", () => {
  const secret = (token: string) => manifest("v1", "Secret", "login", { immutable: true, stringData: { token } });
  const config = (text: string) =>
    manifest("v1", "ConfigMap", "big", { immutable: true, data: { text: "x".repeat(600_000) + text } });
  const env = (value: string) => ({ env: [{ name: "A", value }] });
  const PARALLEL = changedSet(({ spec }) => Object.assign(spec, { replicas: 2, podManagementPolicy: "Parallel" }));

  it.each<[string, Manifest[], Manifest, string]>([
    ["a StatefulSet", [statefulSet()], PARALLEL, 'spec.podManagementPolicy: "OrderedReady" → "Parallel"'],
    [
      "a pod",
      [secret("swordfish"), pod("a", env("1"))],
      pod("a", { ...env("swordfish"), image: "nginx" }),
      'spec.containers[main].env[A].value: "1" → "***"',
    ],
    [
      "a Job",
      [job("a")],
      job("a", env("1")),
      'spec.template.spec.containers[main].env[A]: <none> → {"name":"A","value":"1"}',
    ],
    [
      "a pod with a password from a URL",
      [secret("mysql://app:swordfish@db/shop"), pod("a", env("1"))],
      pod("a", env("swordfish")),
      'spec.containers[main].env[A].value: "1" → "***"',
    ],
    ["a Secret", [secret("a")], secret("b"), "data.token: *** → ***"],
    ["a large object", [config("a")], config("b"), `data.text: …${"x".repeat(40)}a" → …${"x".repeat(40)}b"`],
    [
      "a claim that admission refuses",
      [claim(), pod("a", {}, { volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }] })],
      claim({ resources: { requests: { storage: "2Gi" } } }),
      'spec.resources.requests.storage: "1Gi" → "2Gi"',
    ],
  ])(
    "of %s names only the refused field, until the client's next update is accepted",
    async (_, objects, changed, line) => {
      const cluster = await startWith(...objects);
      await refuse(cluster, changed);
      const [{ severity, message }] = await found(cluster, "RefusedUpdate");
      expect([severity, ...message.split("\n").filter((text) => text.includes("→"))]).toEqual(["note", line]);
      expect(await cluster.diagnose()).toContain(line);
      await cluster.apply(objects);
      expect(await found(cluster, "RefusedUpdate")).toEqual([]);
    },
  );

  it("of a custom object is a warning while its client repeats it, as a pruned field is", async () => {
    const size = { type: "integer", "x-kubernetes-validations": [{ rule: "self >= oldSelf" }] };
    const schema = { openAPIV3Schema: { type: "object", properties: { size, other: { type: "integer" } } } };
    const definition = manifest("apiextensions.k8s.io/v1", "CustomResourceDefinition", "disks.example.com", {
      spec: {
        group: "example.com",
        scope: "Cluster",
        names: { kind: "Disk", plural: "disks" },
        versions: [{ name: "v1", served: true, storage: true, schema }],
      },
    });
    const disk = (size: number) => manifest("example.com/v1", "Disk", "a", { size, other: size });
    const cluster = await startWith(definition, disk(2));
    for (let i = 0; i < 3; i++) await refuse(cluster, disk(1));
    expect((await cluster.why("disk/a")).text).toMatch(/warning: .*3 times.*\n +size: 2 → 1$/m);
    await cluster.time.advance(60_000);
    expect(await found(cluster, "RefusedUpdate")).toMatchObject([{ severity: "note" }]);

    const disks = cluster.client.resource({ group: "example.com", version: "v1", resource: "disks" });
    for (let i = 0; i < 3; i++) await disks.patch("", "a", "application/merge-patch+json", { hash: "abc" });
    expect((await cluster.why("disk/a")).text).toMatch(/warning: .*dropped hash from .*3 times.*PrunedField/);
    await disks.patch("", "a", "application/merge-patch+json", { other: 3 });
    expect(await found(cluster, "PrunedField")).toEqual([]);
  });

  it.each([
    ["is invalid", changedSet(({ spec }) => Object.assign(spec, { serviceName: "No_Name" }))],
    ["would not use its claims", setNamed("shop", "disk")],
  ])("does not advise recreating a StatefulSet that %s", async (_, changed) => {
    const cluster = await startWith(statefulSet());
    await refuse(cluster, changed);
    expect(await found(cluster, "RefusedUpdate")).toMatchObject([
      { fix: expect.not.stringContaining("immutable-field") },
    ]);
  });

  it("names the claims that Helm would delete, in any namespace", async () => {
    const named = (name: string, annotations: object) => ({
      ...claim({ storageClassName: "eager" }),
      metadata: { name, annotations },
    });
    const toManifests = (...claims: string[]): string =>
      claims.map((name) => `---\napiVersion: v1\nkind: PersistentVolumeClaim\nmetadata: {name: ${name}}\n`).join("");
    const cluster = await startWith(
      setNamed("shop"),
      manifest("storage.k8s.io/v1", "StorageClass", "eager", { provisioner: "hostpath.csi.k8s.io" }),
      named("dropped", OF_RELEASE),
      named("listed", OF_RELEASE),
      named("kept", { ...OF_RELEASE, "helm.sh/resource-policy": "keep" }),
      named("foreign", { ...OF_RELEASE, "meta.helm.sh/release-name": "other" }),
      manifest("v1", "Namespace", "reports"),
      withMetadata(named("listed", OF_RELEASE), { namespace: "reports" }),
      revision(1, "deployed", "shop", "", toManifests("dropped", "listed", "kept", "listed, namespace: reports")),
    );
    const error = await cluster.client
      .resource(STATEFUL_SETS)
      .patch("default", "shop", "application/merge-patch+json", PARALLEL, { fieldManager: "helm" })
      .catch(String);
    async function failWith(version: number, ...claims: string[]) {
      await cluster.apply(revision(version, "failed", "shop", `${error}`, toManifests(...claims)));
      return (await found(cluster, "PendingErasure")).map(({ message }) => message.split("\n")[0]);
    }
    expect(await failWith(2, "listed", "dropped", "listed, namespace: reports")).toEqual([]);
    expect(await failWith(3, "listed")).toEqual([
      expect.stringMatching(
        /^revision 3 of Helm release shop deletes claims dropped, reports\/listed, and their files/,
      ),
    ]);
  });

  it("by Helm outlasts a rollback, and ends with the next upgrade", async () => {
    const cluster = await startWith(setNamed("shop"), revision(1, "deployed"));
    const update = (set: object) =>
      cluster.client
        .resource(STATEFUL_SETS)
        .patch("default", "shop", "application/merge-patch+json", set, { fieldManager: "helm" });
    let error: unknown;
    for (let round = 0; round < 3; round++) {
      error = await update(PARALLEL).catch(String);
      await update({});
    }
    await cluster.apply([revision(2, "failed", "shop", `${error}`), revision(3, "deployed", "shop", "Rollback to 1")]);
    expect(await found(cluster, "RefusedUpdate")).toMatchObject([{ severity: "warning" }]);
    await cluster.apply(revision(4, "failed", "shop", "another error"));
    expect(await found(cluster, "RefusedUpdate")).toEqual([]);
  });

  it("by the StatefulSet controller is reported without its diff, although all pods are ready", async () => {
    const cluster = await startWith(setNamed("shop", "disk"));
    await cluster.delete("sts/shop", { cascade: "orphan" });
    await applyAndRun(
      cluster,
      changedSet(({ spec }) => Object.assign(spec, { updateStrategy: { type: "OnDelete" } })),
    );
    const { text } = await cluster.why("sts/shop");
    expect(text).toContain("spec.volumes[data]: <none> →");
    expect(text).not.toContain("@@");
    expect(text.match(/pod updates may not/g)).toHaveLength(1);
    expect(await found(cluster, "WarningEvent")).toMatchObject([{ severity: "warning" }]);
    await cluster.delete("pod/shop-0");
    expect((await cluster.check()).text).not.toMatch(/WarningEvent|RefusedUpdate/);
  });

  it("is quoted once from Helm's record, without the printed template", async () => {
    const cluster = await startWith(job("a"));
    const error = await cluster
      .apply(job("a", env("1")))
      .catch(({ message }) => message.slice(message.indexOf("Job.batch")));
    await cluster.apply(
      revision(2, "failed", "shop", `Upgrade "shop" failed: cannot patch "a" with kind Job: ${error}`),
    );
    expect((await found(cluster, "HelmReleaseFailed"))[0].message).toBe(
      'revision 2 of Helm release shop has failed: Job.batch "a" is invalid\nspec.template: Invalid value: …: field is immutable',
    );
  });
});

describe("an upgrade that did not take effect", () => {
  it("is a warning if its release stays pending after the rollout", async () => {
    const slow = statefulSet({}, { initContainers: [{ name: "slow", ...script("sleep 400") }] });
    const cluster = await startWith(slow, revision(1, "deployed"), revision(2, "pending-upgrade"));
    for (const [seconds, severity] of [
      [1, "note"],
      [350, "note"],
      [60, "note"],
      [90, "warning"],
    ] as const) {
      await cluster.time.advance(seconds * 1000);
      expect(await found(cluster, "HelmReleasePending")).toMatchObject([{ severity }]);
    }
    await cluster.apply(revision(3, "deployed"));
    expect(await found(cluster, "HelmReleasePending")).toEqual([]);
  });

  it.each([
    ["StatefulSet", { type: "OnDelete" }],
    ["StatefulSet", { rollingUpdate: { partition: 1 } }],
    ["DaemonSet", { type: "OnDelete" }],
  ])("is noted for a %s with %j", async (kind, updateStrategy) => {
    const workload = (image: string) => {
      const { selector, template } = (deployment({ image }) as Json).spec;
      return manifest("apps/v1", kind, "shop", { spec: { selector, template, updateStrategy } });
    };
    const cluster = await startWith(workload("nginx:1.27"));
    expect(await found(cluster, "TemplateNotRun")).toEqual([]);
    await applyAndRun(cluster, workload("nginx:1.999"));
    expect(await found(cluster, "TemplateNotRun")).toMatchObject([{ severity: "note" }]);
  });

  it.each([
    [{ storageClassName: "fast" }, "storageClassName standard, but their template has fast"],
    [{ accessModes: ["ReadWriteOncePod"] }, "accessModes ReadWriteOnce, but their template has ReadWriteOncePod"],
  ])("notes the claims that lack their new template's %j", async (settings, difference) => {
    const setWith = (fields: object) =>
      changedSet(({ spec }) => {
        spec.replicas = 2;
        Object.assign(spec.volumeClaimTemplates[0].spec, fields);
      });
    const cluster = await startWith(setWith({}));
    expect(await found(cluster, "OutdatedClaim")).toEqual([]);
    await cluster.delete("sts/shop", { cascade: "orphan" });
    await applyAndRun(cluster, setWith(settings));
    expect(await found(cluster, "OutdatedClaim")).toMatchObject([
      { severity: "note", message: `claims data-shop-0, data-shop-1 have ${difference}` },
    ]);
  });

  it("names the claims of a renamed StatefulSet, but not those of a scale-down or another app", async () => {
    const cluster = await startWith(setNamed("shop"), setNamed("blog"));
    await cluster.delete("sts/blog");
    await cluster.patch("sts/shop", { spec: { replicas: 0 } });
    await applyAndRun(cluster, setNamed("shop-east"));
    expect(await found(cluster, "StrandedClaim")).toEqual([]);
    await cluster.delete("sts/shop");
    expect((await cluster.why("pvc/data-shop-0")).text).toMatch(
      /note: statefulset\/shop-east: .* data-shop-0 is stranded/,
    );
    await cluster.apply([revision(1, "superseded"), revision(2, "deployed", "shop-east")]);
    expect(await found(cluster, "StrandedClaim")).toMatchObject([{ severity: "warning" }]);
  });

  it("names the StatefulSet whose retained claim was taken over", async () => {
    const cluster = await startWith(setNamed("old-shop"));
    await cluster.patch("sts/old-shop", { spec: { replicas: 0 } });
    await applyAndRun(cluster, setNamed("shop", "data-old"));
    expect(await found(cluster, "SharedClaim")).toMatchObject([
      { object: { name: "shop" }, message: expect.stringContaining("statefulset old-shop has retained") },
    ]);
  });
});

it("says that a missing object was collected for an owner in another namespace", async () => {
  const cluster = await start();
  const { name, uid } = (await cluster.get("configmap/kube-root-ca.crt", { namespace: "kube-system" })).metadata;
  const ownerReferences = [{ apiVersion: "v1", kind: "ConfigMap", name, uid }];
  await applyAndRun(cluster, manifest("v1", "Secret", "", { metadata: { name: "login", ownerReferences } }));
  await applyAndRun(cluster, pod("a", secretVariable("login", "token")));
  expect(await found(cluster, "NotReady")).toMatchObject([{ message: expect.stringContaining("garbage collector") }]);
});

const waitingClient = pod(
  "client",
  {},
  { initContainers: [{ name: "wait", ...script("until nc -z shop 80; do sleep 5; done") }] },
);

it.each<[string, boolean, Manifest[]]>([
  ["a missing image, and its client", false, [deployment({ image: "nginx:9.99" }), service(), waitingClient]],
  ["a missing Secret", false, [deployment(secretVariable("login", "token"))]],
  [
    "a missing Secret beside a running Job",
    true,
    [deployment(secretVariable("login", "token")), job("a", script("sleep 999"))],
  ],
  ["a crash loop", false, [deployment(script("exit 1"))]],
  [
    "a probe that has not passed yet",
    true,
    [deployment({ ...script("sleep 999"), readinessProbe: { exec: { command: ["cat", "/tmp/ok"] } } })],
  ],
])("decides whether a longer timeout can help with %s: %s", async (_, canHelp, objects) => {
  const cluster = await applyAndRun(await start({ dnsPort: 0 }), ...objects);
  const { passed, timeoutHint, text } = await cluster.check({ timeoutMs: 45_000, minUptimeMs: 3000 });
  expect([passed, timeoutHint !== undefined], text).toEqual([false, canHelp]);
  const error = await cluster.wait("deploy/shop", "ready", { timeoutMs: 1 }).catch(String);
  if (!canHelp) expect(error).toMatch(/^(?!.*to raise the timeout).*is not ready/s);
});
