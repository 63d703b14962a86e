import { readdir } from "node:fs/promises";
import path from "node:path";
import { readKubeconfig } from "../../../client/kubeconfig/server-access.js";
import { BenchApi } from "../api.js";
import { withClass } from "../classes.js";
import { latencyOf, withCpu } from "../load.js";
import { cpuOf, pause, rssOf } from "../server.js";
import { type Measurement, scaled } from "../types.js";

const SECONDS = 20;
const PER_SECOND = 5;
const PODS = "/api/v1/namespaces/default/pods";

async function prepare(api: BenchApi): Promise<void> {
  const { metadata } = await api.json("POST", PODS, {
    metadata: { name: "web" },
    spec: { containers: [{ name: "web", image: "nginx:1.27" }] },
  });
  await api.until(PODS, "web", metadata.resourceVersion, ({ status }) => status.phase === "Running");
}

/** One learner, who lists, reads and watches pods. Adds the time of each answer in milliseconds to `times`. */
async function learn(api: BenchApi, requests: number, offsetMs: number, times: number[]): Promise<void> {
  const stop = await api.stream(`${PODS}?watch=1`, () => {});
  const start = performance.now() + offsetMs;
  for (let i = 0; i < requests; i++) {
    // at fixed times, because a slow answer must not reduce the number of requests
    await pause(Math.max(0, start + (i * 1000) / PER_SECOND - performance.now()));
    const from = performance.now();
    await api.requestOk("GET", i % 2 === 0 ? PODS : `${PODS}/web`);
    times.push(performance.now() - from);
  }
  stop();
}

/** A class started by `mockube class`, in which all learners work at once. */
export const classroom: Measurement = {
  name: "class",
  async run(bench) {
    if (!bench.coldStart) return [];
    const learners = scaled(30, bench);
    return withClass(learners, async ({ pid, startMs, folder }) => {
      const kubeconfigs = path.join(folder, "kubeconfigs");
      const apis = await Promise.all(
        (await readdir(kubeconfigs)).map(
          async (name) => new BenchApi(await readKubeconfig(path.join(kubeconfigs, name))),
        ),
      );
      await Promise.all(apis.map(prepare));
      const times: number[] = [];
      const requests = scaled(SECONDS * PER_SECOND, bench);
      const work = () =>
        Promise.all(apis.map((api, i) => learn(api, requests, (i * 1000) / PER_SECOND / learners, times)));
      const [, cpu] = await withCpu({ cpu: () => cpuOf(pid) }, work);
      const rss = await rssOf(pid);
      for (const api of apis) api.close();
      const latency = latencyOf(times);
      const note = `${PER_SECOND} requests a second from each, and a watch`;
      return [
        { name: `${learners} learners: the class is ready`, unit: "ms", value: startMs },
        {
          name: `${learners} learners: the slowest answer of 100`,
          unit: "ms",
          value: latency.p99,
          latency,
          cpuMs: cpu && cpu / times.length,
          note,
        },
        { name: `${learners} learners: memory`, unit: "MB", value: rss === undefined ? null : rss / 1e6 },
      ];
    });
  },
};
