import { describe, expect, it, vi } from "vitest";
import type { Cluster } from "../../../cluster/index.js";
import { projectFiles, read } from "../../repository/files.js";
import type { Json } from "../../support/http.js";
import { canFollowAdvice, commandsOf, shell } from "../advice/follow.js";
import { apply, edited, remove, startWith, withMetadata } from "../data/support.js";
import { claim, deployment, job, manifest, pod, statefulSet } from "../support.js";

const MOUNT = { image: "nginx", volumeMounts: [{ name: "data", mountPath: "/data" }] };
const BROKEN = { ...MOUNT, image: "nginx:9.99" };
const using = (claimName: string) => ({ volumes: [{ name: "data", persistentVolumeClaim: { claimName } }] });
const SET = statefulSet(MOUNT);
const PARALLEL = edited(SET, ({ spec }) => Object.assign(spec, { podManagementPolicy: "Parallel" }));
const NEIGHBOUR = [withMetadata(claim(), { name: "photos" }), pod("album", MOUNT, using("photos"))];

const fixOf = async (cluster: Cluster, object: string): Promise<string> =>
  /fix: (.*)/.exec((await cluster.why(object)).text)?.[1] ?? "";
const protectedBy = (fix: string) =>
  /^first set the reclaim policy Retain for claims? ([^:]*?)(, which .*?)?:/.exec(fix)?.[1];
const policiesOf = async (cluster: Cluster) =>
  (await cluster.list("pv")).map(({ spec }: Json) => spec.persistentVolumeReclaimPolicy);

async function refuse(...others: ReturnType<typeof manifest>[]): Promise<{ cluster: Cluster; fix: string }> {
  const cluster = await startWith([SET, ...others]);
  await expect(cluster.apply(PARALLEL)).rejects.toThrow("is invalid");
  return { cluster, fix: await fixOf(cluster, "statefulset/shop") };
}

describe("the gate", () => {
  it("protects all volumes of the namespace before a refused update is repeated, and ends with a check", async () => {
    const { fix } = await refuse(...NEIGHBOUR);
    expect(fix).toMatch(/^first set the reclaim policy Retain for all claims in namespace default: /);
    expect(fix).toContain("to undo this, set it back to Delete");
    expect(commandsOf(fix).at(-1)).toBe("mockube check -n default");
  });

  it("leaves out the protection if the volumes have it already", async () => {
    const { cluster } = await refuse();
    const [{ metadata }] = await cluster.list("pv");
    await cluster.patch(`pv/${metadata.name}`, { spec: { persistentVolumeReclaimPolicy: "Retain" } });
    expect(commandsOf(await fixOf(cluster, "statefulset/shop"))).toEqual([
      "kubectl delete statefulset/shop -n default --cascade=orphan",
      "mockube check -n default",
    ]);
  });

  it("protects nothing for the deletion of a pod whose claims outlive it", async () => {
    const cluster = await startWith([statefulSet(BROKEN), ...NEIGHBOUR]);
    const fix = await fixOf(cluster, "statefulset/shop");
    expect(fix).toContain("`kubectl delete pod/shop-0 -n default`");
    expect(protectedBy(fix)).toBeUndefined();
  });

  it("protects the claim that ends with a pod", async () => {
    const ephemeral = { volumeClaimTemplate: { spec: Reflect.get(claim(), "spec") } };
    const volumeMounts = [...MOUNT.volumeMounts, { name: "cache", mountPath: "/cache" }];
    const cluster = await startWith([
      statefulSet({ ...BROKEN, volumeMounts }, { volumes: [{ name: "cache", ephemeral }] }),
    ]);
    expect(protectedBy(await fixOf(cluster, "statefulset/shop"))).toBe("shop-0-cache");
  });

  it("protects what a Job mounts or owns through another object, before advice in words", async () => {
    const cluster = await startWith([claim(), job("work", BROKEN, using("data")), ...NEIGHBOUR]);
    const ownedBy = async (object: string) => {
      const { apiVersion, kind, metadata }: Json = await cluster.get(object);
      return { metadata: { ownerReferences: [{ apiVersion, kind, name: metadata.name, uid: metadata.uid }] } };
    };
    await cluster.apply(withMetadata(manifest("v1", "ConfigMap", "run"), (await ownedBy("job/work")).metadata));
    expect(protectedBy(await fixOf(cluster, "job/work"))).toBe("data");
    await cluster.patch("pvc/photos", await ownedBy("configmap/run"));
    expect(protectedBy(await fixOf(cluster, "job/work"))).toBe("data, photos");
  });

  it("protects a deleted claim before a fix that only lets a rollout go on", async () => {
    const cluster = await startWith([claim(), deployment(MOUNT, using("data"))]);
    await apply(cluster, deployment(BROKEN, using("data")));
    await remove(cluster, "pvc/data");
    const fix = (await cluster.why("deployment/shop")).causes?.[0].fix ?? "";
    expect(fix).toContain("kubectl set image");
    expect(protectedBy(fix)).toBe("data");
    expect(fix).toContain("a new pod gets none of the files of claim data");
  });

  it("protects the claims of a scale-down that a broken pod holds up", async () => {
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
    expect(protectedBy(await fixOf(cluster, "statefulset/shop"))).toBe("data-shop-1");
  });

  it("names the volumes on Windows, where no shell-independent way nests a command", async () => {
    const { cluster } = await refuse();
    const [{ metadata }] = await cluster.list("pv");
    const platform = vi.spyOn(process, "platform", "get").mockReturnValue("win32");
    const fix = await fixOf(cluster, "statefulset/shop").finally(() => platform.mockRestore());
    expect(commandsOf(fix)[0]).toBe(
      `kubectl patch pv ${metadata.name} -p "--- {'spec': {'persistentVolumeReclaimPolicy': 'Retain'}}"`,
    );
  });
});

