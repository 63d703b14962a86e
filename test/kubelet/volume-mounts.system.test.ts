import { existsSync, rmSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { type Cluster, startCluster } from "../../cluster/index.js";

const DRIVER = "disk.example.com";
const sh = (script: string): string[] => ["sh", "-c", script];
const DATA = { name: "data", mountPath: "/data" };
const CLAIM = { name: "data", persistentVolumeClaim: { claimName: "data" } };
const READ_ONLY_CLAIM = { name: "data", persistentVolumeClaim: { claimName: "data", readOnly: true } };
const EMPTY_DIR = { name: "data", emptyDir: {} };

/** A container whose program is deferred, unless it has a script. */
const container = (name: string, more: object = {}, script?: string) => ({
  name,
  image: "busybox",
  command: script ? sh(script) : ["sleep", "99999"],
  volumeMounts: [DATA],
  ...more,
});

async function start(): Promise<Cluster> {
  const cluster = await startCluster({ nodes: 1, clock: "manual", environment: "kind" });
  onTestFinished(() => cluster.stop());
  return cluster;
}

async function forkOf(cluster: Cluster): Promise<Cluster> {
  const fork = await cluster.fork();
  onTestFinished(() => fork.stop());
  return fork;
}

const csi = (fsType?: string) => ({ csi: { driver: DRIVER, volumeHandle: "one", ...(fsType && { fsType }) } });
const LOCAL = {
  local: { path: "/mnt" },
  nodeAffinity: {
    required: { nodeSelectorTerms: [{ matchExpressions: [{ key: "kubernetes.io/os", operator: "Exists" }] }] },
  },
};

/** Starts a cluster in which the claim `data` is bound to a volume with this spec. */
async function startWithClaim(spec: object, fsGroupPolicy = "File"): Promise<Cluster> {
  const cluster = await start();
  const volume = { accessModes: ["ReadWriteOnce"], capacity: { storage: "1Gi" }, ...spec };
  await cluster.apply([
    {
      apiVersion: "storage.k8s.io/v1",
      kind: "CSIDriver",
      metadata: { name: DRIVER },
      spec: { attachRequired: false, fsGroupPolicy },
    },
    { apiVersion: "v1", kind: "PersistentVolume", metadata: { name: "disk" }, spec: volume },
    {
      apiVersion: "v1",
      kind: "PersistentVolumeClaim",
      metadata: { name: "data" },
      spec: { accessModes: volume.accessModes, storageClassName: "", resources: { requests: { storage: "1Gi" } } },
    },
  ]);
  return cluster;
}

async function run(cluster: Cluster, name: string, spec: object = {}): Promise<void> {
  await cluster.apply({
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name },
    spec: { terminationGracePeriodSeconds: 0, volumes: [CLAIM], containers: [container("main")], ...spec },
  });
  await cluster.time.advance(30_000);
}

async function output(cluster: Cluster, pod: string, script: string, name = "main"): Promise<string> {
  const { stdout } = await cluster.exec(`pod/${pod}`, sh(`exec 2>&1; ${script}; true`), { container: name });
  return stdout.trim();
}

async function stateOf(cluster: Cluster, pod: string) {
  const [{ state }] = (await cluster.get(`pod/${pod}`)).status?.containerStatuses ?? [];
  return state?.terminated ?? state?.waiting;
}

const eventMessages = async (cluster: Cluster, reason: string) =>
  (await cluster.list("events")).filter((event) => event.reason === reason).map(({ message }) => message);

const GROUP = { securityContext: { fsGroup: 2000 } };
const MAKE_KEY = "touch /data/key; chmod 600 /data/key";
const STAT_KEY = "stat -c '%a %g' /data/key";

