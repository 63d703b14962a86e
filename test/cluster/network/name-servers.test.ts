import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { type Cluster, startCluster } from "../../../cluster/index.js";

const NAME = "kubernetes.default.svc.cluster.local";
const CLUSTER_DNS = "10.96.0.10";
const SLEEP = { name: "main", image: "debian:12", command: ["sleep", "infinity"] };

const own = (...nameservers: string[]) => ({ dnsPolicy: "None", dnsConfig: { nameservers } });
const withImage = (image: string) => ({ containers: [{ ...SLEEP, image }] });

let cluster: Cluster;
let count = 0;
beforeAll(async () => {
  cluster = await startCluster({ nodes: 1, environment: "kind", clock: "skipping" });
  const spec = { clusterIP: "10.96.0.53", selector: { app: "none" }, ports: [{ port: 53, protocol: "UDP" }] };
  await cluster.apply({ apiVersion: "v1", kind: "Service", metadata: { name: "empty" }, spec });
});
afterAll(() => cluster.stop());

async function startPod(spec: object): Promise<string> {
  const name = `client-${++count}`;
  await cluster.apply({ apiVersion: "v1", kind: "Pod", metadata: { name }, spec: { containers: [SLEEP], ...spec } });
  await cluster.wait(`pod/${name}`, "ready");
  return `pod/${name}`;
}

describe("a simulated pod's name servers", () => {
  it.each([
    ["the default policy", {}, "found"],
    ["hostNetwork", { hostNetwork: true }, "missing"],
    ["hostNetwork and its policy", { hostNetwork: true, dnsPolicy: "ClusterFirstWithHostNet" }, "found"],
    ["dnsPolicy Default", { dnsPolicy: "Default" }, "missing"],
    ["the cluster's address", own(CLUSTER_DNS), "found"],
    ["a public address", own("9.9.9.9"), "missing"],
    ["a public address first", own("9.9.9.9", CLUSTER_DNS), "missing"],
    ["a public address first, with musl", { ...own("9.9.9.9", CLUSTER_DNS), ...withImage("alpine:3.20") }, "found"],
    ["a public address second", { dnsConfig: { nameservers: ["9.9.9.9"] } }, "found"],
    ["loopback", own("127.0.0.1"), "missing"],
    ["loopback first", own("127.0.0.1", CLUSTER_DNS), "found"],
    [
      "loopback and a cache",
      { ...own("127.0.0.1"), containers: [SLEEP, { name: "cache", image: "example.com/cache" }] },
      "assumed",
    ],
    ["a node-local cache", own("169.254.20.10"), "assumed"],
    ["another cluster's DNS", own("10.43.0.10"), "assumed"],
    ["a Service without endpoints", own("10.96.0.53"), "missing"],
    ["a Service without that port", own("10.96.0.1"), "missing"],
  ])("with %s (%j), leave a Service's name %s", async (_, spec, expected) => {
    const pod = await startPod(spec);
    const { stdout } = await cluster.exec(pod, ["getent", "hosts", NAME], { container: "main" });
    const isAssumed = (await cluster.why(pod)).text.includes("assumed that it answers");
    const outcome = stdout.startsWith("10.96.0.1") ? "found" : "missing";
    expect(isAssumed && outcome === "found" ? "assumed" : outcome).toBe(expected);
    expect(isAssumed).toBe(expected === "assumed");
  });

  it("can be bypassed by naming the cluster's DNS", async () => {
    const pod = await startPod({ dnsPolicy: "Default", ...withImage("busybox:1.36") });
    expect((await cluster.exec(pod, ["nslookup", NAME])).stdout).toContain("NXDOMAIN");
    expect((await cluster.exec(pod, ["nslookup", NAME, CLUSTER_DNS])).stdout).toContain("10.96.0.1\n");
  });

  it.each([
    [NAME, ["Refused"]],
    ["web-0.empty", ["Refused"]],
    ["optional.default.svc.cluster.local", []],
  ])("give a ready pod that keeps asking the node for %s the warnings %j", async (name, codes) => {
    const command = ["sh", "-c", `while true; do nc -z ${name} 443; sleep 1; done`];
    const pod = await startPod({
      dnsPolicy: "Default",
      containers: [{ name: "main", image: "busybox:1.36", command }],
    });
    await cluster.time?.advance(5000);
    const { findings = [] } = await cluster.why(pod);
    expect(findings.filter(({ severity }) => severity === "warning").map(({ code }) => code)).toEqual(codes);
  });

  it.each([
    [{ hostNetwork: true }, "asks its node's resolver"],
    [own("9.9.9.9"), "asks the name server 9.9.9.9"],
    [own("127.0.0.1"), "nothing in the pod answered"],
  ])("are named by why for %j", async (spec, cause) => {
    const command = ["sh", "-c", `nc -z ${NAME} 443`];
    const containers = [{ name: "main", image: "busybox:1.36", command }];
    const name = `client-${++count}`;
    await cluster.apply({
      apiVersion: "v1",
      kind: "Pod",
      metadata: { name },
      spec: { ...spec, containers, restartPolicy: "Never" },
    });
    await cluster.wait(`pod/${name}`, "failed");
    expect((await cluster.why(`pod/${name}`)).text).toContain(cause);
  });
});
