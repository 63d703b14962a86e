/** The kinds of cluster that must behave the same. */
import path from "node:path";
import { pathToFileURL } from "node:url";
import { type Cluster, type ClusterOptions, startCluster, type ThreadCluster } from "../../../cluster/index.js";
import { createTemporaryFolder, removeTemporaryFolder } from "../../../host/temporary/index.js";
import { buildPackage } from "../../support/built.js";
import { libraryTarget, must, remoteTarget, type Target } from "./target.js";

type Step = (cluster: Target) => Promise<void>;

interface Workloads {
  /** Runs in the cluster that is then forked, restarted or saved. */
  readonly create: Step;
  /** Runs where it must have no effect on the tests: in another fork, or between a snapshot and its restore. */
  readonly damage: Step;
}

export interface KindFixture {
  /** The cluster for one test. */
  open(): Promise<Target>;
  stop(): Promise<void>;
}

export interface ClusterKind {
  readonly name: string;
  /** Whether it can have workloads from before a fork, restart or restore. */
  readonly inherits: boolean;
  start(workloads: Workloads): Promise<KindFixture>;
}

/** GKE has VolumeSnapshots. */
const OPTIONS = { nodes: 2, environment: "gke" } satisfies ClusterOptions;

interface Origin {
  readonly cluster: Cluster | ThreadCluster;
  stop(): Promise<void>;
}

const originOf = (cluster: Origin["cluster"]): Origin => ({ cluster, stop: () => cluster.stop() });
const inMemory = async (): Promise<Origin> => originOf(await startCluster(OPTIONS));

async function onDisk(): Promise<Origin & { restart(): Promise<void> }> {
  const folder = createTemporaryFolder();
  const options = { ...OPTIONS, state: path.join(folder, "the state") };
  const origin = {
    cluster: await startCluster(options),
    async restart() {
      await origin.cluster.stop();
      origin.cluster = await startCluster(options);
    },
    stop: (): Promise<void> => origin.cluster.stop().then(() => removeTemporaryFolder(folder)),
  };
  return origin;
}

/** A thread cannot load TypeScript, so this uses the built library. */
async function inThread(): Promise<Origin> {
  const library: typeof import("../../../cluster/index.js") = await import(pathToFileURL(buildPackage().library).href);
  return originOf(await library.startClusterInThread(OPTIONS));
}

/** Changes the origin, which the tests then use. */
type Change<O = Origin> = (origin: O, damage: Step) => Promise<void>;
/** Gives the tests copies of the origin. */
type Fork = (origin: Origin, damage: Step) => Promise<KindFixture["open"]>;

function kind<O extends Origin>(name: string, start: () => Promise<O>, derive?: Change<O> | Fork): ClusterKind {
  return {
    name,
    inherits: derive !== undefined,
    async start({ create, damage }) {
      const origin = await start();
      try {
        await create(libraryTarget(origin.cluster));
        const open = await derive?.(origin, damage);
        const target = libraryTarget(origin.cluster);
        return { open: open || (async () => target), stop: origin.stop };
      } catch (error) {
        await origin.stop();
        throw error;
      }
    },
  };
}

/** Each test gets a new fork, so that its first request meets one whose controllers have not started. */
const forked: Fork = async ({ cluster }, damage) => {
  let fork = await cluster.fork();
  await damage(libraryTarget(fork));
  return async () => {
    await fork.stop();
    fork = await cluster.fork();
    return libraryTarget(fork);
  };
};

const forkedTwice: Fork = async ({ cluster }, damage) => forked(originOf(await cluster.fork()), damage);

const forkedOverHttp: Fork = async ({ cluster }, damage) => {
  const origin = libraryTarget(cluster);
  let fork = await must(origin, "POST", "/mockube/forks");
  await damage(remoteTarget(fork));
  return async () => {
    await must(origin, "DELETE", `/mockube/forks?id=${fork.id}`);
    fork = await must(origin, "POST", "/mockube/forks");
    return remoteTarget(fork);
  };
};

const parentOfFork: Change = async ({ cluster }, damage) => damage(libraryTarget(await cluster.fork()));

const restarted: Change<Awaited<ReturnType<typeof onDisk>>> = (origin) => origin.restart();

const restored: Change = async ({ cluster }, damage) => {
  const snapshot = await cluster.snapshot();
  await damage(libraryTarget(cluster));
  await cluster.restore(snapshot);
};

const restoredByName: Change = async ({ cluster }, damage) => {
  const target = libraryTarget(cluster);
  await must(target, "POST", "/mockube/snapshots?name=saved");
  await damage(target);
  await must(target, "POST", "/mockube/snapshots/restore?name=saved");
};

export const KINDS: readonly ClusterKind[] = [
  kind("a cluster in memory, the parent of a fork", inMemory, parentOfFork),
  kind("a cluster on disk", onDisk),
  kind("a cluster in a thread", inThread),
  kind("a fork", inMemory, forked),
  kind("a fork of a fork", inMemory, forkedTwice),
  kind("a fork of a cluster on disk, through the control API", onDisk, forkedOverHttp),
  kind("a restarted cluster", onDisk, restarted),
  kind("a cluster restored from a snapshot in memory", inMemory, restored),
  kind("a cluster restored from a snapshot on disk", onDisk, restoredByName),
];
