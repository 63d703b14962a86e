import { type BenchApi, bytesOf } from "../api.js";
import { load, withCpu } from "../load.js";
import { inNamespace, pod } from "../objects.js";
import { type Figure, type MeasuredServer, type Measurement, scaled } from "../types.js";

const ROUNDS = 6;
const PATCH = Buffer.from(JSON.stringify({ metadata: { annotations: { patched: "yes" } } }));

/** Creates, reads, changes, lists and deletes pods: five requests for each. */
async function round(api: BenchApi, pods: string, name: string, count: number, workers: number): Promise<number> {
  const { rate } = await load(workers, count, async (i) => {
    const podPath = `${pods}/${name}-${i}`;
    await api.requestOk("POST", pods, bytesOf(pod(`${name}-${i}`)));
    await api.requestOk("GET", podPath);
    await api.requestOk("PATCH", podPath, PATCH, "application/merge-patch+json");
    await api.requestOk("GET", `${pods}?limit=10`);
    await api.requestOk("DELETE", podPath);
  });
  return rate * 5;
}

/**
 * The speed of a server in its first 5,000 requests, compared with the same server later. Test suites usually end
 * within that time.
 */
export const cold: Measurement = {
  name: "cold",
  async run(bench) {
    const count = scaled(1000, bench);
    const ratesOf = async (
      subject: MeasuredServer,
      ns: string,
      rounds: number,
    ): Promise<Pick<Figure, "value" | "cpuMs">[]> => {
      const found: Pick<Figure, "value" | "cpuMs">[] = [];
      for (let i = 0; i < rounds; i++) {
        const [value, cpu] = await withCpu(subject, () =>
          round(subject.api, `/api/v1/namespaces/${ns}/pods`, `r${i}`, count, bench.workers),
        );
        found.push({ value, cpuMs: cpu && cpu / (count * 5) });
      }
      return found;
    };
    const rates = (name: string, rounds: number): ReturnType<typeof ratesOf> =>
      bench.withSubject((subject) => inNamespace(subject.api, name, (ns) => ratesOf(subject, ns, rounds)));
    // warms up the client first
    await rates("client", 2);
    const own = await rates("cold", ROUNDS);
    // the ceiling needs its code compiled by V8, too
    const ceiling = await bench.ceiling?.();
    const ceilingRates = ceiling && (await ratesOf(ceiling, "cold", ROUNDS).finally(() => ceiling.stop()));
    return [
      { name: `first ${count * 5} requests`, unit: "/s", ...own[0], ceiling: ceilingRates?.[0].value ?? undefined },
      {
        name: "the same requests later",
        unit: "/s",
        ...own[ROUNDS - 1],
        ceiling: ceilingRates?.[ROUNDS - 1].value ?? undefined,
      },
    ];
  },
};
