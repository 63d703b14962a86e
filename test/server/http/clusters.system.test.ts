import { readdirSync } from "node:fs";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { type Cluster, manualClock, startCluster } from "../../../cluster/index.js";
import { Child } from "../../crash/child.js";
import { type BuiltPackage, buildPackage } from "../../support/built.js";
import { pollUntil } from "../../support/cluster.js";
import { HttpClient, type Json } from "../../support/http.js";
import { APPS_DEFAULT, CORE_DEFAULT, configMap } from "./support.js";

const COUNT = 10;
const set = (replicas: number): Json => ({
  apiVersion: "apps/v1",
  kind: "StatefulSet",
  metadata: { name: "db" },
  spec: {
    serviceName: "db",
    replicas,
    selector: { matchLabels: { app: "db" } },
    template: {
      metadata: { labels: { app: "db" } },
      spec: { containers: [{ name: "db", image: "shop/db:1", volumeMounts: [{ name: "data", mountPath: "/data" }] }] },
    },
    volumeClaimTemplates: [
      {
        metadata: { name: "data" },
        spec: { accessModes: ["ReadWriteOnce"], storageClassName: "gp2", resources: { requests: { storage: "1Gi" } } },
      },
    ],
  },
});
const readySet = (api: HttpClient, replicas: number): Promise<Json> =>
  pollUntil(
    async () => (await api.get(`${APPS_DEFAULT}/statefulsets/db`)).body.status,
    (status) => status.readyReplicas === replicas,
  );

