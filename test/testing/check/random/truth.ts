/**
 * Gives an upgrade to a second cluster, and lists the harm that it does there. This knows only the two folders and
 * the cluster: neither what the generator has changed, nor any code of `check`.
 */
import { type Cluster, startCluster } from "../../../../cluster/index.js";
import type { Json } from "../../../support/http.js";
import { CLASSES, EXISTING_NAMESPACE, type Form } from "./app.js";
import { Deployer } from "./deployer.js";
import { watchEndpoints } from "./endpoints.js";
import { findLostMarkers, type Marker, plantMarkers } from "./markers.js";
import { awaitRollouts, listAll, listPods, nameOf } from "./workloads.js";

export interface Folders {
  readonly old: string;
  readonly current: string;
  readonly scratch: string;
}

export interface Harm {
  readonly type: string;
  readonly evidence: string;
}

/** Starts the cluster that each seed forks. At the real pace, an outage takes time on its clock. */
export async function startOrigin(): Promise<Cluster> {
  const cluster = await startCluster({ environment: "local", nodes: 3, clock: "manual", pace: "real", dnsPort: false });
  const { provisioner }: Json = await cluster.patch("storageclass/standard", { allowVolumeExpansion: true });
  const classes = CLASSES.map((name, index) => ({
    apiVersion: "storage.k8s.io/v1",
    kind: "StorageClass",
    metadata: { name },
    provisioner,
    allowVolumeExpansion: true,
    reclaimPolicy: index === 0 ? "Delete" : "Retain",
  }));
  await cluster.apply([{ apiVersion: "v1", kind: "Namespace", metadata: { name: EXISTING_NAMESPACE } }, ...classes]);
  await cluster.time.settle();
  return cluster;
}

/** Creates an object of each CRD, as the application's users do. */
async function plantCustomObjects(cluster: Cluster): Promise<void> {
  for (const { spec } of await listAll(cluster, "customresourcedefinitions")) {
    const apiVersion = `${spec.group}/${spec.versions[0].name}`;
    await cluster.apply({ apiVersion, kind: spec.names.kind, metadata: { name: "marker" }, spec: { color: "green" } });
  }
}

/** Lists the Namespaces and the custom objects that are not being deleted. */
async function listLasting(cluster: Cluster): Promise<Json[]> {
  const objects = await listAll(cluster, "namespaces");
  for (const { metadata } of await listAll(cluster, "customresourcedefinitions"))
    objects.push(...(await listAll(cluster, metadata.name)));
  return objects.filter(({ metadata }) => !metadata.deletionTimestamp);
}

async function findLostObjects(cluster: Cluster, before: readonly Json[]): Promise<Harm[]> {
  const remaining = new Set((await listLasting(cluster)).map(({ metadata }) => metadata.uid));
  const lost = before.filter(({ metadata }) => !remaining.has(metadata.uid));
  return lost.map(({ kind, metadata }) => ({ type: "lost object", evidence: `${kind}/${metadata.name}` }));
}

/** Starts a lasting pod from each CronJob's template, so that its volumes can get markers as a workload's do. */
async function holdCronJobs(cluster: Cluster): Promise<Json[]> {
  const deployments = (await listAll(cluster, "cronjobs")).map(({ metadata: { name, namespace }, spec }) => {
    const { containers, volumes } = spec.jobTemplate.spec.template.spec;
    const container = { ...containers[0], command: ["sleep", "86400"] };
    const labels = { cronjob: name };
    const template = {
      metadata: { labels },
      spec: { containers: [container], volumes, terminationGracePeriodSeconds: 1 },
    };
    const metadata = { name, namespace };
    return {
      apiVersion: "apps/v1",
      kind: "Deployment",
      metadata,
      spec: { selector: { matchLabels: labels }, template },
    };
  });
  return deployments.length > 0 ? cluster.apply(deployments) : [];
}

async function install(cluster: Cluster, deployer: Deployer, folder: string): Promise<Marker[]> {
  const error = await deployer.deploy(folder);
  const held = await holdCronJobs(cluster);
  const failure = error ?? (await awaitRollouts(cluster)).join(", ");
  if (failure) throw new Error(`the old revision does not work: ${failure}`);
  const markers = await plantMarkers(cluster);
  await plantCustomObjects(cluster);
  for (const deployment of held) await cluster.delete(deployment, { wait: false });
  await awaitRollouts(cluster);
  return markers;
}

/** Pods are replaced sooner or later, and only then miss what the upgrade has taken away. */
async function restartPods(cluster: Cluster): Promise<string[]> {
  for (const pod of await listPods(cluster)) await cluster.delete(pod, { wait: false });
  await holdCronJobs(cluster);
  return awaitRollouts(cluster);
}

export async function findHarm(origin: Cluster, form: Form, folders: Folders): Promise<Harm[]> {
  await using cluster = await origin.fork();
  const deployer = new Deployer(cluster, form, folders.scratch);
  const markers = await install(cluster, deployer, folders.old);
  const lasting = await listLasting(cluster);
  const endWatch = await watchEndpoints(cluster);

  const refusal = await deployer.deploy(folders.current);
  if (refusal) return [{ type: "refused", evidence: refusal }];
  const unready = await awaitRollouts(cluster);
  if (unready.length > 0) return [{ type: "never ready", evidence: unready.join(", ") }];
  const outages = await endWatch();

  const stuck = await restartPods(cluster);
  if (stuck.length > 0) return [{ type: "not ready after a restart", evidence: stuck.join(", ") }];
  const lostMarkers = await findLostMarkers(cluster, markers, (claim) => deployer.isProtected(claim));
  return [
    ...outages.map(({ service, hasEnded }) => ({
      type: hasEnded ? "outage" : "no endpoints",
      evidence: nameOf(service),
    })),
    ...lostMarkers.map(({ fate, claim }) => ({ type: `marker ${fate}`, evidence: nameOf(claim) })),
    ...(await findLostObjects(cluster, lasting)),
  ];
}
