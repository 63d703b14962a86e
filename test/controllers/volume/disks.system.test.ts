import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { provisionedHandle } from "../../../client/disks/disk-identity.js";
import { claimOf, classOf, EBS, podOf, staticPair, VolumeScenario } from "./scenario.js";

const WAITING = { volumeBindingMode: "WaitForFirstConsumer" };
const DELETE = { persistentVolumeReclaimPolicy: "Delete" };
const ebs = (volumeHandle: string): object => ({ csi: { driver: EBS, volumeHandle } });
const nfs = (path: string, server = "files.example"): object => ({ nfs: { server, path } });

function temporaryState(): string {
  const state = mkdtempSync(join(tmpdir(), "mockube-disks-"));
  onTestFinished(() => rmSync(state, { recursive: true, force: true }));
  return state;
}

/** Leaves a retained disk with one file and no PersistentVolume. Returns the volume's name and spec. */
async function retainDisk(at: VolumeScenario, provisioner: string): Promise<{ name: string; spec: object }> {
  await at.apply(
    classOf("keep", provisioner, { ...WAITING, reclaimPolicy: "Retain" }),
    claimOf("old", "keep"),
    podOf("old"),
  );
  await at.sh("old", "echo orders > /data/file");
  const {
    metadata: { name = "" },
    spec,
  } = await at.volumeOf("old");
  await at.remove("pods/old", "persistentvolumeclaims/old", `persistentvolumes/${name}`);
  return { name, spec: { ...spec, claimRef: undefined } };
}

it("provisions disks with the same volume handles as earlier releases", () => {
  expect(provisionedHandle(EBS, "pvc-67c781a4-76db-4673-bd0f-f12f176b45db")).toBe("vol-070f9514cc415b3ee");
});

it("a new disk with ext4 has lost+found, which only root can read", async () => {
  const at = await VolumeScenario.start();
  const classes = {
    ext4: classOf("ext4", EBS, WAITING),
    xfs: classOf("xfs", EBS, { ...WAITING, parameters: { "csi.storage.k8s.io/fstype": "xfs" } }),
    share: classOf("share", "efs.csi.aws.com", WAITING),
    folder: classOf("folder", "hostpath.csi.k8s.io", WAITING),
  };
  const listings = [];
  for (const [name, storageClass] of Object.entries(classes)) {
    await at.apply(storageClass, claimOf(name, name), podOf(name));
    listings.push(await at.sh(name, "find /data -mindepth 1 -exec stat -c '%n %a %u' {} +"));
  }
  expect(listings).toEqual(["/data/lost+found 700 0", "", "", ""]);
});

it.each(["k8s.io/minikube-hostpath", "rancher.io/local-path"])(
  "shows a volume of %s at its path on the node",
  async (provisioner) => {
    const at = await VolumeScenario.start({ nodes: 1 });
    await at.apply(podOf("node", {}, { hostPath: { path: "/" } }));
    const oldPath = "/data/tmp/hostpath-provisioner/default/old";
    await at.sh("node", `mkdir -p ${oldPath}; echo kept >${oldPath}/file`);
    await at.apply(
      classOf("c", provisioner, WAITING),
      claimOf("app", "c"),
      podOf("app"),
      claimOf("old", "c"),
      podOf("old"),
    );
    await at.sh("app", "mkdir /data/sub; echo a >/data/sub/file");
    const { path } = (await at.volumeOf("app")).spec.hostPath;
    await at.apply(podOf("inner", {}, { hostPath: { path: `${path}/sub` } }));
    await at.sh("inner", "echo b >>/data/file");
    await at.sh("node", `echo c >>/data${path}/sub/file; chroot /data mv ${path}/sub/file ${path}`);
    expect(await at.sh("app", "cat /data/file")).toBe("a\nb\nc");
    expect(await at.sh("node", `cat ${oldPath}/file`)).toBe("kept");
  },
);

