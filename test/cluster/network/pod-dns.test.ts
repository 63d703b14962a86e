import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { type Cluster, startCluster } from "../../../cluster/index.js";

const corefile = (text: string, name = "own") => ({
  apiVersion: "v1",
  kind: "ConfigMap",
  metadata: { name },
  data: { Corefile: text },
});
const server = (name: string, more: object = {}, map = "own") => ({
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name, labels: { app: name } },
  spec: {
    dnsPolicy: "Default",
    containers: [
      {
        name: "dns",
        image: "registry.k8s.io/coredns/coredns:v1.12.0",
        args: ["-conf", "/etc/coredns/Corefile"],
        volumeMounts: [{ name: "config", mountPath: "/etc/coredns" }],
        ...more,
      },
    ],
    volumes: [{ name: "config", configMap: { name: map } }],
    restartPolicy: "Never",
  },
});
const client = (name: string, spec: object) => ({
  apiVersion: "v1",
  kind: "Pod",
  metadata: { name },
  spec: { ...spec, containers: [{ name: "c", image: "registry.k8s.io/e2e-test-images/agnhost:2.63.0" }] },
});
const service = {
  apiVersion: "v1",
  kind: "Service",
  metadata: { name: "names" },
  spec: { selector: { app: "dns" }, ports: [{ port: 53, protocol: "UDP" }] },
};

const OWN = `. {
    hosts {
        192.0.2.7 shop.example
        192.0.2.8 {$NAME}.example user{$USER}.example
        fallthrough
    }
    log
    health
    ready
    forward . /etc/resolv.conf
}`;

let cluster: Cluster;
let address: string;
beforeAll(async () => {
  vi.stubEnv("USER", "ana");
  cluster = await startCluster({ nodes: 1, environment: "kind", clock: "skipping" });
  const probe = {
    readinessProbe: { httpGet: { port: 8181, path: "/ready" } },
    livenessProbe: { httpGet: { port: 8080, path: "/health" } },
  };
  await cluster.apply([
    corefile(OWN),
    server("dns", { ...probe, env: [{ name: "NAME", value: "variable" }] }),
    service,
  ]);
  await cluster.wait("pod/dns", "ready");
  address = (await cluster.get("pod/dns")).status?.podIP as string;
  const dnsConfig = { nameservers: [address], searches: ["example"], options: [{ name: "ndots", value: "2" }] };
  await cluster.apply([client("own", { dnsPolicy: "None", dnsConfig }), client("usual", {})]);
  for (const name of ["own", "usual"]) await cluster.wait(`pod/${name}`, "ready");
});
afterAll(() => {
  vi.unstubAllEnvs();
  return cluster.stop();
});

const run = async (pod: string, command: string) => {
  const { stdout, stderr, code } = await cluster.exec(`pod/${pod}`, command.split(" "));
  return [stdout + stderr, code];
};

describe("CoreDNS in a pod, with a Corefile of its own", () => {
  it("answers the pods whose dnsConfig names it", async () => {
    expect(await run("own", "dig +short +search shop")).toEqual(["192.0.2.7\n", 0]);
    expect(await run("own", "getent hosts shop")).toEqual(["192.0.2.7       shop.example\n", 0]);
    expect(await run("usual", "dig +short shop.example")).toEqual(["", 0]);
  });
  it("answers queries at its pod IP and through a Service", async () => {
    expect(await run("usual", `dig +short shop.example @${address}`)).toEqual(["192.0.2.7\n", 0]);
    const { clusterIP } = (await cluster.get("service/names")).spec as { clusterIP: string };
    expect(await run("usual", `dig +short shop.example @${clusterIP}`)).toEqual(["192.0.2.7\n", 0]);
  });
  it("expands the pod's environment variables but not the host's", async () => {
    expect(await run("own", "dig +short variable.example")).toEqual(["192.0.2.8\n", 0]);
    expect(await run("own", "dig +short user.example")).toEqual(["192.0.2.8\n", 0]);
  });
  it("forwards to its node's resolver, and logs queries", async () => {
    expect((await run("own", "dig kubernetes.default.svc.cluster.local"))[0]).toContain("status: NXDOMAIN");
    expect((await run("own", "dig nowhere.example.com"))[0]).toContain("status: NXDOMAIN");
    expect(await cluster.logs("pod/dns")).toMatch(/^\.:53\n.*"A IN kubernetes\.default\.svc\.cluster\.local\. udp /s);
  });
  it("forwards to the cluster's DNS if that is its pod's name server", async () => {
    const forwarder = server("forwarder");
    await cluster.apply({ ...forwarder, spec: { ...forwarder.spec, dnsPolicy: "ClusterFirst" } });
    const { status } = await cluster.wait("pod/forwarder", "ready");
    expect(await run("usual", `dig +short kubernetes.default.svc.cluster.local @${status?.podIP}`)).toEqual([
      "10.96.0.1\n",
      0,
    ]);
  });
  it("gets no reply from a pod that runs no DNS server", async () => {
    const { status } = await cluster.get("pod/usual");
    expect((await run("own", `dig shop.example @${status?.podIP}`))[1]).toBe(9);
  });
  it("exits on an invalid Corefile", async () => {
    await cluster.apply([corefile(". {\n  hosts {\n    ttl none\n  }\n}", "wrong"), server("wrong", {}, "wrong")]);
    await cluster.wait("pod/wrong", "failed");
    expect(await cluster.logs("pod/wrong")).toBe("Corefile:3: plugin/hosts: ttl needs a number of second\n");
  });
});
