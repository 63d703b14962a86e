/** What the documentation promises about a server's data. Each function returns the promises that are broken. */
import { ADDED_ADDRESS, SHARED_MEMORY_FILE, type Store } from "./manifests.js";
import type { Observation, StoreContents, Writes } from "./servers.js";

/**
 * What a step does to a pod. One that is `resumed` runs again after a copy or a restart of the cluster. In one that has
 * `crashed`, any container may have been restarted. Of one that is `replaced`, only the claim remains.
 */
export type Fate = "untouched" | "resumed" | "crashed" | "replaced";

export interface Expectation {
  readonly fate: Fate;
  readonly before: Observation;
  /** Whether the server had time to save. */
  readonly hasSaved?: boolean | undefined;
  /** For a copy, its source once the copy was complete. */
  readonly sourceAfterwards?: Observation | undefined;
}

const countOf = (writes: readonly Writes[], run: string): number =>
  writes.reduce((sum, each) => sum + (each.run === run ? each.count : 0), 0);
const runsOf = (writes: readonly Writes[]): string[] => [...new Set(writes.map(({ run }) => run))];

/** A server writes to its files in turn, so none can be ahead of an earlier file, or more than one write behind the first. */
function* checkInstants({ stores, run: current }: Observation): Generator<string> {
  for (const run of runsOf(stores.flatMap(({ journal, table }) => [...journal, ...table]))) {
    // The test does not read the files of a running server at one instant.
    if (run === current) continue;
    const written = stores.filter(({ journal, table }) => countOf([...journal, ...table], run) > 0);
    const counts = written.flatMap(({ journal, table }) => [countOf(journal, run), countOf(table, run)]);
    if (counts.some((count, index) => count > counts[Math.max(0, index - 1)] || count < counts[0] - 1))
      yield `not one instant: ${run} has ${counts.join(", ")} writes in the journals and tables of ${written.map(({ store }) => store).join(", ")}`;
  }
}

/** These hold for every server that is ready. */
export function* checkServer(server: Observation, mayBeIncomplete: boolean): Generator<string> {
  for (const { store, journal, isInitialised } of server.stores) {
    if (!isInitialised && !mayBeIncomplete) yield `ready, although the first start in its ${store} was cut short`;
    const runs = journal.map(({ run }) => run);
    const overtaken = runs.find((run, index) => runs.lastIndexOf(run) !== index);
    if (overtaken) yield `two writers: ${overtaken} wrote to the ${store} after another run had begun`;
  }
  yield* checkInstants(server);

  // A sidecar may start before the other init containers.
  const initContainers = server.name === "main" ? server.workload.initContainers : [];
  if (initContainers.includes("network") && !server.addresses?.includes(ADDED_ADDRESS))
    yield "started without the address that its init container added";
  if (initContainers.includes("shm") && !server.sharedMemory?.includes(SHARED_MEMORY_FILE))
    yield "started without its init container's file in /dev/shm";
}

function keptStores({ fate, before }: Expectation, after: Observation): Store[] {
  if (fate === "replaced" || (fate === "crashed" && after.pod.uid !== before.pod.uid)) return ["claim"];
  if (fate === "crashed" && after.run !== before.run) return ["claim", "emptyDir"];
  return ["claim", "emptyDir", "VOLUME"];
}

function* checkStore(expectation: Expectation, old: StoreContents, now: StoreContents): Generator<string> {
  const { fate, before, hasSaved } = expectation;
  const { store } = now;
  const durable = runsOf(old.table).filter((run) => hasSaved || !before.isInMemory || run !== before.run);
  const lost = durable.find((run) => countOf(now.table, run) < countOf(old.table, run));
  if (lost) {
    yield `lost writes: the ${store} has ${countOf(now.table, lost)} of the ${countOf(old.table, lost)} that ${lost} acknowledged`;
    return;
  }
  for (const run of [...(old.saved ?? []), ...(hasSaved ? [before.run] : [])])
    if (now.saved && !now.saved.includes(run))
      yield `lost save: the ${store} lacks what ${run} saves at its stop signal`;
  for (const [file, description] of Object.entries(old.files))
    if (now.files[file] !== description)
      yield `changed file: ${file} in the ${store} was "${description}", and is "${now.files[file]}"`;

  // Init containers run again in a new pod, and in the new sandbox of one that has crashed.
  const seeds = fate === "crashed" || fate === "replaced" ? now.seeds.slice(0, old.seeds.length) : now.seeds;
  if (seeds.join() !== old.seeds.join())
    yield `changed seeds: init containers had written [${old.seeds}] to the ${store}, which now has [${now.seeds}]`;
}

/** A copy has nothing that its source wrote later. */
function* checkCopy(source: Observation, copy: Observation, { store, table, saved }: StoreContents): Generator<string> {
  const limit = source.stores.find((each) => each.store === store);
  for (const run of runsOf(table))
    if (run !== copy.run && countOf(table, run) > countOf(limit?.table ?? [], run))
      yield `later writes: the copy of the ${store} has writes of ${run} that its source did not have`;
  for (const run of saved ?? [])
    if (!limit?.saved?.includes(run)) yield `later writes: the copy of the ${store} has what ${run} saved afterwards`;
}

export function* checkStep(expectation: Expectation, after: Observation): Generator<string> {
  const { fate, before, sourceAfterwards } = expectation;
  if (fate === "untouched" && after.run !== before.run) yield `restarted: ${after.run} has replaced ${before.run}`;
  if (fate === "resumed" && after.pod.uid !== before.pod.uid) yield "not resumed: the pod has been replaced";
  else if (fate === "resumed" && after.restartCount !== before.restartCount)
    yield `not resumed: its restart count has gone from ${before.restartCount} to ${after.restartCount}`;

  for (const store of keptStores(expectation, after)) {
    const [old, now] = [before, after].map(({ stores }) => stores.find((each) => each.store === store));
    if (!old || !now) continue;
    yield* checkStore(expectation, old, now);
    if (sourceAfterwards) yield* checkCopy(sourceAfterwards, after, now);
  }
}
