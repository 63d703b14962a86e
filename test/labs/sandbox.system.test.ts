import { spawn } from "node:child_process";
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  truncateSync,
  writeFileSync,
} from "node:fs";
import { createServer as createHttpServer } from "node:http";
import { type AddressInfo, connect, createServer } from "node:net";
import { availableParallelism, getPriority, tmpdir } from "node:os";
import path from "node:path";
import type { Duplex } from "node:stream";
import { text } from "node:stream/consumers";
import { afterAll, beforeAll, describe, expect, inject, it, vi } from "vitest";
import { renderKubeconfig } from "../../client/kubeconfig/render.js";
import { type Cluster, startCluster } from "../../cluster/index.js";
import { createCommandSlots } from "../../labs/sandbox/command-slots.js";
import { createEndFinder } from "../../labs/sandbox/end-mark.js";
import { createSandboxFactory } from "../../labs/sandbox/index.js";
import {
  type OpenSandbox,
  type Sandbox,
  type SandboxedCommand,
  type SandboxedProcess,
  UNSHARED_FOLDERS,
} from "../../labs/sandbox/types.js";
import { bundle } from "../crash/child.js";
import { pollUntil } from "../support/cluster.js";
import { KUBECTL } from "../support/kubectl.js";
import { describeSandboxed, SANDBOX } from "./laptop/sandbox.js";

const HOME = "/home/you";
const EDITOR_PORT = 61_000;
const MAP = "kind: ConfigMap\napiVersion: v1\nmetadata: {name: map}\n";
const folder = mkdtempSync(path.join(tmpdir(), "sandbox-"));
const source = path.join(folder, "home");
const root = path.join(folder, "root");
const outside = path.join(folder, "outside.yaml");
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** Processes that have the learner's folder mounted in a namespace of theirs. */
const left = (): string[] =>
  readdirSync("/proc").filter((pid) => {
    try {
      return (
        /^\d+$/.test(pid) && readFileSync(`/proc/${pid}/mountinfo`, "utf8").includes(`${path.basename(folder)}/home `)
      );
    } catch {
      return false;
    }
  });

