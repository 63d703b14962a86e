/** Simulated nodes that reach their API server through a gateway. */
import { once } from "node:events";
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import { request } from "node:https";
import type { AddressInfo } from "node:net";
import os from "node:os";
import path from "node:path";
import { afterAll, afterEach, beforeAll, expect, it } from "vitest";
import { removeNodes } from "../../../cli/commands/nodes/target.js";
import { PODS, type Pod } from "../../../client/api.js";
import { manualClock } from "../../../client/clock/clock.js";
import { silentLog } from "../../../client/controller/context.js";
import { isPodReady } from "../../../client/helpers/pod-util.js";
import type { ResourceClient } from "../../../client/index.js";
import { createRemoteClient } from "../../../client/remote/index.js";
import { createTransport, type RestTransport } from "../../../client/remote/transport.js";
import { type Cluster, startCluster } from "../../../cluster/index.js";
import { type JoinedNodes, joinCluster } from "../../../cluster/remote-nodes/index.js";
import { buildSimulatedNodes } from "../../../cluster/remote-nodes/simulated.js";
import { pollUntil } from "../../support/cluster.js";
import type { Fixture } from "../../support/fixture.js";

const POOLS = [{ name: "sim", count: 1 }];
const clock = manualClock(Date.now());
const warnings: string[] = [];
let folder: string;
let cluster: Cluster;
let direct: RestTransport;
let pods: ResourceClient<Pod>;
let nodes: JoinedNodes;
/** Returns true if the gateway has answered the request itself. */
let intercept: (incoming: IncomingMessage, response: ServerResponse) => boolean = () => false;

const gateway = createServer({ keepAliveTimeout: 0 }, (incoming, response) => {
  if (intercept(incoming, response)) return;
  const headers = { ...incoming.headers, authorization: `Bearer ${cluster.token}` };
  const forwarded = request(
    cluster.url + incoming.url,
    { method: incoming.method, headers, rejectUnauthorized: false, agent: false },
    (answer) => {
      response.writeHead(answer.statusCode ?? 502, answer.headers).flushHeaders();
      answer.pipe(response);
    },
  );
  incoming.pipe(forwarded).on("error", () => response.destroy());
  response.on("close", () => forwarded.destroy());
});

beforeAll(async () => {
  folder = mkdtempSync(path.join(os.tmpdir(), "mockube-gateway-"));
  cluster = await startCluster({ controllers: false, nodes: 0, port: 0, dnsPort: false });
  direct = createTransport({ url: cluster.url, ca: cluster.ca, token: cluster.token, proxy: false });
  const client = createRemoteClient(direct);
  pods = client.resource<Pod>(PODS);
  await client
    .resource<Fixture>({ ...PODS, resource: "serviceaccounts" })
    .create("default", { metadata: { name: "app" } });
  await once(gateway.listen(0, "127.0.0.1"), "listening");
  const access = { url: `http://127.0.0.1:${(gateway.address() as AddressInfo).port}`, proxy: false } as const;
  const log = { ...silentLog, warn: (_: object, message: string) => void warnings.push(message) };
  nodes = await joinCluster({
    access,
    pools: POOLS,
    taints: [],
    folder,
    address: "127.0.0.1",
    storageClass: "",
    pace: "instant",
    clock,
    log,
  });
});
afterEach(() => {
  intercept = () => false;
});
afterAll(async () => {
  await nodes.stop();
  gateway.close().closeAllConnections();
  direct.close();
  await cluster.stop();
  rmSync(folder, { recursive: true, force: true });
});

/**
 * Moves the clock of the nodes by a second, unless the condition holds. Each step waits for a request, so that the
 * clock does not outrun those of the nodes.
 */
async function advanceUntil(holds: () => boolean | Promise<boolean>): Promise<void> {
  const step = async (): Promise<boolean> => {
    if (await holds()) return true;
    clock.advance(1000);
    await pods.list("default");
    return false;
  };
  await pollUntil(step, Boolean, 30_000);
}