describe("multiple clusters in one process", () => {
  // a private temporary folder, so that any leftover file comes from these tests
  const usual = process.env.TMPDIR;
  let temporary: string;
  beforeAll(async () => {
    temporary = await mkdtemp(path.join(tmpdir(), "clusters-"));
    process.env.TMPDIR = temporary;
  });
  afterAll(async () => {
    if (usual === undefined) delete process.env.TMPDIR;
    else process.env.TMPDIR = usual;
    await rm(temporary, { recursive: true, force: true });
  });

  it(`runs ${COUNT} isolated clusters and leaks no files or handles`, async () => {
    const handles = (): string[] =>
      process.getActiveResourcesInfo().filter((kind) => /TCP|UDP|TLS|Timeout|FSEvent/.test(kind));
    const before = handles().length;
    const clusters = await Promise.all(Array.from({ length: COUNT }, () => startCluster()));
    const apis = clusters.map((cluster) => new HttpClient(cluster.url, cluster));
    try {
      await Promise.all(
        apis.map(async (api, i) => {
          expect((await api.request("POST", `${CORE_DEFAULT}/configmaps`, { body: configMap(`only-${i}`) })).code).toBe(
            201,
          );
          expect((await api.request("POST", `${APPS_DEFAULT}/statefulsets`, { body: set(1 + (i % 3)) })).code).toBe(
            201,
          );
          await readySet(api, 1 + (i % 3));
        }),
      );
      for (const [i, api] of apis.entries()) {
        const own = (await api.get(`${CORE_DEFAULT}/configmaps`)).body.items
          .map((item: Json) => item.metadata.name)
          .filter((name: string) => name.startsWith("only-"));
        expect(own).toEqual([`only-${i}`]);
        expect((await api.get("/api/v1/persistentvolumes")).body.items).toHaveLength(1 + (i % 3));
        expect(readdirSync(clusters[i].volumesDir)).toHaveLength(1 + (i % 3));
      }
      expect(new Set(clusters.map((c) => c.token)).size).toBe(COUNT);
      expect(new Set(clusters.flatMap((c) => [c.port, c.dnsPort])).size).toBe(COUNT * 2);

      // tokens and CAs are not shared between clusters
      const stranger = new HttpClient(clusters[0].url, { ca: clusters[0].ca, token: clusters[1].token });
      expect((await stranger.get("/version")).code).toBe(401);
      stranger.close();
      const misled = new HttpClient(clusters[0].url, { ca: clusters[1].ca, token: clusters[0].token });
      await expect(misled.get("/version")).rejects.toThrow(/self-signed|unable to|certificate/);
      misled.close();

      // stopping one cluster does not affect the others
      await clusters[0].stop();
      expect(
        (
          await apis[1].request("PATCH", `${APPS_DEFAULT}/statefulsets/db/scale`, {
            body: { spec: { replicas: 1 } },
            type: "application/merge-patch+json",
          })
        ).code,
      ).toBe(200);
      await pollUntil(
        async () => (await apis[1].get(`${CORE_DEFAULT}/pods`)).body.items,
        (pods) => pods.length === 1,
      );
      await expect(apis[0].get("/version")).rejects.toThrow();
    } finally {
      for (const api of apis) api.close();
      await Promise.all(clusters.map((cluster) => cluster.stop()));
    }
    expect(readdirSync(temporary)).toEqual([]);
    // sockets take a turn or two to be closed
    await pollUntil(handles, (open) => open.length <= before);
  });

  it("ends open watches and requests on stop(), which is idempotent", async () => {
    const cluster = await startCluster({ dnsPort: false });
    const api = new HttpClient(cluster.url, cluster);
    let begun = (): void => {};
    const first = new Promise<void>((resolve) => {
      begun = resolve;
    });
    const watching = api.watch("/api/v1/pods?watch=1", () => false, 10_000).catch(() => "cut");
    const other = api
      .watch(
        "/api/v1/namespaces?watch=1",
        () => {
          begun();
          return false;
        },
        10_000,
      )
      .catch(() => "cut");
    await first;
    const writes = Array.from({ length: 20 }, (_, i) =>
      api.request("POST", `${CORE_DEFAULT}/configmaps`, { body: configMap(`late-${i}`) }).then(
        ({ code }) => code,
        () => 0,
      ),
    );
    await Promise.all([cluster.stop(), cluster.stop()]);
    await cluster.stop();
    // each was answered in full or not at all
    for (const code of await Promise.all(writes)) expect([0, 201]).toContain(code);
    await Promise.all([watching, other]);
    api.close();
  });

  it("generates the same names, UIDs and timestamps from the same seed and clock", async () => {
    const tell = async (): Promise<string[]> => {
      const clock = manualClock(Date.UTC(2030, 0, 1));
      const cluster: Cluster = await startCluster({ clock, seed: 7, dnsPort: false, controllers: false });
      const created = await cluster.client
        .resource({ group: "", version: "v1", resource: "configmaps" })
        .create("default", { metadata: { generateName: "x-" } });
      await cluster.stop();
      return [
        created.metadata.name,
        created.metadata.uid,
        created.metadata.resourceVersion,
        created.metadata.creationTimestamp,
      ] as string[];
    };
    const first = await tell();
    expect(await tell()).toEqual(first);
    expect(first[3]).toBe("2030-01-01T00:00:00Z");
  });

  it("leaves no files after a failed start", async () => {
    const there = await startCluster({ dnsPort: false, controllers: false });
    const before = readdirSync(temporary);
    await expect(startCluster({ port: there.port })).rejects.toThrow("EADDRINUSE");
    expect(readdirSync(temporary)).toEqual(before);
    await there.stop();
  });
});

describe("built library", () => {
  let built: BuiltPackage;
  let folder: string;
  beforeAll(async () => {
    built = buildPackage();
    folder = await mkdtemp(path.join(tmpdir(), "library-"));
  });
  afterAll(async () => {
    await rm(folder, { recursive: true, force: true });
  });

  it("lets the process exit after its clusters are stopped", async () => {
    const program = `
      import { mkdtempSync, readdirSync } from "node:fs";
      import { tmpdir } from "node:os";
      const { startCluster } = await import(${JSON.stringify(built.library)});
      const clusters = await Promise.all([startCluster(), startCluster({ environment: "kind" }), startCluster({ controllers: false, dnsPort: false })]);
      await Promise.all(clusters.map((c) => c.client.resource({ group: "apps", version: "v1", resource: "statefulsets" }).create("default", ${JSON.stringify(set(1))})));
      await Promise.all(clusters.map((c) => c.settle()));
      await Promise.all(clusters.map((c) => c.stop()));
      console.log(JSON.stringify(readdirSync(tmpdir()).filter((n) => n.startsWith("mockube-"))));
      process.once("exit", () => console.log("by itself"));
    `;
    const child = new Child("--input-type=module", ["-e", program], { TMPDIR: folder });
    const limit = setTimeout(() => void child.kill(), 20_000);
    const end = await child.ended();
    clearTimeout(limit);
    expect([end, child.stderr, child.lines]).toEqual([0, "", ["[]", "by itself"]]);
  });
});
