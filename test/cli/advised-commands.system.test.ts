/** Pastes advised commands into a shell, in the situation that has printed them. */
import { execFile, spawn } from "node:child_process";
import fs from "node:fs";
import os from "node:os";
import path from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import { ROOT } from "../repository/files.js";
import { freePort } from "../support/ports.js";
import { hasTool } from "../support/tools.js";
import { buildOnce, mockube } from "./mockube.js";

const FREE_PORTS = "--port 0 --dns-port 0 --no-page";

let home: string;
beforeEach(() => {
  home = fs.realpathSync(fs.mkdtempSync(path.join(os.tmpdir(), "advised ")));
});
afterEach(async () => {
  for (const { pid } of JSON.parse(await paste("mockube list --json"))) if (pid) process.kill(pid, "SIGKILL");
  fs.rmSync(home, { recursive: true, force: true, maxRetries: 3 });
});

function shellOptions(): { cwd: string; env: NodeJS.ProcessEnv } {
  const PATH = `${buildOnce()}${path.delimiter}${process.env.PATH}`;
  const env = { ...process.env, PATH, HOME: home, TMPDIR: home, KUBECONFIG: undefined, NO_COLOR: "1" };
  return { cwd: home, env: { ...env, MOCKUBE_LANGUAGE: "en" } };
}

function shell(line: string): Promise<{ isSuccess: boolean; output: string }> {
  return new Promise((resolve) =>
    execFile("sh", ["-c", line], shellOptions(), (error, stdout, stderr) =>
      resolve({ isSuccess: !error, output: stdout + stderr }),
    ),
  );
}

async function paste(line: string): Promise<string> {
  const { isSuccess, output } = await shell(line);
  expect(isSuccess, `${line}\n${output}`).toBe(true);
  return output;
}

/** Pastes a command that keeps running, and stops it when it has printed `text`. */
async function pasteUntil(line: string, text: string): Promise<void> {
  const child = spawn("sh", ["-c", `exec ${line} 2>&1`], shellOptions());
  let output = "";
  for await (const chunk of child.stdout) {
    output += chunk;
    if (output.includes(text) && !child.killed) child.kill("SIGINT");
  }
  expect(output).toContain(text);
}

function save(file: string, content: object): void {
  fs.mkdirSync(path.dirname(path.join(home, file)), { recursive: true });
  fs.writeFileSync(path.join(home, file), JSON.stringify(content));
}

function findAdvice(output: string, words: string): string {
  const [advice] = new RegExp(`mockube ${words}(?:(?!\\. )[^\`\\n])*`).exec(output) ?? [];
  expect(advice, output).toBeDefined();
  return advice ?? "";
}
const adviceOf = async (line: string, words: string): Promise<string> => findAdvice((await shell(line)).output, words);

it("starts, stops, resumes and deletes the cluster in another folder", async () => {
  const state = "--state 'my state'";
  const start = await adviceOf(`mockube why web ${state}`, "up");
  expect(await adviceOf(`mockube kubeconfig ${state}`, "up")).toBe(start);
  const summary = await paste(`${start} -d ${FREE_PORTS} --clock manual`);
  await paste(await adviceOf(`mockube up ${state} ${FREE_PORTS}`, "down"));
  await paste(`${await adviceOf("KUBECONFIG='my state/kubeconfig' mockube why web", "up")} -d`);
  await paste(`mockube clock advance 1s ${state}`);
  await paste(findAdvice(summary, "down"));
  await paste(`${await adviceOf("mockube kubeconfig --remove --kubeconfig 'my state/kubeconfig'", "down")} --yes`);
  expect(fs.existsSync(path.join(home, "my state"))).toBe(false);
});

