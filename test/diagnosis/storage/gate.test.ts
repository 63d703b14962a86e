import { describe, expect, it } from "vitest";
import type { Cluster } from "../../../cluster/index.js";
import { projectFiles, read } from "../../repository/files.js";
import type { Json } from "../../support/http.js";
import { commandsOf } from "../advice/follow.js";
import { apply, edited, remove, startWith, withMetadata } from "../data/support.js";
import { claim, deployment, job, manifest, pod, statefulSet } from "../support.js";

const MOUNT = { image: "nginx", volumeMounts: [{ name: "data", mountPath: "/data" }] };
const BROKEN = { ...MOUNT, image: "nginx:9.99" };
const using = (claimName: string) => ({ volumes: [{ name: "data", persistentVolumeClaim: { claimName } }] });
const SET = statefulSet(MOUNT);
const PARALLEL = edited(SET, ({ spec }) => Object.assign(spec, { podManagementPolicy: "Parallel" }));
const NEIGHBOUR = [withMetadata(claim(), { name: "photos" }), pod("album", MOUNT, using("photos"))];

const fixOf = async (cluster: Cluster, object: string): Promise<string> =>
  (await cluster.why(object)).causes?.[0].fix ?? "";
const PROTECTION = /^[^;]*, follow the recipe: `mockube help protect-volumes`; then /;

async function retainAll(cluster: Cluster): Promise<void> {
  for (const { metadata } of await cluster.list("pv"))
    await cluster.patch(`pv/${metadata.name}`, { spec: { persistentVolumeReclaimPolicy: "Retain" } });
}

describe("the gate", () => {
  it("answers a refused update with the claim, its volume and its pod, and a recipe, whatever the reclaim policy", async () => {
    const cluster = await startWith([SET]);
    await expect(cluster.apply(PARALLEL)).rejects.toThrow("is invalid");
    const { text } = await cluster.why("statefulset/shop");
    expect(text).toMatch(/claim data-shop-0 has volume pvc-\S+, and is used by pod shop-0\n/);
    expect(text).toMatch(/fix: to make this change, follow the recipe: `mockube help immutable-field`$/m);
    await retainAll(cluster);
    expect((await cluster.why("statefulset/shop")).text).toBe(text);
  });

  it("lets the deletion of a pod through if its claims outlive it", async () => {
    const fix = await fixOf(await startWith([statefulSet(BROKEN), ...NEIGHBOUR]), "statefulset/shop");
    expect(commandsOf(fix)).toEqual([expect.stringContaining("set image"), "kubectl delete pod/shop-0 -n default"]);
  });

  it("replaces the deletion of a pod whose claim ends with it, but not the edit before it", async () => {
    const ephemeral = { volumeClaimTemplate: { spec: Reflect.get(claim(), "spec") } };
    const volumeMounts = [...MOUNT.volumeMounts, { name: "cache", mountPath: "/cache" }];
    const cluster = await startWith([
      statefulSet({ ...BROKEN, volumeMounts }, { volumes: [{ name: "cache", ephemeral }] }),
    ]);
    await retainAll(cluster);
    const [{ message, fix = "" }] = (await cluster.why("statefulset/shop")).causes ?? [];
    expect(commandsOf(fix)).toEqual([expect.stringContaining("set image"), "mockube help immutable-field"]);
    expect(message).toMatch(/claim shop-0-cache has volume pvc-/);
  });

  it("replaces the deletion of a Job that mounts a claim, or owns a claim through another object", async () => {
    const cluster = await startWith([
      claim(),
      job("work", BROKEN, using("data")),
      job("other", { image: BROKEN.image }),
      ...NEIGHBOUR,
    ]);
    const ownedBy = async (object: string) => {
      const { apiVersion, kind, metadata }: Json = await cluster.get(object);
      return { metadata: { ownerReferences: [{ apiVersion, kind, name: metadata.name, uid: metadata.uid }] } };
    };
    const replaced =
      /^correct the image's name or tag; then to replace the workload, .*`mockube help immutable-field`$/;
    expect(await fixOf(cluster, "job/work")).toMatch(replaced);
    expect(await fixOf(cluster, "job/other")).toContain("delete job other");
    await cluster.apply(withMetadata(manifest("v1", "ConfigMap", "run"), (await ownedBy("job/other")).metadata));
    await cluster.patch("pvc/photos", await ownedBy("configmap/run"));
    expect(await fixOf(cluster, "job/other")).toMatch(replaced);
  });

  it("puts the protection before a fix that only lets a rollout go on, while a claim is being deleted", async () => {
    const cluster = await startWith([claim(), deployment(MOUNT, using("data"))]);
    await apply(cluster, deployment(BROKEN, using("data")));
    await remove(cluster, "pvc/data");
    const fix = (await cluster.why("deployment/shop")).causes?.[0].fix ?? "";
    expect(fix).toMatch(PROTECTION);
    expect(fix).toContain("kubectl set image");
  });

  it("puts the protection before the repair of a pod that holds up a scale-down", async () => {
    const scaled = (replicas: number) =>
      edited(SET, ({ spec }) =>
        Object.assign(spec, { replicas, persistentVolumeClaimRetentionPolicy: { whenScaled: "Delete" } }),
      );
    const cluster = await startWith([scaled(2)]);
    await cluster.patch(
      "pod/shop-0",
      { spec: { containers: [{ name: "main", image: BROKEN.image }] } },
      { type: "strategic" },
    );
    await cluster.time.advance(60_000);
    await apply(cluster, scaled(1));
    expect((await cluster.why("statefulset/shop")).causes?.[0].fix).toMatch(PROTECTION);
  });

  it("puts the protection before the edit of a Helm hook if any namespace has a claim", async () => {
    const hook = withMetadata(job("migrate", { image: BROKEN.image }), {
      annotations: { "helm.sh/hook": "pre-upgrade" },
    });
    const cluster = await startWith([hook, manifest("v1", "Namespace", "reports")]);
    expect(await fixOf(cluster, "job/migrate")).toBe("correct the image's name or tag");
    await apply(cluster, withMetadata(claim(), { namespace: "reports" }));
    expect(await fixOf(cluster, "job/migrate")).toMatch(PROTECTION);
  });

  it("prints no deletion of a pod that is all that keeps a Released volume attached", async () => {
    const onDelete = (container: object) =>
      edited(statefulSet(container), ({ spec }) => Object.assign(spec, { updateStrategy: { type: "OnDelete" } }));
    const cluster = await apply(
      await startWith([onDelete(MOUNT)], { environment: "gke" }),
      onDelete({ ...MOUNT, image: "nginx:1.27" }),
    );
    await remove(cluster, "pvc/data-shop-0");
    await cluster.patch("pvc/data-shop-0", { metadata: { finalizers: null } });
    await cluster.time.advance(5000);
    const { causes } = await cluster.why("statefulset/shop");
    expect(commandsOf(causes?.[0].fix ?? "")).toEqual(["mockube help rebind-volume"]);
  });
});

