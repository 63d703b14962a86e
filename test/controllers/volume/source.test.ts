import { chmod, readFile, readlink, symlink, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { schedulerController } from "../../../controllers/scheduler/index.js";
import { createVolumeController } from "../../../controllers/volume/index.js";
import { claim, FakeVolumeCluster, node, pod, storageClass, withClaim } from "./support.js";

const CLASSES = {
  disk: "pd.csi.storage.gke.io",
  ebs: "ebs.csi.aws.com",
  gp2: "kubernetes.io/aws-ebs",
  local: "rancher.io/local-path",
  efs: "efs.csi.aws.com",
};
const SNAPSHOT = { apiGroup: "snapshot.storage.k8s.io", kind: "VolumeSnapshot", name: "snap" };
const copyOf = (name: string): object => ({ dataSource: { kind: "PersistentVolumeClaim", name } });

describe("a PVC with a data source", () => {
  let cluster: FakeVolumeCluster;
  let dir: string;
  beforeEach(async () => {
    cluster = new FakeVolumeCluster();
    dir = await cluster.volumesDir();
    cluster.start(createVolumeController({ volumesDir: dir }));
    for (const [name, provisioner] of Object.entries(CLASSES))
      cluster.create("storageclasses", storageClass(name, provisioner));
  });
  afterEach(() => cluster.close());

  const createClaim = async (
    name: string,
    storageClassName: string,
    spec: object = {},
    size?: string,
  ): Promise<void> => {
    cluster.create("persistentvolumeclaims", claim(name, size, { storageClassName, ...spec }));
    await cluster.settle();
  };
  const folderOf = (name: string): string => join(dir, cluster.get("persistentvolumeclaims", name).spec.volumeName);
  const phase = (name: string): string => cluster.get("persistentvolumeclaims", name).status.phase;
  const refusal = (name: string): string | undefined =>
    cluster
      .events(name)
      .find((event) => event.startsWith("ProvisioningFailed: "))
      ?.replace(/^ProvisioningFailed: failed to provision volume with StorageClass "\w+": /, "");

  it("gets an independent copy of the source PVC's files and their ownership", async () => {
    await createClaim("src", "disk");
    await writeFile(join(folderOf("src"), "file"), "precious");
    await chmod(join(folderOf("src"), "file"), 0o640);
    await symlink("/etc/passwd", join(folderOf("src"), "link"));
    await writeFile(
      join(dir, `.${cluster.get("persistentvolumeclaims", "src").spec.volumeName}.owners`),
      '["file",999,999,416]\n',
    );
    await createClaim("copy", "disk", copyOf("src"), "2Gi");
    expect(phase("copy")).toBe("Bound");
    await writeFile(join(folderOf("src"), "file"), "spoilt");
    expect(await readFile(join(folderOf("copy"), "file"), "utf8")).toBe("precious");
    expect(await readlink(join(folderOf("copy"), "link"))).toBe("/etc/passwd");
    expect(
      await readFile(join(dir, `.${cluster.get("persistentvolumeclaims", "copy").spec.volumeName}.owners`), "utf8"),
    ).toBe('["file",999,999,416]\n');
    expect(cluster.get("persistentvolumeclaims", "src").metadata.finalizers).toContain(
      "provisioner.storage.kubernetes.io/cloning-protection",
    );
    cluster.delete("persistentvolumeclaims", "src");
    await cluster.settle();
    expect(cluster.find("persistentvolumeclaims", "src")).toBeUndefined();
    expect(phase("copy")).toBe("Bound");
  });

  const getting = (name: string): string =>
    `error getting handle for DataSource Type PersistentVolumeClaim by Name ${name}: `;
  it.each([
    [
      "a claim that does not exist",
      "disk",
      copyOf("none"),
      `${getting("none")}error getting PVC none (namespace "default") from api server: persistentvolumeclaim "none" not found`,
    ],
    ["a claim of another driver", "ebs", copyOf("src"), `${getting("src")}claim in dataSource not bound or invalid`],
    [
      "a driver without cloning",
      "efs",
      copyOf("src"),
      "CSI driver does not support clone operations: controller CLONE_VOLUME capability is not reported",
    ],
    [
      "a provisioner without CSI",
      "local",
      copyOf("src"),
      'plugin "rancher.io/local-path" is not a CSI plugin. Only CSI plugin can provision a claim with a datasource',
    ],
    [
      "a block clone of a filesystem",
      "disk",
      { ...copyOf("src"), volumeMode: "Block" },
      `${getting("src")}the source PVC and destination PVCs must have the same volume mode for cloning.  Source is Filesystem, but new PVC requested Block`,
    ],
    [
      "a driver without snapshots",
      "efs",
      { dataSource: SNAPSHOT },
      "CSI driver does not support snapshot restore: controller CREATE_DELETE_SNAPSHOT capability is not reported",
    ],
    ["a selector", "disk", { selector: { matchLabels: { a: "b" } } }, "claim Selector is not supported"],
    [
      "a selector, for local-path",
      "local",
      { selector: { matchLabels: { a: "b" } } },
      "claim.Spec.Selector is not supported",
    ],
    [
      "ReadWriteMany on EBS",
      "ebs",
      { accessModes: ["ReadWriteMany"] },
      "rpc error: code = InvalidArgument desc = Volume capabilities not supported",
    ],
  ])("stays Pending with an Event for %s", async (_, storageClassName, spec, message) => {
    await createClaim("src", "disk");
    await createClaim("c", storageClassName, spec);
    expect(phase("c")).toBe("Pending");
    expect(refusal("c")).toBe(message);
  });

  it("waits for its source to exist, and must be at least as large", async () => {
    await createClaim("copy", "disk", copyOf("src"), "1Gi");
    expect(phase("copy")).toBe("Pending");
    await createClaim("src", "disk", {}, "1Gi");
    expect(phase("copy")).toBe("Bound");
    await createClaim("large", "disk", {}, "3Gi");
    await createClaim("small", "disk", copyOf("large"), "2Gi");
    expect(refusal("small")).toContain(
      "new PVC request must be greater than or equal in size to the specified PVC data source, requested 2147483648 but source is 3221225472",
    );
  });

  it("cannot copy a volume with an in-tree source, such as those of EKS's gp2", async () => {
    await createClaim("src", "gp2");
    await createClaim("copy", "gp2", copyOf("src"));
    expect(refusal("copy")).toBe(`${getting("src")}claim in dataSource not bound or invalid`);
  });

  it("is provisioned in its source's zone, where its pod is then scheduled", async () => {
    cluster.start(schedulerController);
    const zone = (name: string): object => ({ "topology.gke.io/zone": name });
    cluster.create("nodes", node("near", { labels: { ...zone("a"), at: "near" } }));
    cluster.create("nodes", node("far", { labels: { ...zone("b"), at: "far" } }));
    cluster.create("storageclasses", storageClass("late", CLASSES.disk, { volumeBindingMode: "WaitForFirstConsumer" }));
    await createClaim("src", "late");
    cluster.create("pods", pod("writer", withClaim("src", { nodeSelector: { at: "near" } })));
    await cluster.settle();
    await createClaim("copy", "late", copyOf("src"));
    // the writer pod makes the scheduler try the far node first
    cluster.create("pods", pod("reader", withClaim("copy")));
    await cluster.settle();
    await cluster.clock.advance(60_000);
    await cluster.settle();
    const { spec } = cluster.get("persistentvolumes", cluster.get("persistentvolumeclaims", "copy").spec.volumeName);
    expect(spec.nodeAffinity.required.nodeSelectorTerms[0].matchExpressions).toMatchObject([
      { key: "topology.gke.io/zone", values: ["a"] },
    ]);
    expect(cluster.get("pods", "reader").spec.nodeName).toBe("near");
    expect(cluster.events("reader").join("\n")).toContain(`node affinity doesn't match node "far"`);
  });

  it("waits for an external populator if the source kind is unknown", async () => {
    await createClaim("c", "disk", { dataSourceRef: { apiGroup: "example.com", kind: "Backup", name: "b" } });
    expect(phase("c")).toBe("Pending");
    expect(cluster.events("c")).toContain("Provisioning: Assuming an external populator will provision the volume");
    expect(refusal("c")).toBeUndefined();
  });
});