it("reaches, resumes and recreates a named cluster", async () => {
  const spec = { type: "NodePort", ports: [{ port: 80 }] };
  fs.writeFileSync(
    path.join(home, "web.json"),
    JSON.stringify({ apiVersion: "v1", kind: "Service", metadata: { name: "web" }, spec }),
  );
  const summary = await paste("mockube up -d --name shop --environment local --publish-ingress 0 --from web.json");
  expect(await paste(findAdvice(summary, "url").replace("NAME", "web"))).toContain("http://127.0.0.1:");
  await paste(findAdvice(summary, "down"));
  const resume = await adviceOf("mockube url web --name shop", "up");
  await paste(`${await adviceOf(`${resume} -d --nodes 2`, "down --delete")} --yes`);
  expect(JSON.parse(await paste("mockube list --json"))).toEqual([]);
});

it("replaces the commands of kind and minikube", async () => {
  const start = await adviceOf("mockube start", "up");
  expect(await adviceOf("mockube create", "up")).toBe(start);
  await paste(`${start} ${FREE_PORTS}`);
  expect(await paste(await adviceOf("mockube get clusters", "list"))).toContain("running");
  expect(await paste(await adviceOf("mockube get kubeconfig", "kubeconfig"))).toContain("current-context");
  await paste(await adviceOf("mockube stop", "down"));
  await paste(`${await adviceOf("mockube delete", "down")} --yes`);
  expect(JSON.parse(await paste("mockube list --json"))).toEqual([]);
});

it("opens a kept cluster with its options, and removes the nodes that have joined it", async () => {
  const open = await adviceOf("mockube exec --keep-on-failure --environment gke --clock skipping -- false", "up");
  expect(open).toContain("--environment gke");
  const { kubeconfig } = JSON.parse(await paste(`${open} -d --json 2>/dev/null`));
  const nodes = mockube(["nodes", "--count", "1", "--yes", "--kubeconfig", kubeconfig], { env: { HOME: home } });
  await nodes.shows(/kubelets/);
  nodes.kill("SIGINT");
  await paste(`${findAdvice((await nodes.ended).stderr, "nodes")} --yes`);
});

it("starts a new lab whose folder needs quotes", async () => {
  await paste(`${await adviceOf("mkdir 'my labs' && mockube lab new 'my labs/first'", "lab start")} -- true`);
});

it.skipIf(!hasTool("kubectl"))(
  "tests a new lab that has a built-in name, and restarts it only in its own state folder",
  async () => {
    const created = await paste("mockube lab new first-pod");
    const checks = [{ name: "ready", get: "namespace/shop", holds: "true" }];
    save("first-pod/lab.yaml", {
      level: "beginner",
      minutes: 1,
      steps: [{ checks, solution: "kubectl create ns shop" }],
    });
    await paste(`${findAdvice(created, "lab test")} --no-class`);
    const start = findAdvice(created, "lab start");
    expect(await paste(`${start} -- touch kept`)).toContain("First step");
    const recap = await paste(`${start} --state 'my state' -- sh -c 'touch discarded; mockube lab next --anyway'`);
    await paste(`${findAdvice(recap, "lab start '")} -- true`);
    expect(fs.readdirSync(path.join(home, ".mockube/labs/first-pod.own/files"))).toEqual(["kept"]);
    expect(fs.readdirSync(path.join(home, "my state/files"))).toEqual([]);
    await paste(`${findAdvice(recap, "lab start").replace(/\.$/, "")} -- true`);
  },
);

it.skipIf(!hasTool("kubectl") || process.platform !== "linux")("opens an imported course", async () => {
  save("source/tea/index.json", { details: { steps: [{ title: "Tea" }] } });
  const course = await paste("mockube lab import source 'my course'");
  await pasteUntil(`${findAdvice(course, "course")} --no-open --port 0`, "http://");
  await paste(findAdvice(course, "lab test"));
  await pasteUntil(await adviceOf("mockube lab import source/tea 'my lab/tea'", "lab start"), "http://");
});

