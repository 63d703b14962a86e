/**
 * Whatever a test does first in a copy of a generated app must succeed. `MOCKUBE_SEED` sets the first seed, and
 * `MOCKUBE_LONG` the number of apps.
 */
import { Resolver } from "node:dns/promises";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { PODS, type Pod } from "../../../../client/api.js";
import { isPodReady } from "../../../../client/helpers/pod-util.js";
import { type Cluster, type Snapshot, startCluster } from "../../../../cluster/index.js";
import { longRunCount } from "../../../support/long.js";
import { sampled } from "../../../support/sampled.js";
import { waitFor } from "../../../support/wait-for.js";
import { CORE, libraryTarget, must } from "../../parity/target.js";
import { generateApp } from "./apps.js";

const get = (cluster: Cluster, path: string) => must(libraryTarget(cluster), "GET", path);
const readPage = async (response: Promise<Response>): Promise<string> => (await response).text();
const askServer = async (cluster: Cluster, name: string): Promise<string> =>
  (await cluster.exec(`pod/${name}`, ["wget", "-qO-", "localhost"], { container: "main" })).stdout;

/** Each returns the page of the server with this name. */
const FIRST_ACTIONS: Readonly<Record<string, (cluster: Cluster, name: string) => Promise<string>>> = {
  exec: askServer,
  fetch: (cluster, name) => readPage(cluster.fetch(`http://${name}`)),
  portForward: async (cluster, name) =>
    readPage(fetch(`http://127.0.0.1:${await cluster.portForward(`service/${name}`, 80)}`)),
  "the Ingress": ({ ingress }) => readPage(fetch(`http://127.0.0.1:${ingress?.port}`)),
  "the Service proxy": (cluster, name) => get(cluster, `${CORE}/services/${name}:main/proxy/`),
  async get(cluster, name) {
    expect((await cluster.get(`pod/${name}`)).status?.containerStatuses).toMatchObject([{ ready: true }]);
    return askServer(cluster, name);
  },
  async "a list over HTTPS"(cluster, name) {
    expect((await get(cluster, `${CORE}/pods`)).items.map(isPodReady)).not.toContain(false);
    return askServer(cluster, name);
  },
  async DNS(cluster, name) {
    const resolver = new Resolver({ timeout: 60_000 });
    resolver.setServers([`127.0.0.1:${cluster.dnsPort}`]);
    const [address] = await resolver.resolve4(`${name}-pods.default.svc.cluster.local`);
    return readPage(cluster.fetch(`http://${address}`));
  },
  async "a new pod"(cluster, name) {
    const containers = [{ name: "main", image: "busybox:1.36", command: ["wget", "-qO-", name] }];
    const spec = { containers, restartPolicy: "Never" };
    await cluster.apply({ apiVersion: "v1", kind: "Pod", metadata: { name: "client" }, spec });
    await cluster.wait("pod/client", ({ status }) => ["Succeeded", "Failed"].includes(status?.phase ?? ""));
    return cluster.logs("pod/client");
  },
  async "a write of something else"(cluster, name) {
    await cluster.apply({ apiVersion: "v1", kind: "ConfigMap", metadata: { name: "other" } });
    return askServer(cluster, name);
  },
};

const CLOCKS = ["manual", "skipping", "real"] as const;
const FIRST_SEED = Number(process.env.MOCKUBE_SEED ?? 1);
const APP_COUNT = longRunCount(60) || (process.env.MOCKUBE_SEED ? 1 : 6);
const SEEDS = Array.from({ length: APP_COUNT }, (_, index) => FIRST_SEED + index);
const CASES = SEEDS.map((seed) => ({ seed, clock: CLOCKS[(seed + 2) % CLOCKS.length] }));

describe.each(sampled(CASES, 1))("app $seed on the $clock clock", ({ seed, clock }) => {
  const { servers, isSequential } = generateApp(seed, clock === "real");
  const [{ name: last }] = servers.slice(-1);
  const notices: string[] = [];
  let origin: Cluster;
  let statuses: unknown;

  const listStatuses = async (cluster: Cluster) => {
    const { items } = await cluster.client.resource<Pod>(PODS).list("default", { labelSelector: "app" });
    return items.map(({ status }) => status);
  };

  async function awaitServer(name: string): Promise<void> {
    await waitFor(async () => {
      if (clock !== "real") await origin.time.advance(10_000);
      expect(await readPage(origin.fetch(`http://${name}`))).toBe(`${name}\n`);
    });
    await origin.wait(`pod/${name}`, "ready");
  }

  beforeAll(async () => {
    const onNotice = (notice: string): void => void notices.push(notice);
    origin = await startCluster({ seed, clock, environment: "kind", nodes: 1, publishIngress: { port: 0 }, onNotice });
    for (const { name, objects } of servers) {
      await origin.apply(objects);
      if (isSequential) await awaitServer(name);
    }
    for (const { name } of servers) await awaitServer(name);
    statuses = await listStatuses(origin);
  });
  afterAll(() => origin.stop());

  async function fork(cluster: Cluster): Promise<Cluster> {
    const copy = await cluster.fork();
    onTestFinished(() => copy.stop());
    return copy;
  }

  /** The restart must have left no trace. */
  async function expectServing(copy: Cluster): Promise<void> {
    for (const { name } of servers) expect(await askServer(copy, name)).toBe(`${name}\n`);
    expect(await listStatuses(copy)).toEqual(statuses);
    expect(notices.splice(0)).toEqual([]);
  }

  it.each(Object.entries(FIRST_ACTIONS))("answers %s as the first action in a fork", async (_, act) => {
    expect(await act(await fork(origin), last)).toBe(`${last}\n`);
  });

  it("serves in a fork of a fork, whether that has started or not", async () => {
    const first = await fork(origin);
    await expectServing(await fork(first));
    await expectServing(first);
    await expectServing(await fork(first));
  });

  it("serves after a restore", async () => {
    const copy = await fork(origin);
    const snapshot: Snapshot = await copy.snapshot();
    await copy.delete("pod/a", { gracePeriodSeconds: 0 });
    const now = copy.clock.now();
    await copy.restore(snapshot);
    await expectServing(copy);
    if (clock === "manual") expect(copy.clock.now()).toBe(now);
  });
});