describe("fsGroup", () => {
  it.each([
    ["an emptyDir", EMPTY_DIR],
    ["a claim", CLAIM],
  ])("keeps the modes that an init container set in %s, also in a fork", async (_, volume) => {
    const cluster = await startWithClaim(csi("ext4"));
    const initContainers = [container("init", {}, `${MAKE_KEY}; chmod 00700 /data; chgrp 7 /data`)];
    await run(cluster, "app", { ...GROUP, volumes: [volume], initContainers });
    for (const copy of [await forkOf(cluster), cluster])
      expect(await output(copy, "app", "stat -c '%a %g' /data /data/key")).toBe("700 7\n600 2000");
  });

  it.each([
    [undefined, "660 2000"],
    ["Always", "660 2000"],
    ["OnRootMismatch", "600 2000"],
  ])("follows the change policy %s when another pod mounts the volume", async (fsGroupChangePolicy, expected) => {
    const cluster = await startWithClaim(csi("ext4"));
    await run(cluster, "first", GROUP);
    await output(cluster, "first", MAKE_KEY);
    // The second pod's program never starts.
    await run(cluster, "second", { securityContext: { fsGroup: 2000, fsGroupChangePolicy } });
    expect(await output(cluster, "first", STAT_KEY)).toBe(expected);
  });

  it("is applied in the order of mounts, whichever program starts first", async () => {
    const cluster = await startWithClaim(csi("ext4"));
    await run(cluster, "first", GROUP);
    await run(cluster, "second", { securityContext: { fsGroup: 3000, fsGroupChangePolicy: "OnRootMismatch" } });
    for (const pod of ["second", "first"]) expect(await output(cluster, pod, "stat -c %g /data")).toBe("3000");
  });

  it.each<[string, object, string, string]>([
    ["a File driver's volume without a file system type", csi(), "File", "2000"],
    ["a None driver's volume", csi("ext4"), "None", "0"],
    ["a default driver's volume", csi("ext4"), "ReadWriteOnceWithFSType", "2000"],
    ["a default driver's volume without a file system type", csi(), "ReadWriteOnceWithFSType", "0"],
    [
      "a default driver's shared volume",
      { ...csi("ext4"), accessModes: ["ReadWriteMany"] },
      "ReadWriteOnceWithFSType",
      "0",
    ],
    ["a volume that is mounted with ro", { ...csi("ext4"), mountOptions: ["ro"] }, "File", "0"],
    ["a local volume", LOCAL, "File", "2000"],
    ["an iSCSI volume", { iscsi: { targetPortal: "a:1", iqn: "iqn.2020-01.com.example:a", lun: 0 } }, "File", "2000"],
    ["a hostPath volume", { hostPath: { path: "/mnt" } }, "File", "0"],
    ["an NFS volume", { nfs: { server: "files", path: "/a" } }, "File", "0"],
  ])("decides the group of %s", async (_, spec, policy, gid) => {
    const cluster = await startWithClaim(spec, policy);
    await run(cluster, "app", GROUP);
    expect(await output(cluster, "app", "stat -c %g /data")).toBe(gid);
  });

  it.each<[string, object, string]>([
    ["skips a read-only claim", { volumes: [READ_ONLY_CLAIM] }, "0"],
    [
      "applies to a claim that only the container mounts read-only",
      { containers: [container("main", { volumeMounts: [{ ...DATA, readOnly: true }] })] },
      "2000",
    ],
  ])("%s", async (_, spec, gid) => {
    const cluster = await startWithClaim(csi("ext4"));
    await run(cluster, "app", { ...GROUP, ...spec });
    expect(await output(cluster, "app", "stat -c %g /data")).toBe(gid);
  });

  it("is not needed to write to a volume for many writers", async () => {
    const cluster = await startWithClaim({ ...csi("ext4"), accessModes: ["ReadWriteMany"] }, "ReadWriteOnceWithFSType");
    await run(cluster, "app", { securityContext: { fsGroup: 2000, runAsUser: 1000 } });
    expect(await output(cluster, "app", "touch /data/x")).toBe("");
  });

  it("leaves a local volume alone while another pod has it mounted", async () => {
    const cluster = await startWithClaim(LOCAL);
    await run(cluster, "first", GROUP);
    await run(cluster, "second", { securityContext: { fsGroup: 3000 } });
    expect(await output(cluster, "second", "stat -c %g /data")).toBe("2000");
    expect(await eventMessages(cluster, "AlreadyMountedVolume")).toEqual([
      "The requested fsGroup is 3000, but the volume disk has GID 2000. The volume may not be shareable.",
    ]);

    for (const name of ["first", "second"]) await cluster.delete(`pod/${name}`);
    await run(cluster, "third", { securityContext: { fsGroup: 4000 } });
    expect(await output(cluster, "third", "stat -c %g /data")).toBe("4000");
  });

  it.each([
    ["is applied late to a disk that an earlier release mounted for a deferred program", csi("ext4"), "2775 2000"],
    ["is not applied late to a volume that an earlier release mounted without it", csi(), "777 0"],
  ])("%s", async (_, spec, expected) => {
    const cluster = await startWithClaim(spec);
    await run(cluster, "app", GROUP);
    rmSync(join(cluster.volumesDir, ".disk.owners"));
    expect(await output(await forkOf(cluster), "app", "stat -c '%a %g' /data")).toBe(expected);
  });
});

