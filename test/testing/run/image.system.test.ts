import { execFile } from "node:child_process";
import { randomInt } from "node:crypto";
import { existsSync, mkdtempSync, writeFileSync } from "node:fs";
import { promisify } from "node:util";
import { afterAll, describe, expect, it, onTestFinished } from "vitest";
import { startCluster } from "../../../cluster/index.js";
import { mockube, run, type Started } from "../../cli/mockube.js";
import {
  countProcesses,
  DATA_MOUNT,
  DATA_VOLUME,
  exitOf,
  ONCE,
  pod,
  probed,
  SERVER,
  script,
  workload,
} from "../../runtimes/fixtures.js";
import { scratch } from "../../storage/helpers.js";
import { buildOnce } from "../../support/build.js";
import { hasNamespaces } from "../../support/tools.js";

const folder = scratch();
afterAll(() => folder.remove());

function stopAfterTest(started: Started): Started {
  onTestFinished(async () => {
    started.kill("SIGTERM");
    await started.ended;
  });
  return started;
}

describe.skipIf(!hasNamespaces())("mockube run --image", () => {
  it("serves later containers in any namespace, through a snapshot, until Ctrl-C", async () => {
    const cluster = await startCluster({ nodes: 1 });
    onTestFinished(() => cluster.stop());
    await cluster.apply([pod("earlier"), { apiVersion: "v1", kind: "Namespace", metadata: { name: "shop" } }]);
    const earlier = await cluster.wait("pod/earlier", "ready");
    const args = ["run", "--kubeconfig", cluster.kubeconfigFile, "--image", "app", "--network", "pod", "--", ...SERVER];
    const command = stopAfterTest(mockube(args));
    await command.shows(/from now on/);
    expect((await run(args)).stderr).toContain("image app is already mapped");

    const inShop = { namespace: "shop" };
    const reader = pod("reader", script('cat "$KUBECONFIG"'), { restartPolicy: "Never" });
    await cluster.apply([pod("server", probed()), pod("client", probed()), reader], inShop);
    const addressOf = async (name: string) => (await cluster.wait(`pod/${name}`, "ready", inShop)).status?.podIP;
    const [server, client] = [await addressOf("server"), await addressOf("client")];
    const ask = async () => (await cluster.fetch(`http://${client}:8080/?get=http://${server}:8080`)).json();
    await expect.poll(ask).toMatchObject({ host: "server", client });
    await expect.poll(() => cluster.logs("pod/reader", inShop)).toContain('"namespace":"shop"');
    expect(await cluster.get("pod/earlier")).toEqual(earlier);

    await cluster.delete("pod/earlier");
    const before = await ask();
    const snapshot = await cluster.snapshot();
    expect(await ask()).toEqual(before);
    await cluster.restore(snapshot);
    await expect.poll(ask).toMatchObject({ host: "server" });
    expect(await ask()).not.toEqual(before);

    command.kill("SIGINT");
    expect((await command.ended).code).toBe(0);
    await expect.poll(() => cluster.logs("pod/server", inShop)).not.toContain("listens");
  });

  it.each([
    { end: "its grace period is over", graceSeconds: 0, code: 1 },
    { end: "a second Ctrl-C", graceSeconds: 600, code: 1 },
    { end: "it has saved", graceSeconds: 600, code: 0 },
  ])("waits for a program with a volume until $end", async ({ end, graceSeconds, code }) => {
    await using cluster = await startCluster({ nodes: 1 });
    const text =
      "trap 'echo saving; read -r _ </data/saved; exit' TERM; mkfifo /data/saved; echo serving; sleep 999 & wait";
    const args = ["run", "--kubeconfig", cluster.kubeconfigFile, "--image", "app", "--", "sh", "-c", text];
    const command = stopAfterTest(mockube(args));
    await command.shows(/from now on/);
    await cluster.apply(pod("db", DATA_MOUNT, { ...DATA_VOLUME, terminationGracePeriodSeconds: graceSeconds }));
    await expect.poll(() => cluster.logs("pod/db")).toContain("serving");
    command.kill("SIGINT");
    if (graceSeconds > 0) await expect.poll(() => cluster.logs("pod/db")).toContain("saving");
    if (end === "a second Ctrl-C") command.kill("SIGINT");
    if (end === "it has saved") await cluster.exec("pod/db", ["sh", "-c", "echo >/data/saved"]);
    const result = await command.ended;
    expect(result).toMatchObject({ code, stderr: expect.stringContaining("waiting for these pods' programs to stop") });
    expect(result.stderr.includes("may have lost data: default/db")).toBe(code === 1);
  });

  it("is refused by an isolated cluster, as in a class", async () => {
    await using cluster = await startCluster({ nodes: 1, outside: false });
    const { stderr } = await run(["run", "--kubeconfig", cluster.kubeconfigFile, "--image", "app", "--", "true"]);
    expect(stderr).toContain("maps no images");
  });

  it.each([
    { args: ["--image", "app", "deployment/web", "--", "true"], error: "--image cannot be used with a workload" },
    { args: ["--image", "app"], error: "put the command after --" },
  ])("refuses $args", async ({ args, error }) => {
    expect((await run(["run", ...args])).stderr).toContain(error);
  });
});