describe.skipIf(!canFollowAdvice)("the protection", () => {
  it("works in another cluster, also beside a claim that has lost its volume", async () => {
    const { fix } = await refuse();
    const lost = withMetadata(claim({ volumeName: "gone" }), { name: "lost" });
    const other = await startWith([SET, ...NEIGHBOUR, lost]);
    await shell(commandsOf(fix)[0])(other, fix);
    expect(await policiesOf(other)).toEqual(["Retain", "Retain"]);
  });

  it("keeps a deletion from running if it fails", async () => {
    const { cluster, fix } = await refuse();
    await cluster.fault({ error: 403, resource: "persistentvolumes", verb: "patch" });
    const deletion = commandsOf(fix).find((command) => command.includes("kubectl delete")) ?? "";
    await expect(shell(deletion)(cluster, fix)).rejects.toThrow();
    expect(await cluster.list("statefulsets")).toHaveLength(1);
  });
});

describe("the source", () => {
  const files = ["client", "controllers", "kubelet", "cluster", "diagnosis"]
    .flatMap((folder) => projectFiles(folder))
    .filter((file) => file.endsWith(".ts") && !file.startsWith("diagnosis/korean/"));

  it("builds a command that deletes only with kubectlDelete", () => {
    const pattern = /(kubectl\(|"kubectl",)\s*"(delete|replace|drain)|advise`[^`]*kubectl delete/;
    const offenders = files.filter((file) => pattern.test(read(file)) && !read(file).includes("deletingCommand("));
    expect(offenders).toEqual([]);
  });

  it("marks each piece of advice that deletes, recreates or repeats something", () => {
    const destructive =
      /advise`[^`]*(?<!\$\{)\b(delete|recreate|replace the|repeat the|upgrade again|roll the release back)\b/g;
    const marker = /\b(deleting|deletingCommand|kubectlDelete|replacingPods|repeatingUpdate)\(/;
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
    expect(readers).toEqual(["diagnosis/storage/lookup.ts"]);
  });
});
