import { readdir, readFile, rename, rm, writeFile } from "node:fs/promises";
import path from "node:path";
import { describe, expect, it } from "vitest";
import {
  createJsonApiClient,
  importInto,
  readManifestsAtPath,
} from "../../../../cluster/copies/import-export/index.js";
import type { Cluster } from "../../../../cluster/index.js";
import { EXPORT_INDEX_FILE, RECORDED_PODS_FILE } from "../../../../cluster/manifests/export-folder.js";
import {
  claim,
  crd,
  deployment,
  editor,
  exported,
  object,
  pod,
  podLabelPolicy,
  podsOf,
  quota,
  scratch,
  start,
  validating,
} from "./support.js";

const template = (app: string, spec = {}) => ({
  metadata: { labels: { app } },
  spec: { hostPID: true, containers: [{ name: "app", image: "nginx" }], ...spec },
});
const workload = (kind: string, app: string, spec = {}) =>
  object("apps/v1", kind, app, { spec: { selector: { matchLabels: { app } }, template: template(app), ...spec } });
const WORKLOADS = [
  workload("StatefulSet", "db", { replicas: 3 }),
  workload("Deployment", "web", { replicas: 2 }),
  workload("DaemonSet", "agent"),
  object("batch/v1", "Job", "task", { spec: { template: template("task", { restartPolicy: "Never" }) } }),
];
const baseline = (name: string) =>
  object("v1", "Namespace", name, {}, { labels: { "pod-security.kubernetes.io/enforce": "baseline" } });
const limitRange = object("v1", "LimitRange", "small", {
  spec: { limits: [{ type: "Container", max: { cpu: "1" } }] },
});

/** Applies the steps without moving the clock, so that no timestamp tells their order. */
async function clusterAfter(...steps: object[]): Promise<Cluster> {
  const cluster = await start();
  for (const step of steps) {
    await cluster.apply(step);
    await cluster.settle();
  }
  return cluster;
}

async function exportWithOwnedClaim(policy: object): Promise<string> {
  const cluster = await clusterAfter(deployment("web"));
  const { uid } = (await cluster.get("deployment/web")).metadata;
  const ownerReferences = [{ apiVersion: "apps/v1", kind: "Deployment", name: "web", uid }];
  await cluster.apply([{ ...claim("data"), metadata: { name: "data", ownerReferences } }]);
  await cluster.apply(policy);
  await cluster.settle();
  return exported(cluster);
}

async function describePods(cluster: Pick<Cluster, "list" | "time">) {
  await cluster.time.advance(60_000);
  return (await cluster.list("pods")).map(({ metadata, spec, status }) => ({
    name: metadata.name,
    owner: metadata.ownerReferences?.[0].name,
    finalizers: metadata.finalizers,
    resources: spec.containers[0].resources,
    phase: status?.phase,
  }));
}

const editFile = async (file: string, from: string, to: string): Promise<void> =>
  writeFile(file, (await readFile(file, "utf8")).replace(from, to));