it("resumes a stopped kind cluster", async () => {
  await paste("mockube kind-assets bin && bin/kind create cluster --name e2e && mockube down --name e2e");
  await paste(await adviceOf("bin/kind get kubeconfig --name e2e", "up"));
  await paste("bin/kind get kubeconfig --name e2e");
});

it("resumes a cluster with its options after another cluster has taken its port", async () => {
  const up = `mockube up -d --port ${await freePort()} --dns-port 0 --no-page`;
  await paste(`${up} --state a --clock manual && mockube down --state a && ${up} --state b`);
  const advance = "mockube clock advance 1s --state a";
  const { output } = await shell(advance);
  expect(output).toContain("is not the cluster in");
  await paste(`${findAdvice(output, "up")} -d && ${advance}`);
});

it("returns to the previous context, and gets a default StorageClass", async () => {
  save("my config", { "current-context": "work", contexts: [{ name: "work", context: {} }] });
  const summary = await paste("mockube up -d --name bare --environment none --kubeconfig 'my config'");
  expect(await paste(findAdvice(summary, "kubeconfig --remove"))).toContain("the current context is work");
  expect(await paste(`${findAdvice(summary, "up --environment")} -d`)).toContain("storage classes of kind");

  const spec = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
  save("claim.json", { apiVersion: "v1", kind: "PersistentVolumeClaim", metadata: { name: "data" }, spec });
  const exec = await adviceOf("mockube exec --environment none --from claim.json -- true", "exec");
  expect(await paste(`${exec} --from claim.json -- true`)).not.toContain("no default StorageClass");
});

it("adds a node, and starts a separate cluster with free ports, saying what it leaves out", async () => {
  save("pools.json", { nodePools: [{ name: "gpu", count: 2 }] });
  const up = `mockube up -d --state a ${FREE_PORTS}`;
  const gateway = `--publish-gateway front:80=${await freePort()}`;
  await paste(`${up} && mockube down --state a`);
  const output = await paste(
    `${up} --config pools.json --gateway-api ${gateway} --dns-extra verified=${await freePort()}`,
  );
  expect(output).toContain(`This command leaves out ${gateway} and the nodePools gpu (2)`);
  await paste(findAdvice(output, "node add"));
  expect(await paste(findAdvice(output, "up --name second"))).toContain("verified");
});

it("runs a local program in the cluster that the user has named", async () => {
  const containers = [{ name: "app", image: "example.com/app", args: ["-c", "printf started-%s 2; echo"] }];
  const labels = { app: "app" };
  const spec = { selector: { matchLabels: labels }, template: { metadata: { labels }, spec: { containers } } };
  save("app.json", { apiVersion: "apps/v1", kind: "Deployment", metadata: { name: "app" }, spec });
  await paste("mockube up -d --name shop --pace instant --from app.json");
  const run = await adviceOf(
    "mockube run deployment/app --name shop --network host --no-mounts --cwd-access write sh",
    "run",
  );
  await pasteUntil(run.replace("COMMAND", "sh"), "started-2");

  fs.symlinkSync("/bin/sh", path.join(home, "my app"));
  const serve = await adviceOf("mockube up --program 'example.com/shop=my app'", "run");
  expect(await paste(`${serve.split(" -- ")[1]} -c 'echo found'`)).toBe("found\n");
  await pasteUntil(`env KUBECONFIG=.mockube/clusters/shop/kubeconfig ${serve}`, "Ctrl-C");
});

it("repeats a change to the resolver's files once it has permission", async () => {
  const folder = path.join(home, "my root/etc/dnsmasq.d");
  fs.mkdirSync(folder, { recursive: true });
  // Root ignores file modes unless it gives up this capability.
  const unprivileged = process.getuid?.() === 0 ? "setpriv --inh-caps=-dac_override --bounding-set=-dac_override" : "";
  const retry = async (words: string): Promise<string[]> => {
    fs.chmodSync(folder, 0o555);
    const advice = await adviceOf(`${unprivileged} mockube dns ${words} --yes --root 'my root'`, "dns \\w+ --yes");
    fs.chmodSync(folder, 0o755);
    // Any other root would change this machine.
    expect(advice).toMatch(/ --root '.*my root'$/);
    await paste(advice);
    return fs.readdirSync(folder);
  };
  expect(await retry("install --for dnsmasq --dns-port 10053")).toEqual(["mockube.conf"]);
  expect(await retry("remove")).toEqual([]);
});

