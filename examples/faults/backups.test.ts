import { type Cluster, type ClusterOptions, startCluster } from "mockube";
import { describe, expect, it, onTestFinished } from "vitest";
import { type Bug, startOperator } from "./backups.js";

async function clusterWithBackup(options: ClusterOptions = { controllers: false }): Promise<Cluster> {
  const cluster = await startCluster(options);
  onTestFinished(() => cluster.stop());
  await cluster.apply({ apiVersion: "v1", kind: "ConfigMap", metadata: { name: "daily", labels: { backup: "db" } } });
  return cluster;
}

/** Starts the operator, and waits until it has reconciled both the backup and its own update of it. */
async function runOperator(cluster: Cluster, bug?: Bug) {
  const operator = await startOperator(cluster.kubeconfig, bug);
  onTestFinished(() => operator.kill());
  await expect.poll(() => operator.reconciles).toBeGreaterThanOrEqual(2);
  return operator;
}

async function stopsWriting(bug?: Bug): Promise<void> {
  const cluster = await clusterWithBackup();
  const operator = await runOperator(cluster, bug);
  // Wait until a reconcile has written nothing, or there is something to report.
  const updates = () => cluster.requests({ verb: "update", resource: "configmaps" }).length;
  let report = "";
  const isDecided = async () => {
    report = await cluster.diagnose();
    return report !== "" || updates() < operator.reconciles;
  };
  // The operator shares this thread, so constant checks would slow its loop.
  await expect.poll(isDecided, { interval: 500, timeout: 60_000 }).toBe(true);
  expect(report, report).toBe("");
}

async function survivesStaleCache(bug?: Bug): Promise<void> {
  const cluster = await clusterWithBackup();
  cluster.fault({ resource: "jobs", lag: "1m" });
  await runOperator(cluster, bug);
  expect(await cluster.list("jobs")).toHaveLength(1);
}

async function survivesCrash(bug?: Bug): Promise<void> {
  const cluster = await clusterWithBackup();
  const firstWrite = cluster.fault({ hold: true, times: 1 });
  const operator = await startOperator(cluster.kubeconfig, bug);
  await firstWrite.waitForHits(1);
  await operator.kill();
  await firstWrite.end();

  await runOperator(cluster, bug);
  expect(await cluster.list("jobs")).toHaveLength(1);
}

const DATABASE = `
apiVersion: v1
kind: Service
metadata: { name: db }
spec: { selector: { app: db }, ports: [{ port: 80 }] }
---
apiVersion: v1
kind: Pod
metadata: { name: db, labels: { app: db } }
spec: { containers: [{ name: db, image: nginx }] }
`;

async function worksInAnotherDomain(bug?: Bug): Promise<void> {
  const cluster = await clusterWithBackup({ clusterDomain: "corp.test" });
  await cluster.apply(DATABASE);
  await cluster.wait("endpoints/db", ({ subsets }) => Boolean(subsets?.[0].addresses));
  await runOperator(cluster, bug);
  await cluster.wait("job/daily", "complete");
}

describe.each<[Bug, (bug?: Bug) => Promise<void>, RegExp]>([
  ["endless updates", stopsWriting, /configmap\/daily: .* keeps changing data.scheduledAt/],
  ["trusts its cache", survivesStaleCache, /length of 1 but got 2/],
  ["assumes both writes", survivesCrash, /length of 1 but got \+?0/],
  ["hard-coded domain", worksInAnotherDomain, /BackoffLimitExceeded/],
])("the test for the bug '%s'", (bug, test, failure) => {
  it("passes for the correct operator", () => test());
  it("fails for the faulty operator", () => expect(test(bug)).rejects.toThrow(failure));
});