it.each(["k8s.io/minikube-hostpath", "rancher.io/local-path"])(
  "leaves no folder on the node when a volume of %s is erased",
  async (provisioner) => {
    const state = temporaryState();
    const at = await VolumeScenario.start({ nodes: 1, state });
    await at.apply(classOf("c", provisioner, WAITING), claimOf("app", "c"), podOf("app"));
    await at.sh("app", "echo a >/data/file");
    const { path } = (await at.volumeOf("app")).spec.hostPath;
    await at.apply(podOf("backup", {}, { hostPath: { path, type: "Directory" } }));
    expect(await at.sh("backup", "cat /data/file")).toBe("a");

    await at.remove("pods/backup", "pods/app", "persistentvolumeclaims/app");
    expect(readdirSync(join(state, "nodes/node-0", dirname(path)))).toEqual([]);
  },
);

describe("a retained disk", () => {
  it.each([
    EBS,
    "kubernetes.io/aws-ebs",
    "pd.csi.storage.gke.io",
    "kubernetes.io/gce-pd",
    "disk.csi.azure.com",
    "file.csi.azure.com",
    "efs.csi.aws.com",
    "rbd.csi.ceph.com",
    "rancher.io/local-path",
    "k8s.io/minikube-hostpath",
    "kubernetes.io/host-path",
  ])("keeps its data when a PV with another name imports it (%s)", async (provisioner) => {
    const at = await VolumeScenario.start();
    const { name, spec } = await retainDisk(at, provisioner);
    await at.apply(...staticPair("new", spec), podOf("new"));
    expect(await at.sh("new", "echo more >> /data/file; cat /data/file")).toBe("orders\nmore");
    expect(readFileSync(join(at.cluster.volumesDir, name, "file"), "utf8")).toBe("orders\nmore\n");
  });

  it("is found after a restart, even without the records that earlier releases did not write", async () => {
    const state = temporaryState();
    const before = await VolumeScenario.start({ state });
    const { spec } = await retainDisk(before, EBS);
    await before.cluster.stop();
    rmSync(join(state, "volumes", ".disks"), { recursive: true, force: true });
    const at = await VolumeScenario.start({ state });
    await at.apply(...staticPair("new", spec), podOf("new"));
    expect(await at.sh("new", "cat /data/file")).toBe("orders");
  });

  it("is cloned and deleted through the volume that imports it", async () => {
    const at = await VolumeScenario.start();
    const { name, spec } = await retainDisk(at, EBS);
    await at.apply(...staticPair("new", { ...spec, ...DELETE }));
    await at.apply(
      claimOf("copy", "keep", { dataSource: { kind: "PersistentVolumeClaim", name: "new" } }),
      podOf("copy"),
    );
    await at.pass(60_000);
    await at.remove("persistentvolumeclaims/new");
    expect(existsSync(join(at.cluster.volumesDir, name))).toBe(false);
    expect(await at.sh("copy", "cat /data/file")).toBe("orders");
  });

  it("is not given to a volume that has its name and another handle", async () => {
    const at = await VolumeScenario.start();
    const { name, spec } = await retainDisk(at, EBS);
    await at.apply(...staticPair(name, { ...ebs("vol-other"), ...DELETE }), podOf(name));
    expect(await at.sh(name, "ls /data; touch /data/other")).toBe("");
    await at.remove(`pods/${name}`, `persistentvolumeclaims/${name}`);
    await at.apply(...staticPair("new", spec), podOf("new"));
    expect(await at.sh("new", "ls /data")).toBe("file\nlost+found");
  });
});

