import { Agent, get } from "node:https";
import { type BenchApi, bytesOf } from "../api.js";
import { load } from "../load.js";
import { configMap, inNamespace } from "../objects.js";
import { type Figure, type Measurement, scaled } from "../types.js";
import { idleRss } from "./statefulset.js";

/** A state folder with 100,000 ConfigMaps: its size, and the time to open it again. */
export const large: Measurement = {
  name: "large",
  async run(bench) {
    if (!bench.restarted) return [];
    const count = scaled(100_000, bench);
    const full: Figure[] = [];
    const fill = async (api: BenchApi, rss: () => Promise<number | undefined>): Promise<void> => {
      const path = "/api/v1/namespaces/default/configmaps";
      await load(bench.workers, count, (i) => api.requestOk("POST", path, bytesOf(configMap(`large-${i}`))));
      const bytes = await idleRss(rss, bench.scale);
      if (bytes) full.push({ name: `memory with ${count} ConfigMaps`, unit: "MB", value: bytes / 1e6 });
    };
    const opened = await bench.restarted(fill);
    return [...full, { name: `opened again with ${count} ConfigMaps`, unit: "ms", value: opened }];
  },
};

/** Watches without events, each on its own connection, as client-go opens them. */
export const idleWatches: Measurement = {
  name: "idle",
  run: (bench) =>
    bench.withSubject(({ api, rss }) =>
      inNamespace(api, "idle", async (ns) => {
        const count = scaled(10_000, bench);
        const { url, token } = api.access;
        const agent = new Agent({ rejectUnauthorized: false });
        const open = (): Promise<void> =>
          new Promise((resolve, reject) => {
            const request = get(`${url}/api/v1/namespaces/${ns}/configmaps?watch=1`, {
              agent,
              headers: { authorization: `Bearer ${token}` },
            });
            request.on("response", (response) => {
              // the connection is closed at the end of the measurement
              response.on("error", () => {}).resume();
              resolve();
            });
            request.on("error", reject);
          });
        try {
          await load(bench.workers, count, open);
          const bytes = await idleRss(rss, bench.scale);
          return bytes === undefined
            ? []
            : [{ name: `memory with ${count} idle watches`, unit: "MB" as const, value: bytes / 1e6 }];
        } finally {
          agent.destroy();
        }
      }),
    ),
};
