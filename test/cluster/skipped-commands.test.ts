import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { type Cluster, type ClusterOptions, startCluster } from "../../cluster/index.js";

async function start(options: ClusterOptions): Promise<Cluster> {
  const cluster = await startCluster({ nodes: 1, ...options });
  onTestFinished(() => cluster.stop());
  return cluster;
}

const pod = (name: string, container: object, restartPolicy = "Never") => ({
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name },
  spec: { restartPolicy, containers: [{ name: "main", ...container }] },
});
const sentence = (what: string, name: string): string =>
  `${what} in container main of pod ${name} was not really run: it is not simulated by mockube`;
const DUMP = { image: "postgres:17", command: ["pg_dump", "shop"] };
const INSTALL = { image: "alpine", command: ["sh", "-c", "apk add ruby && echo done"] };
const PROBED = { image: "nginx", readinessProbe: { exec: { command: ["openssl", "version"] } } };

it("reports skipped commands, also in a fork and after a restart", async () => {
  const state = mkdtempSync(join(tmpdir(), "skipped-"));
  onTestFinished(() => rmSync(state, { recursive: true, force: true }));
  const first = await start({ state });
  const { spec } = pod("", DUMP);
  await first.apply({ apiVersion: "batch/v1", kind: "Job", metadata: { name: "dump" }, spec: { template: { spec } } });
  await first.apply(pod("install", INSTALL));
  await first.apply(pod("shop", { image: "example.com/shop" }, "Always"));
  await first.apply(pod("probed", PROBED, "Always"));
  await first.apply(pod("web", { image: "nginx" }, "Always"));
  await first.wait("job/dump", (job) => job?.status?.succeeded === 1);
  await first.wait("pod/install", (pod) => pod?.status?.phase === "Succeeded");
  for (const name of ["shop", "probed", "web"]) await first.wait(`pod/${name}`, "ready");
  // commands run through exec are not reported
  expect((await first.exec("pod/web", ["openssl"])).code).toBe(127);

  const check = async (cluster: Cluster): Promise<void> => {
    const skipped = async (object: string) => (await cluster.why(object)).skipped;
    await expect.poll(() => skipped("pod/shop")).toEqual([sentence("the command", "shop")]);
    expect(await skipped("pod/install")).toEqual([sentence("apk", "install")]);
    expect(await skipped("pod/probed")).toEqual([sentence("openssl", "probed")]);
    expect(await skipped("pod/web")).toBeUndefined();
    expect(await cluster.diagnose()).toMatch(/Skipped commands:\n( {2}.* was not really run: .*\n){3} {2}and 1 more/);
    expect((await cluster.why("job/dump")).text).toMatch(
      /\nthe command in container main of pod dump-\w+ was not really/,
    );
  };
  await check(first);
  const fork = await first.fork();
  await check(fork);
  await fork.stop();
  await first.stop();
  await check(await start({ state }));
});

it("fails unsimulated commands in strict mode", async () => {
  const cluster = await start({ strict: true });
  for (const [name, container] of Object.entries({
    dump: DUMP,
    install: INSTALL,
    shop: { image: "example.com/shop" },
  })) {
    await cluster.apply(pod(name, container));
    const failed = await cluster.wait(`pod/${name}`, (pod) => pod?.status?.phase === "Failed");
    expect(failed?.status?.containerStatuses?.[0].state?.terminated?.exitCode).toBe(127);
    expect(await cluster.logs(`pod/${name}`)).toContain("not simulated by mockube");
  }
  await cluster.apply(pod("probed", PROBED, "Always"));
  await expect.poll(async () => (await cluster.why("pod/probed")).skipped).toEqual([sentence("openssl", "probed")]);
  expect((await cluster.why("pod/probed")).text).toContain("has not passed its readiness probe");
});
