import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, statfsSync, writeFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, inject, it, onTestFinished, vi } from "vitest";
import { findProgram, TOOL_PATH } from "../../../runtimes/common/tools.js";
import { container, DATA_MOUNT, DATA_VOLUME, exitOf, ONCE, pod, script, startPod, statusOf } from "../fixtures.js";
import { podman, SERVING, SMALL, shell, startWithImages } from "./fixtures.js";

const newFolder = (): string => mkdtempSync(path.join(inject("scratch"), "data-"));

/** isolate.sh has given the tests a mount namespace of their own. */
function mount(type: string, options: string): string {
  const folder = newFolder();
  execFileSync("mount", ["-t", type, "-o", options, type, folder]);
  onTestFinished(() => void execFileSync("umount", ["--lazy", folder]));
  return folder;
}

/** A server that runs `handler` at the image's stop signal. */
const onStop = (handler: string) => ({
  ...SERVING,
  ...DATA_MOUNT,
  ...script(`trap '${handler}; exit' USR1; httpd -p 80; sleep 999 & wait`),
});

describe("a stopping cluster", () => {
  it("runs hooks, keeps the network and the last log, and records no exit", async () => {
    const notices: string[] = [];
    const options = { state: newFolder(), onNotice: (notice: string) => notices.push(notice) };
    const cluster = await startWithImages(options);
    const lifecycle = { preStop: { exec: script("echo hook >>/data/steps") } };
    // It needs more than the two seconds that every container gets.
    const saving = onStop("sleep 3; nc kubernetes.default 443 </dev/null; echo saved | tee -a /data/steps");
    await Promise.all([
      startPod(cluster, "app", { ...saving, lifecycle }, { ...DATA_VOLUME, terminationGracePeriodSeconds: 80 }),
      startPod(cluster, "deaf", { ...SMALL, command: ["sleep", "999"] }, { terminationGracePeriodSeconds: 999 }),
    ]);
    await cluster.stop({ graceful: true });
    expect(notices).toEqual([
      "waiting up to 90 s for these pods to stop: default/app, default/deaf",
      expect.stringMatching(/^pod default\/deaf was killed, because its process 1 ignored the stop signal/),
    ]);

    const resumed = await startWithImages(options);
    await resumed.wait("pod/app", "ready");
    expect(await shell(resumed, "app", "cat /data/steps")).toBe("hook\nsaved\n");
    expect(await resumed.logs("pod/app")).toBe("saved\n");
    expect(await statusOf(resumed, "app")).toMatchObject({ restartCount: 0 });
  });
});

describe("a resumed cluster", () => {
  it("does not start a pod that was being deleted", async () => {
    const state = newFolder();
    const first = await startWithImages({ state });
    const lifecycle = { preStop: { exec: { command: ["sleep", "999"] } } };
    await startPod(first, "app", { ...SERVING, lifecycle }, { terminationGracePeriodSeconds: 999 });
    await first.patch("pod/app", { metadata: { finalizers: ["example.com/keep"] } });
    await first.delete("pod/app", { wait: false });
    await first.stop();

    const cluster = await startWithImages({ state });
    expect(await exitOf(cluster, "app")).toMatchObject({ reason: "ContainerStatusUnknown" });
    expect(await cluster.logs("pod/app")).toBe("entered\n");
  });
});

describe("an image's VOLUME", () => {
  it("survives a fork, a restore and a resume, and ends with an OOM kill that no handler sees", async () => {
    const state = newFolder();
    const first = await startWithImages({ state });
    await startPod(first, "app", onStop("touch /data/handled"), DATA_VOLUME);
    await shell(first, "app", "touch /seeded/rows");
    await first.stop();

    const cluster = await startWithImages({ state });
    await cluster.wait("pod/app", "ready");
    const [fork, snapshot] = await Promise.all([cluster.fork(), cluster.snapshot()]);
    await shell(cluster, "app", "rm /seeded/rows");
    await cluster.restore(snapshot);
    for (const copy of [fork, cluster]) {
      await copy.wait("pod/app", "ready");
      expect(await shell(copy, "app", "ls /seeded; rm /data/handled")).toBe("file\nrows\n");
    }

    const annotate = (value: string | null) =>
      cluster.patch("pod/app", { metadata: { annotations: { "simulate.mockube.dev/oom": value } } });
    await annotate("1s");
    expect(await exitOf(cluster, "app")).toMatchObject({ reason: "OOMKilled" });
    await annotate(null);
    await cluster.wait("pod/app", "ready");
    expect(await shell(cluster, "app", "ls /seeded; ls /data")).toBe("file\n");
    await cluster.delete("pod/app");
    await expect.poll(() => readdirSync(path.join(state, "pods"))).toEqual([]);
  });
});

