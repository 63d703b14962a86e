// The test harness for one tool: a temporary folder, a cluster, and helpers that run commands. All command output is
// logged to files in the folder.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { appendFileSync, existsSync, mkdirSync, mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import os from "node:os";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

export const ROOT = path.resolve(import.meta.dirname, "../..");
const MOCKUBE = [process.execPath, path.join(ROOT, "dist/cli/main.js")];
/** The timeout of every command and wait, generous enough for a busy machine. */
export const TIMEOUT_MS = 300_000;

/** A command is an array of arguments, or a string that is split at spaces. */
const toArgv = (command) => (typeof command === "string" ? command.split(" ") : command);

export function assertMatch(text, pattern) {
  if (!pattern.test(text)) throw new Error(`expected ${pattern} in: ${text.trim().slice(-600)}`);
  return text;
}

export async function freePort() {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address();
  server.close();
  return port;
}

/** Retries `attempt` until it stops throwing. */
export async function until(attempt) {
  for (const end = Date.now() + TIMEOUT_MS; ; await sleep(1000))
    try {
      return await attempt();
    } catch (error) {
      if (Date.now() > end) throw error;
    }
}

class Harness {
  folder = "";
  #background = [];
  #cleanups = [];

  constructor(name, from) {
    this.name = name;
    this.from = from;
    this.places = [path.join(from, "bin"), ...process.env.PATH.split(path.delimiter)];
  }

  /** Returns the missing prerequisites. Each is a program name, or a path in the tools folder. */
  missing(needs) {
    const exists = (need) =>
      need.includes("/")
        ? existsSync(this.given(need))
        : this.places.some((folder) => existsSync(path.join(folder, need)));
    return ["kubectl", ...needs].filter((need) => !exists(need));
  }

  given(name) {
    return path.join(this.from, name);
  }

  file(name) {
    return path.join(this.folder, name);
  }

  /** Objects are written as JSON, which is valid YAML. */
  write(name, content) {
    mkdirSync(path.dirname(this.file(name)), { recursive: true });
    writeFileSync(this.file(name), typeof content === "string" ? content : JSON.stringify(content, null, 2));
    return this.file(name);
  }

  /** The tool gets a home folder of its own, so it finds no other cluster. */
  async start(flags) {
    this.folder = mkdtempSync(path.join(os.tmpdir(), `mockube-tools-${this.name}-`));
    this.env = {
      PATH: this.places.join(path.delimiter),
      HOME: this.folder,
      KUBECONFIG: this.file("kubeconfig"),
      LANG: "C.UTF-8",
      TERM: "xterm-256color",
    };
    this.background("mockube", [
      ...MOCKUBE,
      "up",
      "--state",
      this.file("state"),
      "--port=0",
      "--dns-port=0",
      "--kubeconfig",
      this.env.KUBECONFIG,
      ...flags,
    ]);
    await until(() => readFileSync(this.env.KUBECONFIG));
    this.background("refused", [...MOCKUBE, "requests", "--failed"]);
  }

  #spawn(command, log, env) {
    const [program, ...args] = toArgv(command);
    const child = spawn(program, args, { cwd: this.folder, env: { ...this.env, ...env } });
    const started = { child, output: "", stdout: "" };
    appendFileSync(this.file(log), `$ ${[program, ...args].join(" ")}\n`);
    for (const stream of [child.stdout, child.stderr])
      stream.setEncoding("utf8").on("data", (text) => {
        appendFileSync(this.file(log), text);
        started.output += text;
        if (stream === child.stdout) started.stdout += text;
      });
    child.stdin.on("error", () => {});
    started.ended = once(child, "close").then(([code]) => code, String);
    return started;
  }

  /** Returns the command's stdout. With `fails`, the command must fail with output that matches this pattern. */
  async run(command, { input, env, fails } = {}) {
    const started = this.#spawn(command, "commands.log", env);
    started.child.stdin.end(input);
    const timer = setTimeout(() => started.child.kill("SIGKILL"), TIMEOUT_MS);
    const code = await started.ended.finally(() => clearTimeout(timer));
    if ((code === 0) === Boolean(fails))
      throw new Error(`${toArgv(command).join(" ")} ended with ${code}: ${started.output.trim().slice(-1500)}`);
    return fails ? assertMatch(started.output, fails) : started.stdout;
  }

  mockube(args) {
    return this.run([...MOCKUBE, ...toArgv(args)]);
  }

  /** Waits until the command prints something that matches. */
  shows(command, pattern) {
    return until(async () => assertMatch(await this.run(command), pattern));
  }

  apply(objects, options) {
    return this.run("kubectl apply -f -", {
      input: JSON.stringify({ apiVersion: "v1", kind: "List", items: [objects].flat() }),
      ...options,
    });
  }

  /** Starts a program that must run until it is stopped. */
  background(name, command, env) {
    const started = Object.assign(this.#spawn(command, `${name}.log`, env), { name });
    started.stop = () => {
      this.#background = this.#background.filter((other) => other !== started);
      started.child.kill();
      const timer = setTimeout(() => started.child.kill("SIGKILL"), 20_000);
      return started.ended.finally(() => clearTimeout(timer));
    };
    this.#background.push(started);
    return started;
  }

  /** Runs a program as the container of a workload, and waits until its pod is ready. */
  async operator(namespace, workload, command, { flags = ["--network=pod"], env } = {}) {
    const started = this.background(
      path.basename(workload),
      [...MOCKUBE, "run", workload, "-n", namespace, ...flags, "--", ...toArgv(command)],
      env,
    );
    const [, pod] = /runs as (pod\/\S+)/.exec(await until(() => assertMatch(started.output, /runs as pod/)));
    started.ready = () => this.run(`kubectl wait -n ${namespace} ${pod} --for=condition=Ready --timeout=280s`);
    return started;
  }

  atEnd(cleanup) {
    this.#cleanups.push(cleanup);
  }

  /** Throws if a background program has exited or restarted, or mockube has logged an error. */
  async checkHealth() {
    const exited = this.#background.find(({ child }) => child.exitCode !== null || child.signalCode !== null);
    if (exited) throw new Error(`${exited.name} has ended: ${exited.output.trim().slice(-600)}`);
    const restarted = this.#background.find(({ output }) => output.includes("mockube: the program starts again"));
    if (restarted) throw new Error(`the kubelet has restarted ${restarted.name}`);
    const errorLine = /^.*\b(?:ERROR|bug)\b.*$/m.exec(this.#background[0].output);
    if (errorLine) throw new Error(`mockube says: ${errorLine[0]}`);
  }

  async close() {
    for (const cleanup of this.#cleanups.reverse()) await cleanup();
    for (const started of this.#background.toReversed()) await started.stop();
  }
}

export const createHarness = (name, from) => new Harness(name, from);
