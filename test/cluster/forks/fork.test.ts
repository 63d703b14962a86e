import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { KubeObject } from "../../../api/kinds/object.js";
import { type Cluster, startCluster } from "../../../cluster/index.js";
import { HttpClient, type Json } from "../../support/http.js";

const NAMESPACE = "/api/v1/namespaces/default";
const configMap = (name: string, data: object = {}): object => ({ metadata: { name }, data });
const service = (name: string, more: object = {}): object => ({
  metadata: { name },
  spec: { ports: [{ port: 80 }], ...more },
});
const definition = {
  metadata: { name: "wheels.example.org" },
  spec: {
    group: "example.org",
    names: { plural: "wheels", kind: "Wheel" },
    scope: "Namespaced",
    versions: [
      {
        name: "v1",
        served: true,
        storage: true,
        schema: { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } },
      },
    ],
  },
};
const pod = (name: string, spec: object = {}): object => ({
  metadata: { name },
  spec: {
    containers: [
      {
        name: "main",
        image: "busybox:1.36",
        command: ["sleep", "infinity"],
        volumeMounts: [{ name: "data", mountPath: "/data" }],
      },
    ],
    volumes: [{ name: "data", emptyDir: {} }],
    ...spec,
  },
});

let origin: Cluster;
const ends: (() => unknown)[] = [];
beforeAll(async () => {
  origin = await startCluster({ nodes: 1, environment: "kind", dnsPort: false, clock: "manual", seed: 7 });
  await request(origin, "POST", `${NAMESPACE}/configmaps`, configMap("shared", { from: "origin" }));
  await request(origin, "POST", `${NAMESPACE}/pods`, pod("web"));
  await origin.settle();
  await origin.exec("pod/web", ["sh", "-c", "echo first > /data/file"]);
  // the fork of a busy cluster starts at once, and writes its own port
  await origin.settle();
});
afterAll(async () => {
  for (const end of ends.reverse()) await end();
  await origin.stop();
});

/** Asks over HTTPS, on a connection of its own. */
async function request(
  cluster: Cluster,
  method: string,
  at: string,
  body?: unknown,
  token = cluster.token,
): Promise<Json> {
  const api = new HttpClient(cluster.url, { ca: cluster.ca, token });
  try {
    return (await api.request(method, at, { body })).body;
  } finally {
    api.close();
  }
}
async function fork(of = origin): Promise<Cluster> {
  const cluster = await of.fork();
  ends.push(() => cluster.stop());
  return cluster;
}
const revisionOf = async (cluster: Cluster): Promise<string> =>
  (await request(cluster, "GET", "/api/v1/namespaces")).metadata.resourceVersion;

describe("a new fork", () => {
  it("has the origin's objects, revision and token on its own port", async () => {
    const copy = await fork();
    expect(copy.port).not.toBe(origin.port);
    expect(copy.kubeconfig).toBe(origin.kubeconfig.replaceAll(String(origin.port), String(copy.port)));
    expect(await revisionOf(copy)).toBe(await revisionOf(origin));
    const at = `${NAMESPACE}/configmaps/shared`;
    expect(await request(copy, "GET", at)).toEqual(await request(origin, "GET", at));
    expect(
      await copy.client.resource({ group: "", version: "v1", resource: "configmaps" }).get("default", "shared"),
    ).toMatchObject({
      data: { from: "origin" },
    });
  });
  it("keeps pods running with their files", async () => {
    const copy = await fork();
    expect((await copy.exec("pod/web", ["cat", "/data/file"])).stdout).toBe("first\n");
    const { status, metadata } = await request(copy, "GET", `${NAMESPACE}/pods/web`);
    expect(status).toMatchObject({ phase: "Running", containerStatuses: [{ restartCount: 0 }] });
    expect(metadata.uid).toBe((await request(origin, "GET", `${NAMESPACE}/pods/web`)).metadata.uid);
  });
  it("does not repeat the origin's events or lease renewals", async () => {
    const copy = await fork();
    const leaseOf = async () =>
      (await request(copy, "GET", "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases/node-0")).spec
        .renewTime;
    const [before, renewed] = [Number(await revisionOf(copy)), await leaseOf()];
    await request(copy, "POST", `${NAMESPACE}/configmaps`, configMap("first"));
    await copy.settle();
    const { items } = await request(copy, "GET", "/api/v1/events");
    expect(items.filter(({ metadata }: KubeObject) => Number(metadata.resourceVersion) > before)).toEqual([]);
    expect(await leaseOf()).toBe(renewed);
    await copy.time?.advance(11_000);
    expect(Date.parse(await leaseOf())).toBeGreaterThan(Date.parse(renewed));
  });
  it("runs its own controllers", async () => {
    const copy = await fork();
    const template = {
      metadata: { labels: { app: "db" } },
      spec: { containers: [{ name: "main", image: "nginx:1.27" }] },
    };
    await request(copy, "POST", "/apis/apps/v1/namespaces/default/statefulsets", {
      metadata: { name: "db" },
      spec: { replicas: 3, serviceName: "db", selector: { matchLabels: { app: "db" } }, template },
    });
    await copy.time?.settle();
    expect((await request(copy, "GET", "/apis/apps/v1/namespaces/default/statefulsets/db")).status).toMatchObject({
      readyReplicas: 3,
    });
    const names = async (cluster: Cluster) =>
      (await request(cluster, "GET", `${NAMESPACE}/pods`)).items.map(({ metadata }: KubeObject) => metadata.name);
    expect(await names(copy)).toEqual(["db-0", "db-1", "db-2", "web"]);
    expect(await names(origin)).toEqual(["web"]);
  });
});

