import { randomUUID } from "node:crypto";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import type { ApiObject } from "../../../api/kinds/object.js";
import {
  CONFIG_MAPS,
  ENDPOINT_SLICES,
  ENDPOINTS,
  EVENTS,
  LEASES,
  NAMESPACES,
  SERVICE_CIDRS,
  SERVICES,
  type TypedResource,
} from "../../../api/kinds/resources.js";
import { bootstrap } from "../../../cluster/built-in-objects/bootstrap.js";
import { type Cluster, type ClusterOptions, startCluster } from "../../../cluster/index.js";
import { LAUNCHER_SETTINGS, type LauncherOptions } from "../../../cluster/options/launcher-settings.js";
import { pollUntil } from "../../support/cluster.js";
import { freshCluster } from "../../support/fresh-cluster.js";
import { HttpClient } from "../../support/http.js";
import { issueCa } from "../../support/pki.js";

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;
const SYSTEM = { namespace: "kube-system" };
const AUTHENTICATION = "extension-apiserver-authentication";
const TRACKING = "kube-apiserver-legacy-service-account-token-tracking";
const LEASE = "apiserver-6vzvajxlkf7lcarzgdc4jnyaru";

function stopAfterTest(cluster: Cluster): Cluster {
  onTestFinished(() => cluster.stop());
  return cluster;
}

const start = async (options: LauncherOptions = {}): Promise<Cluster> =>
  stopAfterTest(
    await startCluster({ clock: "manual", controllers: false, dnsPort: false, environment: "none", ...options }),
  );
const fresh = async (options: ClusterOptions = {}): Promise<Cluster> =>
  stopAfterTest(await freshCluster({ clock: "manual", dnsPort: false, nodes: 1, ...options }));

