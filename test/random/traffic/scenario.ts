/** One seeded run: clients and servers talk while parts of the cluster are removed. */
import { setImmediate } from "node:timers/promises";
import { expect } from "vitest";
import { NODES as NODE_RESOURCE, PODS } from "../../../client/api.js";
import { ignoreErrors, isNotFound } from "../../../client/errors.js";
import type { Cluster, ExecResult, ManualClock } from "../../../cluster/index.js";
import { seededRandom } from "../../../cluster/randomness/random.js";
import { STOPPED_ANNOTATION } from "../../../kubelet/node/status.js";
import { WAIT_MS, waitFor } from "../../support/wait-for.js";
import { NODES } from "../manifests.js";
import {
  CLIENT,
  type ClientCommand,
  primaryHosts,
  REPLICAS,
  REQUESTS,
  SERVERS,
  SERVICES,
  SESSIONS,
  SETUP,
  STATEFUL_SETS,
} from "./workloads.js";

/** Longer than a client takes to give up on every address of a headless Service. */
const CONNECT_TIMEOUTS_MS = 600_000;
/** Why `cluster.exec` may reject while pods and forks come and go. */
const EXPECTED_REFUSAL = /has stopped|not running|not found|does not have a host|kubelet .* does not respond/;

const runClient = (cluster: Cluster, { container, script }: ClientCommand, host: string): Promise<ExecResult> =>
  cluster.exec("pod/client-0", ["sh", "-c", script, "sh", host], { container });

export class TrafficScenario {
  /** What has been done, for the report of a failure. */
  readonly history: string[] = [];
  readonly problems: string[] = [];
  readonly #pendingClients = new Set<string>();
  readonly #random: () => number;
  readonly #origin: Cluster;
  /** The origin or its fork. */
  #cluster: Cluster;
  #nodes: object[] = [];

  constructor(origin: Cluster, seed: number) {
    this.#origin = origin;
    this.#cluster = origin;
    this.#random = seededRandom(seed);
  }

  /** Starts the workloads, and checks that the traffic is real. */
  async deploy(): Promise<void> {
    const cluster = this.#origin;
    this.#nodes = (await cluster.list("nodes")).map(
      ({ apiVersion, kind, metadata: { name, labels, annotations } }) => ({
        apiVersion,
        kind,
        metadata: { name, labels, annotations: { ...annotations, [STOPPED_ANNOTATION]: "false" } },
      }),
    );
    await cluster.apply([...SERVICES, ...STATEFUL_SETS, CLIENT]);
    await cluster.wait("statefulsets", "ready", { labels: {}, timeoutMs: WAIT_MS });
    // Without a readiness probe, a pod is Ready before its server accepts connections.
    for (let index = 0; index < REPLICAS; index++)
      await waitFor(() => this.#succeed(cluster.exec(`pod/mysql-${index}`, ["mysql", "-e", "SELECT 1"])));
    for (const [pod, script] of SETUP) await this.#succeed(cluster.exec(`pod/${pod}`, ["sh", "-c", script]));
    await cluster.time.advance(40_000);
    for (const request of REQUESTS)
      for (const host of primaryHosts(request.server)) await this.#succeed(runClient(cluster, request, host));
    for (const replica of [1, 2]) {
      const count = ["mysql", "-Ne", "SELECT COUNT(*) FROM shop.orders"];
      await waitFor(async () => {
        expect((await cluster.exec(`pod/mysql-${replica}`, count)).stdout).toBe("2\n");
        expect((await cluster.exec(`pod/redis-${replica}`, ["redis-cli", "get", "visits"])).stdout).toBe("2\n");
      });
    }
  }

