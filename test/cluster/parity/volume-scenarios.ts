import { expect } from "vitest";
import { pollUntil } from "../../support/cluster.js";
import { deletePod, mounting, type Scenario, SHELL, startPod } from "./scenario.js";
import { CORE, must, sh, type Target } from "./target.js";

const CLAIM_SPEC = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
const claim = (name: string, spec: object = {}) => ({
  apiVersion: "v1",
  kind: "PersistentVolumeClaim",
  metadata: { name },
  spec: { ...CLAIM_SPEC, ...spec },
});
const claimed = (claimName: string) => ({ persistentVolumeClaim: { claimName } });

/** A PersistentVolume and a claim that is bound to it. */
const staticVolume = (name: string, source: object) => [
  {
    apiVersion: "v1",
    kind: "PersistentVolume",
    metadata: { name },
    spec: { capacity: { storage: "1Gi" }, accessModes: ["ReadWriteOnce"], ...source },
  },
  claim(name, { volumeName: name, storageClassName: "" }),
];
const ON_LINUX = {
  required: {
    nodeSelectorTerms: [{ matchExpressions: [{ key: "kubernetes.io/os", operator: "In", values: ["linux"] }] }],
  },
};

/** Content, owner, mode, times and both kinds of link must all survive. */
const WRITE = `mkdir dir; pwd > dir/file; chown 1000:2000 dir/file; chmod 460 dir/file; ln -s dir/file soft; ln dir/file hard; touch -d '2020-01-02 03:04:05' dir/file dir`;
const READ = "cat soft; stat -c '%u:%g %a %h %Y' hard; stat -c %Y dir";
const written = (folder: string): string => `${folder}\n1000:2000 460 2 1577934245\n1577934245\n`;

function writable(
  name: string,
  pod: string,
  volumes: Readonly<Record<string, object>>,
  objects: readonly object[] = [],
): Scenario {
  const folders = Object.keys(volumes).map((volume) => `/${volume}`);
  const inEach = (cluster: Target, script: string): Promise<string> =>
    sh(cluster, pod, `for v in ${folders.join(" ")}; do cd $v; ${script}; done`);
  return {
    name,
    async create(cluster) {
      if (objects.length > 0) await cluster.apply(objects);
      await startPod(cluster, pod, mounting(volumes));
      await inEach(cluster, WRITE);
    },
    async check(cluster) {
      expect(await inEach(cluster, READ)).toBe(folders.map(written).join(""));
      expect(await inEach(cluster, "echo new > scratch; cat scratch; rm scratch")).toBe("new\n".repeat(folders.length));
    },
    damage: (cluster) => inEach(cluster, "echo changed >> hard; chown 5:5 hard; rm soft"),
  };
}

const nodeFiles: Scenario = {
  name: "a hostPath outlives the pod that created it",
  async create(cluster) {
    const hostPath = { path: "/srv/created", type: "DirectoryOrCreate" };
    await startPod(cluster, "creator", { nodeName: "node-0", ...mounting({ host: { hostPath } }) });
    await deletePod(cluster, "creator");
  },
  async check(cluster) {
    await startPod(cluster, "successor", {
      nodeName: "node-0",
      ...mounting({ host: { hostPath: { path: "/srv/created", type: "Directory" } } }),
    });
    expect(await sh(cluster, "successor", "ls /host")).toBe("");
  },
  async damage(cluster) {
    await startPod(cluster, "writer", {
      nodeName: "node-0",
      ...mounting({ host: { hostPath: { path: "/srv/created" } } }),
    });
    await sh(cluster, "writer", "touch /host/file");
  },
};

