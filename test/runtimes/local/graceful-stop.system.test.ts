/** Local programs in the stop of a saved cluster. */
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { controlRequest } from "../../../cli/selection/control-request.js";
import { connect } from "../../../client/remote/cluster-api.js";
import type { ClusterOptions, ImageMapping } from "../../../cluster/index.js";
import { mockube, run } from "../../cli/mockube.js";
import { scratch } from "../../storage/helpers.js";
import { hasNamespaces } from "../../support/tools.js";
import { container, countProcesses, DATA_MOUNT, DATA_VOLUME, pod, start, startPod, workload } from "../fixtures.js";
import { callRedis, PASSWORD, RELEASES } from "./machine-servers.js";

/**
 * Its first argument is what it does at its stop signal. `slow` needs more than the two seconds of a quick stop, and
 * `wrapper` ends at once, before its slow child. `late` ignores it until it has killed a child.
 */
const PROGRAM = `data=$MOCKUBE_ROOT/data
case $1 in
  wrapper) sh "$0" slow >/dev/null 2>&1; exit ;;
  deaf) trap '' TERM ;;
  late)
    sleep 600 &
    trap '' TERM; echo "$NAME up" >>"$data/log"; wait
    trap 'echo "$NAME saved" >>"$data/log"; exit' TERM; sleep 600 & wait; exit ;;
  slow) trap 'echo stopping; sleep 2.5; echo "$NAME saved" >>"$data/log"; exit' TERM ;;
esac
sleep 600 &
echo up; echo "$NAME up" >>"$data/log"
[ "$NAME" != stopped ] || kill -STOP $$
wait`;

function createFolder() {
  const folder = scratch();
  onTestFinished(() => folder.remove());
  const [state, program] = [folder.path("state"), folder.path("program.sh")];
  writeFileSync(program, PROGRAM);
  /** The lines that the programs have written to their volumes. */
  const readLogs = (): string[] =>
    readdirSync(state, { recursive: true, encoding: "utf8" })
      .filter((file) => path.basename(file) === "log")
      .flatMap((file) => readFileSync(path.join(state, file), "utf8").trim().split("\n"));
  const mappings = (settings: Partial<ImageMapping> = { network: "pod" }): ImageMapping[] =>
    ["slow", "deaf", "wrapper", "late"].map((image) => ({ image, command: ["sh", program, image], ...settings }));
  const whenUp = (count: number) =>
    expect.poll(() => readLogs().filter((line) => line.endsWith(" up"))).toHaveLength(count);
  return { folder, state, program, readLogs, mappings, whenUp };
}

const fieldsOf = (name: string, image = name) => ({ image, env: [{ name: "NAME", value: name }], ...DATA_MOUNT });
const writer = (name: string, image = name, fields = {}, spec = {}) =>
  pod(name, { ...fieldsOf(name, image), ...fields }, { ...DATA_VOLUME, ...spec });

