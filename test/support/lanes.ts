/**
 * Which worker runs which file. A worker that runs clusters in its own process loads all sources, and V8 compiles and optimises them there. That is done as
 * often as there are such workers, so only two are: they keep two cores busy. The others run the files that start programs and wait for them.
 */
import { BaseSequencer, ForksPoolWorker, type PoolRunnerInitializer, type TestSpecification, type WorkerRequest } from "vitest/node";

export type Lane = "clusters" | "programs";

/** Files that mostly wait for programs, the slowest first. */
const PROGRAMS = [
  /test\/readme\//,
  /test\/bench\/bench\./,
  /test\/ships\//,
  /test\/ui\/lesson\./,
  /test\/crash\//,
  /test\/cli\/(envtest\/envtest|lab\/exam|page\/browser|[^/]+)\.test/,
  /test\/(acceptance\/cli|cluster\/runners\/runners|histories\/histories)\./,
];
/** The slowest of the other files. */
const CLUSTERS = [
  /test\/cli\/lab\/labs\./,
  /test\/cli\/class\//,
  /test\/acceptance\//,
  /test\/controllers\/statefulset\/invariants\//,
  /test\/wire\/badday\./,
  /test\/cluster\//,
];

const laneOf = (file: string): Lane => (PROGRAMS.some((pattern) => pattern.test(file)) ? "programs" : "clusters");

/** A slow file at the end would run alone. Vitest cannot tell: without data from earlier runs it sorts by size, and some of the slowest files have two lines. */
export function slowestFirst<T>(files: readonly T[], nameOf: (file: T) => string): T[] {
  const patterns = [...PROGRAMS, ...CLUSTERS, /^/];
  const rank = (file: T): number => patterns.findIndex((pattern) => pattern.test(nameOf(file)));
  return [...files].sort((a, b) => rank(a) - rank(b));
}

/** The place of a worker's next file among those that are left. If its lane has none, it helps the other. */
export const nextFor = (lane: Lane, left: readonly string[]): number =>
  Math.max(
    0,
    left.findIndex((file) => laneOf(file) === lane),
  );

/** The settings for Vitest. It gives the next file to any worker that is free, so a worker here exchanges that file for the next one of its lane. */
export function lanes(): { readonly pool: PoolRunnerInitializer; readonly sequence: { readonly sequencer: typeof BaseSequencer } } {
  let left: TestSpecification[] = [];
  let workers = 0;

  class Sequencer extends BaseSequencer {
    override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
      left = slowestFirst(await super.sort(files), ({ moduleId }) => moduleId);
      workers = 0;
      return [...left];
    }
  }

  class Worker extends ForksPoolWorker {
    override readonly name = "lanes";
    readonly #lane: Lane = workers++ < 2 ? "clusters" : "programs";

    override send(request: WorkerRequest): void {
      // a single worker gets all files at once
      if (request.type === "run" && request.context.files.length === 1) {
        const names = left.map(({ moduleId }) => moduleId);
        const [{ moduleId, testLines, testNamePattern, testIds, testTagsFilter }] = left.splice(nextFor(this.#lane, names), 1);
        request.context.files = [{ filepath: moduleId, testLocations: testLines, testNamePattern, testIds, testTagsFilter }];
      }
      super.send(request);
    }
  }

  return { pool: { name: "lanes", createPoolWorker: (options) => new Worker(options) }, sequence: { sequencer: Sequencer } };
}