const apiVolumes: Scenario = {
  name: "configMap, secret, downwardAPI, projected and image volumes",
  async create(cluster) {
    await cluster.apply([
      { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "settings" }, data: { color: "blue" } },
      { apiVersion: "v1", kind: "Secret", metadata: { name: "password" }, stringData: { value: "secret" } },
    ]);
    const { containers, volumes } = mounting({
      config: { configMap: { name: "settings" } },
      secret: { secret: { secretName: "password" } },
      downward: { downwardAPI: { items: [{ path: "name", fieldRef: { fieldPath: "metadata.name" } }] } },
      projected: {
        projected: { sources: [{ configMap: { name: "settings" } }, { serviceAccountToken: { path: "token" } }] },
      },
      image: { image: { reference: "nginx:1.27" } },
    });
    const volumeMounts = [...containers[0].volumeMounts, { name: "config", mountPath: "/color", subPath: "color" }];
    await startPod(cluster, "mounts", { containers: [{ ...SHELL, volumeMounts }], volumes });
  },
  async check(cluster) {
    const files = "/config/color /color /secret/value /downward/name /projected/color";
    expect(
      await sh(cluster, "mounts", `test -f /image/etc/nginx/nginx.conf; for f in ${files}; do cat $f; echo; done`),
    ).toBe("blue\nblue\nsecret\nmounts\nblue\n");
    const token = await sh(cluster, "mounts", "cat /projected/token");
    const review = await must(cluster, "POST", "/apis/authentication.k8s.io/v1/tokenreviews", { spec: { token } });
    expect(review.status.user?.username).toBe("system:serviceaccount:default:default");
    await must(cluster, "PATCH", `${CORE}/configmaps/settings`, { data: { later: "added" } });
    await pollUntil(
      () => cluster.run("mounts", "cat /config/later"),
      ({ text }) => text === "added",
    );
  },
  damage: (cluster) => must(cluster, "PATCH", `${CORE}/configmaps/settings`, { data: { color: "red" } }),
};

const SNAPSHOTS = "snapshot.storage.k8s.io";

const volumeSnapshot: Scenario = {
  name: "a VolumeSnapshot fills new claims",
  async create(cluster) {
    await cluster.apply(claim("source"));
    await startPod(cluster, "source", mounting({ data: claimed("source") }));
    await sh(cluster, "source", `cd /data; ${WRITE}`);
    const apiVersion = `${SNAPSHOTS}/v1`;
    const spec = { volumeSnapshotClassName: "backup", source: { persistentVolumeClaimName: "source" } };
    await cluster.apply([
      {
        apiVersion,
        kind: "VolumeSnapshotClass",
        metadata: { name: "backup" },
        driver: "pd.csi.storage.gke.io",
        deletionPolicy: "Delete",
      },
      { apiVersion, kind: "VolumeSnapshot", metadata: { name: "backup" }, spec },
    ]);
    await pollUntil(
      () => must(cluster, "GET", `/apis/${apiVersion}/namespaces/default/volumesnapshots/backup`),
      ({ status }) => status?.readyToUse,
    );
    await sh(cluster, "source", "rm -r /data/dir");
  },
  async check(cluster) {
    const dataSource = { apiGroup: SNAPSHOTS, kind: "VolumeSnapshot", name: "backup" };
    await startPod(
      cluster,
      "copy",
      mounting({ data: { ephemeral: { volumeClaimTemplate: { spec: { ...CLAIM_SPEC, dataSource } } } } }),
    );
    expect(await sh(cluster, "copy", `cd /data; ${READ}`)).toBe(written("/data"));
  },
  async damage(cluster) {
    await must(cluster, "DELETE", `/apis/${SNAPSHOTS}/v1/namespaces/default/volumesnapshots/backup`);
    await cluster.wait("volumesnapshot/backup", "deleted");
  },
};

export const VOLUME_SCENARIOS: readonly Scenario[] = [
  writable("emptyDir volumes", "empty-dir", { disk: { emptyDir: {} }, memory: { emptyDir: { medium: "Memory" } } }),
  writable("a hostPath volume", "host-path", { host: { hostPath: { path: "/srv/data", type: "DirectoryOrCreate" } } }),
  writable(
    "provisioned, ephemeral, local and NFS PersistentVolumes",
    "claims",
    {
      provisioned: claimed("provisioned"),
      ephemeral: { ephemeral: { volumeClaimTemplate: { spec: CLAIM_SPEC } } },
      local: claimed("local"),
      nfs: claimed("nfs"),
    },
    [
      claim("provisioned"),
      ...staticVolume("local", { local: { path: "/mnt" }, nodeAffinity: ON_LINUX }),
      ...staticVolume("nfs", { nfs: { server: "nfs.example", path: "/" } }),
    ],
  ),
  nodeFiles,
  apiVolumes,
  volumeSnapshot,
];
