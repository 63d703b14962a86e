import { mkdtemp, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { EVENTS, PERSISTENT_VOLUME_CLAIMS, PERSISTENT_VOLUMES } from "../../../../client/api.js";
import type { Cluster, ClusterOptions, KubeObject } from "../../../../cluster/index.js";
import { SNAPSHOT_CLASSES, SNAPSHOT_CONTENTS, SNAPSHOTS } from "../../../../controllers/volume/snapshots/api.js";
import { snapshotDefinitions } from "../../../../controllers/volume/snapshots/definitions.js";
import type { Fixture } from "../../../support/fixture.js";
import { freshCluster } from "../../../support/fresh-cluster.js";

const DRIVER = "pd.csi.storage.gke.io";
const GROUP = { apiVersion: "snapshot.storage.k8s.io/v1" };
const start = (options: ClusterOptions = {}): Promise<Cluster> =>
  freshCluster({ environment: "gke", pace: "instant", nodes: 1, dnsPort: false, clock: "manual", ...options });
const storage = (name: string, provisioner = DRIVER): object => ({
  apiVersion: "storage.k8s.io/v1",
  kind: "StorageClass",
  metadata: { name },
  provisioner,
});
const snapshotClass = (name: string, more: object = {}): object => ({
  ...GROUP,
  kind: "VolumeSnapshotClass",
  metadata: { name },
  driver: DRIVER,
  deletionPolicy: "Delete",
  ...more,
});
const claim = (name: string, size: string, more: object = {}): object => ({
  apiVersion: "v1",
  kind: "PersistentVolumeClaim",
  metadata: { name },
  spec: {
    accessModes: ["ReadWriteOnce"],
    storageClassName: "disk",
    resources: { requests: { storage: size } },
    ...more,
  },
});
const snapshot = (name: string, persistentVolumeClaimName: string, volumeSnapshotClassName?: string): object => ({
  ...GROUP,
  kind: "VolumeSnapshot",
  metadata: { name },
  spec: { source: { persistentVolumeClaimName }, volumeSnapshotClassName },
});
const from = (name: string): object => ({
  dataSource: { apiGroup: "snapshot.storage.k8s.io", kind: "VolumeSnapshot", name },
});

class SnapshotScenario {
  constructor(readonly cluster: Cluster) {}
  async apply(...objects: object[]): Promise<void> {
    await this.cluster.apply(objects as KubeObject[]);
    await this.cluster.settle();
  }
  get(kind: typeof PERSISTENT_VOLUME_CLAIMS, name: string): Promise<KubeObject> {
    return this.cluster.client
      .resource(kind)
      .get(kind === PERSISTENT_VOLUME_CLAIMS || kind === SNAPSHOTS ? "default" : "", name);
  }
  async remove(kind: typeof PERSISTENT_VOLUME_CLAIMS, name: string): Promise<void> {
    await this.cluster.client
      .resource(kind)
      .delete(kind === PERSISTENT_VOLUME_CLAIMS || kind === SNAPSHOTS ? "default" : "", name);
    await this.cluster.settle();
  }
  async names(kind: typeof PERSISTENT_VOLUME_CLAIMS): Promise<(string | undefined)[]> {
    return (await this.cluster.client.resource(kind).list("")).items.map(({ metadata }) => metadata.name);
  }
  async events(name: string): Promise<string[]> {
    const { items } = await this.cluster.client.resource(EVENTS).list("");
    return items
      .filter((event) => event.involvedObject.name === name)
      .map(({ source, reason, message }) => `${source.component} ${reason}: ${message}`);
  }
  /** The file `data` in the volume of a claim. */
  async file(name: string): Promise<string> {
    const { spec } = await this.get(PERSISTENT_VOLUME_CLAIMS, name);
    return join(this.cluster.volumesDir, spec.volumeName, "data");
  }
  stored = async (): Promise<string[]> =>
    (await readdir(this.cluster.volumesDir)).filter((name) => name.startsWith("snapshot"));
}

describe("volume snapshots", () => {
  let at: SnapshotScenario;
  beforeEach(async () => {
    at = new SnapshotScenario(await start());
    await at.apply(
      storage("disk"),
      snapshotClass("pd"),
      snapshotClass("kept", { deletionPolicy: "Retain" }),
      claim("src", "2Gi"),
    );
    await writeFile(await at.file("src"), "monday");
  });
  afterEach(() => at.cluster.stop());

  it("creates a VolumeSnapshotContent, and reports restoreSize and readyToUse", async () => {
    await at.apply(snapshot("told", "src", "pd"));
    const { metadata, status } = await at.get(SNAPSHOTS, "told");
    const name = `snapcontent-${metadata.uid}`;
    expect(status).toEqual({
      boundVolumeSnapshotContentName: name,
      readyToUse: true,
      restoreSize: "2Gi",
      creationTime: expect.stringMatching(/^\d{4}-.*Z$/),
    });
    expect(metadata.finalizers).toEqual([
      "snapshot.storage.kubernetes.io/volumesnapshot-as-source-protection",
      "snapshot.storage.kubernetes.io/volumesnapshot-bound-protection",
    ]);
    const volume = await at.get(PERSISTENT_VOLUMES, (await at.get(PERSISTENT_VOLUME_CLAIMS, "src")).spec.volumeName);
    const content = await at.get(SNAPSHOT_CONTENTS, name);
    expect(content.spec).toMatchObject({
      deletionPolicy: "Delete",
      driver: DRIVER,
      source: { volumeHandle: volume.spec.csi.volumeHandle },
      sourceVolumeMode: "Filesystem",
      volumeSnapshotClassName: "pd",
      volumeSnapshotRef: { kind: "VolumeSnapshot", namespace: "default", name: "told", uid: metadata.uid },
    });
    expect(content.status).toEqual({
      readyToUse: true,
      restoreSize: 2 * 2 ** 30,
      snapshotHandle: `projects/mockube/global/snapshots/snapshot-${metadata.uid}`,
      creationTime:
        BigInt(Date.parse(status.creationTime)) * 1_000_000n + BigInt(at.cluster.clock.now() % 1000) * 1_000_000n,
    });
    expect(await at.events("told")).toEqual([
      "snapshot-controller CreatingSnapshot: Waiting for a snapshot default/told to be created by the CSI driver.",
      "snapshot-controller SnapshotCreated: Snapshot default/told was successfully created by the CSI driver.",
      "snapshot-controller SnapshotReady: Snapshot default/told is ready to use.",
    ]);
    expect((await at.get(PERSISTENT_VOLUME_CLAIMS, "src")).metadata.finalizers).not.toContain(
      "snapshot.storage.kubernetes.io/pvc-as-source-protection",
    );
  });

  it("restores the snapshot's files, but not into a smaller claim", async () => {
    await at.apply(snapshot("then", "src", "pd"));
    await writeFile(await at.file("src"), "tuesday");
    await at.apply(claim("restored", "3Gi", from("then")), claim("small", "1Gi", from("then")));
    expect(await readFile(await at.file("restored"), "utf8")).toBe("monday");
    expect((await at.get(PERSISTENT_VOLUME_CLAIMS, "small")).status.phase).toBe("Pending");
    expect((await at.events("small")).at(-1)).toContain(
      'failed to provision volume with StorageClass "disk": error getting handle for DataSource Type VolumeSnapshot by Name then: requested volume size 1073741824 is less than the size 2147483648 for the source snapshot then',
    );
    // the Pending claim blocks the snapshot's deletion
    await at.remove(SNAPSHOTS, "then");
    expect(await at.events("then")).toContain(
      "snapshot-controller SnapshotDeletePending: Snapshot is being used to restore a PVC",
    );
    await at.remove(PERSISTENT_VOLUME_CLAIMS, "small");
    expect(await at.names(SNAPSHOTS)).not.toContain("then");
  });

  it("deletes content and files with Delete, and keeps them importable with Retain", async () => {
    await at.apply(snapshot("untouched", "src", "pd"));
    await writeFile(await at.file("src"), "tuesday");
    const before = await at.stored();
    await at.apply(snapshot("gone", "src", "pd"), snapshot("stays", "src", "kept"));
    expect(await at.stored()).toHaveLength(before.length + 2);
    const contents = await at.names(SNAPSHOT_CONTENTS);
    const kept = await at.get(
      SNAPSHOT_CONTENTS,
      (await at.get(SNAPSHOTS, "stays")).status.boundVolumeSnapshotContentName,
    );
    await at.remove(SNAPSHOTS, "gone");
    await at.remove(SNAPSHOTS, "stays");
    expect(await at.names(SNAPSHOTS)).toEqual(["untouched"]);
    expect(await at.stored()).toHaveLength(before.length + 1);
    expect(await at.names(SNAPSHOT_CONTENTS)).toHaveLength(contents.length - 1);
    await at.remove(SNAPSHOT_CONTENTS, kept.metadata.name ?? "");
    expect(await at.names(SNAPSHOT_CONTENTS)).toHaveLength(contents.length - 2);

    const { snapshotHandle } = kept.status;
    const spec = {
      deletionPolicy: "Delete",
      driver: DRIVER,
      source: { snapshotHandle },
      volumeSnapshotRef: { namespace: "default", name: "again" },
    };
    await at.apply(
      { ...GROUP, kind: "VolumeSnapshotContent", metadata: { name: "by-hand" }, spec },
      {
        ...GROUP,
        kind: "VolumeSnapshot",
        metadata: { name: "again" },
        spec: { source: { volumeSnapshotContentName: "by-hand" } },
      },
      claim("from-hand", "2Gi", from("again")),
    );
    expect((await at.get(SNAPSHOTS, "again")).status).toMatchObject({
      boundVolumeSnapshotContentName: "by-hand",
      readyToUse: true,
      restoreSize: "2Gi",
    });
    expect(await readFile(await at.file("from-hand"), "utf8")).toBe("tuesday");
    await at.remove(SNAPSHOTS, "again");
    expect(await at.stored()).toHaveLength(before.length);
  });

  it.each([
    [
      "a class that does not exist",
      snapshot("s", "src", "none"),
      'Failed to get snapshot class with error volumesnapshotclass.snapshot.storage.k8s.io "none" not found',
    ],
    [
      "no default class",
      snapshot("s", "src"),
      "Failed to set default snapshot class with error cannot find default snapshot class",
    ],
    [
      "a claim that does not exist",
      snapshot("s", "none", "pd"),
      "Failed to create snapshot content with error snapshot controller failed to update s on API server: cannot get claim from snapshot",
    ],
    [
      "a content that does not exist",
      {
        ...GROUP,
        kind: "VolumeSnapshot",
        metadata: { name: "s" },
        spec: { source: { volumeSnapshotContentName: "none" } },
      },
      "VolumeSnapshotContent is missing",
    ],
  ])("sets status.error for a snapshot with %s", async (_, object, message) => {
    await at.apply(object);
    const { status } = await at.get(SNAPSHOTS, "s");
    expect(status.error).toEqual({ message, time: expect.any(String) });
    expect(status.readyToUse ?? false).toBe(false);
    expect((await at.events("s")).at(-1)).toContain(message);
    await at.remove(SNAPSHOTS, "s");
    expect(await at.names(SNAPSHOTS)).not.toContain("s");
  });

  it("reports an unknown snapshotHandle on the content", async () => {
    const spec = {
      deletionPolicy: "Retain",
      driver: DRIVER,
      source: { snapshotHandle: "lost" },
      volumeSnapshotRef: { namespace: "default", name: "x" },
    };
    await at.apply({ ...GROUP, kind: "VolumeSnapshotContent", metadata: { name: "unknown" }, spec });
    const message =
      'Failed to check and update snapshot content: failed to list snapshot for content unknown: "can not find snapshot for snapshotID lost"';
    expect((await at.get(SNAPSHOT_CONTENTS, "unknown")).status).toMatchObject({
      readyToUse: false,
      error: { message },
    });
    expect(await at.events("unknown")).toEqual([
      `csi-snapshotter ${DRIVER} SnapshotContentCheckandUpdateFailed: ${message}`,
    ]);
    await at.remove(SNAPSHOT_CONTENTS, "unknown");
    expect(await at.names(SNAPSHOT_CONTENTS)).not.toContain("unknown");
  });

  it("assigns the default VolumeSnapshotClass of the volume's driver", async () => {
    const annotations = { "snapshot.storage.kubernetes.io/is-default-class": "true" };
    await at.apply(
      snapshotClass("default", { metadata: { name: "default", annotations } }),
      snapshotClass("other", { driver: "x.example.com", metadata: { name: "other", annotations } }),
    );
    await at.apply(snapshot("classless", "src"));
    expect(await at.get(SNAPSHOTS, "classless")).toMatchObject({
      spec: { volumeSnapshotClassName: "default" },
      status: { readyToUse: true },
    });
  });
});

describe("volume snapshots in other cluster setups", () => {
  it("snapshots work once a user installs their CRDs, and are deleted when the CRDs are deleted", async () => {
    const at = new SnapshotScenario(await start({ environment: "eks" }));
    await at.apply(storage("disk", "ebs.csi.aws.com"), claim("src", "1Gi"), claim("early", "1Gi", from("s")));
    expect((await at.events("early")).at(-1)).toContain(
      "error getting snapshot s from api server: the server could not find the requested resource (get volumesnapshots.snapshot.storage.k8s.io s)",
    );
    await at.apply(...snapshotDefinitions());
    await at.apply(snapshotClass("ebs", { driver: "ebs.csi.aws.com" }), snapshot("s", "src", "ebs"));
    expect((await at.get(SNAPSHOTS, "s")).status).toMatchObject({ readyToUse: true });
    expect((await at.get(PERSISTENT_VOLUME_CLAIMS, "early")).status.phase).toBe("Bound");
    const definitions = at.cluster.client.resource({
      group: "apiextensions.k8s.io",
      version: "v1",
      resource: "customresourcedefinitions",
    });
    for (const { metadata } of snapshotDefinitions()) await definitions.delete("", metadata.name ?? "");
    await at.cluster.time?.advance(60_000);
    await at.cluster.settle();
    expect((await definitions.list("")).items).toEqual([]);
    expect(await at.stored()).toEqual([]);
    await at.cluster.stop();
  });

  it("tolerates empty objects from CRDs without validation", async () => {
    const at = new SnapshotScenario(await start({ environment: "none" }));
    const loose = { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } };
    await at.apply(
      ...snapshotDefinitions().map(({ spec, ...definition }: Fixture) => ({
        ...definition,
        spec: { ...spec, versions: [{ name: "v1", served: true, storage: true, schema: loose }] },
      })),
    );
    await at.apply(
      { ...GROUP, kind: "VolumeSnapshot", metadata: { name: "empty" } },
      { ...GROUP, kind: "VolumeSnapshotContent", metadata: { name: "empty" } },
    );
    await at.apply(snapshot("s", "none", "none"));
    expect((await at.get(SNAPSHOTS, "s")).status.error.message).toContain('"none" not found');
    expect(await at.names(SNAPSHOTS)).toEqual(["empty", "s"]);
    await at.cluster.stop();
  });

  it("rejects a snapshot of an in-tree volume, such as EKS's gp2", async () => {
    const at = new SnapshotScenario(await start({ environment: "eks" }));
    await at.apply(...snapshotDefinitions(), storage("disk", "kubernetes.io/aws-ebs"), claim("src", "1Gi"));
    await at.apply(snapshotClass("ebs", { driver: "ebs.csi.aws.com" }), snapshot("s", "src", "ebs"));
    const { volumeName } = (await at.get(PERSISTENT_VOLUME_CLAIMS, "src")).spec;
    expect((await at.get(SNAPSHOTS, "s")).status.error.message).toBe(
      `Failed to create snapshot content with error cannot find CSI PersistentVolumeSource for volume ${volumeName}`,
    );
    await at.cluster.stop();
  });

  it("keeps snapshots across a restart", async () => {
    const state = await mkdtemp(join(tmpdir(), "mockube-snapshots-"));
    let at = new SnapshotScenario(await start({ state }));
    await at.apply(storage("disk"), snapshotClass("pd"), claim("src", "1Gi"));
    await writeFile(await at.file("src"), "kept");
    await at.apply(snapshot("s", "src", "pd"));
    await at.remove(PERSISTENT_VOLUME_CLAIMS, "src");
    await at.cluster.stop();
    at = new SnapshotScenario(await start({ state }));
    await at.apply(claim("back", "1Gi", from("s")));
    expect(await readFile(await at.file("back"), "utf8")).toBe("kept");
    expect(await at.names(SNAPSHOT_CLASSES)).toEqual(["pd"]);
    await at.cluster.stop();
    await rm(state, { recursive: true, force: true });
  });
});
