import { inspect } from "node:util";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { type Cluster, startCluster } from "../../../cluster/index.js";
import { manifest, pod, script } from "../../diagnosis/support.js";

/** With one of two endpoints closed, all tries agree once in 2^39 runs. */
const TRIES = 40;
const [MIXED_PORT, UNKNOWN_PORT] = [31_884, 31_885];
const LOAD_BALANCER_IP = "192.0.2.7";

const labelled = (name: string, labels: object, container: object) => ({
  ...pod(name, container),
  metadata: { name, labels },
});
const service = (name: string, nodePort: number) =>
  manifest("v1", "Service", name, {
    spec: {
      type: "NodePort",
      selector: { [name]: "yes" },
      ports: [{ port: 80, nodePort }],
      externalIPs: name === "mixed" ? [LOAD_BALANCER_IP] : [],
    },
  });

let cluster: Cluster;
beforeAll(async () => {
  cluster = await startCluster({ nodes: 8, dnsPort: 0, publishNodePorts: () => {}, publishIngress: { port: 0 } });
  await cluster.apply([
    labelled("web", { mixed: "yes", unknown: "yes" }, { image: "nginx" }),
    labelled("stray", { mixed: "yes" }, { image: "redis:7" }),
    // Settings on standard input are not read, so they may open any port.
    labelled("unread", { unknown: "yes" }, { image: "redis:7", args: ["redis-server", "-"] }),
    pod("client", script("sleep infinity")),
    service("mixed", MIXED_PORT),
    service("unknown", UNKNOWN_PORT),
    manifest("networking.k8s.io/v1", "Ingress", "site", {
      spec: { defaultBackend: { service: { name: "mixed", port: { number: 80 } } } },
    }),
  ]);
  for (const name of ["web", "stray", "unread", "client"]) await cluster.wait(`pod/${name}`, "ready");
  await cluster.settle();
});
afterAll(() => cluster.stop());

type Attempt = () => Promise<boolean>;

function toRefusal(error: Error): false {
  expect(inspect(error)).toMatch(/ECONNREFUSED|ECONNRESET|UND_ERR_SOCKET|refused/);
  return false;
}

async function countFailures(attempt: Attempt, tries = TRIES): Promise<number> {
  let failures = 0;
  for (let i = 0; i < tries; i++) if (!(await attempt().catch(toRefusal))) failures++;
  return failures;
}

const isServed = async (response: Response): Promise<boolean> => (await response.text()).includes("Welcome");
const fromHost = (port?: number) =>
  fetch(`http://127.0.0.1:${port}/`, { headers: { connection: "close" } }).then(isServed);
const fromPod = async (host: string, from = cluster) =>
  (await from.exec("pod/client", ["sh", "-c", `wget -qO- http://${host}/ || true`])).stdout.includes("Welcome");

describe("a Service with an endpoint whose port is certainly closed", () => {
  it.each<[string, Attempt]>([
    ["a pod", () => fromPod("mixed")],
    ["an external IP", () => fromPod(LOAD_BALANCER_IP)],
    ["cluster.fetch", () => cluster.fetch("http://mixed/", { headers: { connection: "close" } }).then(isServed)],
  ])("refuses some connections through %s", async (_, attempt) => {
    const failures = await countFailures(attempt);
    expect(failures).toBeGreaterThan(0);
    expect(failures).toBeLessThan(TRIES);
  });

  it("does not try a published node port again on the other nodes", async () => {
    // About 50 are expected, and none if each of the 8 nodes got a try.
    expect(await countFailures(() => fromHost(MIXED_PORT), 100)).toBeGreaterThan(15);
  });

  it("refuses some connections in a fork", async () => {
    const fork = await cluster.fork();
    onTestFinished(() => fork.stop());
    const failures = await countFailures(() => fromPod("mixed", fork));
    expect(failures).toBeGreaterThan(0);
    expect(failures).toBeLessThan(TRIES);
  });

  it("is retried by the Ingress proxy", async () => {
    expect(await countFailures(() => fromHost(cluster.ingress?.port))).toBe(0);
  });

  it("names the pod that refused, and does not advise another targetPort", async () => {
    await cluster.apply(pod("once", script("set -e; while :; do wget -qO- mixed; done"), { restartPolicy: "Never" }));
    const { findings } = await cluster.check();
    const failed = findings.find(({ object }) => object.name === "once");
    expect(failed?.message).toContain("stray does not listen on port 80");
    expect(failed?.fix).not.toContain("targetPort");
  });
});

describe("a Service with an endpoint whose port is unknown", () => {
  it.each<[string, Attempt]>([
    ["a pod", () => fromPod("unknown")],
    ["a published node port", () => fromHost(UNKNOWN_PORT)],
  ])("tries the next endpoint for %s", async (_, attempt) => {
    expect(await countFailures(attempt)).toBe(0);
  });
});
