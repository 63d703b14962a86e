import { isDeepStrictEqual } from "node:util";

/** Caches the clusters that tests fork, one for each set of options. */
export interface BaseClusterCache<Options, C> {
  getOrStart(options: Options): Promise<C>;
  stop(): Promise<void>;
}

export function createBaseClusterCache<Options, C extends { stop(): Promise<void> }>(
  start: (options: Options) => Promise<C>,
): BaseClusterCache<Options, C> {
  const started: { readonly options: Options; readonly cluster: Promise<C> }[] = [];
  return {
    getOrStart(options) {
      const found = started.find((entry) => isDeepStrictEqual(entry.options, options));
      if (found) return found.cluster;
      const cluster = start(options);
      started.push({ options, cluster });
      return cluster;
    },
    async stop() {
      // Ignore startup errors here, because the tests have already received them.
      await Promise.all(
        started.splice(0).map(({ cluster }) => cluster.then((running) => running.stop()).catch(() => {})),
      );
    },
  };
}
