import { execFileSync } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, readlinkSync, rmSync } from "node:fs";
import path from "node:path";
import { describe, expect, inject, it } from "vitest";
import { PODS, type Pod } from "../../../client/api.js";
import type { Cluster } from "../../../cluster/index.js";
import { container, DATA_MOUNT, DATA_VOLUME, exitOf, ONCE, script, startPod, statusOf } from "../fixtures.js";
import { podman, SERVING, SMALL, shell, startWithImages } from "./fixtures.js";

const newFolder = (): string => mkdtempSync(path.join(inject("scratch"), "resume-"));
const IDLE = "trap exit USR1; sleep 999 & wait";
const init = (name: string, text: string, fields = {}) => container({ ...SMALL, name, ...script(text), ...fields });
const NET_ADMIN = { securityContext: { runAsUser: 0, capabilities: { add: ["NET_ADMIN"] } } };
const expectReady = (cluster: Cluster, name: string) =>
  expect.poll(() => statusOf(cluster, name)).toMatchObject({ ready: true, restartCount: 0 });

/** Keeps the database from listening at its next start. */
const holdDatabase = (cluster: Cluster) =>
  cluster.apply({ apiVersion: "v1", kind: "ConfigMap", metadata: { name: "gate" }, data: { held: "" } });
const releaseDatabase = (cluster: Cluster) => cluster.patch("configmap/gate", { data: { held: null } });

/** Returns a command that succeeds if it listens. It has no writable volume, so no copy waits for it. */
async function startDatabase(cluster: Cluster, fields: object): Promise<string> {
  const server = script(`while [ -e /seeded/held ]; do sleep 0.1; done; httpd -p 80; ${IDLE}`);
  const volumes = [{ name: "gate", configMap: { name: "gate", optional: true } }];
  const volumeMounts = [{ name: "gate", mountPath: "/seeded" }];
  await startPod(cluster, "db", { ...fields, ...server, volumeMounts }, { volumes });
  return `nc -w 5 ${(await cluster.get("pod/db")).status?.podIP} 80 </dev/null`;
}

