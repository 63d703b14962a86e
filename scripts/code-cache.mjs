// Records V8's code cache for the bundle (entry/load.ts). The cache holds only functions that have run, so this script
// starts a cluster like `mockube up` and one like a test, and sends the usual first requests.
// usage: node scripts/code-cache.mjs DIST
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import https from "node:https";
import { createRequire } from "node:module";
import os from "node:os";
import path from "node:path";
import { setFlagsFromString } from "node:v8";

// The build must neither depend on the user's cache nor write to it.
process.env.MOCKUBE_CODE_CACHE = "off";
const { load, saveCodeCache } = createRequire(import.meta.url)(path.resolve(process.argv[2], "bundle/load.cjs"));
function save() {
  // V8 accepts a cache only under the flags that it was saved with, and `up` has changed this one (cluster/gc-tuning.ts).
  setFlagsFromString("--heap-growing-percent=0");
  saveCodeCache();
}
const home = mkdtempSync(path.join(os.tmpdir(), "mockube-build-"));
const kubeconfig = path.join(home, "kubeconfig");
process.argv.splice(
  2,
  1,
  "up",
  "--pace",
  "instant",
  "--state",
  path.join(home, "state"),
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
process.on("exit", (code) => code && save());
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
await send("DELETE", `${maps}/a`);
await send("DELETE", `${pods}/web-1`);

// the first steps of a test with its own cluster
const cluster = await load().library().startCluster();
const fork = await cluster.fork();
await fork.apply({ apiVersion: "v1", kind: "ConfigMap", metadata: { name: "a" } });
await fork.settle();
await fork.get("configmap/a");
await fork.stop();
await cluster.stop();
save();
process.on("exit", () => rmSync(home, { recursive: true, force: true }));
process.emit("SIGTERM");