describe("a manifest's script under mockube run", () => {
  async function startInProject() {
    const cluster = await startCluster({ nodes: 1 });
    onTestFinished(() => cluster.stop());
    const cwd = mkdtempSync(folder.path("project-"));
    writeFileSync(`${cwd}/mine`, "");
    const startProgram = (program: string, ...args: string[]) =>
      stopAfterTest(mockube(["run", "--kubeconfig", cluster.kubeconfigFile, ...args, "--", program], { cwd }));
    const start = (...args: string[]) => startProgram("sh", ...args);
    return { cluster, start, startProgram, isKept: () => existsSync(`${cwd}/mine`) };
  }
  const advisedFlags = (message = ""): string[] => /--cwd-access \w+/.exec(message)?.[0].split(" ") ?? [];

  it("runs for an image without mounts only with the advised flag", async () => {
    const { cluster, start, isKept } = await startInProject();
    const runPod = async (name: string, ...flags: string[]) => {
      const command = start("--image", "app", "--no-mounts", ...flags);
      await command.shows(/from now on/);
      await cluster.apply(pod(name, script("rm mine"), ONCE));
      const exit = await exitOf(cluster, name);
      command.kill("SIGINT");
      await command.ended;
      return exit;
    };
    const refused = await runPod("refused");
    expect([refused?.reason, isKept()]).toEqual(["StartError", true]);
    const allowed = await runPod("allowed", ...advisedFlags(refused?.message));
    expect([allowed?.exitCode, isKept()]).toEqual([0, false]);
  });

  it("runs in a workload's interpreter without mounts only with the advised flag", async () => {
    const { cluster, start, isKept } = await startInProject();
    await cluster.apply(workload("Deployment", "shop", script("rm mine"), { replicas: 1 }));
    const flags = ["deployment/shop", "--network", "host", "--no-mounts"];
    const refused = await start(...flags).ended;
    expect([refused.code, isKept()]).toEqual([1, true]);
    const allowed = await start(...flags, ...advisedFlags(refused.stderr)).ended;
    expect([allowed.code, isKept()]).toEqual([0, false]);
  });

  it.runIf(hasNamespaces())("has private writes in a workload's interpreter with mounts", async () => {
    const { cluster, start, isKept } = await startInProject();
    await cluster.apply(workload("Deployment", "shop", script("ls; rm mine"), { replicas: 1 }));
    expect(await start("deployment/shop", "--network", "host").ended).toMatchObject({ code: 0, stdout: "mine\n" });
    expect(isKept()).toBe(true);
  });

  it.runIf(hasNamespaces())("runs as the arguments of a workload's program only with a chosen network", async () => {
    const { cluster, startProgram, isKept } = await startInProject();
    await cluster.apply(workload("Deployment", "shop", { args: ["rm", "mine"] }, { replicas: 1 }));
    const refused = await startProgram("env", "deployment/shop").ended;
    expect(refused).toMatchObject({
      code: 1,
      stderr: expect.stringContaining("choose --network pod or --network host"),
    });
    const allowed = await startProgram("env", "deployment/shop", "--network", "pod").ended;
    expect(allowed).toMatchObject({ code: 0, stderr: expect.stringContaining("--cwd-access") });
    expect(isKept()).toBe(true);
  });
});

describe.skipIf(!hasNamespaces())("the run key of a config file", () => {
  it.each([{ network: "pod" }, { mounts: false }])("leaves no process after kill -9, with %j", async (settings) => {
    const seconds = randomInt(1e8, 1e9);
    const config = { memory: true, port: 0, dnsPort: 0, page: false, kubeconfig: "kubeconfig", from: "pod.json" };
    writeFileSync(folder.path("start"), `#!/bin/sh\ntrap '' TERM\nsetsid sleep ${seconds} &\nsleep ${seconds}\n`, {
      mode: 0o755,
    });
    writeFileSync(folder.path("pod.json"), JSON.stringify(pod("app")));
    writeFileSync(
      folder.path("config"),
      JSON.stringify({ ...config, run: [{ image: "app", command: ["./start"], ...settings }] }),
    );
    const up = stopAfterTest(mockube(["up", "--config", folder.path("config")]));
    await expect.poll(() => countProcesses(`sleep ${seconds}`)).toBe(2);
    up.kill("SIGKILL");
    await expect.poll(() => countProcesses(`sleep ${seconds}`)).toBe(0);
  });
});

describe.skipIf(!hasNamespaces())("the run option in a thread", () => {
  it("leaves the caller's files open when the thread ends", async () => {
    const program = `
      import fs from "node:fs";
      import { startClusterInThread } from ${JSON.stringify(`${buildOnce()}/dist/cluster/index.js`)};
      const cluster = await startClusterInThread({ run: [{ image: "app", command: ["echo", "done"], network: "pod" }] });
      await cluster.apply(${JSON.stringify(pod("app", {}, { restartPolicy: "Never" }))});
      await cluster.wait("pod/app", (pod) => pod.status.phase === "Succeeded");
      process.stdout.write(await cluster.logs("pod/app"));
      const files = Array.from({ length: 100 }, () => fs.openSync("/dev/null"));
      await cluster.stop();
      for (const fd of files) fs.fstatSync(fd);`;
    writeFileSync(folder.path("thread.mjs"), program);
    expect(await promisify(execFile)(process.execPath, [folder.path("thread.mjs")])).toEqual({
      stdout: "done\n",
      stderr: "",
    });
  });
});