describe("a resumed pod", () => {
  it.each([
    ["a readiness probe", SERVING],
    ["no probe", SMALL],
  ])("waits for a database with %s, also in a fork of a fork on a manual clock", async (_, fields) => {
    const cluster = await startWithImages({ clock: "manual" });
    const connect = await startDatabase(cluster, fields);
    const initContainers = [init("wait", `until ${connect}; do sleep 0.1; done; echo seed >>/data/log`, DATA_MOUNT)];
    const app = { ...SERVING, ...DATA_MOUNT, ...script(`echo start >>/data/log; ${connect}; httpd -p 80; ${IDLE}`) };
    await startPod(cluster, "app", app, { ...DATA_VOLUME, ...ONCE, initContainers });
    await shell(cluster, "app", "touch /seeded/rows");
    await holdDatabase(cluster);

    const expectWaiting = async (copy: Cluster): Promise<void> => {
      await expect.poll(async () => (await copy.why("pod/app")).text).toContain("waits for pod default/db to be ready");
      // A request for the pod would first wait for the database.
      const readStatus = () => copy.informers.informer<Pod>(PODS).get("default", "app")?.status;
      await expect
        .poll(() => readStatus()?.conditions)
        .toContainEqual(expect.objectContaining({ message: "waiting for pod default/db" }));
      expect(readStatus()?.containerStatuses).toMatchObject([{ ready: false }]);
    };
    const first = await cluster.fork();
    await expectWaiting(first);
    const second = await first.fork();
    await expectWaiting(second);
    await releaseDatabase(second);
    await second.wait("pod/app", "ready");
    expect(await shell(second, "app", "ls /seeded; cat /data/log")).toBe("file\nrows\nseed\nstart\nstart\n");
  });

  it("serves at the first request in a fork, although it is slow and has no probe", async () => {
    const cluster = await startWithImages({ clock: "manual" });
    await startPod(cluster, "app", { ...SMALL, ...script(`sleep 0.5; httpd -p 80 -h /srv; ${IDLE}`) });
    const url = `http://${(await cluster.get("pod/app")).status?.podIP}`;
    const readPage = async (target: Cluster): Promise<string> => (await target.fetch(url)).text();
    await expect.poll(() => readPage(cluster)).toBe("hello\n");
    const fork = await cluster.fork();
    expect(await readPage(fork)).toBe("hello\n");
    expect(await statusOf(fork, "app")).toMatchObject({ ready: true });
  });

  it("is tried again if it exits before its database is back, and has no record of the order", async () => {
    const state = newFolder();
    const first = await startWithImages({ state });
    const connect = await startDatabase(first, SERVING);
    await startPod(first, "app", { ...SERVING, ...script(`${connect}; httpd -p 80; ${IDLE}`) }, ONCE);
    await startPod(first, "old", { ...SMALL, ...script(IDLE) }, { initContainers: [init("wait", connect)] });
    await shell(first, "app", "touch /seeded/rows");
    await holdDatabase(first);
    const { uid = "" } = (await first.get("pod/old")).metadata;
    await first.stop();
    rmSync(path.join(state, "pods", uid, "prerequisites.json"));

    const cluster = await startWithImages({ state });
    await expect.poll(async () => (await cluster.why("pod/app")).text).toContain("after it exited with code 1");
    expect((await cluster.why("pod/old")).text).toContain("default/db");
    await releaseDatabase(cluster);
    await expectReady(cluster, "app");
    await expectReady(cluster, "old");
    expect(await shell(cluster, "app", "ls /seeded")).toBe("file\nrows\n");
  });

  it("keeps its VOLUME if it is restarted before it has been ready again", async () => {
    const cluster = await startWithImages();
    const failing = script(`if [ -e /data/fail ]; then rm /data/fail; exit 1; fi; httpd -p 80; ${IDLE}`);
    await startPod(cluster, "app", { ...SERVING, ...DATA_MOUNT, ...failing }, DATA_VOLUME);
    await shell(cluster, "app", "touch /seeded/rows /data/fail");
    const fork = await cluster.fork();
    await expect.poll(() => statusOf(fork, "app")).toMatchObject({ ready: true, restartCount: 1 });
    expect(await shell(fork, "app", "ls /seeded")).toBe("file\nrows\n");
  });

  it("waits with its sidecar for a missing image through two restarts", async () => {
    const state = newFolder();
    const build = () => podman("import", "--quiet", "--change=VOLUME /kept", archive, "localhost/passing:1");
    const archive = path.join(newFolder(), "root.tar");
    const mounted = podman("image", "mount", "docker.io/library/small:1");
    execFileSync("tar", ["-C", mounted, "-cf", archive, "."]);
    podman("image", "unmount", "docker.io/library/small:1");
    build();
    const options = { state, realImages: ["passing"], clock: "manual" } as const;
    const first = await startWithImages(options);
    const fields = {
      image: "passing:1",
      imagePullPolicy: "Never",
      command: ["sh", "-c", "trap exit TERM; sleep 999 & wait"],
    };
    const startupProbe = { exec: { command: ["true"] }, timeoutSeconds: 99 };
    const initContainers = [container({ ...fields, name: "sidecar", restartPolicy: "Always", startupProbe })];
    await startPod(first, "app", fields, { ...ONCE, initContainers });
    await shell(first, "app", "touch /kept/rows");
    await first.stop();
    podman("rmi", "localhost/passing:1");

    const startWithoutImage = async (): Promise<Cluster> => {
      const cluster = await startWithImages(options);
      await expect.poll(async () => (await cluster.why("pod/app")).text).toContain("does not have the image passing:1");
      expect(await statusOf(cluster, "app")).toMatchObject({ ready: false });
      return cluster;
    };
    await (await startWithoutImage()).stop();
    const cluster = await startWithoutImage();
    build();
    await cluster.time.advance(10_000);
    await expectReady(cluster, "app");
    expect(await shell(cluster, "app", "ls /kept")).toBe("rows\n");
  });
});

