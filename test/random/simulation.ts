/**
 * The clusters of one run: one with a state folder, and its forks. Each has its own model, which follows it through
 * forks, snapshots and restarts.
 */
import { mkdtempSync, rmSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { type Cluster, type ClusterOptions, type Logger, startCluster } from "../../cluster/index.js";
import { HttpClient } from "../support/http.js";
import { simulatedClock } from "./clock.js";
import { emptyModel, type Model } from "./model.js";

export type Settings = Required<Pick<ClusterOptions, "seed" | "environment" | "pace">>;

interface SavedState {
  readonly model: Model;
  restore(cluster: Cluster): Promise<void>;
  readonly survivesRestart: boolean;
}

export interface Instance {
  cluster: Cluster;
  model: Model;
  snapshots: SavedState[];
  /** The names that have had DNS records. A record must disappear with its Service or endpoint. */
  readonly dnsNames: Set<string>;
}

const START = Date.parse("2030-01-01T00:00:00Z");
/** The invariants are checked on every cluster, so each fork makes a step slower. */
const MAX_FORK_DEPTH = 2;

async function control(cluster: Cluster, route: string): Promise<void> {
  const api = new HttpClient(cluster.url, cluster);
  const { code, text } = await api.request("POST", `/mockube/${route}`).finally(() => api.close());
  if (code >= 300) throw new Error(`POST ${route}: ${code} ${text}`);
}

export class Simulation {
  /** The cluster with the state folder, its fork, and so on. */
  readonly instances: Instance[] = [];
  /** The errors that the clusters have logged. */
  readonly errors: string[] = [];
  /** The clock of the cluster with the state folder. Forks have their own. */
  clock = simulatedClock(START);
  readonly #settings: Settings;
  readonly #state = mkdtempSync(path.join(os.tmpdir(), "mockube-random-"));
  #active = 0;
  #counter = 0;

  constructor(settings: Settings) {
    this.#settings = settings;
  }

  /** The cluster that actions apply to. */
  get current(): Instance {
    return this.instances[this.#active];
  }

  /** A number that is unique in this run. */
  nextNumber(): number {
    return ++this.#counter;
  }

  async start(): Promise<void> {
    this.instances.push({
      cluster: await this.#startCluster(),
      model: emptyModel(),
      snapshots: [],
      dnsNames: new Set(),
    });
  }

  #startCluster(): Promise<Cluster> {
    const ignore = (): void => {};
    const log: Logger = {
      debug: ignore,
      info: ignore,
      warn: ignore,
      error: (fields, message) => this.errors.push(`${message} ${JSON.stringify(fields)}`),
    };
    return startCluster({ ...this.#settings, state: this.#state, clock: this.clock, log });
  }

  /** Ends all forks. The machine's clock moves by `downtimeMs` while the cluster is stopped. */
  async restart(downtimeMs: number): Promise<void> {
    const [root] = this.instances;
    await root.cluster.stop();
    this.instances.length = 1;
    this.#active = 0;
    this.clock = simulatedClock(this.clock.date() + downtimeMs);
    root.snapshots = root.snapshots.filter(({ survivesRestart }) => survivesRestart);
    root.cluster = await this.#startCluster();
  }

  /** Replaces the fork of the current cluster, and continues in the new one. */
  async fork(): Promise<void> {
    if (this.#active === MAX_FORK_DEPTH) this.#active--;
    const { cluster, model, dnsNames } = this.current;
    const fork = { cluster: await cluster.fork(), model: structuredClone(model), snapshots: [], dnsNames };
    const [replaced] = this.instances.splice(++this.#active, MAX_FORK_DEPTH, fork);
    await replaced?.cluster.stop();
  }

  switchTo(index: number): void {
    this.#active = index % this.instances.length;
  }

  /** `cluster.snapshot()` */
  async snapshot(): Promise<void> {
    const { cluster, model, snapshots } = this.current;
    const snapshot = await cluster.snapshot();
    snapshots.push({
      model: structuredClone(model),
      restore: (target) => target.restore(snapshot),
      survivesRestart: false,
    });
  }

  /** `mockube snapshot save` */
  async saveNamedSnapshot(): Promise<void> {
    const { cluster, model, snapshots } = this.current;
    const query = `name=snapshot-${this.nextNumber()}`;
    await control(cluster, `snapshots?${query}`);
    snapshots.push({
      model: structuredClone(model),
      restore: (target) => control(target, `snapshots/restore?${query}`),
      survivesRestart: true,
    });
  }

  async restore(index: number): Promise<void> {
    const { cluster, snapshots } = this.current;
    if (snapshots.length === 0) return;
    const { model, restore } = snapshots[index % snapshots.length];
    await restore(cluster);
    this.current.model = structuredClone(model);
  }

  async stop(): Promise<void> {
    await this.instances.at(0)?.cluster.stop();
    rmSync(this.#state, { recursive: true, force: true });
  }
}