describe("a restored workload", () => {
  it.each([
    ["a quota that requires requests", "brisk", quota({ "requests.cpu": "4" })],
    ["a smaller quota", "real", quota({ pods: "1" })],
    ["Pod Security", "instant", baseline("default")],
    ["a LimitRange", "brisk", limitRange],
    ["an admission policy", "real", validating("pods", "false")],
  ] as const)("has the pods that are older than %s, at the %s pace", async (_, pace, policy) => {
    const origin = await clusterAfter(WORKLOADS, policy);
    const copy = await start({ from: await exported(origin), pace });
    const pods = await describePods(origin);
    expect(pods).toHaveLength(9);
    expect(await describePods(await copy.fork())).toEqual(pods);
  });

  it("has the claims that it owns, if they are older than a LimitRange", async () => {
    const limits = [{ type: "PersistentVolumeClaim", max: { storage: "1Gi" } }];
    const copy = await start({ from: await exportWithOwnedClaim({ ...limitRange, spec: { limits } }) });
    expect(await copy.list("persistentvolumeclaims")).toHaveLength(1);
  });

  it("gets no pod that the original could not create", async () => {
    const origin = await clusterAfter(deployment("z", 2), quota({ pods: "3" }), deployment("a", 3));
    expect(await podsOf(await start({ from: await exported(origin) }))).toEqual(["a", "z", "z"]);
  });

  it("keeps its old pods if its new template is refused", async () => {
    const origin = await clusterAfter(baseline("default"), deployment("web", 2), WORKLOADS[1]);
    expect(await describePods(await start({ from: await exported(origin) }))).toEqual(await describePods(origin));
  });

  it.each(["from", "apply"])("does not get a deleted pod back from a second load with %s", async (way) => {
    const from = await exported(await clusterAfter(WORKLOADS, quota({ pods: "1" })));
    const options = way === "from" ? { from, state: await scratch() } : {};
    let copy = await start(options);
    if (way === "apply") expect(await copy.apply(from)).not.toContain(undefined);
    await copy.delete("pod/db-2");
    if (way === "apply") await copy.apply(from);
    else copy = await copy.stop().then(() => start(options));
    expect(await describePods(copy)).toHaveLength(8);
  });

  it("follows the edits and deletions of files", async () => {
    const from = await exported(await clusterAfter([deployment("a", 3), deployment("b")], quota({ pods: "0" })));
    await editFile(path.join(from, "default/deployments.apps/a.yaml"), "replicas: 3", "replicas: 2");
    await rm(path.join(from, "default/deployments.apps/b.yaml"));
    expect(await describePods(await start({ from }))).toHaveLength(2);
    await writeFile(path.join(from, RECORDED_PODS_FILE), "a: [");
    await expect(start({ from })).rejects.toThrow(/mockube-pods cannot be read/);
    await rm(path.join(from, RECORDED_PODS_FILE));
    expect(await podsOf(await start({ from }))).toEqual([]);
  });

  it("loads without a recorded pod that the cluster refuses", async () => {
    const from = await exported(await clusterAfter(WORKLOADS[1], quota({ pods: "0" })));
    await editFile(path.join(from, RECORDED_PODS_FILE), "hostPID: true", "priorityClassName: gone");
    for (const copy of [await start({ from }), await clusterAfter([from])]) expect(await podsOf(copy)).toEqual(["web"]);
  });

  it("needs no record of pods that the policies would admit again", async () => {
    const origin = await clusterAfter([baseline("default"), limitRange, quota({ cpu: "2" })], deployment("web", 2));
    const from = await exported(origin);
    expect(await readdir(from)).not.toContain(RECORDED_PODS_FILE);
    expect(await podsOf(await start({ from }))).toEqual(["web", "web"]);
  });

  it("judges pods by the Kubernetes version of the exported cluster", async () => {
    // The baseline level allows this sysctl only since 1.37, so the default version would need a record of the pod.
    const options = { kubernetesVersion: "1.37" };
    const securityContext = { sysctls: [{ name: "net.ipv4.tcp_notsent_lowat", value: "16384" }] };
    const web = workload("Deployment", "web", { template: template("web", { hostPID: false, securityContext }) });
    const origin = await start(options);
    await origin.apply([baseline("default"), web]);
    await origin.wait("deployment/web", "ready");
    const from = await exported(origin);
    expect(await readdir(from)).not.toContain(RECORDED_PODS_FILE);
    expect(await podsOf(await start({ ...options, from }))).toEqual(["web"]);
  });

  it("keeps the pods of an export of all objects", async () => {
    const origin = await clusterAfter(WORKLOADS);
    const copy = await start({ from: await exported(origin, { all: true }) });
    expect(await describePods(copy)).toEqual(await describePods(origin));
  });

  it("follows the order of creation in an export of 1.2", async () => {
    const from = await exported(await clusterAfter(deployment("old", 2), quota({ pods: "1" }), deployment("new")));
    await rm(path.join(from, RECORDED_PODS_FILE));
    const order = ["resourcequotas/share", "deployments.apps/new"].map(
      (file) => `# in order of creation: default/${file}.yaml`,
    );
    await editFile(path.join(from, EXPORT_INDEX_FILE), "# format: 2", order.join("\r\n"));
    expect(await podsOf(await start({ from }))).toEqual(["old", "old"]);
  });
});

