import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { type Cluster, startCluster } from "../../cluster/index.js";

let cluster: Cluster;
beforeAll(async () => {
  cluster = await startCluster({ nodes: 1, clock: "skipping" });
});
afterAll(() => cluster.stop());

/** Runs a pod to its end. Returns the exit code and the log of its container. */
async function outcomeOf(name: string, main: object, more: object = {}, labels = {}) {
  const spec = { restartPolicy: "Never", containers: [{ name: "main", ...main }], ...more };
  await cluster.apply({ apiVersion: "v1", kind: "Pod", metadata: { name, labels }, spec });
  const ended = await cluster.wait(`pod/${name}`, (pod) => /Succeeded|Failed/.test(pod?.status?.phase ?? ""));
  const { exitCode } = ended?.status?.containerStatuses?.[0].state?.terminated ?? {};
  const log = await cluster.logs(`pod/${name}`, { container: "main" });
  return { exitCode, log };
}

describe("a binary installed by an init container", () => {
  const volumeMounts = [{ name: "bin", mountPath: "/tools" }];
  const step = { image: "busybox", command: ["/tools/entrypoint", "-wait"], volumeMounts };
  const withInit = (init: object) => ({
    initContainers: [{ name: "prepare", volumeMounts, ...init }],
    volumes: [{ name: "bin", emptyDir: {} }],
  });
  const labels = { "tekton.dev/taskRun": "build" };

  it("is simulated if the init container was simulated", async () => {
    const { exitCode, log } = await outcomeOf("brought", step, withInit({ image: "example.com/entrypoint" }), labels);
    expect([exitCode, log]).toEqual([
      0,
      expect.stringContaining("mockube simulates this container: /tools/entrypoint -wait\n"),
    ]);
  });

  it("is not found if the init container really ran without installing it", async () => {
    expect(
      (await outcomeOf("missing", step, withInit({ image: "busybox", command: ["echo", "nothing"] }), labels)).exitCode,
    ).toBe(128);
  });
});

it("curl tries again after --retry-delay, until --retry-max-time is over", async () => {
  const command = [
    "curl",
    "-sS",
    "--retry",
    "999",
    "--retry-connrefused",
    "--retry-delay",
    "100",
    "--retry-max-time",
    "250",
    "http://localhost:1",
  ];
  const { exitCode, log } = await outcomeOf("curl", { image: "curlimages/curl", command });
  expect([exitCode, log.match(/curl: \(7\)/g)?.length]).toEqual([7, 4]);
});