describe.skipIf(!hasNamespaces())("a graceful stop", () => {
  it("gives each program with a volume its hook and grace period, and names one that runs out of time", async () => {
    const { state, readLogs, mappings, whenUp } = createFolder();
    const options = { state, run: mappings() };
    const { cluster, notices } = await start({}, options);
    const preStop = { exec: { command: ["sh", "-c", "echo hook >>/data/log"] } };
    const sidecar = container({ ...fieldsOf("sidecar", "slow"), name: "sidecar", restartPolicy: "Always" });
    await cluster.apply([
      writer("slow", "slow", { lifecycle: { preStop } }, { initContainers: [sidecar], restartPolicy: "Never" }),
      writer("frozen", "slow"),
      writer("stopped", "slow"),
      writer("wrapper"),
      writer("deaf", "deaf", {}, { terminationGracePeriodSeconds: 1 }),
      pod("stateless", { image: "deaf" }, { terminationGracePeriodSeconds: 600 }),
    ]);
    await whenUp(6);
    await expect.poll(() => cluster.logs("pod/stateless").catch(String)).toContain("up\n");
    await cluster.fault({ freeze: "frozen" });

    notices.length = 0;
    await cluster.stop({ graceful: true });
    const lines = readLogs().filter((line) => !line.endsWith(" up"));
    expect(lines).toEqual(expect.arrayContaining(["frozen saved", "stopped saved", "wrapper saved"]));
    expect(lines.filter((line) => /^(hook|slow|sidecar)/.test(line))).toEqual(["hook", "slow saved", "sidecar saved"]);
    expect(notices).toEqual([
      "waiting up to 90 s for these pods to stop: default/deaf, default/frozen, default/slow, default/stopped, default/wrapper",
      "pod default/deaf was killed, because its terminationGracePeriodSeconds had passed. Data that was not yet written to a volume is lost. these pods were killed, because a program without a writable volume has only two seconds to stop: default/stateless",
    ]);

    const resumed = (await start({}, options)).cluster;
    expect((await resumed.wait("pod/slow", "ready")).status?.containerStatuses?.[0].restartCount).toBe(0);
    expect(await resumed.logs("pod/frozen")).toContain("stopping");
  });

  it.each([{ network: "pod" }, { mounts: false }] as const)(
    "repeats a stop signal that a program has ignored while it was starting, with %o",
    async (settings) => {
      const { state, readLogs, mappings, whenUp } = createFolder();
      const { cluster, notices } = await start({}, { state, run: mappings(settings) });
      await cluster.apply(writer("late", "late", {}, { terminationGracePeriodSeconds: 30 }));
      await whenUp(1);
      await cluster.stop({ graceful: true });
      expect(readLogs()).toEqual(["late up", "late saved"]);
      // Its second child has got no signal, and is not awaited.
      expect(notices.join()).not.toContain("killed");
    },
  );

  it("does not wait in a cluster in memory, even for a stopped process", async () => {
    const { program, mappings } = createFolder();
    const { cluster, notices } = await start({}, { run: mappings() });
    await cluster.apply(writer("stopped", "deaf", {}, { terminationGracePeriodSeconds: 600 }));
    await expect.poll(() => cluster.logs("pod/stopped").catch(String)).toContain("up\n");
    notices.length = 0;
    await cluster.stop({ graceful: true });
    expect(notices).toEqual([]);
    expect(countProcesses(program)).toBe(0);
  });

  it("waits for the programs of mockube run, also where replicas share one", async () => {
    const { folder, state, program, readLogs, whenUp } = createFolder();
    const kubeconfig = folder.path("kubeconfig");
    const { cluster } = await start({}, { state, kubeconfig, run: [] });
    const deployment = (name: string) => {
      const spec = { containers: [container(fieldsOf(name))], ...DATA_VOLUME };
      return workload("Deployment", name, {}, { template: { metadata: { labels: { app: name } }, spec } });
    };
    await cluster.apply(deployment("replaced"));
    const runs = [["--image", "mapped"], ["deployment/replaced"]].map((target) =>
      mockube(["run", ...target, "--kubeconfig", kubeconfig, "--network", "host", "--", "sh", program, "slow"]),
    );
    onTestFinished(() => runs.forEach((each) => void each.kill("SIGKILL")));
    await runs[0].shows(/Press Ctrl-C/);
    await cluster.apply(deployment("mapped"));
    await whenUp(2);

    await cluster.stop({ graceful: true });
    expect(readLogs().sort()).toEqual(["mapped saved", "mapped up", "replaced saved", "replaced up"]);
    await Promise.all(runs.map(({ ended }) => ended));
  });
});

describe("mockube up with local programs", () => {
  /** Saves a cluster with a pod whose program ignores its stop signal, and starts it with the command. */
  async function upWithDeafProgram(terminationGracePeriodSeconds: number) {
    const { folder, state, program, mappings, whenUp } = createFolder();
    const entries = mappings({ network: "host", mounts: false });
    const { cluster } = await start({}, { state, run: entries });
    await cluster.apply(writer("app", "slow"));
    await cluster.apply(writer("deaf", "deaf", {}, { terminationGracePeriodSeconds }));
    await whenUp(2);
    await cluster.stop();

    const config = folder.path("mockube.yaml");
    writeFileSync(config, JSON.stringify({ run: entries }));
    const env = { HOME: folder.path("home") };
    const up = (...args: string[]) => {
      const started = mockube(["up", "--state", state, "--port=0", "--dns-port=0", "--no-page", ...args], { env });
      onTestFinished(() => started.kill("SIGKILL"));
      return started;
    };
    const first = up("--config", config);
    await first.shows(/kubeconfig/i);
    await whenUp(4);
    return { first, up, env, state, program, config, whenUp };
  }

  it("names a program that runs out of time in down, and the config file that a later start lacks", async () => {
    const { first, up, env, state, config, whenUp } = await upWithDeafProgram(1);
    const down = await run(["down", "--state", state], { env });
    expect(down.stderr).toContain("waiting up to 90 s for these pods to stop: default/app, default/deaf");
    expect(down.stderr.match(/pod \S+ was killed/g)).toEqual(["pod default/deaf was killed"]);
    expect(down.code).toBe(1);
    await first.ended;

    const without = up();
    await without.shows(/kubeconfig/i);
    await run(["down", "--state", state], { env });
    const [, advised] = /start it again with --config (\S+)/.exec((await without.ended).stderr) ?? [];
    expect(advised).toBe(config);
    up("--config", advised);
    await whenUp(6);
  });

  it("kills at a second Ctrl-C", async () => {
    const { first, program } = await upWithDeafProgram(600);
    first.kill("SIGINT");
    // The slow program takes longer than the interval in which two signals count as one.
    await expect.poll(() => countProcesses(`sh ${program} slow`)).toBe(0);
    first.kill("SIGINT");
    const { code, stderr } = await first.ended;
    expect(stderr).toContain("waiting up to 90 s for these pods to stop: default/app, default/deaf");
    expect(stderr).toContain("pod default/deaf was killed, because it did not stop within two seconds");
    expect(code).toBe(130);
  });
});