describe("a statically provisioned PV", () => {
  it("finds its disk in a fork and after a restore, isolated from the other cluster", async () => {
    const at = await VolumeScenario.start();
    await at.apply(...staticPair("a", ebs("vol-1")), podOf("a"));
    await at.sh("a", "echo first > /data/file");
    await at.remove("pods/a", "persistentvolumeclaims/a", "persistentvolumes/a");
    const snapshot = await at.cluster.snapshot();
    const fork = new VolumeScenario(await at.cluster.fork());
    await fork.apply(...staticPair("b", ebs("vol-1")), podOf("b"));
    expect(await fork.sh("b", "cat /data/file; echo fork > /data/file")).toBe("first");

    await at.apply(...staticPair("c", { ...ebs("vol-1"), ...DELETE }));
    await at.remove("persistentvolumeclaims/c");
    expect([await at.cluster.list("pv"), existsSync(join(at.cluster.volumesDir, "a"))]).toEqual([[], false]);
    await at.cluster.restore(snapshot);
    await at.apply(...staticPair("d", ebs("vol-1")), podOf("d"));
    expect(await at.sh("d", "cat /data/file")).toBe("first");
  });

  it("shares files with other volumes for the same NFS export", async () => {
    const at = await VolumeScenario.start();
    const volumeAttributes = { server: "files.example", share: "/srv" };
    await at.apply(...staticPair("a", nfs("/srv")), podOf("a"));
    await at.sh("a", "mkdir /data/sub; echo outer > /data/file; echo inner > /data/sub/file");
    await at.apply(
      ...staticPair("b", nfs("/srv/")),
      ...staticPair("csi", { csi: { driver: "nfs.csi.k8s.io", volumeHandle: "any", volumeAttributes }, ...DELETE }),
      ...staticPair("inner", nfs("/srv/sub")),
      ...staticPair("other", nfs("/srv", "other.example")),
      ...["b", "csi", "inner", "other"].map((name) => podOf(name)),
      podOf("inline", {}, nfs("/srv")),
    );
    const read = (pod: string): Promise<string> => at.sh(pod, "cat /data/file 2>/dev/null");
    expect(await Promise.all(["b", "csi", "inline", "inner", "other"].map(read))).toEqual([
      "outer",
      "outer",
      "outer",
      "inner",
      "",
    ]);
    await at.remove(...["a", "b", "csi"].flatMap((name) => [`pods/${name}`, `persistentvolumeclaims/${name}`]));
    expect((await at.cluster.list("pv")).map(({ metadata }) => metadata.name)).not.toContain("csi");
    expect(await read("inline")).toBe("outer");
  });

  it("keeps using the data in volumes/<PV name> from an earlier mockube release, even if PVs share an NFS path", async () => {
    const state = temporaryState();
    const before = await VolumeScenario.start({ state });
    await before.apply(...staticPair("a", nfs("/srv")), ...staticPair("b", nfs("/srv")));
    await before.cluster.stop();
    for (const name of ["a", "b"]) {
      mkdirSync(join(state, "volumes", name), { recursive: true });
      writeFileSync(join(state, "volumes", name, "file"), name);
    }
    const at = await VolumeScenario.start({ state });
    await at.remove("persistentvolumeclaims/a", "persistentvolumes/a");
    await at.apply(...staticPair("c", nfs("/srv")), podOf("b"), podOf("c"));
    expect([await at.sh("b", "cat /data/file"), await at.sh("c", "cat /data/file")]).toEqual(["b", "a"]);
  });

  it("stays inside the volumes folder, whatever its handle or path", async () => {
    const state = temporaryState();
    const at = await VolumeScenario.start({ state });
    await at.apply(...staticPair("root", nfs("/")), podOf("root"));
    await at.sh("root", `ln -s ${state} /data/link`);
    const sources = [ebs("../../escaped"), ebs(state), nfs("/../../escaped"), nfs("/..\\..\\escaped")];
    for (const [i, source] of sources.entries()) {
      await at.apply(...staticPair(`v${i}`, source), podOf(`v${i}`));
      expect(await at.sh(`v${i}`, "touch /data/written; ls /data")).toBe("written");
    }
    await at.apply(...staticPair("linked", nfs("/link/escaped")), podOf("linked"));
    await at.sh("linked", "touch /data/written").catch(() => {});
    expect(readdirSync(state).filter((name) => ["escaped", "written"].includes(name))).toEqual([]);
    const folders = readdirSync(at.cluster.volumesDir).filter((name) => !name.startsWith("."));
    expect(folders.sort()).toEqual(["root", "v0", "v1", "v3"]);
  });

  it("cannot attach a disk that another PV has attached to another node", async () => {
    const at = await VolumeScenario.start();
    await at.apply(...staticPair("a", ebs("vol-1")), podOf("a", { nodeName: "node-0" }));
    await at.sh("a", "echo moved > /data/file");
    await at.apply(...staticPair("b", ebs("vol-1")), podOf("b", { nodeName: "node-1" }));
    expect(await at.messages("pod/b", "FailedAttachVolume")).toEqual([
      'Multi-Attach error for volume "b" Volume is already used by pod(s) a',
    ]);
    await at.remove("pods/a");
    expect(await at.sh("b", "cat /data/file")).toBe("moved");
  });
});

