/** What must hold after every step, in every cluster, even in the middle of a rollout. */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { checkDns } from "./dns.js";
import { CLAIM_PATH, EMPTY_DIR_PATH } from "./manifests.js";
import type { Files } from "./model.js";
import type { Instance } from "./simulation.js";
import { claimOf, isTerminating, keyOf, listAll, reachablePods, shell } from "./state.js";
import { requireEqual, requireUnique, Violation } from "./violation.js";

async function checkAddresses({ cluster, model }: Instance): Promise<void> {
  const invariant = "a running pod has a unique IP";
  const running = (await listAll(cluster, "pods")).filter(({ status }) => status.phase === "Running");
  for (const pod of running) if (!pod.status.podIP) throw new Violation(invariant, `${keyOf(pod)} has none`);
  requireUnique(
    invariant,
    running.map((pod) => [pod.status.podIP, keyOf(pod)]),
  );
  for (const pod of running) {
    requireEqual(
      "a pod keeps its IP",
      `the IP of ${keyOf(pod)}`,
      pod.status.podIP,
      model.podIPs.get(pod.metadata.uid) ?? pod.status.podIP,
    );
    model.podIPs.set(pod.metadata.uid, pod.status.podIP);
  }
  const services = (await listAll(cluster, "services")).filter(({ spec }) => spec.clusterIP !== "None");
  requireUnique(
    "a Service has a unique cluster IP",
    services.map((service) => [service.spec.clusterIP, keyOf(service)]),
  );
}

async function checkBindings({ cluster }: Instance): Promise<void> {
  const invariant = "a volume has at most one bound claim";
  const volumes = await listAll(cluster, "persistentvolumes");
  const bound = (await listAll(cluster, "persistentvolumeclaims")).filter(({ status }) => status.phase === "Bound");
  requireUnique(
    invariant,
    bound.map((claim) => [claim.spec.volumeName, keyOf(claim)]),
  );
  for (const claim of bound) {
    const volume = volumes.find((candidate) => keyOf(candidate) === claim.spec.volumeName);
    requireEqual(
      invariant,
      `the claimRef of the volume of ${keyOf(claim)}`,
      volume?.spec.claimRef?.uid,
      claim.metadata.uid,
    );
  }
}

const filesOnDisk = (folder: string): Files =>
  Object.fromEntries(
    (existsSync(folder) ? readdirSync(folder) : [])
      .filter((name) => name !== "lost+found")
      .map((name) => [name, readFileSync(path.join(folder, name), "utf8").trim()]),
  );

/** Compares whole directories, so it also notices a file that leaks in from a fork or survives a restore. */
async function checkFiles({ cluster, model }: Instance): Promise<void> {
  const invariant = "files written to a claim are still there";
  const claims = await listAll(cluster, "persistentvolumeclaims");
  for (const [uid, { namespace, name, mayBeDeleted }] of model.claims)
    if (!mayBeDeleted && !claims.some((claim) => claim.metadata.uid === uid && !isTerminating(claim)))
      throw new Violation(invariant, `claim ${namespace}/${name} was deleted`);
  for (const claim of claims.filter(({ spec }) => spec.volumeName)) {
    const files = filesOnDisk(path.join(cluster.volumesDir, claim.spec.volumeName));
    requireEqual(invariant, `the volume of ${keyOf(claim)}`, files, model.claims.get(claim.metadata.uid)?.files ?? {});
  }
  for (const pod of await reachablePods(cluster)) {
    const filesIn = async (folder: string): Promise<Files> => {
      const lines = await shell(
        cluster,
        pod,
        `cd ${folder} && for file in $(ls | grep -v lost.found); do echo $file $(cat $file); done`,
      );
      return Object.fromEntries(lines.split("\n").flatMap((line) => (line ? [line.split(" ")] : [])));
    };
    // exec starts a container's program, so pods without files are left alone: most pods of a real test never see an
    // exec
    const inClaim = model.claims.get(claimOf(pod, claims)?.metadata.uid)?.files;
    if (inClaim) requireEqual(invariant, `${CLAIM_PATH} in ${keyOf(pod)}`, await filesIn(CLAIM_PATH), inClaim);
    const inEmptyDir = model.emptyDirs.get(pod.metadata.uid);
    if (inEmptyDir)
      requireEqual(
        "an emptyDir lives as long as its pod",
        `${EMPTY_DIR_PATH} in ${keyOf(pod)}`,
        await filesIn(EMPTY_DIR_PATH),
        inEmptyDir,
      );
  }
}

async function checkWorkloads({ cluster, model }: Instance): Promise<void> {
  const terminating = new Set((await listAll(cluster, "namespaces")).filter(isTerminating).map(keyOf));
  const lists = await Promise.all(
    ["statefulsets", "deployments", "daemonsets"].map((resource) => listAll(cluster, resource, "apps")),
  );
  const workloads = lists
    .flat()
    .filter((workload) => !isTerminating(workload) && !terminating.has(workload.metadata.namespace));
  requireEqual(
    "workloads are as the user applied them",
    "the list of workloads",
    workloads.map((workload) => `${keyOf(workload)} ${workload.spec.template.spec.containers[0].image}`).sort(),
    [...model.workloads].map(([key, { image }]) => `${key} ${image}`).sort(),
  );
}

async function checkUids({ cluster }: Instance): Promise<void> {
  const resources = ["namespaces", "nodes", "pods", "services", "persistentvolumeclaims", "persistentvolumes"];
  const objects = (await Promise.all(resources.map((resource) => listAll(cluster, resource)))).flat();
  requireUnique(
    "an object has a unique UID",
    objects.map((object) => [object.metadata.uid, keyOf(object)]),
  );
}

export async function checkInvariants(instance: Instance): Promise<void> {
  for (const check of [checkUids, checkAddresses, checkBindings, checkWorkloads, checkFiles, checkDns])
    await check(instance);
}