/** Kills the process that holds the namespaces of the pod in which a process has this argument. */
function killHolder(argument: string): void {
  const read = (pid: string, file: string): string => {
    try {
      return readFileSync(`/proc/${pid}/${file}`, "latin1");
    } catch {
      return "";
    }
  };
  const namespaceOf = (pid: string): string => (read(pid, "cmdline") ? readlinkSync(`/proc/${pid}/ns/ipc`) : "");
  const pids = readdirSync("/proc").filter((name) => /^\d+$/.test(name));
  const member = pids.find((pid) => read(pid, "cmdline") === `sleep\0${argument}\0`) ?? "";
  const holder = pids.find(
    (pid) => /^NSpid:\s\d+\s1$/m.test(read(pid, "status")) && namespaceOf(pid) === namespaceOf(member),
  );
  process.kill(Number(holder), "SIGKILL");
}

describe("a new sandbox", () => {
  /** Starts a pod whose init container `net` needs the sidecar before it. */
  async function startProxiedPod(cluster: Cluster): Promise<void> {
    const initContainers = [
      init("proxy", `httpd -p 81; ${IDLE}`, { restartPolicy: "Always", startupProbe: { tcpSocket: { port: 81 } } }),
      init("seed", "echo seed | tee -a /dev/shm/log >>/data/log", { ...DATA_MOUNT, securityContext: { runAsUser: 7 } }),
      init(
        "net",
        "until nc 127.0.0.1 81 </dev/null; do sleep 0.1; done; ip addr add 192.0.2.7/32 dev lo; echo net | tee -a /dev/shm/log /etc/resolv.conf >>/data/log",
        { ...NET_ADMIN, ...DATA_MOUNT },
      ),
    ];
    const app = { ...SMALL, ...DATA_MOUNT, ...script("trap exit USR1; sleep 987 & wait") };
    await startPod(cluster, "app", app, { ...DATA_VOLUME, initContainers });
  }

  async function expectSetUp(cluster: Cluster): Promise<void> {
    const report =
      "ip addr | grep -c 192.0.2.7; grep -cx net /etc/resolv.conf; stat -c %u /dev/shm/log; cat /dev/shm/log /data/log; ls /dev/shm";
    const output = await shell(cluster, "app", `${report}; touch /dev/shm/later`);
    expect(output).toBe("1\n1\n7\nseed\nnet\nseed\nnet\nlog\n");
  }

  it("gets the network and /dev/shm that init containers set up, after the sidecars before them", async () => {
    const cluster = await startWithImages();
    await startProxiedPod(cluster);
    await expectSetUp(cluster);

    killHolder("987");
    await expect.poll(() => statusOf(cluster, "app")).toMatchObject({ ready: true, restartCount: 1 });
    await expectSetUp(cluster);
    const fork = await cluster.fork();
    await fork.wait("pod/app", "ready");
    await expectSetUp(fork);
  });

  it("starts a sidecar while a repeated init container waits for that sidecar", async () => {
    const cluster = await startWithImages({ clock: "manual" });
    await startProxiedPod(cluster);
    // After this first exit, the sidecar's next restart has a back-off, so the main container restarts first.
    await cluster.exec("pod/app", ["kill", "-USR1", "1"], { container: "proxy" });
    await expect
      .poll(async () => (await cluster.get("pod/app")).status?.initContainerStatuses?.[0])
      .toMatchObject({ ready: true, restartCount: 1 });

    killHolder("987");
    await expect.poll(async () => (await cluster.why("pod/app")).text).toContain("waits for init container net");
    await cluster.time.advance(10_000);
    await expect.poll(() => statusOf(cluster, "app")).toMatchObject({ ready: true, restartCount: 1 });
    await expectSetUp(cluster);
  });

  it("fails a pod whose network cannot be set up again, and reports the loss of its VOLUME", async () => {
    const notices: string[] = [];
    const state = newFolder();
    const first = await startWithImages({ state });
    const initContainers = [init("net", "mkdir /data/once", { ...NET_ADMIN, ...DATA_MOUNT })];
    await startPod(first, "app", { ...SMALL, ...script(IDLE) }, { ...DATA_VOLUME, ...ONCE, initContainers });
    await first.stop();

    const cluster = await startWithImages({ state, onNotice: (notice) => notices.push(notice) });
    expect((await exitOf(cluster, "app"))?.message).toMatch(
      /init container net ran again .* code 1: mkdir: .*File exists/,
    );
    expect(notices).toEqual([expect.stringContaining("default/app has lost the files in its image's VOLUMEs")]);
  });
});