describe("the files of a real pod", () => {
  it.each([
    ["mounted noexec", () => mount("tmpfs", "noexec")],
    ["on overlayfs", () => mount("overlay", `lowerdir=${newFolder()},upperdir=${newFolder()},workdir=${newFolder()}`)],
  ])("work in a fork if TMPDIR is %s", async (_, create) => {
    vi.stubEnv("TMPDIR", create());
    onTestFinished(() => void vi.unstubAllEnvs());
    const fork = await (await startWithImages()).fork();
    const copied = script("cp /bin/enter /data; /data/enter");
    await fork.apply(pod("app", { ...SMALL, ...DATA_MOUNT, ...copied }, { ...DATA_VOLUME, ...ONCE }));
    expect(await exitOf(fork, "app")).toMatchObject({ exitCode: 0 });
  });

  it("are locked against cleaners, and those of a crashed machine are removed", async () => {
    const state = newFolder();
    mkdirSync(path.join(state, ".mockube-runtime-000000"));
    writeFileSync(path.join(state, ".mockube-runtime-000000/locked"), "");
    const cluster = await startWithImages({ state });
    const list = () => readdirSync(state).filter((name) => name.startsWith(".mockube-runtime"));
    await expect.poll(list).toHaveLength(1);
    expect(() => execFileSync("flock", ["-n", path.join(state, list()[0]), "true"])).toThrow();
    await cluster.stop();
    expect(list()).toEqual([]);
  });

  it("cannot take the store's last space", async () => {
    const state = mount("tmpfs", "size=60m");
    const cluster = await startWithImages({ state });
    const filling = script("trap exit USR1; while :; do cat /dev/zero >>/data/file 2>/dev/null || true; done");
    await startPod(cluster, "app", { ...SMALL, ...DATA_MOUNT, ...filling }, DATA_VOLUME);
    await expect.poll(() => statfsSync(state).bavail).toBe(0);
    for (let i = 0; i < 300; i++) await cluster.patch("pod/app", { metadata: { labels: { round: String(i) } } });
    expect(await shell(cluster, "app", "ls /data")).toBe("file\n");
    await cluster.delete("pod/app");
    await expect.poll(() => statfsSync(state).bavail).toBeGreaterThan(1000);
  });
});

describe("a real container", () => {
  it("is not ready once its image is removed, and why names that", async () => {
    const cluster = await startWithImages();
    await startPod(cluster, "app", SMALL);
    podman("rmi", "--force", podman("image", "inspect", "--format={{.Id}}", "docker.io/library/small:1"));
    podman("pull", "--quiet", "docker.io/library/small:1");
    await expect.poll(() => statusOf(cluster, "app")).toMatchObject({ ready: false, restartCount: 0 });
    expect((await cluster.why("pod/app")).text).toContain("small:1 was removed from Podman's store");
  });

  it("waits for its initial delay, except in a copy of a ready one", async () => {
    const cluster = await startWithImages({ clock: "manual" });
    const readinessProbe = { exec: { command: ["true"] }, initialDelaySeconds: 200, timeoutSeconds: 999 };
    await cluster.apply(pod("app", { ...SMALL, readinessProbe }));
    await expect.poll(async () => (await cluster.why("pod/app")).text).toContain("waits for initialDelaySeconds (200)");
    await cluster.time.advance(200_000);
    await expect.poll(() => statusOf(cluster, "app")).toMatchObject({ ready: true });
    const fork = await cluster.fork();
    await expect.poll(() => statusOf(fork, "app")).toMatchObject({ ready: true });
  });

  it("keeps the end of its termination message when it is killed, and stays ready when its image changes", async () => {
    const cluster = await startWithImages();
    const fields = { ...SMALL, command: ["sleep", "999"] };
    await startPod(cluster, "app", fields, { terminationGracePeriodSeconds: 1 });
    await shell(cluster, "app", "seq 2000 >/dev/termination-log");
    const readiness = async () =>
      (await cluster.get("pod/app")).status?.conditions?.find(({ type }) => type === "Ready");
    const before = await readiness();
    const containers = [container({ image: "docker.io/library/small:1" })];
    await cluster.patch("pod/app", { spec: { containers } }, { type: "strategic" });
    await expect.poll(() => statusOf(cluster, "app")).toMatchObject({ ready: true, restartCount: 1 });
    expect(await exitOf(cluster, "app")).toMatchObject({ exitCode: 137, message: expect.stringMatching(/\n2000\n$/) });
    expect((await readiness())?.lastTransitionTime).toBe(before?.lastTransitionTime);
  });

  it("holds up no exec, copy or stop while runc hangs in its start, which the debug log shows", async () => {
    const runc = findProgram("runc", TOOL_PATH) ?? "";
    const folder = newFolder();
    const wrapper = `#!/bin/sh\nif grep -qs HANG config.json; then touch ${folder}/hangs; sleep 999; fi\nexec ${folder}/runc "$@"`;
    writeFileSync(`${folder}/wrapper`, wrapper, { mode: 0o755 });
    execFileSync("cp", [runc, folder]);
    execFileSync("mount", ["--bind", `${folder}/wrapper`, runc]);
    onTestFinished(() => void execFileSync("umount", ["--lazy", runc]));

    const debug = vi.fn();
    const cluster = await startWithImages({ log: { debug, info() {}, warn() {}, error() {} } });
    // With a writable volume, a copy would wait for its first start.
    const volumeMounts = [{ name: "data", mountPath: "/seeded", readOnly: true }];
    await cluster.apply(pod("slow", { ...SMALL, volumeMounts, env: [{ name: "HANG" }] }, DATA_VOLUME));
    await expect.poll(() => readdirSync(folder)).toContain("hangs");
    expect((await statusOf(cluster, "slow"))?.state).toEqual({ waiting: { reason: "ContainerCreating" } });
    await startPod(cluster, "app", SERVING);
    await cluster.snapshot();
    expect(await shell(cluster, "app", "echo works")).toBe("works\n");
    await cluster.exec("pod/app", ["absent"]).catch(() => {});
    await cluster.stop();
    expect(JSON.stringify(debug.mock.calls)).toMatch(/"inspect".*"exec".*"stderr":"[^}]*executable file not found/);
  });
});
