import { describe, expect, it, onTestFinished } from "vitest";
import type { Pod } from "../../../../client/api.js";
import { type UsageProvider, withDeclaredUsage } from "../../../../kubelet/metrics/usage.js";
import { cluster } from "../../containers.js";

const MIB = 2 ** 20;

/** Starts a container with a limit of 100Mi, in a runtime that has far less real memory. */
async function start(image: string, args: readonly string[]) {
  const { clock, start } = cluster(undefined, { memoryLimitBytes: MIB });
  const started = start({ image: `docker.io/${image}:latest`, args, limits: () => ({ memoryBytes: 100 * MIB }) });
  onTestFinished(() => started.container.kill());
  await started.container.whenIdle();
  const advance = (ms: number): Promise<void> => {
    clock.advance(ms);
    return started.container.whenIdle();
  };
  return { ...started, advance };
}
const runScript = (script: string) => start("polinux/stress", ["sh", "-c", script]);

describe("polinux/stress", () => {
  it.each(["stress --vm 1", "stress -m 2 --vm-bytes 50M", "stress -m 1 --vm-bytes 60M & stress -m 1 --vm-bytes 60M"])(
    "is OOMKilled by %s",
    async (script) => {
      const { container } = await runScript(script);
      expect([await container.exited, container.isOomKilled]).toEqual([137, true]);
    },
  );

  it("holds memory below the limit until its timeout", async () => {
    const { container, out, advance } = await runScript("stress -m 1 --vm-bytes 90M --vm-hang 1 -t 1m; sleep 999");
    expect(container.simulation?.evidence?.declaredUsage).toEqual({ cpus: 0, memoryBytes: 91 * MIB });
    await advance(60_000);
    expect(out.text).toMatch(/dispatching hogs: 0 cpu, 0 io, 1 vm, 0 hdd\n.*successful run completed in 60s\n$/);
    expect(container.simulation?.evidence?.declaredUsage).toBeUndefined();
  });

  it.each([
    ["-m 1 --vm-bytes 50Mi", "unrecognized suffix: i"],
    ["--cpu=1", "unrecognized option: --cpu=1"],
    ["-c", "missing argument to option '--cpu'"],
  ])("refuses %s", async (args, message) => {
    const { container, error } = await runScript(`stress ${args}`);
    expect([await container.exited, error.text]).toEqual([1, expect.stringContaining(message)]);
  });
});

describe("vish/stress", () => {
  it("grows until it is OOMKilled", async () => {
    const { container, advance } = await start(
      "vish/stress",
      "-mem-total 1Gi -mem-alloc-size 60Mi -mem-alloc-sleep 1s".split(" "),
    );
    expect(container.isOomKilled).toBe(false);
    await advance(1000);
    expect(container.isOomKilled).toBe(true);
  });

  it.each([
    ["all its CPUs", {}, {}, 2e9],
    ["its CPU limit", { cpu: "500m" }, {}, 5e8],
    ["its annotation", {}, { "simulate.mockube.dev/cpu": "3m" }, 3e6],
  ])("shows %s in the metrics", async (_name, limits, annotations, cpu) => {
    const { container } = await start("vish/stress", ["-cpus", "2"]);
    const idle: UsageProvider = {
      every: 0,
      containers: () => new Map([["hog", { cpu: 0, memory: 0 }]]),
      node: (_, sum) => sum,
    };
    const pod: Pod = { metadata: { annotations }, spec: { containers: [{ name: "hog", resources: { limits } }] } };
    expect(
      withDeclaredUsage(idle, () => container.simulation?.evidence)
        .containers(pod)
        .get("hog"),
    ).toEqual({ cpu, memory: MIB });
  });
});
