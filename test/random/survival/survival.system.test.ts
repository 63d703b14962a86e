/** MOCKUBE_SEED=7 chooses other values. MOCKUBE_LONG=1 tries every value in every field. */
import dns from "node:dns";
import { setImmediate } from "node:timers/promises";
import { inspect } from "node:util";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { silentLog } from "../../../client/controller/context.js";
import { type Cluster, startCluster } from "../../../cluster/index.js";
import { seededRandom } from "../../../cluster/randomness/random.js";
import { ApiError } from "../../../server/errors.js";
import { longRunCount } from "../../support/long.js";
import { BASE_OBJECTS, SCENARIOS, type Setup } from "./scenarios.js";
import { awkwardValues, type Field, type FieldValue } from "./values.js";

const SEED = Number(process.env.MOCKUBE_SEED ?? 1);
const VALUES_PER_FIELD = longRunCount(Number.POSITIVE_INFINITY) || 1;
/** Longer than the timeouts of webhooks, proxies and probes. */
const ALL_TIMEOUTS_MS = 65_000;
/** After this many turns of the event loop, a request is taken to wait for a timeout. */
const MAX_TURNS = 2000;
/** The API accepts any ConfigMap, so this log line is how an invalid Corefile is refused. */
const REFUSED_COREFILE = /^the Corefile .* is not used: Corefile:\d+: /;

const errors: string[] = [];
const record = (error: unknown): void => void errors.push(inspect(error, { maxStringLength: 1000 }));
let origin: Cluster;

beforeAll(async () => {
  // Webhooks and proxies use the global timers instead of the cluster's clock.
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"], shouldAdvanceTime: true, advanceTimeDelta: 2 });
  const { lookup } = dns;
  vi.spyOn(dns, "lookup").mockImplementation((host, ...rest) => {
    if (host === "127.0.0.1") lookup(host, ...rest);
    else process.nextTick(rest[rest.length - 1], Object.assign(new Error("no such host"), { code: "ENOTFOUND" }));
  });
  process.on("unhandledRejection", record).on("uncaughtException", record);
  origin = await startCluster({
    seed: SEED,
    nodes: 1,
    clock: "manual",
    environment: "kind",
    gatewayApi: true,
    publishIngress: { port: 0 },
    log: { ...silentLog, error: (...entry) => REFUSED_COREFILE.test(String(entry[1])) || record(entry) },
  });
  await origin.apply(BASE_OBJECTS);
  await origin.time.settle();
});
afterAll(async () => {
  await origin?.stop();
  process.off("unhandledRejection", record).off("uncaughtException", record);
  vi.restoreAllMocks();
  vi.useRealTimers();
});

async function isAccepted(cluster: Cluster, { objects }: Setup): Promise<boolean> {
  try {
    if (objects) await cluster.apply(objects);
    return true;
  } catch (error) {
    if (error instanceof ApiError && error.code < 500) return false;
    throw error;
  }
}

/**
 * Applies a setup, uses it, and lets the timeouts expire. Returns the result or error of the use as text, or undefined if
 * the API refuses the setup.
 */
async function play(setup: Setup, { isBusy = false } = {}): Promise<string | undefined> {
  const cluster = setup.needsIngress ? origin : await origin.fork();
  try {
    if (!(await isAccepted(cluster, setup))) return undefined;
    await cluster.time.advance(12_000);
    let result = "";
    const save = (value: unknown) => (result = inspect(value, { depth: 5 }));
    const used = setup.use(cluster).then(save, save);
    if (isBusy) await used;
    for (let turn = 0; turn < MAX_TURNS && !result; turn++) await setImmediate();
    await vi.advanceTimersByTimeAsync(ALL_TIMEOUTS_MS).catch(record);
    await cluster.time.advance(ALL_TIMEOUTS_MS);
    expect((await cluster.fetch("http://web")).status).toBe(200);
    return result;
  } finally {
    if (cluster !== origin) await cluster.stop();
  }
}

function shuffled<T>(items: readonly T[], random: () => number): T[] {
  const rest = [...items];
  return items.flatMap(() => rest.splice(Math.floor(random() * rest.length), 1));
}

describe("awkward values that the API accepts", () => {
  const timeout = VALUES_PER_FIELD > 1 ? 900_000 : undefined;
  const cases = Object.keys(SCENARIOS).map((name, i) => [name, SEED * 1000 + i] as const);
  it.each(cases)("cause no uncaught error in %s", { timeout }, async (name, seed) => {
    const random = seededRandom(seed);
    const candidates = new Map<string, (readonly FieldValue[])[]>();
    const working = SCENARIOS[name]((field, value, suspects = []) => {
      candidates.set(field, [awkwardValues(value), suspects]);
      return value;
    });
    expect(await play(working, { isBusy: true })).toContain(working.expected);

    async function tryValues(tested: string, values: readonly FieldValue[]): Promise<void> {
      let acceptedCount = 0;
      for (const value of shuffled(values, random)) {
        const field: Field = (each, usual) => (each === tested ? value : usual);
        const result = await play(SCENARIOS[name](field)).catch(record);
        expect.soft(errors.splice(0), `${tested}: ${inspect(value, { maxStringLength: 60 })}`).toEqual([]);
        if (result !== undefined && ++acceptedCount === VALUES_PER_FIELD) return;
      }
    }
    for (const [field, lists] of candidates) for (const values of lists) await tryValues(field, values);
  });
});
