/** Manifests and steps for tests of volumes in a whole cluster. */
import { onTestFinished } from "vitest";
import type { KubeObject } from "../../../api/kinds/object.js";
import type { Cluster, ClusterOptions } from "../../../cluster/index.js";
import { freshCluster } from "../../support/fresh-cluster.js";

export const EBS = "ebs.csi.aws.com";

export const classOf = (name: string, provisioner: string, more: object = {}): object => ({
  apiVersion: "storage.k8s.io/v1",
  kind: "StorageClass",
  metadata: { name },
  provisioner,
  ...more,
});

export const claimOf = (name: string, storageClassName: string, spec: object = {}, metadata: object = {}): object => ({
  apiVersion: "v1",
  kind: "PersistentVolumeClaim",
  metadata: { name, ...metadata },
  spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } }, storageClassName, ...spec },
});

export const sized = (storage: string): object => ({ resources: { requests: { storage } } });

/** A volume made by hand, and its claim with the same name. */
export const staticPair = (name: string, spec: object): object[] => [
  {
    apiVersion: "v1",
    kind: "PersistentVolume",
    metadata: { name },
    spec: { capacity: { storage: "1Gi" }, accessModes: ["ReadWriteOnce"], ...spec, storageClassName: "" },
  },
  claimOf(name, "", { volumeName: name }),
];

/** A pod that mounts a volume at `/data`, by default the claim with the pod's name. */
export const podOf = (name: string, spec: object = {}, source: object = usingClaim(name)): object => ({
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name },
  spec: {
    terminationGracePeriodSeconds: 0,
    containers: [
      {
        name: "c",
        image: "busybox",
        command: ["sleep", "infinity"],
        volumeMounts: [{ name: "v", mountPath: "/data" }],
      },
    ],
    volumes: [{ name: "v", ...source }],
    ...spec,
  },
});

export const usingClaim = (claimName: string): object => ({ persistentVolumeClaim: { claimName } });

export const secretOf = (name: string): object => ({ apiVersion: "v1", kind: "Secret", metadata: { name } });

export class VolumeScenario {
  constructor(readonly cluster: Cluster) {
    onTestFinished(() => cluster.stop());
  }

  static async start(options: ClusterOptions = {}): Promise<VolumeScenario> {
    return new VolumeScenario(await freshCluster({ dnsPort: false, clock: "manual", ...options }));
  }

  /** Lets enough time pass for a few retries. */
  async pass(ms = 5000): Promise<void> {
    await this.cluster.time.advance(ms);
    await this.cluster.settle();
  }

  async apply(...objects: object[]): Promise<void> {
    await this.cluster.apply(objects as KubeObject[]);
    await this.cluster.settle();
    await this.pass();
  }

  /** Deletes objects such as `pods/web`, one after the other. */
  async remove(...objects: string[]): Promise<void> {
    for (const [resource, name] of objects.map((object) => object.split("/"))) {
      const namespace = resource === "persistentvolumes" ? "" : "default";
      await this.cluster.client.resource({ group: "", version: "v1", resource }).delete(namespace, name);
      await this.cluster.settle();
      await this.pass();
    }
  }

  async sh(pod: string, script: string): Promise<string> {
    const { stdout, stderr } = await this.cluster.exec(`pod/${pod}`, ["sh", "-c", script]);
    return `${stdout}${stderr}`.trim();
  }

  async phase(object: string): Promise<string | undefined> {
    return (await this.cluster.get<KubeObject>(object)).status?.phase;
  }

  async volumeOf(claim: string): Promise<KubeObject> {
    const { spec } = await this.cluster.get<KubeObject>(`pvc/${claim}`);
    return this.cluster.get<KubeObject>(`pv/${spec.volumeName}`);
  }

  /** The messages of an object's Events with this reason. */
  async messages(object: string, reason: string): Promise<string[]> {
    const name = object.split("/")[1];
    const events = await this.cluster.events();
    return events.flatMap((e) => (e.involvedObject.name === name && e.reason === reason ? [e.message ?? ""] : []));
  }
}
