import { describe, expect, it, onTestFinished } from "vitest";
import { type Cluster, type ClusterOptions, startCluster } from "../../../cluster/index.js";
import { ENVIRONMENT_CHOICES } from "../../../cluster/options/index.js";
import { read } from "../../repository/files.js";
import { HttpClient, type Json } from "../../support/http.js";

const ACCOUNT = "/var/run/secrets/kubernetes.io/serviceaccount";

/** Does what `kubectl delete all --all -A` does: it deletes every object of the category `all`, in discovery's order. */
async function deleteAll(cluster: Cluster): Promise<void> {
  const api = new HttpClient(cluster.url, cluster);
  const groups: Json[] = (await api.get("/apis")).body.groups;
  for (const base of ["/api/v1", ...groups.map(({ preferredVersion }) => `/apis/${preferredVersion.groupVersion}`)]) {
    const resources: Json[] = (await api.get(base)).body.resources;
    for (const { name } of resources.filter(({ categories }) => categories?.includes("all"))) {
      for (const { metadata } of (await api.get(`${base}/${name}`)).body.items)
        await api.request("DELETE", `${base}/namespaces/${metadata.namespace}/${name}/${metadata.name}`);
    }
  }
  api.close();
}

/** The manifest names the class `gp2`. Elsewhere it takes the default class, or volumes that are made by hand. */
async function prepareManifest(cluster: Cluster): Promise<string> {
  const manifest = read("examples/statefulset/web.yaml");
  const classes = await cluster.list("storageclasses");
  if (classes.some(({ metadata }) => metadata.name === "gp2")) return manifest;
  if (classes.length === 0) {
    const spec = { accessModes: ["ReadWriteOnce"], capacity: { storage: "30Gi" } };
    await cluster.apply(
      ["a", "b", "c"].map((name) => ({
        apiVersion: "v1",
        kind: "PersistentVolume",
        metadata: { name },
        spec: { ...spec, hostPath: { path: `/mnt/${name}` } },
      })),
    );
  }
  return manifest.replace("storageClassName: gp2", "");
}

const CLIENT = {
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name: "client" },
  spec: { containers: [{ name: "client", image: "nginx" }] },
};

/** Prints the page of web-0, and the API's status code at its address and at its name. */
const SCRIPT = `curl -sS http://web-0.nginx
for host in $KUBERNETES_SERVICE_HOST kubernetes.default.svc; do
  curl -sS --cacert ${ACCOUNT}/ca.crt -H "Authorization: Bearer $(cat ${ACCOUNT}/token)" \\
    -o /dev/null -w '%{http_code}\\n' https://$host/api
done`;

describe("kubectl delete all --all -A", () => {
  it.each(ENVIRONMENT_CHOICES)("leaves a cluster that runs the README's StatefulSet again: %s", async (environment) => {
    const cluster = await startCluster({ environment, nodes: 1, clock: "manual" } as ClusterOptions);
    onTestFinished(() => cluster.stop());
    const manifest = await prepareManifest(cluster);
    await cluster.apply(manifest);
    await cluster.wait("statefulset/web", "ready");
    await cluster.exec("pod/web-0", ["sh", "-c", "echo kept > /usr/share/nginx/html/index.html"]);
    const { uid } = (await cluster.get("service/kubernetes")).metadata;

    await deleteAll(cluster);
    // The clock has not moved, so this pod starts before upstream's next round would.
    await cluster.apply(CLIENT);
    await cluster.apply(manifest);
    await cluster.wait("statefulset/web", "ready");
    await cluster.wait("pod/client", "ready");

    expect((await cluster.get("service/kubernetes")).metadata.uid).not.toBe(uid);
    expect(await cluster.exec("pod/client", ["sh", "-c", SCRIPT])).toEqual({
      code: 0,
      stdout: "kept\n200\n200\n",
      stderr: "",
    });
  });
});