const WEB = [
  {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name: "web", labels: { app: "web" } },
    spec: { containers: [{ name: "web", image: "nginx" }] },
  },
  {
    apiVersion: "v1",
    kind: "Service",
    metadata: { name: "web" },
    spec: { type: "NodePort", selector: { app: "web" }, ports: [{ port: 80 }] },
  },
];
const saveWeb = (): void => save("web.json", { apiVersion: "v1", kind: "List", items: WEB });

it("names the load balancer that holds the port of a local program", async () => {
  const port = await freePort();
  const [{ metadata }, service] = WEB;
  const containers = [{ name: "web", image: "example.com/web", ports: [{ containerPort: port }] }];
  const spec = { selector: { matchLabels: metadata.labels }, template: { metadata, spec: { containers } } };
  const items = [
    { apiVersion: "apps/v1", kind: "Deployment", metadata, spec },
    { ...service, spec: { type: "LoadBalancer", selector: { app: "web" }, ports: [{ port }] } },
  ];
  save("web.json", { apiVersion: "v1", kind: "List", items });
  await paste(`mockube up -d --environment local ${FREE_PORTS} --publish-ingress 0 --from web.json`);
  await expect.poll(() => paste("mockube status")).toContain(String(port));
  const run = "mockube run deployment/web --no-mounts -- sh -c 'exit 0'";
  expect((await shell(run)).output).toContain(
    `port ${port} is in use on this machine, where it leads to service default/web`,
  );
});

it("follows the first screen, and the replacements for minikube's network commands", async () => {
  saveWeb();
  const { output, isSuccess } = await shell("mockube");
  expect(isSuccess).toBe(false);
  const commands = output.match(/(?<=^ {2})mockube(?: \S+)+/gm) ?? [];
  const [exec, check, up, ui, url, why, down, course, help] = commands.map((line) => line.replace("NAME", "web"));
  expect(commands).toHaveLength(9);
  // The shell itself needs a terminal, which test/cli/commands/exec-shell gives it.
  expect(await paste(`${exec} -- printenv KUBECONFIG`)).toContain("kubeconfig");
  expect(await paste(check.replace("PATH", "web.json"))).toContain("passed: web.json");
  await paste(`${up} -d --port 0 --dns-port 0 --page-port 0 --publish-ingress 0 --from web.json`);
  expect(await adviceOf("mockube dashboard", "ui")).toBe(ui);
  const page = await paste(`${ui} --no-open`);
  expect((await fetch(page)).status).toBe(200);
  for (const name of ["service", "ip", "tunnel"])
    expect((await adviceOf(`mockube ${name}`, "url")).split(",")[0].replace("NAME", "web")).toBe(url);
  expect(await paste(url)).toContain("http://127.0.0.1:");
  expect(await paste(why)).toContain("web");
  const [, selection] = (await shell("mockube kubectl")).output.trim().split("after: ");
  expect(await paste(`${selection}; cat "$KUBECONFIG"`)).toContain("current-context");
  await paste(down);
  expect(await paste(help)).toContain(`$ ${up}\n`);
  if (hasTool("kubectl")) await pasteUntil(`${course} --no-open --port 0`, "http://");
});