describeSandboxed("a learner's kubectl", () => {
  const open = SANDBOX as OpenSandbox;
  let cluster: Cluster;
  let sandbox: Sandbox;

  const lead = (connection: Duplex): void => {
    const server = connect(cluster.port, "127.0.0.1");
    connection.on("error", () => server.destroy()).pipe(server);
    server.on("error", () => connection.destroy()).pipe(connection);
  };
  const editor = createHttpServer(({ url = "" }, response) => {
    const file = path.join(source, path.relative(HOME, url));
    // some kubectl versions first request the server's version
    if (!existsSync(file)) return void response.writeHead(404).end();
    writeFileSync(
      file,
      readFileSync(file, "utf8").replace("metadata:\n", "metadata:\n  annotations: {edited: 'yes'}\n"),
    );
    response.end();
  });
  beforeAll(async () => {
    mkdirSync(path.join(source, ".kube"), { recursive: true });
    mkdirSync(path.join(source, "maps"));
    for (const name of [...UNSHARED_FOLDERS, HOME, "tmp"]) mkdirSync(path.join(root, name), { recursive: true });
    writeFileSync(outside, MAP);
    writeFileSync(path.join(source, "maps/map.yaml"), MAP);
    symlinkSync(outside, path.join(source, "link.yaml"));
    symlinkSync(folder, path.join(source, "out"));
    symlinkSync(`${HOME}/maps`, path.join(source, "in"));
    cluster = await startCluster({ dnsPort: false });
    const connection = { server: `https://127.0.0.1:${cluster.port}`, ca: cluster.ca, token: cluster.token };
    writeFileSync(path.join(source, ".kube/config"), renderKubeconfig(connection));
    await cluster.apply(
      "kind: Pod\napiVersion: v1\nmetadata: {name: web}\nspec: {containers: [{name: web, image: nginx}]}",
    );
    await cluster.wait("pod/web", "ready");
    sandbox = await open({
      root,
      home: { source, path: HOME },
      ports: { [cluster.port]: lead, [EDITOR_PORT]: (connection) => editor.emit("connection", connection) },
    });
  });
  afterAll(async () => {
    await sandbox?.close();
    await cluster?.stop();
  });

  const start = (
    line: string | string[],
    { env, ...options }: Partial<SandboxedCommand> = {},
  ): Promise<SandboxedProcess> =>
    sandbox.run({ args: Array.isArray(line) ? line : line.split(" "), cwd: HOME, env: { HOME, ...env }, ...options });
  /** The output and exit code of a command. */
  async function kubectl(
    line: string | string[],
    options: Partial<SandboxedCommand> & { readonly input?: string } = {},
  ): Promise<{ text: string; code: number }> {
    const child = await start(line, options);
    if (options.input) child.write(Buffer.from(options.input));
    if (!options.terminal) child.write(undefined);
    const [stdout, stderr, code] = await Promise.all([
      text(child.stdout),
      child.stderr ? text(child.stderr) : "",
      child.exited,
    ]);
    return { text: stdout + stderr, code };
  }
  /** Resolves when the command has written something. */
  const speaks = ({ stdout }: SandboxedProcess): Promise<string> =>
    new Promise((resolve) => stdout.once("data", (bytes) => resolve(String(bytes))));

  it("runs at mockube's priority when it is alone, so that other programs cannot starve it", async () => {
    const proxy = await start("proxy --port=0 --api-prefix=/alone/");
    await speaks(proxy);
    const pid = left().find((candidate) => readFileSync(`/proc/${candidate}/cmdline`, "utf8").includes("/alone/"));
    const [nice, autogroup] = [getPriority(Number(pid)), `/proc/${pid}/autogroup`];
    const session = existsSync(autogroup) ? readFileSync(autogroup, "utf8") : "";
    proxy.signal("SIGTERM");
    await proxy.exited;
    expect(nice).toBe(getPriority());
    expect(session).not.toMatch(/nice [^0]/);
  });
  it("uses the learner's cluster, files and working directory", async () => {
    expect(await kubectl("get pods -o name")).toEqual({ text: "pod/web\n", code: 0 });
    expect(await kubectl("create -f -", { input: MAP })).toEqual({ text: "configmap/map created\n", code: 0 });
    expect(await kubectl("delete -f map.yaml", { cwd: `${HOME}/in` })).toMatchObject({ code: 0 });
    // the shell has folders that the sandbox does not have
    expect(await kubectl("get pods -o name", { cwd: "/var/log" })).toEqual({ text: "pod/web\n", code: 0 });
  });
  it("runs commands in pods over SPDY, unless the learner asks for WebSocket", async () => {
    const exec = "exec -v=6 web -- true";
    expect((await kubectl(exec)).text).toMatch(/POST.*\/web\/exec/);
    expect((await kubectl(exec, { env: { KUBECTL_REMOTE_COMMAND_WEBSOCKETS: "true" } })).text).toMatch(
      /GET.*\/web\/exec/,
    );
  });
  it("gets a TTY of the requested size, and exits on Ctrl-C", async () => {
    const terminal = { columns: 81, rows: 21 };
    // kubectl sends the size on a stream of its own, so the command may start with the default size.
    const script = 'while [ "$(stty size)" = "24 80" ]; do sleep 0.1; done; stty size';
    const printSize = ["exec", "-it", "web", "--", "sh", "-c", script];
    expect(await kubectl(printSize, { terminal })).toEqual({ text: "21 81\r\n", code: 0 });
    const shell = await start("exec -it web -- sh", { terminal });
    expect(await speaks(shell)).toContain("# ");
    shell.write(Buffer.from("od -An -tx1; exit 3\n"));
    shell.write(Buffer.from([0xc3, 0xa9, 0x0a, 0x04]));
    expect(await text(shell.stdout)).toContain(" c3 a9 0a");
    expect(await shell.exited).toBe(3);
    const proxy = await start("proxy --port=0", { terminal });
    expect(await speaks(proxy)).toContain("Starting to serve");
    proxy.write(Buffer.from([3]));
    expect(await proxy.exited).toBe(130);
  });

  it("writes long output to a terminal completely, and waits for the reader", async () => {
    writeFileSync(path.join(source, "long"), "x".repeat(300_000));
    const child = await start("create configmap long --from-file=long --dry-run=client -o json", {
      terminal: { columns: 80, rows: 24 },
    });
    // more than its buffer holds
    await pollUntil(
      () => child.stdout.readableLength,
      (length) => length >= child.stdout.readableHighWaterMark,
    );
    const output = JSON.parse(await text(child.stdout));
    expect(output.data.long).toHaveLength(300_000);
    expect(await child.exited).toBe(0);
  });

  const missing = `error: the path "${outside}" does not exist\n`;
  it.each<[what: string, line: string, says: string | RegExp, options?: Partial<SandboxedCommand>]>([
    ["a manifest", `create -f ${outside}`, missing],
    ["a symlink to an outside file", "create -f link.yaml", missing.replace(outside, "link.yaml")],
    [
      "a working directory behind a symlink",
      "create -f outside.yaml",
      missing.replace(outside, "outside.yaml"),
      { cwd: `${HOME}/out` },
    ],
    ["a path with ..", `create -f ../../../..${outside}`, missing.replace(outside, `../../../..${outside}`)],
    [
      "a path with .., on a TTY",
      `create -f ../../../..${outside}`,
      /does not exist/,
      { terminal: { columns: 80, rows: 24 } },
    ],
    ["a kubeconfig", `get pods --kubeconfig ${outside}`, `error: stat ${outside}: no such file or directory\n`],
    ["a file to copy", `cp ${outside} web:/tmp/map`, `error: ${outside} doesn't exist in local filesystem\n`],
  ])("finds no file outside of the learner's folder: %s", async (_what, line, says, options) => {
    expect(await kubectl(line, options)).toMatchObject({
      text: says instanceof RegExp ? expect.stringMatching(says) : says,
      code: 1,
    });
  });
  it("copies files into the learner's folder only", async () => {
    // this fails, or writes to the sandbox's own /tmp, depending on where the machine keeps temporary folders
    await kubectl(`cp web:/etc/hostname ${folder}/copied`);
    await kubectl(`cp web:/etc/hostname ${HOME}/copied`);
    expect([folder, source].map((place) => existsSync(path.join(place, "copied")))).toEqual([false, true]);
  });

  it("cannot start an editor, diff, a plugin or a credential plugin", async () => {
    const proof = path.join(source, "proof");
    const plugin = path.join(source, "kubectl-hello");
    writeFileSync(plugin, `#!/bin/sh\necho hello >${proof}\n`);
    chmodSync(plugin, 0o755);
    const user = `{exec: {apiVersion: client.authentication.k8s.io/v1, interactiveMode: Never, command: ${HOME}/kubectl-hello}}`;
    const config = readFileSync(path.join(source, ".kube/config"), "utf8");
    writeFileSync(path.join(source, "exec.yaml"), config.replace(/( +user:)\n(?: {4}.*\n)+/, `$1 ${user}\n`));
    expect(await kubectl("edit pod web", { env: { KUBE_EDITOR: "touch" } })).toEqual({
      text: 'error: unable to launch the editor "touch"\n',
      code: 1,
    });
    expect(
      (await kubectl("diff -f maps/map.yaml", { env: { KUBECTL_EXTERNAL_DIFF: "/usr/bin/diff" } })).text,
    ).toContain("executable file not found");
    expect((await kubectl("hello", { env: { PATH: HOME } })).text).toContain('unknown command "hello"');
    expect((await kubectl("get pods --kubeconfig exec.yaml")).text).toContain("permission denied");
    expect(existsSync(proof)).toBe(false);
  });
  it("supports kubectl edit through mockube's editor endpoint", async () => {
    const command = `kubectl --server=http://127.0.0.1:${EDITOR_PORT} get --raw`;
    expect(await kubectl("edit pod web", { env: { KUBE_EDITOR: command, TMPDIR: HOME } })).toEqual({
      text: "pod/web edited\n",
      code: 0,
    });
    expect(await kubectl("get pod web -o jsonpath={.metadata.annotations.edited}")).toEqual({ text: "yes", code: 0 });
  });
  it("does not pass LD_PRELOAD to the programs that set up the sandbox", async () => {
    expect(await kubectl("get pods -o name", { env: { LD_PRELOAD: `${HOME}/missing.so` } })).toEqual({
      text: "pod/web\n",
      code: 0,
    });
  });

  it("reaches the learner's API server only, and no other port of the machine", async () => {
    let visits = 0;
    const server = createServer((socket) => {
      visits++;
      socket.destroy();
    });
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
    const { port } = server.address() as AddressInfo;
    expect((await kubectl(`get pods --server http://127.0.0.1:${port}`)).text).toContain(
      `127.0.0.1:${port} was refused`,
    );
    expect((await kubectl(`get pods --server http://localhost:${port}`)).text).toContain(
      `localhost:${port} was refused`,
    );
    server.close();
    expect(visits).toBe(0);
  });
  it("forwards ports only inside its own sandbox", async () => {
    const forward = await start("port-forward pod/web 8080:80");
    expect(await speaks(forward)).toContain("127.0.0.1:8080");
    const connection = await sandbox.connect(8080);
    connection.write("GET / HTTP/1.1\r\nhost: localhost\r\nconnection: close\r\n\r\n");
    expect(await text(connection)).toContain("Welcome to nginx!");
    const other = await open({ root, home: { source, path: HOME }, ports: {} });
    await expect(other.connect(8080)).rejects.toMatchObject({ code: "ECONNREFUSED" });
    await other.close();
    forward.signal("SIGINT");
    expect(await forward.exited).toBe(0);
  });

  it("is limited in argument size, memory, run time and concurrent commands", async () => {
    writeFileSync(path.join(source, "big"), "");
    truncateSync(path.join(source, "big"), 2e9);
    expect(await kubectl("create configmap big --from-file=big")).toMatchObject({
      text: expect.stringContaining("out of memory"),
      code: 2,
    });
    await expect(start(`annotate pod web long=${"x".repeat(200_000)}`)).rejects.toMatchObject({
      name: "SandboxBusy",
      message: "Argument list too long",
    });
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
    try {
      const commands = await Promise.all(Array.from({ length: 8 }, () => start("proxy --port=0")));
      await expect(start("get pods")).rejects.toMatchObject({
        name: "SandboxBusy",
        message: expect.stringContaining("Ctrl-C"),
      });
      await Promise.all(commands.map(speaks));
      vi.advanceTimersByTime(60 * 60 * 1000);
      expect(await Promise.all(commands.map(({ exited }) => exited))).toEqual(Array(8).fill(143));
    } finally {
      vi.useRealTimers();
    }
    expect(await kubectl("get pods -o name")).toEqual({ text: "pod/web\n", code: 0 });
  });
  it("leaves no process behind when the sandbox closes", async () => {
    const watch = await start("get pods --watch");
    expect(left().length).toBeGreaterThan(2);
    await sandbox.close();
    expect(left()).toEqual([]);
    expect(await watch.exited).not.toBe(0);
  });
  it("ends when mockube is killed", async () => {
    const script = path.join(inject("build"), "sandbox.cjs");
    await bundle(new URL("../../labs/sandbox/index.ts", import.meta.url), script);
    const program = `
      const { createSandboxFactory } = await import(${JSON.stringify(script)});
      const open = await createSandboxFactory(${JSON.stringify(KUBECTL)});
      const sandbox = await open({ root: ${JSON.stringify(root)}, home: { source: ${JSON.stringify(source)}, path: "/home/you" }, ports: { 6443: () => {} } });
      await sandbox.run({ args: ["proxy"], cwd: "/", env: {} });
      console.log("runs");`;
    const child = spawn(process.execPath, ["--input-type=module", "-e", program], {
      stdio: ["ignore", "pipe", "inherit"],
    });
    await new Promise((resolve) => child.stdout.once("data", resolve));
    expect(left().length).toBeGreaterThan(2);
    child.kill("SIGKILL");
    expect(await pollUntil(left, (pids) => pids.length === 0, 5000)).toEqual([]);
  });
});

