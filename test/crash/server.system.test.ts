import { mkdtemp, readdir, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { seededRandom } from "../../cluster/randomness/random.js";
import { openStore } from "../../storage/index.js";
import { type BuiltPackage, buildPackage, ServerProcess } from "../support/built.js";
import { pollUntil } from "../support/cluster.js";
import type { HttpClient, Json } from "../support/http.js";
import { longRunCount } from "../support/long.js";
import { Stream } from "./stream.js";

/** A hundred with MOCKUBE_LONG=1. */
const KILLS = Number(process.env.MOCKUBE_KILLS ?? (longRunCount(1) > 0 ? 100 : 8));
const SEED = Number(process.env.MOCKUBE_SEED ?? Math.floor(Math.random() * 2 ** 32));
const SET = "/apis/apps/v1/namespaces/default/statefulsets/web";

const manifests: readonly [string, object][] = [
  [
    "/api/v1/namespaces/default/services",
    {
      apiVersion: "v1",
      kind: "Service",
      metadata: { name: "nginx" },
      spec: { clusterIP: "None", selector: { app: "nginx" }, ports: [{ name: "web", port: 80 }] },
    },
  ],
  [
    "/apis/apps/v1/namespaces/default/statefulsets",
    {
      apiVersion: "apps/v1",
      kind: "StatefulSet",
      metadata: { name: "web" },
      spec: {
        serviceName: "nginx",
        replicas: 3,
        selector: { matchLabels: { app: "nginx" } },
        template: {
          metadata: { labels: { app: "nginx" } },
          spec: {
            terminationGracePeriodSeconds: 0,
            containers: [{ name: "nginx", image: "nginx:1", volumeMounts: [{ name: "www", mountPath: "/www" }] }],
          },
        },
        volumeClaimTemplates: [
          {
            metadata: { name: "www" },
            spec: {
              accessModes: ["ReadWriteOnce"],
              storageClassName: "gp2",
              resources: { requests: { storage: "1Gi" } },
            },
          },
        ],
      },
    },
  ],
];

let built: BuiltPackage;
let folder: string;
beforeAll(async () => {
  built = buildPackage();
  folder = await mkdtemp(path.join(tmpdir(), "crash-server-"));
});
afterAll(async () => {
  await rm(folder, { recursive: true, force: true });
});

/** Checks that each stored value is a complete object that matches its key and revision. */
async function checkStore(file: string): Promise<void> {
  const store = openStore({ file });
  try {
    for (const { key, revision, bytes } of store.list("").entries) {
      const { metadata } = JSON.parse(bytes.toString()) as Json;
      const segments = key.split("/");
      if (metadata.name !== segments.at(-1) || (metadata.namespace && metadata.namespace !== segments.at(-2)))
        throw new Error(`${key} holds ${metadata.namespace}/${metadata.name}`);
      if (metadata.resourceVersion !== String(revision))
        throw new Error(`${key} at ${revision} says ${metadata.resourceVersion}`);
    }
  } finally {
    await store.close();
  }
}

const list = async (api: HttpClient, resource: string): Promise<Json[]> => {
  const answer = await api.get(resource);
  if (answer.code !== 200) throw new Error(`${resource}: ${answer.text}`);
  return answer.body.items;
};

/** Checks that no address is allocated twice after a crash. */
async function checkAddresses(api: HttpClient): Promise<void> {
  const pods = (await list(api, "/api/v1/pods")).filter(
    (pod) => pod.status.podIP && !["Failed", "Succeeded"].includes(pod.status.phase),
  );
  expect(new Set(pods.map((pod) => pod.status.podIP)).size).toBe(pods.length);
  const services = (await list(api, "/api/v1/services"))
    .map((service) => service.spec.clusterIP)
    .filter((ip) => ip !== "None");
  expect(new Set(services).size).toBe(services.length);
}

/** The set is complete, every claim and its volume name each other, and every volume has its directory. */
async function checkConverged(api: HttpClient, state: string, replicas: number): Promise<void> {
  await pollUntil(
    async () => (await api.get(SET)).body,
    ({ status, metadata }: Json) =>
      status.observedGeneration === metadata.generation &&
      status.readyReplicas === replicas &&
      status.replicas === replicas &&
      status.updatedReplicas === replicas &&
      status.currentRevision === status.updateRevision,
    30_000,
  );
  const pods = (await list(api, "/api/v1/namespaces/default/pods")).map((pod) => [
    pod.metadata.name,
    pod.status.phase,
    Boolean(pod.spec.nodeName),
  ]);
  expect(pods).toEqual(Array.from({ length: replicas }, (_, i) => [`web-${i}`, "Running", true]));
  const claims = await list(api, "/api/v1/namespaces/default/persistentvolumeclaims");
  expect(claims.length).toBeGreaterThanOrEqual(replicas);
  const bound = await pollUntil(
    async () => ({
      claims: await list(api, "/api/v1/namespaces/default/persistentvolumeclaims"),
      volumes: await list(api, "/api/v1/persistentvolumes"),
    }),
    // a claim whose pod was scaled away before a volume was made may wait on; the ones in use may not
    (now) =>
      now.claims.slice(0, replicas).every((c) => c.status.phase === "Bound") &&
      now.volumes.every((v) => v.status.phase === "Bound"),
  );
  for (const claim of bound.claims.filter((c) => c.spec.volumeName)) {
    const volume = bound.volumes.find((v) => v.metadata.name === claim.spec.volumeName);
    expect([claim.metadata.name, volume?.spec.claimRef.name, volume?.spec.claimRef.uid]).toEqual([
      claim.metadata.name,
      claim.metadata.name,
      claim.metadata.uid,
    ]);
  }
  expect(bound.volumes.length).toBe(bound.claims.filter((c) => c.spec.volumeName).length);
  const directories = await readdir(path.join(state, "volumes"));
  expect(directories.sort()).toEqual(bound.volumes.map((v) => v.metadata.name).sort());
}

describe("crash: the server under kill -9", () => {
  it(
    `loses no acknowledged write in ${KILLS} kills, and its StatefulSet still converges (seed ${SEED})`,
    async () => {
      const random = seededRandom(SEED);
      const state = path.join(folder, "state");
      const stream = new Stream(random);
      const starts: number[] = [];
      for (let round = 0; round <= KILLS; round++) {
        const began = performance.now();
        const server = new ServerProcess(built, state);
        // now and then it dies while it starts
        if (round > 0 && round < KILLS && random() < 0.2) {
          const dies = setTimeout(() => void server.child.kill(), random() * 300);
          await server.child.ended();
          clearTimeout(dies);
          continue;
        }
        const api = await server.ready();
        starts.push(performance.now() - began);
        try {
          if (round === 0)
            for (const [at, body] of manifests) expect((await api.request("POST", at, { body })).code).toBe(201);
          await stream.verify(api);
          await checkAddresses(api);
          if (round === KILLS) {
            expect(
              (
                await api.request("PATCH", SET, {
                  type: "application/merge-patch+json",
                  body: { spec: { replicas: 4 } },
                })
              ).code,
            ).toBe(200);
            await checkConverged(api, state, 4);
            break;
          }
          await stream.write(api, 20 + Math.floor(random() ** 2 * 600), () =>
            setTimeout(() => void server.child.kill(), random() * 8),
          );
        } catch (error) {
          throw new Error(`round ${round}: ${(error as Error).message}\n${server.child.stderr}`, { cause: error });
        } finally {
          api.close();
          expect(await server.child.kill()).toBe("SIGKILL");
        }
        expect(server.child.stderr).toBe("");
        await checkStore(path.join(state, "store.db"));
      }
      const { answered, landed, lost } = stream.totals;
      starts.sort((a, b) => a - b);
      console.log(
        `${KILLS} kills: ${answered} writes answered and all there; of those cut off ${landed} had landed and ${lost} had not; a start took ${Math.round(starts[starts.length >> 1])} ms (median), ${Math.round(starts.at(-1) ?? 0)} ms at most`,
      );
      // the kills must have interrupted writes, or the test proves nothing
      expect(answered).toBeGreaterThan(KILLS * 30);
      expect(landed + lost).toBeGreaterThan(0);
    },
    120_000 + KILLS * 20_000,
  );

  it("completes the bootstrap after being killed during its first start", async () => {
    const random = seededRandom(SEED);
    for (let round = 0; round < (KILLS > 50 ? 20 : 4); round++) {
      const state = path.join(folder, `first-${round}`);
      const cut = new ServerProcess(built, state);
      // a moment between the first file and the summary
      await pollUntil(
        () => readdir(state).catch(() => []),
        (files) => files.length > 0,
      );
      setTimeout(() => void cut.child.kill(), random() * 150);
      await cut.child.ended();
      const server = new ServerProcess(built, state);
      const api = await server.ready();
      try {
        const names = async (at: string) => (await list(api, at)).map((item) => item.metadata.name);
        expect(await names("/api/v1/namespaces")).toEqual(["default", "kube-node-lease", "kube-public", "kube-system"]);
        expect(await names("/api/v1/nodes")).toEqual(["node-0", "node-1", "node-2"]);
        expect(await names("/apis/storage.k8s.io/v1/storageclasses")).toEqual(["gp2"]);
        expect(await names("/api/v1/services")).toEqual(["kubernetes", "kube-dns"]);
        expect(await names("/api/v1/configmaps")).toContain("coredns");
        expect(await names("/api/v1/namespaces/default/serviceaccounts")).toEqual(["default"]);
      } finally {
        api.close();
        await server.child.kill();
      }
    }
  });
});
