import { afterAll, beforeAll, expect, it } from "vitest";
import { type Cluster, startCluster } from "../../../cluster/index.js";

const SAMPLES = "gcr.io/google-samples";
const pod = (name: string, container: object) => ({
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name, labels: { app: name } },
  spec: { containers: [{ name: "c", ...container }] },
});

let cluster: Cluster;
beforeAll(async () => {
  cluster = await startCluster({ environment: "none", clock: "skipping" });
});
afterAll(() => cluster.stop());

it("crash-loops an nginx frontend until its backend Service exists, then proxies to it", async () => {
  const lifecycle = { preStop: { exec: { command: ["/usr/sbin/nginx", "-s", "quit"] } } };
  await cluster.apply(pod("frontend", { image: `${SAMPLES}/hello-frontend:1.0`, lifecycle }));
  await cluster.wait(
    "pod/frontend",
    ({ status }) => status?.containerStatuses?.[0]?.state?.waiting?.reason === "CrashLoopBackOff",
  );
  expect(await cluster.logs("pod/frontend")).toMatch(
    /nginx: \[emerg\] host not found in upstream "hello" in \/etc\/nginx\/conf.d\/default.conf:2\n$/,
  );
  await cluster.apply([
    pod("hello", { image: `${SAMPLES}/hello-go-gke:1.0` }),
    {
      apiVersion: "v1",
      kind: "Service",
      metadata: { name: "hello" },
      spec: { selector: { app: "hello" }, ports: [{ port: 80 }] },
    },
  ]);
  await cluster.wait("pod/hello", "ready");
  await cluster.wait("pod/frontend", "ready", { timeoutMs: 20_000 });
  // the Service gets its endpoint after the pod is ready
  await cluster.settle();
  expect((await cluster.exec("pod/frontend", ["curl", "-s", "localhost"])).stdout).toBe('{"message":"Hello"}\n');
});