function temporaryFolder(): string {
  const folder = mkdtempSync(path.join(os.tmpdir(), "mockube-loops-"));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

/** Reads what is stored, which unlike a request renews nothing. */
const stored = <T extends ApiObject>(cluster: Cluster, resource: TypedResource<T>, namespace: string, name: string) =>
  cluster.informers.informer<T>(resource).get(namespace, name);
const service = (cluster: Cluster) => stored(cluster, SERVICES, "default", "kubernetes");
const endpoints = (cluster: Cluster) => stored(cluster, ENDPOINTS, "default", "kubernetes");
const slice = (cluster: Cluster) => stored(cluster, ENDPOINT_SLICES, "default", "kubernetes");
const configData = (cluster: Cluster, name: string) => stored(cluster, CONFIG_MAPS, "kube-system", name)?.data;
const lease = (cluster: Cluster, name = LEASE) => stored(cluster, LEASES, "kube-system", name);

const portOf = (cluster: Cluster): number => Number(new URL(cluster.url).port);
const revisionOf = async (cluster: Cluster): Promise<string> =>
  (await cluster.client.resource(NAMESPACES).list("")).resourceVersion;

function expectApiService(cluster: Cluster): void {
  const port = portOf(cluster);
  expect(service(cluster)?.spec).toMatchObject({ clusterIP: "10.96.0.1", ports: [{ port: 443 }] });
  expect(endpoints(cluster)?.subsets).toMatchObject([{ addresses: [{ ip: "172.18.0.1" }], ports: [{ port }] }]);
  expect(slice(cluster)).toMatchObject({ endpoints: [{ addresses: ["172.18.0.1"] }], ports: [{ port }] });
}

async function deleteApiService(cluster: Cluster): Promise<void> {
  for (const kind of ["endpointslice", "endpoints", "service"]) await cluster.delete(`${kind}/kubernetes`);
}

const takeApiAddress = (cluster: Cluster) =>
  cluster.apply({
    apiVersion: "v1",
    kind: "Service",
    metadata: { name: "squatter" },
    spec: { clusterIP: "10.96.0.1", ports: [{ port: 80 }] },
  });

describe("the Service kubernetes", () => {
  it("comes back in the next round of ten seconds, even without controllers", async () => {
    const cluster = await start();
    await cluster.time.advance(4000);
    await deleteApiService(cluster);
    await cluster.time.advance(5999);
    expect([service(cluster), endpoints(cluster), slice(cluster)]).toEqual([undefined, undefined, undefined]);
    await cluster.time.advance(1);
    expectApiService(cluster);
  });

  it("comes back at once where pods start at once, with a fork's own port", async () => {
    const fork = await fresh();
    await deleteApiService(fork);
    await fork.settle();
    expectApiService(fork);
  });

  it("comes back after a fork or a snapshot that was taken while it was gone", async () => {
    const cluster = await start();
    await deleteApiService(cluster);
    await cluster.delete("servicecidr/kubernetes");
    const [fork, snapshot] = [await cluster.fork(), await cluster.snapshot()];
    await cluster.restore(snapshot);
    for (const copy of [fork, cluster]) {
      await copy.time.settle();
      expectApiService(copy);
      expect(stored(copy, SERVICE_CIDRS, "", "kubernetes")).toBeDefined();
    }
  });

  it("comes back within a round after another Service has released its address", async () => {
    const cluster = await start();
    await cluster.delete("service/kubernetes");
    await takeApiAddress(cluster);
    await cluster.time.advance(24 * HOUR);
    expect(service(cluster)).toBeUndefined();
    await cluster.delete("service/squatter");
    await cluster.time.advance(10_000);
    expectApiService(cluster);
  });

  it("keeps edited ports, and copies those of its Endpoints to the slice", async () => {
    const cluster = await fresh();
    const ports = [{ name: "https", port: 1234, protocol: "TCP" }];
    await cluster.patch("service/kubernetes", { spec: { ports: [{ port: 443, targetPort: 1234 }] } });
    await cluster.patch("endpoints/kubernetes", { subsets: [{ addresses: [{ ip: "192.0.2.1" }], ports }] });
    await cluster.time.advance(MINUTE);
    expect(service(cluster)?.spec.ports).toMatchObject([{ targetPort: 1234 }]);
    expect(endpoints(cluster)?.subsets).toEqual([{ addresses: [{ ip: "172.18.0.1" }], ports }]);
    expect(slice(cluster)?.ports).toEqual(ports);
  });

  it.each([
    ["endpoints", { subsets: null }],
    ["endpoints", { metadata: { labels: null } }],
    ["endpointslice", { ports: [{ name: "https", port: 1234 }], endpoints: [] }],
    ["endpointslice", { metadata: { labels: { "kubernetes.io/service-name": "other" } } }],
  ])("corrects its %s after the patch %j", async (kind, patch) => {
    const cluster = await fresh();
    const labels = () => [endpoints(cluster)?.metadata.labels, slice(cluster)?.metadata.labels];
    const before = labels();
    await cluster.patch(`${kind}/kubernetes`, patch);
    await cluster.time.advance(10_000);
    expectApiService(cluster);
    expect(labels()).toEqual(before);
  });

  it("replaces a slice of another address type", async () => {
    const cluster = await fresh({ pace: "real" });
    await cluster.delete("endpointslice/kubernetes");
    const replacement = { metadata: { name: "kubernetes" }, addressType: "IPv6", endpoints: [] };
    await cluster.client.resource(ENDPOINT_SLICES).create("default", replacement);
    await cluster.time.advance(10_000);
    expectApiService(cluster);
  });
});

describe("the namespace kube-node-lease", () => {
  it("comes back within a minute, and the nodes renew their Leases in it", async () => {
    const cluster = await fresh({ pace: "real" });
    await cluster.delete("namespace/kube-node-lease");
    await cluster.time.advance(MINUTE);
    expect(stored(cluster, NAMESPACES, "", "kube-node-lease")?.status?.phase).toBe("Active");
    expect((await cluster.client.resource(LEASES).list("kube-node-lease")).items).toHaveLength(1);
  });
});

describe(`the ConfigMap ${AUTHENTICATION}`, () => {
  it("comes back at once", async () => {
    const cluster = await start();
    const before = configData(cluster, AUTHENTICATION);
    await cluster.delete(`configmap/${AUTHENTICATION}`, SYSTEM);
    await cluster.settle();
    expect(configData(cluster, AUTHENTICATION)).toEqual(before);
  });

  it("regains the server's values within a minute, beside those of other servers", async () => {
    const cluster = await start();
    const before = configData(cluster, AUTHENTICATION) ?? {};
    const other = issueCa("CN=other").cert;
    const data = {
      "client-ca-file": other,
      "requestheader-client-ca-file": "",
      "requestheader-allowed-names": '["other"]',
      "requestheader-group-headers": "not JSON",
      unknown: "key",
    };
    await cluster.patch(`configmap/${AUTHENTICATION}`, { data }, SYSTEM);
    await cluster.time.advance(MINUTE);
    expect(configData(cluster, AUTHENTICATION)).toEqual({
      ...before,
      "client-ca-file": other + before["client-ca-file"],
      "requestheader-allowed-names": '["other","front-proxy-client"]',
    });
  });

  it("gets a CA that is added to the client CA file", async () => {
    const clientCaFile = path.join(temporaryFolder(), "ca.crt");
    const [first, second] = ["first", "second"].map((name) => issueCa(`CN=${name}`).cert);
    writeFileSync(clientCaFile, first);
    const cluster = await start({ clientCaFile });
    writeFileSync(clientCaFile, first + second);
    // The server looks at the file at most once in a second of real time.
    const readAfterRound = () => cluster.time.advance(MINUTE).then(() => configData(cluster, AUTHENTICATION));
    const data = await pollUntil(readAfterRound, (current) => current?.["client-ca-file"].includes(second) === true);
    expect(data?.["client-ca-file"]).toContain(first);
  });
});

describe(`the ConfigMap ${TRACKING}`, () => {
  const today = (cluster: Cluster) => ({ since: new Date(cluster.time.now()).toISOString().slice(0, 10) });

  it("is created at most once in 30 minutes", async () => {
    const cluster = await start();
    expect(configData(cluster, TRACKING)).toEqual(today(cluster));
    await cluster.delete(`configmap/${TRACKING}`, SYSTEM);
    await cluster.delete("service/kubernetes");
    await cluster.time.advance(29 * MINUTE);
    expect(configData(cluster, TRACKING)).toBeUndefined();
    await cluster.time.advance(HOUR);
    expect(configData(cluster, TRACKING)).toBeDefined();

    await cluster.time.advance(HOUR);
    await cluster.delete(`configmap/${TRACKING}`, SYSTEM);
    await cluster.settle();
    expect(configData(cluster, TRACKING)).toEqual(today(cluster));
  });

  it.each(["2020-02-29", "2021-02-29", "soon", ""])("keeps the date %j only if it is valid", async (since) => {
    const cluster = await fresh();
    await cluster.patch(`configmap/${TRACKING}`, { data: { since } }, SYSTEM);
    await cluster.settle();
    expect(configData(cluster, TRACKING)).toEqual(since === "2020-02-29" ? { since } : today(cluster));
  });
});

describe("the identity Lease", () => {
  const renewedAt = (cluster: Cluster): number => Date.parse(lease(cluster)?.spec?.renewTime ?? "");

  it("is fresh for every read, and comes back after a deletion", async () => {
    const cluster = await start();
    for (const namespace of ["kube-system", ""]) {
      await cluster.time.advance(2 * HOUR);
      const labelSelector = "apiserver.kubernetes.io/identity=kube-apiserver";
      const { items } = await cluster.client.resource(LEASES).list(namespace, { labelSelector });
      expect(items.map(({ spec }) => Date.parse(spec?.renewTime ?? ""))).toEqual([cluster.time.now()]);
    }
    await cluster.delete(`lease/${LEASE}`, SYSTEM);
    await cluster.time.advance(10_000);
    expect(lease(cluster)?.spec).toMatchObject({
      holderIdentity: expect.stringMatching(`^${LEASE}_[0-9a-f-]{36}$`),
      leaseDurationSeconds: 3600,
    });
  });

  it("is renewed every ten seconds while a client watches it", async () => {
    const cluster = await start();
    const api = new HttpClient(cluster.url, cluster);
    onTestFinished(() => api.close());
    let advanced: Promise<void> | undefined;
    const events = await api.watch("/apis/coordination.k8s.io/v1/leases?watch=true", ({ length }) => {
      advanced ??= cluster.time.advance(20_000);
      return length === 3;
    });
    await advanced;
    expect(events.map(({ type }) => type)).toEqual(["ADDED", "MODIFIED", "MODIFIED"]);
    expect(renewedAt(cluster)).toBe(cluster.time.now());
  });

  it("is collected once it has expired, if it belongs to another API server", async () => {
    const cluster = await start();
    const spec = { renewTime: new Date(cluster.time.now()).toISOString().replace("Z", "000Z") };
    const create = (name: string, identity: string, leaseDurationSeconds: number) =>
      cluster.client.resource(LEASES).create("kube-system", {
        metadata: { name, labels: { "apiserver.kubernetes.io/identity": identity } },
        spec: { ...spec, leaseDurationSeconds },
      });
    await create("short", "kube-apiserver", 60);
    await create("long", "kube-apiserver", 5400);
    await create("extension", "sample-apiserver", 60);
    const remaining = () => [LEASE, "short", "long", "extension"].filter((name) => lease(cluster, name));
    await cluster.time.advance(HOUR);
    expect(remaining()).toEqual([LEASE, "long", "extension"]);
    await cluster.time.advance(HOUR);
    expect(remaining()).toEqual([LEASE, "extension"]);
  });
});

describe("a cluster at rest", () => {
  it("writes nothing for the loops, and has no timer to wait for", async () => {
    const cluster = await start();
    const before = await revisionOf(cluster);
    expect(await cluster.time.settle()).toEqual({ movedMs: 0, pending: false });
    await cluster.time.advance(20 * 365 * 24 * HOUR);
    expect(await revisionOf(cluster)).toBe(before);
  });

  it("leaves deleted what a real cluster leaves deleted", async () => {
    const cluster = await fresh();
    const objects = ["service/kube-dns", "configmap/coredns", "storageclass/gp2", "clusterrole/system:basic-user"];
    const namespaceOf = (object: string) => (/^(service|configmap)/.test(object) ? SYSTEM : {});
    for (const object of objects) await cluster.delete(object, namespaceOf(object));
    await cluster.time.advance(2 * HOUR);
    for (const object of objects) await expect(cluster.get(object, namespaceOf(object))).rejects.toThrow("not found");
  });
});

describe("a restart", () => {
  it("repairs a cluster that lacks all of these objects, as releases up to 1.9 could leave it", async () => {
    const state = temporaryFolder();
    // The clock stands still, so the first cluster stops before it restores anything.
    const first = await start({ state });
    await deleteApiService(first);
    await first.delete(`lease/${LEASE}`, SYSTEM);
    await first.delete(`configmap/${TRACKING}`, SYSTEM);
    await first.patch(`configmap/${AUTHENTICATION}`, { data: null }, SYSTEM);
    await first.delete("namespace/kube-node-lease", { wait: false });
    await first.stop();

    const second = await start({ state, controllers: true });
    expectApiService(second);
    expect(lease(second)).toBeDefined();
    expect(configData(second, TRACKING)).toHaveProperty("since");
    expect(configData(second, AUTHENTICATION)?.["client-ca-file"]).toBe(second.ca);
    await second.time.settle();
    expect(stored(second, NAMESPACES, "", "kube-node-lease")?.status?.phase).toBe("Active");
  });

  it("succeeds although another writer restores the same objects, because the port is already open", async () => {
    const cluster = await start();
    await deleteApiService(cluster);
    await cluster.patch(`configmap/${AUTHENTICATION}`, { data: null }, SYSTEM);
    const { client } = cluster;
    const options = {
      earlierClient: client,
      separateClient: client,
      newUuid: randomUUID,
      environment: "none",
      nodes: 0,
      hasMetricsApi: false,
      apiPort: portOf(cluster),
      serviceCidr: "10.96.0.0/12",
      authorities: { clientCas: () => cluster.ca, hasClientCaFile: false, frontProxyCa: "" },
      isEnvironmentChosen: true,
      isFirstStart: false,
      corefile: "",
      now: cluster.clock.now(),
    } as const;
    await Promise.all([bootstrap(client, options), bootstrap(client, options)]);
    expectApiService(cluster);
    expect(configData(cluster, AUTHENTICATION)?.["client-ca-file"]).toBe(cluster.ca);
  });

  it("succeeds although another Service has the API server's address, and a quota allows no more objects", async () => {
    const state = temporaryFolder();
    const first = await start({ state, controllers: ["resourcequota-controller"] });
    await first.delete("service/kubernetes");
    await takeApiAddress(first);
    await first.delete(`lease/${LEASE}`, SYSTEM);
    const hard = { "count/leases.coordination.k8s.io": "0" };
    const metadata = { name: "full", ...SYSTEM };
    await first.apply({ apiVersion: "v1", kind: "ResourceQuota", metadata, spec: { hard } });
    await first.settle();
    await first.stop();

    const second = await start({ state });
    expect([service(second), lease(second)]).toEqual([undefined, undefined]);
    await second.delete("service/squatter");
    await second.delete("resourcequota/full", SYSTEM);
    await second.time.advance(MINUTE);
    expect(service(second)?.spec.clusterIP).toBe("10.96.0.1");
    expect(lease(second)).toBeDefined();
  });

  it("reports the node ports that a new range excludes", async () => {
    const state = temporaryFolder();
    const first = await start({ state });
    const ports = [30001, 31001].map((nodePort) => ({ name: `p${nodePort}`, port: nodePort, nodePort }));
    const spec = { type: "NodePort", ports };
    await first.apply({ apiVersion: "v1", kind: "Service", metadata: { name: "web" }, spec });
    await first.stop();

    const second = await start({ state, [LAUNCHER_SETTINGS]: { nodePorts: [31000, 31999] } });
    await second.time.advance(3 * MINUTE);
    expect((await second.client.resource(EVENTS).list("default")).items).toMatchObject([
      {
        type: "Warning",
        reason: "PortOutOfRange",
        message: "Port 30001 is not within the port range 31000-31999; please recreate service",
        series: { count: 2 },
      },
    ]);
  });
});