  async #succeed(command: Promise<ExecResult>): Promise<void> {
    const { code, stdout, stderr } = await command;
    expect(code, stdout + stderr).toBe(0);
  }

  /** Its choices depend only on the seed, never on what the cluster does. */
  async step(): Promise<void> {
    for (let count = this.#pick([1, 2, 4]); count > 0; count--) this.#startClient();
    for (let count = this.#pick([1, 1, 2, 3]); count > 0; count--) {
      await this.#pause();
      await this.#disrupt();
    }
    if (this.#random() < 0.6) await this.#repair();
  }

  /** Removes the servers, after which no client may keep waiting, and then the clients. */
  async drain(): Promise<void> {
    for (const cluster of new Set([this.#cluster, this.#origin])) {
      this.#cluster = cluster;
      await this.#repair();
      await cluster.delete("statefulsets", { labels: { role: "server" }, wait: false });
      await cluster.time.advance(CONNECT_TIMEOUTS_MS);
    }
    await waitFor(() => expect([...this.#pendingClients], "hanging clients").toEqual([]));
  }

  #pick<T>(values: readonly T[]): T {
    return values[Math.floor(this.#random() * values.length)];
  }

  #startClient(): void {
    const command = this.#pick([...REQUESTS, ...SESSIONS]);
    const host = this.#pick([...primaryHosts(command.server), command.server]);
    const name = `client ${this.history.length}: ${command.script.replaceAll("$1", host)}`;
    this.history.push(name);
    this.#pendingClients.add(name);
    const finish = (problem: string | false): void => {
      this.#pendingClients.delete(name);
      if (problem) this.problems.push(`${name}: ${problem}`);
    };
    runClient(this.#cluster, command, host).then(
      () => finish(false),
      ({ message }: Error) => finish(!EXPECTED_REFUSAL.test(message) && message),
    );
  }

  /** Lets programs do a part of their work, so that the next disruption finds them in the middle of it. */
  async #pause(): Promise<void> {
    const [ms, turns] = [this.#pick([0, 0, 1000, 5000]), this.#pick([0, 1, 2, 3, 5, 8, 13, 21])];
    this.history.push(`run the timers of ${ms} ms, and ${turns} turns`);
    (this.#cluster.clock as ManualClock).advance(ms);
    for (let i = 0; i < turns; i++) await setImmediate();
  }

  async #disrupt(): Promise<void> {
    const cluster = this.#cluster;
    const [server, node, service] = [this.#pick(SERVERS), this.#pick(NODES), this.#pick(SERVICES)];
    const gracePeriodSeconds = this.#pick([0, 1, 1]);
    const podsOf = (app: string): string[] => Array.from({ length: REPLICAS }, (_, i) => `${app}-${i}`);
    const deletePods = (...names: string[]): Disruption => [
      `delete ${names.join(", ")} with grace period ${gracePeriodSeconds}`,
      () =>
        Promise.all(names.map((name) => cluster.client.resource(PODS).delete("default", name, { gracePeriodSeconds }))),
    ];
    const [description, run] = this.#pick<Disruption>([
      deletePods(this.#pick(podsOf(server))),
      deletePods(...podsOf(server)),
      deletePods(...SERVERS.flatMap(podsOf)),
      deletePods(this.#pick(["client-0", "shell-0"])),
      [`delete service ${service.metadata.name}`, () => cluster.delete(service, { wait: false })],
      [`stop ${node}`, () => cluster.fault({ node })],
      [`delete ${node}`, () => cluster.client.resource(NODE_RESOURCE).delete("", node)],
      [cluster === this.#origin ? "continue in a fork" : "stop the fork", () => this.#toggleFork()],
    ]);
    this.history.push(description);
    await run().catch(ignoreErrors(isNotFound));
  }

  async #toggleFork(): Promise<void> {
    const previous = this.#cluster;
    this.#cluster = previous === this.#origin ? await previous.fork() : this.#origin;
    if (previous !== this.#origin) await previous.stop();
  }

  async #repair(): Promise<void> {
    this.history.push("restore nodes and Services");
    await this.#cluster.apply([...this.#nodes, ...SERVICES]);
    await this.#cluster.time.advance(this.#pick([2000, 10_000, 40_000]));
  }
}

type Disruption = readonly [description: string, run: () => Promise<unknown>];