describe("fork isolation", () => {
  /** Each case changes the first cluster and returns a problem, or `undefined`, for each of the two clusters. */
  const CASES: Record<string, (written: Cluster, other: Cluster) => Promise<[unknown, unknown]>> = {
    async objects(written, other) {
      await request(written, "POST", `${NAMESPACE}/configmaps`, configMap("new"));
      const code = async (cluster: Cluster) => (await request(cluster, "GET", `${NAMESPACE}/configmaps/new`)).code;
      return [await code(written), (await code(other)) === 404 ? undefined : "there"];
    },
    async definitions(written, other) {
      await request(written, "POST", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", definition);
      await written.settle();
      const kind = async (cluster: Cluster) =>
        (await request(cluster, "GET", "/apis/example.org/v1/namespaces/default/wheels"))?.kind;
      return [(await kind(written)) === "WheelList" ? undefined : "missing", await kind(other)];
    },
    async roles(written, other) {
      const jane = written.user({ name: "jane" });
      expect(jane.cert).toContain("CERTIFICATE");
      await request(written, "POST", "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings", {
        metadata: { name: "jane" },
        roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name: "view" },
        subjects: [{ apiGroup: "rbac.authorization.k8s.io", kind: "User", name: "jane" }],
      });
      const may = async (cluster: Cluster) => {
        const spec = { user: "jane", resourceAttributes: { verb: "list", resource: "pods" } };
        return (await request(cluster, "POST", "/apis/authorization.k8s.io/v1/subjectaccessreviews", { spec })).status
          .allowed;
      };
      return [(await may(written)) ? undefined : "refused", (await may(other)) ? "allowed" : undefined];
    },
    async quotas(written, other) {
      await request(written, "POST", `${NAMESPACE}/resourcequotas`, {
        metadata: { name: "none" },
        spec: { hard: { "count/secrets": "0" } },
      });
      await written.settle();
      const add = async (cluster: Cluster) =>
        (await request(cluster, "POST", `${NAMESPACE}/secrets`, { metadata: { generateName: "s-" } })).code;
      return [(await add(written)) === 403 ? undefined : "created", await add(other)];
    },
    async "IP addresses"(written, other) {
      const take = async (cluster: Cluster, name: string) =>
        (await request(cluster, "POST", `${NAMESPACE}/services`, service(name, { clusterIP: "10.96.7.7" }))).code;
      return [
        ((await take(written, "a")) ?? (await take(written, "b")) === 422) ? undefined : "taken twice",
        await take(other, "c"),
      ];
    },
    async volumes(written, other) {
      await written.exec("pod/web", ["sh", "-c", "echo second > /data/file"]);
      const text = async (cluster: Cluster) => (await cluster.exec("pod/web", ["cat", "/data/file"])).stdout;
      return [
        (await text(written)) === "second\n" ? undefined : "lost",
        (await text(other)) === "first\n" ? undefined : "changed",
      ];
    },
    async time(written, other) {
      const before = [written.clock.now(), other.clock.now()];
      expect(before[0]).toBe(before[1]);
      await written.time?.advance(60_000);
      return [
        written.clock.now() - before[0] === 60_000 ? undefined : "stands",
        other.clock.now() === before[1] ? undefined : "moved",
      ];
    },
  };
  it.each(Object.entries(CASES))("does not share changes to %s", async (_name, act) => {
    const first = await fork();
    const second = await fork(first);
    const [third, fourth] = [await fork(first), await fork(second)];
    expect(await act(first, second)).toEqual([undefined, undefined]);
    // a fork of a fork, made before either was changed
    expect(await act(fourth, third)).toEqual([undefined, undefined]);
  });
});

describe("stopping a fork", () => {
  it("leaves its origin running", async () => {
    const first = await origin.fork();
    const second = await first.fork();
    await request(second, "POST", `${NAMESPACE}/configmaps`, configMap("late"));
    await second.stop();
    await expect(request(second, "GET", "/version")).rejects.toThrow("ECONNREFUSED");
    expect((await request(first, "GET", `${NAMESPACE}/configmaps`)).items).toHaveLength(2);
    await first.stop();
    expect((await request(origin, "GET", `${NAMESPACE}/configmaps/shared`)).data).toEqual({ from: "origin" });
  });
  it("leaks no timers or sockets after 100 forks", async () => {
    const used = (): string[] => process.getActiveResourcesInfo().filter((name) => /^(Timeout|TCP|TLS|UDP)/.test(name));
    const resources = used().length;
    const forks = await Promise.all(Array.from({ length: 100 }, () => origin.fork()));
    // some of them have been used
    for (const copy of forks.slice(0, 5)) await request(copy, "POST", `${NAMESPACE}/configmaps`, configMap("one"));
    await Promise.all(forks.map((copy) => copy.stop()));
    await new Promise((resolve) => setImmediate(resolve));
    expect(used().length).toBeLessThanOrEqual(resources);
  });
});