/** Runs a script in a pod until it has written /data/NAME, and returns a function that reads this file. */
async function run(name: string, script: string): Promise<() => string | undefined> {
  const volumes = [
    { name: "data", emptyDir: {} },
    { name: "secrets", projected: { sources: [{ serviceAccountToken: { path: "token" } }] } },
  ];
  const volumeMounts = volumes.map((volume) => ({ name: volume.name, mountPath: `/${volume.name}` }));
  const spec = {
    nodeName: "sim-0",
    serviceAccountName: "app",
    containers: [{ name: "c", image: "busybox", command: ["sh", "-c", script], volumeMounts }],
    volumes,
  };
  await pods.create("default", { metadata: { name }, spec });
  await advanceUntil(async () => isPodReady(await pods.get("default", name)));
  const find = (): string | undefined =>
    readdirSync(folder, { recursive: true, encoding: "utf8" }).find((file) => path.basename(file) === name);
  await advanceUntil(() => find() !== undefined);
  const file = path.join(folder, find() ?? "");
  return () => (existsSync(file) ? readFileSync(file, "utf8") : undefined);
}

it("keeps pods and their files during a gateway's 404s, and logs only the outage's start and end", async () => {
  const starts = await run("starts", "echo started >> /data/starts; sleep 365d");
  warnings.length = 0;
  const failed: string[] = [];
  intercept = ({ url = "" }, response) => {
    failed.push(url);
    response.writeHead(404, { "content-type": "text/plain" }).end("404 page not found");
    return true;
  };
  gateway.closeAllConnections();
  const end = clock.now() + 65_000;
  await advanceUntil(
    () =>
      clock.now() >= end &&
      ["/api/v1/pods?", "/leases/sim-0"].every((part) => failed.some((url) => url.includes(part))),
  );
  intercept = () => false;
  // this pod shows that the watches are back
  await run("later", "touch /data/later; sleep 365d");
  expect(starts()).toBe("started\n");
  await advanceUntil(() => warnings.length >= 2);
  expect(warnings).toEqual([
    "the API server is unavailable: pods keep running, and requests are retried",
    "the API server is available again",
  ]);
});

it("restores a pod's Ready condition after a late update by the node controller", async () => {
  await run("marked", "touch /data/marked; sleep 365d");
  const patch = { status: { conditions: [{ type: "Ready", status: "False" }] } };
  const marked = await pods.patch("default", "marked", "application/strategic-merge-patch+json", patch, {
    subresource: "status",
  });
  expect(isPodReady(marked)).toBe(false);
  await advanceUntil(async () => isPodReady(await pods.get("default", "marked")));
});

it("a container reads the renewed token before the old one expires", async () => {
  const expiries: number[] = [];
  intercept = ({ url = "" }, response) => {
    if (!url.includes("/serviceaccounts/app/token")) return false;
    expiries.push(clock.now() + 30_000);
    const status = {
      token: `token-${expiries.length}`,
      expirationTimestamp: new Date(expiries.at(-1) ?? 0).toISOString(),
    };
    response.writeHead(201).end(JSON.stringify({ kind: "TokenRequest", metadata: {}, status }));
    return true;
  };
  const seen = await run("seen", "while true; do cat /secrets/token >> /data/seen; sleep 5; done");
  await advanceUntil(() => new Set(seen()?.match(/token-\d+/g)).size > 1);
  // far less than the hour that was requested
  expect(clock.now() - expiries[0]).toBeLessThan(1800_000);
});

it("--remove does not count a gateway's 404 as a removed node", async () => {
  const answering = (body: object) =>
    ({ nodes: buildSimulatedNodes(POOLS), request: async () => ({ code: 404, body }) }) as never;
  await expect(removeNodes(answering({ message: "no route" }))).rejects.toThrow("no route");
  expect(await removeNodes(answering({ kind: "Status", reason: "NotFound" }))).toBe(1);
});
