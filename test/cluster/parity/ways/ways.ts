/** The ways in which an app gets into a cluster. To add one, add an entry to `WAYS`. */
import { writeFile } from "node:fs/promises";
import path from "node:path";
import { pathToFileURL } from "node:url";
import { createShutdownStack } from "../../../../client/helpers/shutdown-stack.js";
import { createJsonApiClient, exportTo } from "../../../../cluster/copies/import-export/index.js";
import { startCluster, type ThreadCluster, type ThreadOptions } from "../../../../cluster/index.js";
import { createTemporaryFolder, removeTemporaryFolder } from "../../../../host/temporary/index.js";
import { buildPackage } from "../../../support/built.js";

/** What clusters in this thread and in others have in common. */
export type AnyCluster = Omit<ThreadCluster, "fork"> & { fork(): Promise<AnyCluster> };

export interface App {
  readonly name: string;
  readonly options?: ThreadOptions;
  /** In an order in which they can be created one by one. */
  readonly objects: readonly object[];
  /** Each one asserts on the answer to a request, and leaves the app as it was. */
  readonly questions: Readonly<Record<string, (cluster: AnyCluster) => Promise<unknown>>>;
}

/** Starts the clusters and creates the folders of one app and way, and cleans them up. */
export class Setting {
  readonly cleanup = createShutdownStack();

  constructor(readonly app: App) {}

  async start(options: ThreadOptions = {}, starter: (options: ThreadOptions) => Promise<AnyCluster> = startCluster) {
    const cluster = await starter({ environment: "kind", nodes: 2, clock: "manual", ...this.app.options, ...options });
    this.cleanup.add(() => cluster.stop());
    return cluster;
  }

  /** The path of a folder that does not exist yet. */
  folder(): string {
    const parent = createTemporaryFolder();
    this.cleanup.add(() => removeTemporaryFolder(parent));
    return path.join(parent, "folder");
  }

  /** Saves the app's objects in a file. */
  async file(): Promise<string> {
    const file = `${this.folder()}.json`;
    await writeFile(file, JSON.stringify(this.app.objects));
    return file;
  }

  /** Creates the app's objects one by one. After each, while its pods start, `move` may replace the cluster. */
  async oneByOne(first: AnyCluster, move = async (cluster: AnyCluster) => cluster): Promise<AnyCluster> {
    let cluster = first;
    for (const object of this.app.objects) {
      await cluster.apply(object);
      await cluster.time.advance(200);
      cluster = await move(cluster);
      await cluster.time.settle(15_000);
    }
    return settled(cluster);
  }
}

async function settled(cluster: AnyCluster): Promise<AnyCluster> {
  await cluster.time.advance(90_000);
  return cluster;
}

/** Returns the cluster, or a function that makes a fresh copy, so that each question is the first request of a copy. */
export type Way = (setting: Setting) => Promise<AnyCluster | (() => Promise<AnyCluster>)>;

const withOptions =
  (options: ThreadOptions): Way =>
  async (setting) =>
    setting.oneByOne(await setting.start(options));

/** The way with which the others are compared. */
export const REFERENCE = withOptions({});

export const WAYS: Readonly<Record<string, Way>> = {
  async apply(setting) {
    const cluster = await setting.start();
    await cluster.apply(setting.app.objects);
    return settled(cluster);
  },
  from: async (setting) => settled(await setting.start({ from: await setting.file() })),
  async "restart with from"(setting) {
    const state = setting.folder();
    await (await setting.oneByOne(await setting.start({ state }))).stop();
    return settled(await setting.start({ state, from: await setting.file() }));
  },
  async export(setting) {
    const from = setting.folder();
    const client = createJsonApiClient(await setting.oneByOne(await setting.start()));
    await exportTo(from, client).finally(() => client.close());
    return settled(await setting.start({ from }));
  },
  async fork(setting) {
    const origin = await setting.oneByOne(await setting.start());
    let fork: AnyCluster | undefined;
    return async () => {
      await fork?.stop();
      fork = await origin.fork();
      return fork;
    };
  },
  async restore(setting) {
    const cluster = await setting.oneByOne(await setting.start());
    const snapshot = await cluster.snapshot();
    return async () => {
      for (const pod of await cluster.list("pods")) await cluster.delete(pod, { wait: false });
      await cluster.restore(snapshot);
      return cluster;
    };
  },
  async restart(setting) {
    const options = { state: setting.folder() };
    let cluster = await setting.oneByOne(await setting.start(options));
    return async () => {
      await cluster.stop();
      cluster = await setting.start(options);
      return cluster;
    };
  },
  "fork half-way": async (setting) =>
    setting.oneByOne(await setting.start({ pace: "brisk" }), (cluster) => cluster.fork()),
  async "restart half-way"(setting) {
    const options = { state: setting.folder(), pace: "brisk" } as const;
    return setting.oneByOne(await setting.start(options), (old) => old.stop().then(() => setting.start(options)));
  },
  async thread(setting) {
    // A thread cannot load TypeScript, so this uses the built library.
    const built: typeof import("../../../../cluster/index.js") = await import(
      pathToFileURL(buildPackage().library).href
    );
    return setting.oneByOne(await setting.start({}, built.startClusterInThread));
  },
  "pace brisk": withOptions({ pace: "brisk" }),
  "pace real": withOptions({ pace: "real" }),
};
