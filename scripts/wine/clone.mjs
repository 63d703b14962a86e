// @ts-check
// Plays the README and labs on Windows, in the clone that is the working directory. Needs kubectl.exe.
// usage: node scripts/wine/clone.mjs [CHECK…]
import assert from "node:assert/strict";
import { spawn, spawnSync } from "node:child_process";
import { Resolver } from "node:dns/promises";
import { once } from "node:events";
import { mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import http from "node:http";
import os from "node:os";
import path from "node:path";
import { text as readText } from "node:stream/consumers";
import { runChecks, until } from "./checks.mjs";

const MAIN = "dist/cli/main.js";
const PROMPT = /learner:~\$ $/;
const home = mkdtempSync(path.join(os.tmpdir(), "김 민수 "));
const env = { ...process.env, USERPROFILE: home, HOME: home, KUBECONFIG: path.join(home, ".mockube", "kubeconfig") };

/** @type {(argv: string[], expectedStatus?: number) => string} */
function run([program, ...args], expectedStatus = 0) {
  const { status, stdout, stderr, error } = spawnSync(program, args, { env, encoding: "utf8" });
  assert.equal(status, expectedStatus, error ?? stdout + stderr);
  return stdout + stderr;
}

/**
 * Starts a server, calls `use` with the first group of `ready` in its output, and then kills the server.
 * @type {(argv: string[], ready: RegExp, use: (found: string) => Promise<void>) => Promise<void>}
 */
async function withServer([program, ...args], ready, use) {
  const child = spawn(program, args, { env });
  const exited = once(child, "exit");
  let output = "";
  const found = await new Promise((resolve, reject) => {
    for (const stream of [child.stdout, child.stderr])
      stream.setEncoding("utf8").on("data", (text) => {
        output += text;
        const match = ready.exec(output);
        if (match) resolve(match[1]);
      });
    exited.then(() => reject(new Error(output)), reject);
  });
  await use(found).finally(() => child.kill() && exited);
}

/** The start script also builds the clone. There is no terminal here for the README's shell, so it runs `up`. */
async function readme() {
  const text = readFileSync("README.md", "utf8");
  await withServer(["node", "scripts/start.mjs"], /DNS +(\S+).*KUBECONFIG/s, async (dnsServer) => {
    const commands = text.match(/(?<=^\$ )(?:kubectl|mockube) .*/gm) ?? [];
    const wordsOf = (/** @type {string} */ command) =>
      command
        .replace(/['"]/g, "")
        .split(" ")
        .flatMap((word) => (word === "mockube" ? ["node", MAIN] : word));
    const output = commands.map((command) => run(wordsOf(command))).join("");
    assert.match(output, /data-web-2 +Bound.*web-0\.nginx\.default\.svc\.cluster\.local/s);
    const resolver = new Resolver();
    resolver.setServers([dnsServer]);
    assert.match(String(await resolver.resolve4("web-0.nginx.default.svc.cluster.local")), /^10\./);
  });
}

function labs() {
  const output = run(["node", MAIN, "lab", "test", "--solutions", "first-pod", "statefulset", "kustomize"]);
  assert.match(output, /^3 passed:/m);
}

/**
 * Starts or resumes the course's first lab as its page does.
 * @param {string} link
 */
async function openFirstLab(link) {
  const { host, hash } = new URL(link);
  const token = hash.slice(1);
  /** @type {(route: string, body?: string) => Promise<Record<string, unknown>>} */
  async function request(route, body) {
    const options = {
      method: body === undefined ? "GET" : "POST",
      headers: { authorization: `Bearer ${token}` },
      agent: false,
    };
    // Under Wine 8, Node's own fetch and WebSocket cannot connect.
    const [response] = await once(http.request(`http://${host}/${route}`, options).end(body), "response");
    const text = await readText(response);
    assert.equal(response.statusCode, 200, text);
    return JSON.parse(text);
  }
  await request("course/start?lab=first-pod", "");

  // The clone has no packages until the first check has run.
  const { WebSocket } = await import("ws");
  const socket = new WebSocket(`ws://${host}/terminal`, ["mockube", token]);
  let screen = "";
  socket.on("message", (text) => (screen += text)).on("error", () => {});
  await once(socket, "open");
  socket.send(JSON.stringify({ columns: 200, rows: 50 }));
  /** @type {(keys: string, ...expected: RegExp[]) => Promise<string>} */
  async function type(keys, ...expected) {
    screen = "";
    socket.send(JSON.stringify({ keys }));
    await until("output", () => expected.every((pattern) => pattern.test(screen))).catch(() =>
      assert.fail(`expected ${expected} in:\n${screen}`),
    );
    return screen;
  }
  await type("\r", PROMPT);
  return { request, type };
}

/** Tries what no solution does: the editors, a terminal in a pod, a port-forward, and resuming after a crash. */
async function course() {
  const command = ["node", MAIN, "course", "--no-open", "--port", "0", "--language", "en"];
  await withServer(command, /(http:\S+)\n/, async (link) => {
    const { request, type } = await openFirstLab(link);
    const query = new URLSearchParams({ run: String((await request("lab/files")).run), name: "색.yaml" });
    await request(`lab/file?${query}`, "{apiVersion: v1, kind: ConfigMap, metadata: {name: colour}, data: {a: red}}");
    await type("cp 색.yaml /tmp/a:b; kubectl create -f /tmp/a:b\r", /colour created/, PROMPT);
    await type("EDITOR=vi kubectl edit configmap colour\r", /a: red/);
    await type(":%s/a: red$/a: blue/\r:wq\r", /colour edited/, PROMPT);
    await type("kubectl diff -f ~/색.yaml; echo code $?\r", /a: blue.*a: red.*code 1/s, PROMPT);
    await type("EDITOR='sed -i s/colour/x/' kubectl edit cm colour\r", /"\/home\/learner\/\.kube\/tmp\//, PROMPT);

    await type("kubectl run web --image nginx; kubectl wait --for condition=Ready pod/web\r", /condition met/, PROMPT);
    await type("echo copied > /tmp/note; kubectl cp /tmp/note web:/note; kubectl exec -it web -- sh\r", /# $/);
    await type("stty size; cat /note; exit\r", /50 200\s+copied/, PROMPT);
    const [address] = /127[\d.:]+/.exec(await type("kubectl port-forward web :80 &\r", /-> 80/)) ?? [];
    await type(`curl -s ${address}; fg\r`, /Welcome to nginx.*port-forward/s);
    await type("\x03", PROMPT);
    await assert.rejects(once(http.get(`http://${address}`, { agent: false }), "response"), /ECONNREFUSED/);
  });
  await withServer(command, /(http:\S+)\n/, async (link) => {
    const { type } = await openFirstLab(link);
    await type("kubectl get configmap colour -o yaml; cat /tmp/note\r", /a: blue.*copied/s, PROMPT);
    await type("mockube lab reset; kubectl get configmap colour\r", /was reset.*NotFound/s, PROMPT);
  });
}

function sandbox() {
  const lab = mkdtempSync(path.join(home, "lab-"));
  writeFileSync(path.join(lab, "lab.yaml"), "{level: beginner, minutes: 1, sandbox: true, steps: [{}]}");
  writeFileSync(path.join(lab, "en.md"), "# Lab\n## Step\n");
  for (const action of ["start", "test"])
    assert.match(run(["node", MAIN, "lab", action, lab], 1), /only Linux can isolate/);
}

await runChecks({ readme, labs, course, sandbox });