it("advances the clock, starts a node and stops an in-memory cluster", async () => {
  saveWeb();
  const up = `mockube up -d --memory --nodes 1 --clock manual ${FREE_PORTS} --from web.json`;
  const down = await adviceOf(up, "down");
  await paste(`${up} --kubeconfig FILE`);
  const why = "mockube why pod/web --kubeconfig FILE";
  const advance = "mockube clock advance 1m --kubeconfig FILE";
  await paste(await adviceOf(why, "clock"));
  await paste(`${advance} && mockube node stop node-0 --kubeconfig FILE && ${advance}`);
  await paste((await adviceOf(why, "node start")).split(")")[0]);
  await paste(`${advance} && mockube check --kubeconfig FILE`);
  await paste(down);
});

it("repairs the scripts of an installation that has moved", async () => {
  await paste("mockube kind-assets 'my bin' && sed -i.old 's#^main=.*#main=/gone#' 'my bin/kind'");
  const kind = "PATH=/nowhere 'my bin/kind' version";
  await paste(await adviceOf(kind, "kind-assets"));
  expect(await paste(kind)).toContain("kind");
});

it.skipIf(!hasTool("kubectl"))("follows the list of labs, a step's commands and an exam's result", async () => {
  const start = await adviceOf("mockube lab list", "lab start");
  const verbs = (await adviceOf(`${start} -- true`, "lab check \\|")).replace("mockube lab ", "").split(" | ");
  const script = verbs.map((verb) => `mockube lab ${verb}`).join("; ");
  expect(await paste(`${start} -- sh -c '${script}'`)).toMatch(/kubectl .*The step was reset/s);

  await paste("mockube lab new exam");
  const checks = [{ name: "ready", get: "namespace/shop", holds: "true" }];
  const steps = [{ points: 1, lesson: "first-pod", checks, solution: "kubectl create ns shop" }];
  save("exam/lab.yaml", { level: "beginner", minutes: 9, exam: { pass: 50 }, steps });
  const finish = await adviceOf("mockube lab start ./exam -- mockube lab hint", "lab finish");
  const { output } = await shell(`mockube lab start ./exam -- ${finish}`);
  expect(findAdvice(output, "lab start")).toBe(start);
  expect(await paste(`${findAdvice(output, "lab start '")} -- true`)).not.toContain("The exam is over");
});

it.skipIf(!hasTool("kubectl"))("runs the examples of usage errors", async () => {
  expect(await paste(await adviceOf("mockube exec --wide", "exec --"))).toContain("No resources found");
  save("typo.json", { xyzzy: true });
  expect(await paste(await adviceOf("mockube up --config typo.json", "up --help-all"))).toContain("--corefile");
  save("kind.json", { apiVersion: "kind.x-k8s.io/v1alpha4" });
  expect(await paste(await adviceOf("mockube up --config kind.json", "kind-assets"))).toContain("kind create cluster");
});

it.skipIf(!hasTool("kubectl"))("opens the fork of a failed test, beside the default cluster", async () => {
  const installed = path.join(home, "node_modules/mockube");
  fs.cpSync(path.join(buildOnce(), "../dist"), path.join(installed, "dist"), { recursive: true });
  fs.copyFileSync(path.join(ROOT, "package.json"), path.join(installed, "package.json"));
  fs.writeFileSync(
    path.join(home, "shop.mjs"),
    `import { test } from "node:test";
    import { clusterPerTest } from "mockube/node-test";
    const cluster = clusterPerTest({ nodes: 1, controllers: ["*", "-ttl"] });
    test("fails", async () => {
      await cluster.apply("{ apiVersion: v1, kind: Pod, metadata: { name: web }, spec: { containers: [{ name: c, image: nginx }] } }");
      throw new Error("no");
    });`,
  );
  await paste(`mockube up -d ${FREE_PORTS}`);
  const { output } = await shell(`mockube exec --keep-on-failure -- '${process.execPath}' shop.mjs`);
  const summary = await paste(`${findAdvice(output, "up --config")} -d`);
  expect(summary).toMatch(/web UI +http/);
  expect(await paste(`${/export KUBECONFIG=.*/.exec(summary)?.[0]}; kubectl get pods -o name`)).toBe("pod/web\n");
});