describe("mountOptions", () => {
  it.each([
    [["noatime", "ro"], "touch: /data/x: Read-only file system"],
    [["noatime,ro"], "touch: /data/x: Read-only file system"],
    [["ro", "rw"], ""],
    [["errors=remount-ro"], ""],
  ])("decides from %j whether the volume is read-only", async (mountOptions, expected) => {
    const cluster = await startWithClaim({ ...csi("ext4"), mountOptions });
    await run(cluster, "app");
    expect(await output(cluster, "app", "touch /data/x")).toBe(expected);
  });

  it("are rejected for a hostPath volume", async () => {
    const cluster = await startWithClaim({ hostPath: { path: "/mnt" }, mountOptions: ["ro"] });
    await run(cluster, "app");
    expect(await eventMessages(cluster, "FailedMount")).toEqual([
      'MountVolume.MountOptionSupport check failed for volume "disk" : mount options are not supported for this volume type',
    ]);
  });
});

describe("subPath", () => {
  const part = (more: object = {}) => ({ volumeMounts: [{ ...DATA, subPath: "a/b", ...more }] });

  it.each([
    ["an emptyDir", EMPTY_DIR, "2777 0 2000"],
    ["a claim", CLAIM, "2775 0 2000"],
  ])("is created in %s when its container starts, with the volume's mode", async (_, volume, expected) => {
    const cluster = await startWithClaim(csi("ext4"));
    const containers = [container("idle", part({ readOnly: true })), container("main")];
    await run(cluster, "app", { ...GROUP, volumes: [volume], containers });
    expect(await output(cluster, "app", "stat -c '%a %u %g' /data/a /data/a/b")).toBe(`${expected}\n${expected}`);
  });

  it("cannot be created in a read-only claim", async () => {
    const cluster = await startWithClaim(csi("ext4"));
    await run(cluster, "reader", { volumes: [READ_ONLY_CLAIM], containers: [container("main", part())] });
    expect(await stateOf(cluster, "reader")).toEqual({
      reason: "CreateContainerConfigError",
      message: 'failed to create subPath directory for volumeMount "data" of container "main"',
    });

    await run(cluster, "writer", { containers: [container("main", part())] });
    expect(await stateOf(cluster, "reader")).toBeUndefined();
  });
});

