import { Resolver } from "node:dns/promises";
import { expect } from "vitest";
import { pollUntil } from "../../support/cluster.js";
import { deletePod, mounting, type Scenario, SHELL, serviceFor, startPod } from "./scenario.js";
import { CORE, must, sh, type Target } from "./target.js";

const script = (name: string, text: string) => ({ ...SHELL, name, command: ["sh", "-c", text] });
const podIP = async (cluster: Target, name: string): Promise<string> =>
  (await must(cluster, "GET", `${CORE}/pods/${name}`)).status.podIP;

/** Queries the cluster's DNS port from this process. */
function resolve(cluster: Target, name: string): Promise<string[]> {
  const resolver = new Resolver();
  resolver.setServers([`127.0.0.1:${cluster.dnsPort}`]);
  return resolver.resolve4(`${name}.default.svc.cluster.local`);
}

const initContainers: Scenario = {
  name: "an init container runs once, and a sidecar keeps running",
  async create(cluster) {
    const { containers, volumes } = mounting({ shared: { emptyDir: {} } });
    const { volumeMounts } = containers[0];
    const initContainers = [
      { ...script("init", "echo once | tee -a /shared/runs"), volumeMounts },
      { name: "sidecar", image: "nginx", restartPolicy: "Always" },
    ];
    await startPod(cluster, "init", { initContainers, containers, volumes });
  },
  async check(cluster) {
    expect(await cluster.logs("init", "init")).toBe("once\n");
    expect(await sh(cluster, "init", "cat /shared/runs")).toBe("once\n");
    expect(await sh(cluster, "init", "wget -qO- localhost")).toContain("Welcome to nginx");
  },
  damage: (cluster) => sh(cluster, "init", "echo twice >> /shared/runs"),
};

const logs: Scenario = {
  name: "logs of running and completed containers",
  async create(cluster) {
    await startPod(cluster, "talker", { containers: [script("main", "echo started; sleep infinity")] });
    await sh(cluster, "talker", "echo later > /proc/1/fd/1");
    const template = {
      metadata: { labels: { app: "job" } },
      spec: { restartPolicy: "Never", containers: [script("main", "echo done")] },
    };
    await cluster.apply({ apiVersion: "batch/v1", kind: "Job", metadata: { name: "job" }, spec: { template } });
    await cluster.wait("job/job", "complete");
  },
  async check(cluster) {
    expect(await cluster.logs("talker")).toBe("started\nlater\n");
    const { items } = await must(cluster, "GET", `${CORE}/pods?labelSelector=app=job`);
    expect(items).toHaveLength(1);
    expect(await cluster.logs(items[0].metadata.name)).toBe("done\n");
  },
  async damage(cluster) {
    await sh(cluster, "talker", "echo more > /proc/1/fd/1");
    expect(await cluster.logs("talker")).toBe("started\nlater\nmore\n");
    await must(cluster, "DELETE", `${CORE}/pods?labelSelector=app=job`);
  },
};

const exec: Scenario = {
  name: "exec has the container's environment and returns the exit code",
  async create(cluster) {
    const env = [{ name: "IP", valueFrom: { fieldRef: { fieldPath: "status.podIP" } } }];
    await startPod(cluster, "shell", { containers: [{ ...SHELL, env }], securityContext: { runAsUser: 1000 } });
  },
  async check(cluster) {
    const result = await cluster.run("shell", "echo $(hostname) $(id -u) $IP; exit 3");
    expect(result).toEqual({ code: 3, text: `shell 1000 ${await podIP(cluster, "shell")}\n` });
  },
  damage: (cluster) => deletePod(cluster, "shell"),
};

const service: Scenario = {
  name: "a Service has a DNS name and routes to its pod",
  async create(cluster) {
    await cluster.apply(serviceFor("site", 8080, 80));
    await startPod(cluster, "site", {
      containers: [{ name: "main", image: "nginx", readinessProbe: { httpGet: { port: 80 } } }],
    });
    await startPod(cluster, "visitor");
  },
  async check(cluster) {
    const addresses = await resolve(cluster, "site");
    const { clusterIP } = (await must(cluster, "GET", `${CORE}/services/site`)).spec;
    expect(addresses).toEqual([clusterIP]);
    expect(await sh(cluster, "visitor", "wget -qO- http://site:8080/?visit")).toContain("Welcome to nginx");
    expect(await cluster.logs("site")).toContain("GET /?visit");
    expect(await must(cluster, "GET", `${CORE}/services/site:main/proxy/`)).toContain("Welcome to nginx");
  },
  damage: (cluster) => must(cluster, "DELETE", `${CORE}/services/site`),
};

const REPLICAS = ["db-0", "db-1"];

const statefulSet: Scenario = {
  name: "a StatefulSet's pods keep their claims and DNS names",
  async create(cluster) {
    await cluster.apply(`
apiVersion: v1
kind: Service
metadata: { name: db }
spec: { clusterIP: None, selector: { app: db }, ports: [{ port: 6379 }] }
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: db }
spec:
  serviceName: db
  replicas: 2
  selector: { matchLabels: { app: db } }
  template:
    metadata: { labels: { app: db } }
    spec:
      containers:
        - { name: main, image: "redis:7", args: [--appendonly, "yes"], volumeMounts: [{ name: data, mountPath: /data }] }
  volumeClaimTemplates:
    - metadata: { name: data }
      spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
`);
    await cluster.wait("statefulset/db", "ready");
    for (const pod of REPLICAS) await sh(cluster, pod, `redis-cli SET owner ${pod}`);
  },
  async check(cluster) {
    expect(await sh(cluster, "db-0", "redis-cli GET owner; redis-cli -h db-1.db GET owner")).toBe("db-0\ndb-1\n");
    const { uid } = (await must(cluster, "DELETE", `${CORE}/pods/db-1`)).metadata;
    await pollUntil(
      () => cluster.request("GET", `${CORE}/pods/db-1`),
      ({ code, body }) => code === 200 && body.metadata.uid !== uid,
    );
    await cluster.wait("pod/db-1", "ready");
    expect(await sh(cluster, "db-1", "redis-cli GET owner")).toBe("db-1\n");
    const addresses = await Promise.all(REPLICAS.map((pod) => podIP(cluster, pod)));
    expect(new Set(addresses).size).toBe(2);
    // the EndpointSlice is updated after the pod
    await pollUntil(
      () => Promise.all(REPLICAS.map((pod) => resolve(cluster, `${pod}.db`).catch(String))),
      (answers) => answers.join() === addresses.join(),
    );
  },
  damage: (cluster) => sh(cluster, "db-0", "redis-cli SET owner nobody"),
};

export const POD_SCENARIOS: readonly Scenario[] = [initContainers, logs, exec, service, statefulSet];