describe("the source", () => {
  const files = ["client", "controllers", "kubelet", "cluster", "diagnosis"]
    .flatMap((folder) => projectFiles(folder))
    .filter((file) => file.endsWith(".ts") && !file.startsWith("diagnosis/korean/"));

  it("builds a command that deletes only with kubectlDelete", () => {
    const pattern = /(kubectl\(|kubectlWithManifest\(|"kubectl",)\s*"(delete|replace|drain)|advise`[^`]*kubectl delete/;
    expect(files.filter((file) => pattern.test(read(file)))).toEqual(["client/explanations/commands.ts"]);
  });

  it("builds no command that changes a binding or a finalizer, or chooses a cascade", () => {
    const pattern =
      /(kubectlPatch|formatPatch)\([^;]*\b(claimRef|finalizers)\b|["`]--cascade|advise`[^`]*(--cascade|finalizer|claimRef)/;
    const advisers = files.filter((file) => read(file).includes("advise`"));
    expect(advisers.filter((file) => pattern.test(read(file)))).toEqual([]);
  });

  it("never advises repeating an upgrade", () => {
    const pattern = /advise`[^`]*(repeat the|upgrade again|roll the release back)/;
    expect(files.filter((file) => pattern.test(read(file)))).toEqual([]);
  });

  it("marks each piece of advice that deletes or recreates something", () => {
    const destructive = /advise`[^`]*(?<!\$\{)\b(delete|recreate|replace the)\b/g;
    const marker = /\b(deleting|deletingPods|recreating|kubectlDelete|deleteUnready)\(/;
    const unmarked = files.flatMap((file) =>
      // A function ends at the left margin.
      read(file)
        .split(/\n\n(?=\S)/)
        .filter((declaration) => !marker.test(declaration))
        .flatMap((declaration) => [...declaration.matchAll(destructive)].map(([words]) => `${file}: ${words}`)),
    );
    expect(unmarked).toEqual([]);
  });

  it("reads claims and volumes in one place of the diagnosis", () => {
    const readers = files.filter(
      (file) => file.startsWith("diagnosis/") && /informer\(PERSISTENT_VOLUME\w*\)(?!\s*\.handle\()/.test(read(file)),
    );
    expect(readers).toEqual(["diagnosis/objects/volumes.ts"]);
  });
});
