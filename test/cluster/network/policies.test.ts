import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { type Cluster, startCluster } from "../../../cluster/index.js";

const pod = (name: string, container: object) => ({
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name, labels: { app: name } },
  spec: { containers: [{ name, ...container }] },
});
const policy = (name: string, spec: object) => ({
  apiVersion: "networking.k8s.io/v1",
  kind: "NetworkPolicy",
  metadata: { name },
  spec,
});
const service = {
  apiVersion: "v1",
  kind: "Service",
  metadata: { name: "web" },
  spec: { selector: { app: "web" }, ports: [{ port: 80 }] },
};
const probe = { httpGet: { port: 80 }, periodSeconds: 1 };

let cluster: Cluster;
beforeAll(async () => {
  cluster = await startCluster({ nodes: 2, environment: "kind", clock: "skipping" });
  await cluster.apply([
    service,
    pod("web", { image: "nginx", readinessProbe: probe }),
    pod("client", { image: "busybox", command: ["sleep", "infinity"] }),
  ]);
  for (const name of ["web", "client"]) await cluster.wait(`pod/${name}`, "ready");
  // the Service has its endpoint a moment after the pod is ready
  await cluster.settle();
});
afterAll(() => cluster.stop());

const fetchFromPod = (host: string) =>
  cluster.exec("pod/client", ["wget", "-qO", "/dev/null", "-T", "1", `http://${host}`]);

describe("NetworkPolicy enforcement", () => {
  it("blocks traffic under default deny until egress, ingress and DNS are allowed", async () => {
    const web = (await cluster.get("pod/web")).status?.podIP as string;
    const late = { code: 1, stdout: "", stderr: "wget: download timed out\n" };
    expect(await fetchFromPod("web")).toMatchObject({ code: 0 });

    await cluster.apply(policy("deny", { podSelector: {}, policyTypes: ["Ingress", "Egress"] }));
    expect(await fetchFromPod(web)).toEqual(late);
    expect((await cluster.why("pod/client")).text).toMatch(
      /^client cannot reach web: no NetworkPolicy allows egress to app=web on 80\/TCP \(NetworkPolicy\)\n.*last change.*deny was created.*\n.*deny allows nothing/,
    );
    // the kubelet's probes come from the pod's own node
    expect(await cluster.get("pod/web")).toMatchObject({
      status: { conditions: expect.arrayContaining([expect.objectContaining({ type: "Ready", status: "True" })]) },
    });

    await cluster.apply(
      policy("out", {
        podSelector: { matchLabels: { app: "client" } },
        policyTypes: ["Egress"],
        egress: [{ to: [{ podSelector: {} }] }],
      }),
    );
    expect(await fetchFromPod(web)).toEqual(late);
    expect((await cluster.why("pod/web")).text).toMatch(
      /^web cannot be reached by client: no NetworkPolicy allows ingress from app=client on 80\/TCP.*\n.*last change.*\n.*deny allows nothing/,
    );

    await cluster.apply(
      policy("in", { podSelector: { matchLabels: { app: "web" } }, ingress: [{ ports: [{ port: 80 }] }] }),
    );
    expect(await fetchFromPod(web)).toMatchObject({ code: 0 });
    expect((await cluster.why("pod/web")).text).toBe("web is ready (Running)");

    // DNS queries go to kube-system, which no policy allows yet
    expect(await fetchFromPod("web")).toEqual({ ...late, stderr: "wget: bad address 'web'\n" });
    expect((await cluster.why("pod/client")).text).toMatch(
      /^client cannot reach coredns: .* in namespace kube-system on 53\/UDP.*\n.*last change.*out was created.*\n.*deny allows nothing\n.*out allows only/,
    );
    const names = [
      {
        to: [{ namespaceSelector: {}, podSelector: { matchLabels: { "k8s-app": "kube-dns" } } }],
        ports: [{ port: 53, protocol: "UDP" }],
      },
    ];
    await cluster.apply(policy("names", { podSelector: {}, policyTypes: ["Egress"], egress: names }));
    expect(await fetchFromPod("web")).toMatchObject({ code: 0 });
  });
});
