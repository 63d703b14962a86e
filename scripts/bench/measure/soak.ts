import { readdir, stat } from "node:fs/promises";
import path from "node:path";
import type { BenchApi } from "../api.js";
import { inNamespace } from "../objects.js";
import { pause } from "../server.js";
import type { Figure, MeasuredServer, Measurement } from "../types.js";
import { REQUESTS, simulateUser } from "../user.js";
import { idleRss } from "./statefulset.js";

/** The number of users: in two hours, they send as many requests as eight users with twelve a second. */
const USERS = 8;
const SAMPLES = 24;
/**
 * How long the server idles afterwards: as long as it worked, but at most until it has compacted twice, because only
 * then are all deleted objects gone.
 */
const IDLE_MINUTES = 11;

/** Lets the users work, each in a namespace that is deleted at the end. */
const work = (api: BenchApi, isDone: () => boolean): Promise<number[]> =>
  Promise.all(
    Array.from({ length: USERS }, (_, i) => inNamespace(api, `soak-${i}`, (ns) => simulateUser(api, ns, isDone))),
  );

interface ResourceSample {
  readonly memory: number;
  readonly disk: number;
}

async function sampleResources({ rss, state }: MeasuredServer, scale: number): Promise<ResourceSample> {
  const memory = await idleRss(rss, scale);
  return { memory: (memory ?? Number.NaN) / 1e6, disk: state === undefined ? Number.NaN : (await sizeOf(state)) / 1e6 };
}

async function sizeOf(folder: string): Promise<number> {
  // files may come and go while the server works
  const sizeOfFile = (name: string): Promise<number> =>
    stat(path.join(folder, name)).then(
      ({ size }) => size,
      () => 0,
    );
  const sizes = await Promise.all((await readdir(folder)).map(sizeOfFile));
  return sizes.reduce((a, b) => a + b, 0);
}

/**
 * Simulates a long day: users come, work and leave, and their objects must not leave anything behind. With
 * `--minutes 120` it is the soak test.
 */
export const soak: Measurement = {
  name: "soak",
  run: (bench) =>
    bench.withSubject(async (subject) => {
      const { api, rss } = subject;
      if (subject.state === undefined) return [];
      const expiresAfter = (minutes: number): (() => boolean) => {
        const end = performance.now() + minutes * 60_000 * bench.scale;
        return () => performance.now() > end;
      };
      // the first minute fills caches and compiles code, which stay in memory
      await work(api, expiresAfter(Math.min(1, bench.minutes)));
      const before = await sampleResources(subject, bench.scale);
      const isDone = expiresAfter(bench.minutes);
      const samples: number[] = [];
      const sampling = (async () => {
        while (!isDone()) {
          samples.push(Math.round(((await rss()) ?? 0) / 1e6));
          await pause((bench.minutes * 60_000 * bench.scale) / SAMPLES);
        }
      })();
      const turns = await work(api, isDone);
      await sampling;
      await pause(Math.min(IDLE_MINUTES, bench.minutes) * 60_000 * bench.scale);
      const after = await sampleResources(subject, bench.scale);
      const note = `${turns.reduce((a, b) => a + b, 0) * REQUESTS} requests in ${bench.minutes * bench.scale} minutes, nothing lost`;
      const figure = (name: string, value: number, baseline: number, runs?: number[]): Figure => ({
        name,
        unit: "%",
        value: (value / baseline) * 100,
        note: `${value.toFixed(0)} MB against ${baseline.toFixed(0)} MB; ${note}`,
        ...(runs ? { runs } : {}),
      });
      return [
        figure("memory after a long day", after.memory, before.memory, samples),
        figure("state folder after a long day", after.disk, before.disk),
      ];
    }),
};
