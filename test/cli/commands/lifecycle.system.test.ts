import { spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import fs from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import os from "node:os";
import path from "node:path";
import { spawn as spawnInTerminal } from "@lydell/node-pty";
import request from "supertest";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { hasRecordedIdentity } from "../../../cli/background/process-identity.js";
import type { ClusterStatus } from "../../../cli/selection/status.js";
import { connect, requireSuccess } from "../../../client/remote/cluster-api.js";
import { startCluster } from "../../../cluster/index.js";
import { ROOT } from "../../repository/files.js";
import { buildOnce, type Ended, mockube, run } from "../mockube.js";

const UP = ["up", "--port", "0", "--dns-port", "0", "--page-port", "0", "--pace", "instant"];
const CONFIG_MAPS = "/api/v1/namespaces/default/configmaps";
const OTHER_CLUSTER = `apiVersion: v1
kind: Config
clusters:
- name: work
  cluster:
    server: https://work.example
contexts:
- name: work
  context:
    cluster: work
current-context: work
`;

let home: string;
let state: string;
const started: number[] = [];
beforeEach(() => {
  home = fs.realpathSync(fs.mkdtempSync(path.join(os.tmpdir(), "lifecycle-")));
  state = path.join(home, ".mockube");
});
afterEach(() => {
  for (const pid of started.splice(0))
    try {
      process.kill(pid, "SIGKILL");
    } catch {
      // the test has stopped it
    }
  fs.rmSync(home, { recursive: true, force: true, maxRetries: 3 });
});

const surroundings = () => ({ cwd: home, env: { HOME: home, TMPDIR: home } });
const cli = (...args: string[]): Promise<Ended> => run(args, surroundings());
const status = async (...args: string[]): Promise<ClusterStatus> =>
  JSON.parse((await cli("status", "--json", ...args)).stdout);
const tree = (folder: string): string[] => fs.readdirSync(folder, { recursive: true }).map(String).sort();

async function detach(...args: string[]): Promise<Required<ClusterStatus>> {
  const { code, stdout, stderr } = await cli(...UP, "--detach", "--json", ...args);
  expect({ code, stderr }).toEqual({ code: 0, stderr: "" });
  const cluster = JSON.parse(stdout);
  started.push(cluster.pid);
  return cluster;
}

function write(file: string, text = "mine"): void {
  fs.mkdirSync(path.dirname(file), { recursive: true });
  fs.writeFileSync(file, text);
}

describe("a cluster in the background", () => {
  it("has stopped only when its process has exited", async () => {
    // Like the removal of real containers' files, this outlasts the lock on the store.
    const linger = path.join(home, "linger.cjs");
    const atExit = "Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 2500)";
    write(linger, `process.on("exit", () => { ${atExit}; require("fs").writeFileSync("exited", ""); });`);
    const { cwd, env } = surroundings();
    // The inherited options can select the macOS branches, which `up` and `down` must both take.
    const nodeOptions = `${process.env.NODE_OPTIONS ?? ""} --require ${JSON.stringify(linger)}`;
    const up = mockube(UP, { cwd, env: { ...env, NODE_OPTIONS: nodeOptions } });
    await expect.poll(async () => (await status()).status).toBe("running");
    expect((await cli("down")).stdout).toBe("mockube has stopped\n");
    expect(fs.existsSync(path.join(home, "exited"))).toBe(true);
    await up.ended;
  });

  it("starts, stops, starts again with its data, and is deleted", async () => {
    expect(await cli("status")).toMatchObject({ code: 3, stdout: `there is no cluster\n  state       ${state}\n` });
    const first = await detach();
    expect(await status()).toEqual(first);
    expect(first).toMatchObject({ status: "running", state, kubernetesVersion: "1.36", context: "mockube" });
    expect(fs.readFileSync(first.log, "utf8")).toContain("mockube is ready");
    await cli("import", path.join(ROOT, "examples/statefulset/web.yaml"));
    const api = await connect(first.kubeconfig, true);
    const web = await requireSuccess(api.request("POST", "/mockube/wait?object=statefulset/web&for=ready&within=60s"));
    await cli("snapshot", "save", "first");

    expect(await cli("down")).toEqual({ code: 0, stdout: "mockube has stopped\n", stderr: "" });
    expect(await cli("status", "--json")).toMatchObject({ code: 3, stdout: expect.stringContaining('"stopped"') });
    expect(await cli("down")).toEqual({ code: 0, stdout: "mockube is not running\n", stderr: "" });

    const again = await connect((await detach("--etcd-port", "0")).kubeconfig, true);
    const kept = await requireSuccess(again.request("GET", "/apis/apps/v1/namespaces/default/statefulsets/web"));
    expect(kept.metadata.uid).toBe(web.metadata.uid);
    expect((await cli("down", "--delete", "--yes")).stdout).toBe(
      `mockube has stopped\ndeleted the cluster in ${state}\n`,
    );
    expect(tree(home)).toEqual([]);
  });

  it("reports the error of a failed start, and leaves nothing", async () => {
    const flags = [...UP, "--from", "missing.yaml"];
    const inTerminal = await cli(...flags);
    expect(inTerminal).toMatchObject({ code: 1, stderr: expect.stringContaining("missing.yaml") });
    expect(await cli(...flags, "--detach")).toEqual(inTerminal);
    expect(tree(home)).toEqual([]);
  });

  it("starts once if two commands race, and the loser names the winner", async () => {
    const both = await Promise.all([1, 2].map(() => cli(...UP, "--detach")));
    const { pid = 0, log = "" } = await status();
    started.push(pid);
    const [winner, loser] = both.sort((first, other) => Number(first.code) - Number(other.code));
    expect(winner).toMatchObject({ code: 0, stdout: expect.stringContaining(`${pid}, stop it with: mockube down\n`) });
    expect(loser).toMatchObject({ code: 1, stderr: expect.stringContaining(`another mockube (process ${pid})`) });
    expect(fs.readFileSync(log, "utf8")).not.toContain("in use");
    expect(fs.readdirSync(state).filter((name) => name.includes(".log"))).toEqual(["mockube.log"]);
  });

  it("is not left running by a command that is interrupted", async () => {
    // the start waits for its input
    const input = path.join(home, "tokens");
    await new Promise((resolve) => spawn("mkfifo", [input]).on("exit", resolve));
    const command = mockube([...UP, "--detach", "--token-auth-file", input], surroundings());
    const pipe = await fs.promises.open(input, "w");
    command.kill("SIGINT");
    await pipe.close();
    expect((await command.ended).code).toBe(130);
    expect((await status()).status).toBe("stopped");
  });

  it("reports stopped after kill -9, even if its PID was reused", async () => {
    const { pid, url, kubeconfig } = await detach();
    await requireSuccess(
      (await connect(kubeconfig, true)).request("POST", CONFIG_MAPS, { metadata: { name: "kept" } }),
    );
    process.kill(pid, "SIGKILL");
    const bystander = spawn("sleep", ["600"]);
    started.push(bystander.pid as number);
    write(path.join(state, "process.json"), JSON.stringify({ pid: bystander.pid, url }));
    await expect.poll(() => status()).toEqual({ status: "stopped", state });
    expect((await cli("down")).stdout).toBe("mockube is not running\n");
    await detach();
    expect((await (await connect(kubeconfig, true)).request("GET", `${CONFIG_MAPS}/kept`)).code).toBe(200);
    expect([bystander.exitCode, bystander.signalCode]).toEqual([null, null]);
  });

  it("is found by its kubeconfig with --memory", async () => {
    expect((await cli(...UP, "--detach", "--memory")).stderr).toContain("requires --kubeconfig");
    const cluster = await detach("--memory", "--kubeconfig", "config");
    expect(await status("--kubeconfig", "config")).toEqual(cluster);
    expect((await cli("down", "--kubeconfig", "config")).stdout).toBe("mockube has stopped\n");
    expect((await status("--kubeconfig", "config")).status).toBe("stopped");
    expect(tree(home)).toEqual(["config"]);
  });
});

it("reports the port of DNS over gRPC in JSON", async () => {
  const { grpcPort } = await detach("--grpc-port", "0");
  expect(grpcPort).toBeGreaterThan(0);
  expect(await status()).toMatchObject({ grpcPort });
});

describe("mockube down", () => {
  it("stops a foreground cluster even if its kubeconfig was deleted", async () => {
    const cluster = mockube([...UP, "--json"], surroundings());
    started.push(cluster.pid);
    expect(JSON.parse((await cluster.shows(/.*\n/))[0])).toEqual(await status());
    fs.rmSync(path.join(state, "kubeconfig"));
    expect((await cli("down")).code).toBe(0);
    expect(await cluster.ended).toMatchObject({ code: 0, stderr: "\nStopping\n" });
  });

  it("keeps the cluster if --export-on-exit fails", async () => {
    await detach("--export-on-exit", "export");
    fs.rmdirSync(path.join(home, "export"));
    write(path.join(home, "export"));
    expect(await cli("down", "--delete", "--yes")).toMatchObject({
      code: 1,
      stderr: expect.stringContaining("is still running"),
    });
    fs.rmSync(path.join(home, "export"));
    expect((await cli("down")).code).toBe(0);
    expect(tree(path.join(home, "export"))).not.toEqual([]);
  });

  it("does not mistake a copy of the state folder or a fork for the cluster", async () => {
    const cluster = await detach();
    fs.cpSync(state, path.join(home, "copy"), { recursive: true });
    expect((await cli("down", "--state", "copy", "--delete", "--yes")).stdout).toBe(
      `deleted the cluster in ${path.join(home, "copy")}\n`,
    );
    const api = await connect(cluster.kubeconfig, true);
    write(path.join(home, "fork"), (await requireSuccess(api.request("POST", "/mockube/forks"))).kubeconfig);
    expect((await cli("down", "--kubeconfig", "fork")).code).toBe(1);
    expect(await status()).toEqual(cluster);
  });

  it("neither stops nor deletes the cluster of a program, even without a record of its process", async () => {
    const cluster = await startCluster({ state, nodes: 0 });
    try {
      expect(await status()).toEqual({ status: "running", state, pid: process.pid, url: cluster.url });
      fs.rmSync(path.join(state, "process.json"));
      expect(await status()).toEqual({ status: "running", state, url: cluster.url });
      const before = tree(state);
      expect(await cli("down", "--delete", "--yes")).toMatchObject({
        code: 1,
        stderr: expect.stringContaining("belongs to a lab or a program"),
      });
      expect(tree(state)).toEqual(before);
    } finally {
      await cluster.stop();
    }
  });
});

describe("mockube down --force", () => {
  it("kills a frozen cluster, whose objects survive", async () => {
    const { pid, kubeconfig } = await detach();
    await requireSuccess(
      (await connect(kubeconfig, true)).request("POST", CONFIG_MAPS, { metadata: { name: "kept" } }),
    );
    process.kill(pid, "SIGSTOP");
    expect(await cli("down", "--force")).toMatchObject({
      code: 0,
      stdout: `killed process ${pid}, which did not respond\nmockube has stopped\n`,
    });
    await detach();
    expect((await (await connect(kubeconfig, true)).request("GET", `${CONFIG_MAPS}/kept`)).code).toBe(200);
  });

  it("only names a process that it cannot verify, or was not asked to kill", async () => {
    const cluster = await detach();
    const bystander = spawn("sleep", ["600"]);
    started.push(bystander.pid as number);
    // A server that hangs up makes the cluster unresponsive without the wait for a timeout.
    const server = createServer((socket) => socket.destroy())
      .listen(0, "127.0.0.1")
      .unref();
    await once(server, "listening");
    const url = `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
    const file = path.join(state, "process.json");
    const record = JSON.parse(fs.readFileSync(file, "utf8"));

    write(file, JSON.stringify({ ...record, url }));
    expect((await cli("down", "--delete", "--yes")).stderr).toContain("add --force to kill its process");
    for (const change of [
      { pid: bystander.pid },
      { identity: `other-host${record.identity}` },
      { identity: undefined },
    ]) {
      write(file, JSON.stringify({ ...record, url, ...change }));
      expect(await cli("down", "--force")).toMatchObject({
        code: 1,
        stderr: expect.stringMatching(new RegExp(`process ${change.pid ?? cluster.pid}.*cannot be verified`)),
      });
    }
    server.close();

    write(file, JSON.stringify(record));
    const copy = path.join(home, "copy");
    fs.cpSync(state, copy, { recursive: true });
    expect([state, copy].map((folder) => hasRecordedIdentity(cluster.pid, folder))).toEqual([true, false]);
    expect(await status()).toEqual(cluster);
    expect(bystander.signalCode).toBeNull();
  });
});

describe("mockube down --delete", () => {
  it("asks in a terminal, and refuses without one", async () => {
    await detach();
    expect(await cli("down", "--delete")).toMatchObject({ code: 1, stderr: expect.stringContaining("add --yes") });
    const answer = (text: string): Promise<number> =>
      new Promise((resolve) => {
        const terminal = spawnInTerminal(path.join(buildOnce(), "mockube"), ["down", "--delete"], {
          env: { PATH: process.env.PATH, HOME: home },
        });
        terminal.onData((output) => output.includes("[y/N]") && terminal.write(`${text}\r`));
        terminal.onExit(({ exitCode }) => resolve(exitCode));
      });
    expect([await answer(""), (await status()).status]).toEqual([1, "running"]);
    expect([await answer("y"), (await status()).status]).toEqual([0, "absent"]);
  });

  it("keeps the user's files, links and kubeconfig entries", async () => {
    const folder = path.join(home, "project");
    const mine = ["notes.txt", "logs/app.log", "pods/web.yaml", "volumes/data/a", `nodes/${randomUUID()}/volumes/a`];
    for (const file of [...mine, "snapshots/home.png", "etcd/values.yaml"]) write(path.join(folder, file));
    for (const file of ["config", "project/kubeconfig"]) write(path.join(home, file), OTHER_CLUSTER);
    fs.symlinkSync(folder, path.join(home, "link"));
    const before = tree(folder);
    const { kubeconfig } = await detach("--state", "link", "--kubeconfig", "config", "--etcd-port", "0");
    await cli("import", "--state", "link", path.join(ROOT, "examples/statefulset/web.yaml"));
    const api = await connect(kubeconfig, true);
    await requireSuccess(api.request("POST", "/mockube/wait?object=statefulset/web&for=ready&within=60s"));
    // a link in a volume is not followed
    write(path.join(folder, `volumes/pvc-${randomUUID()}/a`));
    fs.symlinkSync(path.join(folder, "logs"), path.join(folder, `volumes/pvc-${randomUUID()}`));

    expect((await cli("down", "--state", "project", "--delete", "--yes")).stdout.split("\n")).toEqual([
      "mockube has stopped",
      `removed mockube from ${kubeconfig}`,
      `deleted the cluster in ${folder}`,
      "kept other files there: etcd, kubeconfig, logs, nodes, notes.txt, pods, snapshots, volumes",
      "",
    ]);
    expect(tree(path.join(home, "link"))).toEqual(before);
    for (const file of [kubeconfig, path.join(folder, "kubeconfig")]) {
      expect(fs.readFileSync(file, "utf8")).toContain("current-context: work");
      expect(fs.readFileSync(file, "utf8")).not.toContain("mockube");
    }
  });

  it("touches nothing in a folder without a cluster, or with another program's store.db", async () => {
    write(path.join(state, "credentials.json"));
    expect(await cli("down", "--delete", "--yes")).toMatchObject({ stdout: `there is no cluster in ${state}\n` });
    write(path.join(state, "store.db"));
    expect((await cli("down", "--delete", "--yes")).stderr).toContain("was not written by mockube");
    expect(tree(state)).toEqual(["credentials.json", "store.db"]);
  });

  it("deletes a cluster whose store is damaged", async () => {
    await (await startCluster({ state, nodes: 0 })).stop();
    const file = path.join(state, "store.db");
    fs.writeFileSync(file, fs.readFileSync(file).fill(0xff, 100));
    expect(await cli("down", "--delete", "--yes")).toMatchObject({ code: 0, stderr: "" });
    expect(tree(home)).toEqual([]);
  });
});

describe("mockube up --detach", () => {
  it("exits and logs the reason when its state folder is moved", async () => {
    await detach();
    const moved = path.join(home, "moved");
    fs.renameSync(state, moved);
    await expect.poll(() => fs.readFileSync(path.join(moved, "mockube.log"), "utf8")).toContain("was removed or moved");
    await expect.poll(() => status("--state", moved)).toMatchObject({ status: "stopped" });
    expect(fs.existsSync(state)).toBe(false);
  });

  it("prints a startup error that cannot be written to the log", async () => {
    const preload = path.join(home, "full-disk.cjs");
    write(preload, `if (process.send) process.stderr._write = (_, __, done) => done({ code: "ENOSPC" });`);
    write(path.join(state, "store.db"));
    const env = { HOME: home, NODE_OPTIONS: `--require ${JSON.stringify(preload)}` };
    const { code, stderr } = await run([...UP, "--detach"], { cwd: home, env });
    expect([code, stderr]).toEqual([1, expect.stringMatching(/^mockube: .*was not written by mockube.*\n$/)]);
  });

  it.each([
    { flags: [], warns: true },
    { flags: ["--anonymous-auth"], warns: true },
    { flags: ["--no-anonymous-auth"], warns: false },
  ])("refuses anonymous clients under AlwaysAllow, but not its own commands ($flags)", async ({ flags, warns }) => {
    const up = [...UP, "--detach", "--json", "--authorization", "AlwaysAllow", ...flags];
    const { stdout, stderr } = await cli(...up);
    const { pid, url } = JSON.parse(stdout);
    started.push(pid);
    expect(stderr.includes("turns anonymous access off")).toBe(warns);
    await request(url).get(CONFIG_MAPS).disableTLSCerts().expect(401);
    expect(await status()).toMatchObject({ status: "running" });
    expect(JSON.parse((await cli(...up, "--if-not-running")).stdout)).toMatchObject({ pid });
    expect(JSON.parse((await cli("list", "--json")).stdout)).toMatchObject([{ status: "running" }]);
    expect(await cli("down")).toEqual({ code: 0, stdout: "mockube has stopped\n", stderr: "" });
  });
});