describe("createEndFinder", () => {
  const [mark, output] = ["\u001eend:", "a\u001eb\u001ee"];
  it("finds the exit marker wherever a chunk boundary splits it", () => {
    const all = Buffer.from(`${output}${mark}130;`);
    for (let at = 0; at < all.length; at++) {
      const find = createEndFinder(mark);
      const found = [find(all.subarray(0, at)), find(all.subarray(at))];
      expect(Buffer.concat(found.map(({ bytes }) => bytes)).toString()).toBe(output);
      expect(found.map(({ exitCode: code }) => code).filter((code) => code !== undefined)).toEqual([130]);
    }
  });
  it("does not hold back output that only starts like the marker", () => {
    const find = createEndFinder(mark);
    expect(find(Buffer.from("$ ")).bytes.toString()).toBe("$ ");
    expect(find(Buffer.from("\u001eenough")).bytes.toString()).toBe("\u001eenough");
  });
});

describe("the command scheduler of a class", () => {
  it("rejects commands above the class-wide limit", () => {
    const placesOf = createCommandSlots(3);
    const [ana, ben] = [placesOf(), placesOf()];
    const leave = [ana.take(), ana.take(), ben.take()];
    expect(() => ben.take()).toThrow("the class is running 3 kubectl commands");
    leave[0]?.();
    ben.take();
    expect(() => ana.take()).toThrow("try again soon");
  });
  it("starts two commands for each processor, and the next when one of them has ended", async () => {
    const { schedule } = createCommandSlots()();
    const atOnce = 2 * availableParallelism();
    const ends: (() => void)[] = [];
    const start = async (): Promise<SandboxedProcess> =>
      ({ exited: new Promise<number>((end) => ends.push(() => end(0))) }) as SandboxedProcess;
    const started = Array.from({ length: atOnce + 1 }, () => schedule(start));
    await Promise.all(started.slice(0, atOnce));
    expect(ends).toHaveLength(atOnce);
    ends[0]?.();
    await started[atOnce];
    expect(ends).toHaveLength(atOnce + 1);
  });
  it("lowers the priority of commands only under load, to nice 10 at most", async () => {
    const { schedule } = createCommandSlots()();
    const levels: number[] = [];
    const start = async (nice: number): Promise<SandboxedProcess> => {
      levels.push(nice);
      return { exited: Promise.resolve(0) } as SandboxedProcess;
    };
    await Promise.all(Array.from({ length: 200 }, () => schedule(start)));
    expect(levels.slice(0, 2)).toEqual([0, 3]);
    expect(Math.max(...levels)).toBe(10);
    await new Promise(setImmediate);
    await schedule(start);
    expect(levels.at(-1)).toBe(0);
  });
});

describeSandboxed("a machine with another kubectl", () => {
  it("rejects a kubectl that is a wrapper script", async () => {
    const script = path.join(folder, "kubectl");
    writeFileSync(script, "#!/bin/sh\nexec kubectl\n", { mode: 0o755 });
    expect(await createSandboxFactory(script)).toBe(
      `${script} depends on other files on this machine: install kubectl from https://kubernetes.io/docs/tasks/tools/`,
    );
  });
});