describe("an export that is restored without the control API", () => {
  async function restored(folder: string): Promise<Cluster> {
    const { cluster, access } = await editor();
    const client = createJsonApiClient(access);
    const { errors } = await importInto(client, await readManifestsAtPath(folder)).finally(() => client.close());
    expect(errors).toEqual([]);
    await cluster.settle();
    return cluster;
  }
  const resources = ["pods", "deployments", "statefulsets", "daemonsets", "jobs"];
  const resourceRules = [{ apiGroups: ["*"], apiVersions: ["*"], operations: ["CREATE"], resources }];
  const ban = validating("pods", "false", { matchConstraints: { resourceRules } });

  it.each<[string, object[]]>([
    ["a quota on workloads", [WORKLOADS, quota({ "count/deployments.apps": "0", "count/jobs.batch": "0" })]],
    ["a policy on pods and workloads", [[...WORKLOADS, deployment("idle", 0)], ban]],
    ["a policy that refuses new and adopted pods", [WORKLOADS, validating("pods", "false"), deployment("new")]],
    ["a full quota", [deployment("z", 2), quota({ pods: "3", "count/deployments.apps": "2" }), deployment("a", 3)]],
  ])("has the same pods under %s", async (_, steps) => {
    const origin = await clusterAfter(...steps);
    expect(await describePods(await restored(await exported(origin)))).toEqual(await describePods(origin));
  });

  it("has its pods mutated as in the original", async () => {
    const origin = await clusterAfter(deployment("old"), podLabelPolicy, deployment("new"));
    expect(await podsOf(await restored(await exported(origin)))).toEqual(["new (mutated)", "old"]);
  });

  it("has the claims that a workload owns under a lowered quota, also in an export of 1.2", async () => {
    const folder = await exportWithOwnedClaim(quota({ "requests.storage": "1Gi" }));
    expect(await (await restored(folder)).list("persistentvolumeclaims")).toHaveLength(1);

    await rm(path.join(folder, RECORDED_PODS_FILE));
    const order = ["resourcequotas/share", "deployments.apps/web"].map(
      (file) => `# in order of creation: default/${file}.yaml`,
    );
    await editFile(path.join(folder, EXPORT_INDEX_FILE), "# format: 2", order.join("\n"));
    expect(await (await restored(folder)).list("persistentvolumeclaims")).toHaveLength(1);
  });
});

describe("a file that is added to an export", () => {
  it.each([
    ["violates PodSecurity", baseline("default")],
    ["exceeded quota", quota({ pods: "0" })],
  ])("is refused with %s, even if it is listed first", async (message, policy) => {
    const from = await exported(await clusterAfter(policy));
    await writeFile(path.join(from, "0.json"), JSON.stringify(pod("added", { hostPID: true })));
    await expect(start({ from })).rejects.toThrow(message);
  });

  it("loads first if it has the namespace or CRD of an exported object", async () => {
    const objects = [object("example.com/v1", "Ban", "a"), pod("web", {}, { namespace: "shop" })];
    const from = await exported(await clusterAfter([baseline("shop"), crd, ...objects]));
    for (const folder of ["namespaces", "customresourcedefinitions.apiextensions.k8s.io"])
      await rename(path.join(from, "_cluster", folder), path.join(from, `z-${folder}`));
    const copy = await clusterAfter([from]);
    for (const item of objects) await expect(copy.get(item)).resolves.toMatchObject({ kind: item.kind });
  });
});