describe("a nested mount", () => {
  const INNER = { name: "inner", emptyDir: {} };
  const nested = (outer: object = {}) => ({
    volumeMounts: [
      { name: "inner", mountPath: "/data/in" },
      { ...DATA, ...outer },
    ],
  });

  it("leaves its mount point in the outer volume when its container starts", async () => {
    const cluster = await start();
    const containers = [container("idle", nested()), container("main")];
    await run(cluster, "app", { ...GROUP, volumes: [EMPTY_DIR, INNER], containers });
    expect(await output(cluster, "app", "stat -c '%a %u %g' /data/in")).toBe("2755 0 2000");
  });

  it.each([
    ["an emptyDir", EMPTY_DIR, { readOnly: true }],
    ["a claim", READ_ONLY_CLAIM, {}],
  ])("fails without a mount point in %s that is read-only", async (_, volume, outer) => {
    const cluster = await startWithClaim(csi("ext4"));
    const containers = [container("main", nested(outer))];
    await run(cluster, "app", { restartPolicy: "Never", volumes: [volume, INNER], containers });
    expect(await stateOf(cluster, "app")).toMatchObject({
      reason: "StartError",
      message: expect.stringMatching(/make mountpoint "\/data\/in": read-only file system$/),
    });
  });

  it("fails if it puts a file into a ConfigMap's volume", async () => {
    const cluster = await start();
    await cluster.apply({ apiVersion: "v1", kind: "ConfigMap", metadata: { name: "settings" }, data: { a: "1" } });
    const volumeMounts = [DATA, { name: "data", mountPath: "/data/b", subPath: "a" }];
    const volumes = [{ name: "data", configMap: { name: "settings" } }];
    await run(cluster, "app", { restartPolicy: "Never", volumes, containers: [container("main", { volumeMounts })] });
    expect((await stateOf(cluster, "app"))?.message).toMatch(/dst=\/data\/b, .*: not a directory$/);
  });

  it("finds its mount point in a read-only system directory of the node", async () => {
    const cluster = await start();
    const volumes = [{ name: "data", hostPath: { path: "/sys" } }, INNER];
    await run(cluster, "app", { volumes, containers: [container("main", nested({ readOnly: true }))] });
    expect(await output(cluster, "app", "touch /data/in/x; ls /data/in")).toBe("x");
  });
});

describe("an idle pod", () => {
  it("creates no files for volumes that only one container uses", async () => {
    const cluster = await start();
    const volumeMounts = [DATA, { name: "data", mountPath: "/data/in", subPath: "part" }];
    await run(cluster, "app", { ...GROUP, volumes: [EMPTY_DIR], containers: [container("main", { volumeMounts })] });
    expect((await cluster.get("pod/app")).status?.phase).toBe("Running");
    expect(existsSync(join(cluster.volumesDir, "..", "pods"))).toBe(false);
  });
});

describe("the files in /etc", () => {
  const plain = (name: string, more: object = {}, script?: string) =>
    container(name, { volumeMounts: [], ...more }, script);
  const FILES = "/etc/hosts /etc/resolv.conf /etc/hostname";
  const APPEND = `for f in ${FILES}; do echo '# added' >> $f; done`;
  const LIST_CHANGED = `grep -l added ${FILES}`;

  it("are shared by the containers of one pod, also in a fork", async () => {
    const cluster = await start();
    for (const name of ["app", "other"])
      await run(cluster, name, { volumes: [], containers: [plain("main"), plain("peer")] });
    expect(await output(cluster, "app", LIST_CHANGED)).toBe("");
    await output(cluster, "app", APPEND, "peer");
    for (const copy of [await forkOf(cluster), cluster]) {
      expect((await output(copy, "app", LIST_CHANGED)).split("\n")).toEqual(FILES.split(" "));
      expect(await output(copy, "app", "head -1 /etc/hosts")).toBe("# Kubernetes-managed hosts file.");
      expect(await output(copy, "other", LIST_CHANGED)).toBe("");
    }
  });

  it("keep an init container's changes, except for hosts, which each container start rewrites", async () => {
    const cluster = await start();
    await run(cluster, "app", {
      volumes: [],
      initContainers: [plain("init", {}, APPEND)],
      containers: [plain("main")],
    });
    expect(await output(cluster, "app", LIST_CHANGED)).toBe("/etc/resolv.conf\n/etc/hostname");
  });

  it("are read-only with a read-only root, except for hosts", async () => {
    const cluster = await start();
    const containers = [plain("main", { securityContext: { readOnlyRootFilesystem: true } })];
    await run(cluster, "app", { volumes: [], containers });
    expect(await output(cluster, "app", `(${APPEND}) 2>/dev/null; ${LIST_CHANGED}`)).toBe("/etc/hosts");
  });
});

describe("a volume's node affinity", () => {
  it("ignores matchFields", async () => {
    const matchFields = [{ key: "metadata.name", operator: "In", values: ["elsewhere"] }];
    const nodeAffinity = { required: { nodeSelectorTerms: [{ matchFields }] } };
    const cluster = await startWithClaim({ ...csi(), nodeAffinity });
    await run(cluster, "app");
    expect((await cluster.get("pod/app")).status?.phase).toBe("Running");
  });
});
