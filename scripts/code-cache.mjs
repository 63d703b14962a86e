// Records V8's code cache for the bundle (entry/README.md). The cache holds only functions that have run, so this script
// starts a cluster like `mockube up` and one like a test, sends the usual first requests, and runs the usual
// commands.
// usage: node scripts/code-cache.mjs DIST
import { execFile } from "node:child_process";
import { mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import https from "node:https";
import { createRequire } from "node:module";
import os from "node:os";
import path from "node:path";
import { promisify } from "node:util";

// The build must neither depend on the user's cache nor write to it.
process.env.MOCKUBE_CODE_CACHE = "off";
const dist = path.resolve(process.argv[2]);
const loader = path.join(dist, "bundle/load.cjs");
const { chunkNames, load, removeTreeSync, saveCodeCache } = createRequire(import.meta.url)(loader);
const home = mkdtempSync(path.join(os.tmpdir(), "mockube-build-"));
const state = path.join(home, "state");
const kubeconfig = path.join(home, "kubeconfig");
process.argv.splice(
  2,
  1,
  "up",
  "--pace",
  "instant",
  "--state",
  state,
  "--port",
  "0",
  "--dns-port",
  "0",
  "--kubeconfig",
  kubeconfig,
);
process.stdout.write = () => true;
process.stderr.write = () => true;
// if no cluster can start, the code that was compiled until then is still useful
process.on("exit", (code) => code && saveCodeCache());
load().cli();

/** The kubeconfig is written when the cluster is ready. */
async function access() {
  for (const until = Date.now() + 60_000; Date.now() < until; await new Promise((resolve) => setTimeout(resolve, 20))) {
    try {
      const text = readFileSync(kubeconfig, "utf8");
      return { url: /server: "?([^"\s]+)/.exec(text)[1], token: /token: "?([^"\s]+)/.exec(text)[1] };
    } catch {
      // not written yet
    }
  }
  throw new Error("the cluster did not start");
}

const { url, token } = await access();
const send = (method, urlPath, body, type = "application/json", accept = "*/*") =>
  new Promise((resolve, reject) => {
    const headers = { authorization: `Bearer ${token}`, "content-type": type, accept };
    const request = https.request(url + urlPath, { method, rejectUnauthorized: false, headers }, (response) => {
      let text = "";
      response.setEncoding("utf8").on("data", (chunk) => {
        text += chunk;
      });
      response.on("end", () => resolve(text));
    });
    request.on("error", reject).end(body && JSON.stringify(body));
  });
for (const urlPath of ["/readyz", "/api/v1/nodes", "/api/v1/namespaces/default", "/apis"]) await send("GET", urlPath);

// the steps that the first pods of a cluster go through
const labels = { app: "web" };
await send("POST", "/api/v1/namespaces/default/services", {
  metadata: { name: "web" },
  spec: { clusterIP: "None", selector: labels, ports: [{ port: 80 }] },
});
await send("POST", "/apis/apps/v1/namespaces/default/statefulsets", {
  metadata: { name: "web" },
  spec: {
    serviceName: "web",
    replicas: 2,
    selector: { matchLabels: labels },
    template: {
      metadata: { labels },
      spec: { containers: [{ name: "web", image: "nginx:1.27", ports: [{ containerPort: 80 }] }] },
    },
  },
});
for (const until = Date.now() + 60_000; Date.now() < until; await new Promise((resolve) => setTimeout(resolve, 20)))
  if (JSON.parse(await send("GET", "/apis/apps/v1/namespaces/default/statefulsets/web")).status?.readyReplicas === 2)
    break;

// the first requests of kubectl and of test suites
const TABLE = "application/json;as=Table;v=v1;g=meta.k8s.io,application/json";
const pods = "/api/v1/namespaces/default/pods";
const maps = "/api/v1/namespaces/default/configmaps";
await send("GET", "/openapi/v3");
await send("GET", "/openapi/v3/apis/apps/v1");
for (const urlPath of [pods, "/apis/apps/v1/statefulsets", "/api/v1/events"])
  await send("GET", urlPath, undefined, undefined, TABLE);
await send("GET", `${pods}?watch=1&timeoutSeconds=1`);
await send("PATCH", `${pods}/web-0`, { metadata: { annotations: { a: "b" } } }, "application/merge-patch+json");
await send("PATCH", `${pods}/web-0`, { metadata: { labels: { a: "b" } } }, "application/strategic-merge-patch+json");
await send(
  "PATCH",
  `${maps}/a?fieldManager=a`,
  { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "a" }, data: { a: "b" } },
  "application/apply-patch+yaml",
);
const map = JSON.parse(await send("GET", `${maps}/a`));
await send("PUT", `${maps}/a`, { ...map, data: { a: "c" } });
await send("GET", "/mockube/why?object=pod/web-0&namespace=default");
await send("DELETE", `${maps}/a`);
await send("DELETE", `${pods}/web-1`);

// the first steps of a test with its own cluster
const cluster = await load().library().startCluster();
const fork = await cluster.fork();
await fork.apply({ apiVersion: "v1", kind: "ConfigMap", metadata: { name: "a" } });
await fork.apply("{apiVersion: v1, kind: Pod, metadata: {name: a}, spec: {containers: [{name: a, image: nginx}]}}");
await fork.wait("pod/a", "ready");
await fork.exec("pod/a", ["sh", "-c", "echo a"]);
await fork.check();
await fork.settle();
await fork.get("configmap/a");
await fork.stop();
await cluster.stop();

// the top level of all other chunks, except the programs of threads
for (const name of chunkNames()) if (!name.endsWith("-main.js")) load().loadChunk(name);
saveCodeCache();

// Each command adds its code to the cache.
const recorder = path.join(home, "record.cjs");
writeFileSync(recorder, `process.on("exit", require(${JSON.stringify(loader)}).saveCodeCache);`);
for (const args of [["--help"], ["status", "--state", state], ["why", "pod/web-0", "--kubeconfig", kubeconfig]])
  await promisify(execFile)(process.execPath, ["--require", recorder, path.join(dist, "cli/main.js"), ...args]);

process.on("exit", () => removeTreeSync(home));
process.emit("SIGTERM");