describe.each([
  { server: "redis", mapping: { image: "redis" } },
  { server: "valkey/valkey", mapping: { image: "valkey/valkey" } },
  { server: "redis", mapping: { image: "redis", command: ["redis-server"], network: "pod" } },
] as const)("down with the mapping $mapping", ({ server, mapping }) => {
  async function startRedis(state: string, args: string[] = []) {
    const lifecycle: ClusterOptions["lifecycle"] = { status: async () => ({}), stop: async (stopPods) => stopPods() };
    const kubeconfig = `${state}.kubeconfig`;
    const { cluster } = await start({}, { state, kubeconfig, lifecycle, run: [mapping] });
    const fields = {
      image: `${server}:${RELEASES[server]}`,
      args: ["--dir", "/data", "--requirepass", PASSWORD, ...args],
      readinessProbe: { tcpSocket: { port: 6379 }, periodSeconds: 1 },
    };
    await startPod(cluster, "db", { ...fields, ...DATA_MOUNT }, { ...DATA_VOLUME, terminationGracePeriodSeconds: 600 });
    const port = await cluster.portForward("pod/db", 6379);
    const { access } = await connect([kubeconfig]);
    return {
      cluster,
      call: (...command: string[]) => callRedis(port, command),
      down: (method = "POST") => controlRequest(access, method, "stop"),
    };
  }

  it.skipIf(!RELEASES[server])("keeps running while the server cannot save, and then has its keys", async () => {
    const { state } = createFolder();
    const { cluster, call, down } = await startRedis(state);
    await call("SET", "tea", "sencha");
    await cluster.exec("pod/db", ["mkdir", "/data/dump.rdb"]);
    expect((await down("GET")).body.message).toContain("waiting for these pods to save their keys: default/db; and");
    const fault = await cluster.fault({ freeze: "db" });
    expect((await down()).body.message).toMatch(
      /the data of pod default\/db \(the server answered SAVE with "ERR", and its disk has \d+ MiB free; its log may say more\) could not be saved/,
    );
    await fault.end();
    expect(await call("GET", "tea")).toBe("sencha");

    await cluster.exec("pod/db", ["rmdir", "/data/dump.rdb"]);
    // The save must wait for this one, which takes a second.
    await call("CONFIG", "SET", "rdb-key-save-delay", "1000000");
    await call("BGSAVE");
    await call("CONFIG", "SET", "rdb-key-save-delay", "0");
    expect(await down()).toMatchObject({ code: 200, body: {} });
    await cluster.stop();
    expect(await (await startRedis(state)).call("GET", "tea")).toBe("sencha");
  });

  if (server !== "redis" || "command" in mapping) return;
  it.skipIf(!RELEASES[server])("leaves the save to the stop signal if the server refuses the command", async () => {
    const { state } = createFolder();
    const args = ["--rename-command", "SAVE", "HIDDEN"];
    const { cluster, call, down } = await startRedis(state, args);
    await call("SET", "tea", "sencha");
    const { code, body } = await down();
    expect(code).toBe(200);
    expect(body.notice).toContain("pod default/db could not be asked to save before its stop signal");
    await cluster.stop();
    expect(await (await startRedis(state, args)).call("GET", "tea")).toBe("sencha");
  });
});
