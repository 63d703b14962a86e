/** Containers whose command runs again in a copy. Those that continue are tested in `../carryover`. */
import { readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { describe, expect, it, onTestFinished } from "vitest";
import { PODS, type Pod } from "../../../../client/api.js";
import { isPodReady } from "../../../../client/helpers/pod-util.js";
import { type Cluster, type ClusterOptions, type PodProgram, startCluster } from "../../../../cluster/index.js";
import { createTemporaryFolder, removeTemporaryFolder } from "../../../../host/temporary/index.js";
import { moduleLimitMs } from "../../../../kubelet/restore/simulated/index.js";
import { serviceFor } from "../../parity/scenario.js";
import { CORE, libraryTarget, must } from "../../parity/target.js";

const SERVE = "echo up >/tmp/index.html; exec httpd -f -p 80 -h /tmp";
const TCP_PROBE = { readinessProbe: { tcpSocket: { port: 80 } } };
const inCopy = (script: string): string => `if [ -e /data/started ]; then ${script}; fi; touch /data/started`;

/** No copy can continue a script that has a removed file open. */
const FORCE_RERUN = "exec 9>/tmp/removed; rm /tmp/removed";
const RERUN_NOTICE = /will (run its command|start) again/;

const podSpec = (script: string, fields: object = {}) => ({
  volumes: [{ name: "data" }],
  containers: [
    {
      name: "main",
      image: "busybox:1.36",
      command: ["sh", "-c", `${FORCE_RERUN}; ${script}`],
      volumeMounts: [{ name: "data", mountPath: "/data" }],
      ...fields,
    },
  ],
});

async function start(options: ClusterOptions = {}) {
  const notices: string[] = [];
  const onNotice = (notice: string): void => void (RERUN_NOTICE.test(notice) || notices.push(notice));
  const origin = await startCluster({ clock: "manual", nodes: 1, onNotice, ...options });
  onTestFinished(() => origin.stop());
  const run = async (name: string, script: string, fields?: object): Promise<void> => {
    const metadata = { name, labels: { app: name } };
    await origin.apply([
      serviceFor(name, 80),
      { apiVersion: "v1", kind: "Pod", metadata, spec: podSpec(script, fields) },
    ]);
    await origin.time.advance(10_000);
  };
  return { origin, notices, run };
}

const fetchPage = async (cluster: Cluster, name: string): Promise<string> =>
  (await cluster.fetch(`http://${name}`)).text();
const isReady = async (cluster: Cluster, name: string): Promise<boolean> =>
  isPodReady((await cluster.get(`pod/${name}`)) as Pod);

describe("a server in a fork", () => {
  it("comes back without a move of the clock, an Event or a write of its pod", async () => {
    const { origin, run } = await start();
    await run("web", `sleep 2; ${SERVE}`, TCP_PROBE);
    const fork = await origin.fork();
    expect(await fetchPage(fork, "web")).toBe("up\n");
    expect(fork.time.now()).toBe(origin.time.now());
    expect(await fork.get("pod/web")).toEqual(await origin.get("pod/web"));
    expect(await fork.events("pod/web")).toEqual(await origin.events("pod/web"));
  });

  it("does not start while clients only read other objects", async () => {
    const { origin, run } = await start();
    await run("web", `sleep 2; ${SERVE}`, TCP_PROBE);
    const fork = await origin.fork();
    const revisionOf = async (cluster: Cluster) =>
      (await must(libraryTarget(cluster), "GET", `${CORE}/configmaps`)).metadata.resourceVersion;
    await fork.get("service/web");
    expect(await revisionOf(fork)).toBe(await revisionOf(origin));
  });

  it("skips no sleep once it serves, and none of a container that does not", async () => {
    const { origin, run } = await start();
    await run("web", "sleep 5; httpd -p 80; while sleep 20; do echo tick; done");
    await run("slower", `${inCopy("sleep 200")}; ${SERVE}`);
    await run("worker", "while sleep 20; do echo tick; done");
    const fork = await origin.fork();
    const countTicks = (cluster: Cluster) =>
      Promise.all(["web", "worker"].map(async (name) => (await cluster.logs(`pod/${name}`)).split("tick").length - 1));
    expect([await countTicks(origin), await countTicks(fork)]).toEqual([
      [1, 0],
      [1, 0],
    ]);
    await fork.time.advance(20_000);
    expect(await countTicks(fork)).toEqual([2, 1]);
  });

  it("may sleep as long as it did in the origin, also in a fork of the fork", async () => {
    const { origin, run } = await start();
    await run("web", `sleep 1000; ${SERVE}`);
    await origin.time.advance(1_000_000);
    const fork = await origin.fork();
    expect(await fetchPage(fork, "web")).toBe("up\n");
    expect(await fetchPage(await fork.fork(), "web")).toBe("up\n");
  });

  it("can wait for a server that started after it", async () => {
    const { origin, run, notices } = await start();
    await run(
      "first",
      `${inCopy("for i in 1 2 3 4 5 6; do wget -q second && break; sleep 1; done; test $i != 6 || exit 1")}; ${SERVE}`,
    );
    await run("second", `sleep 2; ${SERVE}`);
    expect(await fetchPage(await origin.fork(), "first")).toBe("up\n");
    expect(notices).toEqual([]);
  });

  it("is back before a running Job starts over, which is not awaited", async () => {
    const { origin, run } = await start();
    await run("web", `sleep 2; ${SERVE}`);
    const template = { spec: { ...podSpec("wget -qO- web || exit 1; httpd -p 81; sleep 60"), restartPolicy: "Never" } };
    await origin.apply({ apiVersion: "batch/v1", kind: "Job", metadata: { name: "load" }, spec: { template } });
    await origin.time.advance(5000);
    expect((await (await origin.fork()).get("job/load")).status).toMatchObject({ active: 1, ready: 1 });
  });

  it("comes back without a probe if its script ends in a program that is not simulated", async () => {
    const { origin, run } = await start();
    await run("web", "sleep 5; exec /shop", { image: "example.com/shop" });
    expect((await (await origin.fork()).fetch("http://web")).status).toBe(200);
  });

  it("comes back beside a process that never sleeps", async () => {
    const { origin, run } = await start();
    await run("web", `${inCopy("while :; do :; done & sleep 1")}; ${SERVE}`);
    expect(await fetchPage(await origin.fork(), "web")).toBe("up\n");
  });

  it("comes back beside busy pods", async () => {
    const { origin, run, notices } = await start();
    for (const name of ["busy-a", "busy-b"]) await run(name, "while :; do :; done");
    await run("web", `for i in $(seq 100); do sleep 0.05; done; ${SERVE}`);
    expect(await fetchPage(await origin.fork(), "web")).toBe("up\n");
    expect(notices).toEqual([]);
  });

  it("may ask the API for pods while it starts", async () => {
    const { origin, run } = await start({ authorization: "AlwaysAllow" });
    const token = "$(cat /var/run/secrets/kubernetes.io/serviceaccount/token)";
    const request = `curl -fsk -H "Authorization: Bearer ${token}" https://kubernetes/api/v1/pods`;
    await run("web", `sleep 1; ${request} >/tmp/pods || exit 1; exec nginx -g 'daemon off;'`, { image: "nginx" });
    const { stdout } = await (await origin.fork()).exec("pod/web", ["cat", "/tmp/pods"]);
    expect(stdout).toContain("web");
  });

  it("is not expected if a client has started it", async () => {
    const { origin, run, notices } = await start();
    await run("shell", "while sleep 5; do echo tick; done");
    await origin.exec("pod/shell", ["httpd", "-p", "80"]);
    expect(await isReady(await origin.fork(), "shell")).toBe(true);
    expect(notices).toEqual([expect.stringMatching(/^the process httpd, which a client has started/)]);
  });

  it("is awaited if it is a user's module that needs real time", async () => {
    const program: PodProgram = async (process) => {
      await sleep(50);
      return process.run({ args: ["sh", "-c", SERVE] }).exited;
    };
    const { origin, run } = await start({ programs: { busybox: program } });
    await run("web", "", { command: undefined });
    await expect.poll(() => fetchPage(origin, "web")).toBe("up\n");
    expect(await fetchPage(await origin.fork(), "web")).toBe("up\n");
  });
});

describe("a pod that does not come back", () => {
  it.each([
    ["sleeps for too long", "sleep 400", {}, "has not opened a port"],
    ["polls forever", "while sleep 10; do :; done", TCP_PROBE, "has not opened a port"],
    ["exits", "sleep 1; exit 3", {}, "exited with code 3"],
    [
      "fails its probe",
      "rm /data/healthy",
      { readinessProbe: { exec: { command: ["sh", "-c", "test -e /data/healthy || { echo unwell; exit 1; }"] } } },
      "has not passed its readiness probe (unwell)",
    ],
  ])("is unready at the first look, and is named, if it %s", async (_, script, fields, reason) => {
    const { origin, run, notices } = await start();
    await run("web", `touch /data/healthy; ${inCopy(script)}; ${SERVE}`, fields);
    await run("later", `sleep 1; ${SERVE}`);
    const looks: readonly ((fork: Cluster) => Promise<Pod>)[] = [
      async (fork) => (await fork.get("pod/web")) as Pod,
      async (fork) => (await fork.wait("pod/web", () => true)) as Pod,
      (fork) => fork.client.resource<Pod>(PODS).get("default", "web"),
      (fork) => must(libraryTarget(fork), "GET", `${CORE}/pods/web`),
    ];
    for (const look of looks) {
      const fork = await origin.fork();
      expect(isPodReady(await look(fork))).toBe(false);
      expect(await fetchPage(fork, "later")).toBe("up\n");
      expect(notices.splice(0)).toEqual([
        `pod default/web has not come back after the fork or restore: container main ${reason}`,
      ]);
    }
  });

  it("is given up within Vitest's default timeout if it is a user's module that had started quickly", async () => {
    let hasStarted = false;
    const program: PodProgram = (process) => {
      const script = hasStarted ? "sleep infinity" : SERVE;
      hasStarted = true;
      return process.run({ args: ["sh", "-c", script] }).exited;
    };
    const { origin, run, notices } = await start({ programs: { busybox: program } });
    await run("web", "", { command: undefined });
    await expect.poll(() => fetchPage(origin, "web")).toBe("up\n");
    expect(await isReady(await origin.fork(), "web")).toBe(false);
    expect(notices).toEqual([expect.stringContaining("container main has not opened a port")]);
    const limits = [undefined, 50, 1500, 60_000].map((realStartMs) => moduleLimitMs({ realStartMs }));
    expect(limits).toEqual([2000, 2000, 3000, 5000]);
  });

  it("is explained by why, and becomes ready when it listens after all", async () => {
    const { origin, run } = await start();
    await run("web", `${inCopy("sleep 400")}; ${SERVE}`);
    const fork = await origin.fork();
    expect((await fork.why("pod/web")).text).toContain(
      "listened before the fork or restore, but has not opened a port",
    );
    expect(await isReady(await fork.fork(), "web")).toBe(false);
    await fork.wait("pod/web", "ready");
    expect(await fetchPage(fork, "web")).toBe("up\n");
    expect(fork.time.now() - origin.time.now()).toBe(400_000);
  });
});

describe("a snapshot in a state folder", () => {
  async function saveAndRestart() {
    const state = createTemporaryFolder();
    onTestFinished(() => removeTemporaryFolder(state));
    const { origin, run } = await start({ state });
    await run("web", `sleep 2; ${SERVE}`);
    await must(libraryTarget(origin), "POST", "/mockube/snapshots?name=saved");
    await origin.stop();
    const { origin: cluster } = await start({ state });
    const restore = () => must(libraryTarget(cluster), "POST", "/mockube/snapshots/restore?name=saved");
    return { cluster, restore, file: path.join(state, "snapshots/saved/snapshot.json") };
  }

  it("brings its servers back after a restart of mockube", async () => {
    const { cluster, restore } = await saveAndRestart();
    await restore();
    expect(await fetchPage(cluster, "web")).toBe("up\n");
  });

  it("is restored only without its containers if its record of the servers is damaged", async () => {
    const { cluster, restore, file } = await saveAndRestart();
    writeFileSync(file, JSON.stringify({ ...JSON.parse(readFileSync(file, "utf8")), served: [null, { uid: 1 }] }));
    await expect(restore()).rejects.toThrow("its snapshot.json is damaged");
    await must(libraryTarget(cluster), "POST", "/mockube/snapshots/restore?name=saved&withoutContainers=true");
    await cluster.time.advance(2000);
    expect(await fetchPage(cluster, "web")).toBe("up\n");
  });
});