describe("the reclaim policy Delete", () => {
  it("waits until the disk is detached", async () => {
    const at = await VolumeScenario.start();
    await at.apply(claimOf("a", "gp2"), podOf("a"));
    const { name = "" } = (await at.volumeOf("a")).metadata;
    const node = (await at.cluster.get("pod/a")).spec.nodeName ?? "";
    const stopped = await at.cluster.fault({ node });
    await at.remove("pods/a", "persistentvolumeclaims/a");
    expect(await at.messages(`pv/${name}`, "VolumeFailedDelete")).toEqual([
      `persistentvolume ${name} is still attached to node ${node}`,
    ]);
    expect(existsSync(join(at.cluster.volumesDir, name))).toBe(true);
    await stopped.end();
    await at.pass();
    expect([await at.cluster.list("pv"), readdirSync(at.cluster.volumesDir)]).toEqual([[], []]);
  });

  it("waits until no other volume can mount the disk", async () => {
    const at = await VolumeScenario.start();
    await at.apply(...staticPair("a", { ...ebs("vol-1"), ...DELETE }), ...staticPair("b", ebs("vol-1")), podOf("a"));
    await at.sh("a", "touch /data/file");
    await at.remove("pods/a", "persistentvolumeclaims/a");
    expect(await at.messages("pv/a", "VolumeFailedDelete")).toEqual([
      "persistentvolume b still refers to the same disk",
    ]);
    expect(existsSync(join(at.cluster.volumesDir, "a", "file"))).toBe(true);
    await at.remove("persistentvolumeclaims/b");
    expect((await at.cluster.list("pv")).map(({ metadata }) => metadata.name)).toEqual(["b"]);
    expect(existsSync(join(at.cluster.volumesDir, "a"))).toBe(false);
  });

  it("does not hold up the deletion of a volume that was never bound", async () => {
    const at = await VolumeScenario.start();
    await at.apply(staticPair("a", { ...ebs("vol-1"), ...DELETE })[0]);
    await at.remove("persistentvolumes/a");
    expect(await at.cluster.list("pv")).toEqual([]);
  });

  it("tells apart the volumes that minikube provisions at one path", async () => {
    const at = await VolumeScenario.start();
    await at.apply(classOf("keep", "k8s.io/minikube-hostpath", { reclaimPolicy: "Retain" }), claimOf("a", "keep"));
    const { name = "" } = (await at.volumeOf("a")).metadata;
    await at.remove("persistentvolumeclaims/a");
    await at.apply(claimOf("a", "keep"));
    await at.apply({ apiVersion: "v1", kind: "PersistentVolume", metadata: { name }, spec: DELETE });
    expect(readdirSync(at.cluster.volumesDir)).toEqual([(await at.volumeOf("a")).metadata.name]);
  });
});
