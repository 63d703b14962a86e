import { createSocket } from "node:dgram";
import { once } from "node:events";
import { describe, expect, it, onTestFinished } from "vitest";
import type { Cluster, ClusterOptions } from "../../../cluster/index.js";
import { describeListenError } from "../../../cluster/listeners/kind-ports.js";
import { listenTcp } from "../../../cluster/network/tcp-listener.js";
import type { NodePortMapping } from "../../../cluster/options/kind-settings.js";
import { LAUNCHER_SETTINGS, type LauncherOptions } from "../../../cluster/options/launcher-settings.js";
import { check, deployment, manifest, pod, start } from "../../diagnosis/support.js";
import { HttpClient } from "../../support/http.js";

const MAPPING = {
  node: "node-0",
  containerPort: 80,
  hostPort: 0,
  listenAddress: "127.0.0.1",
  protocol: "TCP",
} as const;

async function startKind(mappings: Partial<NodePortMapping>[], extra: ClusterOptions = {}) {
  const notices: string[] = [];
  const portMappings = mappings.map((mapping) => ({ ...MAPPING, ...mapping }));
  const options: LauncherOptions = {
    ...extra,
    onNotice: (notice) => notices.push(notice),
    [LAUNCHER_SETTINGS]: { kind: { controlPlaneNodes: ["node-0"], portMappings } },
  };
  const cluster = await start(options);
  return { cluster, notices, addresses: notices.map((notice) => notice.split(" is open on ")[1]) };
}

async function apply(cluster: Cluster, ...objects: ReturnType<typeof manifest>[]): Promise<void> {
  await cluster.apply(objects);
  await cluster.time?.advance(10_000);
}

const read = async (address: string): Promise<string> => (await fetch(`http://${address}`)).text();
const nodePortService = (name: string, app: string, port: object) =>
  manifest("v1", "Service", name, { spec: { type: "NodePort", selector: { app }, ports: [port] } });
const SHOP = [
  deployment({ image: "nginx", ports: [{ containerPort: 80, hostPort: 8000 }] }),
  nodePortService("shop", "shop", { port: 80, nodePort: 30080 }),
];

describe("the static pods", () => {
  it("are ready at the start, cause no finding, and return after a deletion in a fork", async () => {
    const { cluster } = await startKind([], { nodes: 2, pace: "real", strict: true, containers: "opaque" });
    const system = { namespace: "kube-system" };
    const pods = await cluster.list("pods", system);
    expect(pods).toMatchObject(
      ["etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler"].map((component) => ({
        metadata: { name: `${component}-node-0`, labels: { component, tier: "control-plane" } },
        status: { containerStatuses: [{ ready: true }] },
      })),
    );
    expect((await check(cluster)).findings).toEqual([]);

    const fork = await cluster.fork();
    await fork.delete("pod/etcd-node-0", system);
    await fork.time?.advance(1000);
    expect((await fork.get("pod/etcd-node-0", system)).metadata.uid).not.toBe(pods[0].metadata.uid);
  });
});

describe("a port mapping", () => {
  it("leads to a node port, a host port or the API server, until the cluster stops", async () => {
    const { cluster, addresses } = await startKind([30080, 8000, 6443].map((containerPort) => ({ containerPort })));
    await expect(read(addresses[0])).rejects.toThrow("fetch failed");
    await apply(cluster, ...SHOP);
    for (const address of addresses.slice(0, 2)) expect(await read(address)).toContain("nginx");
    const api = new HttpClient(`https://${addresses[2]}`, cluster);
    expect((await api.request("GET", "/version").finally(() => api.close())).body).toMatchObject({ major: "1" });
    await cluster.stop();
    await expect(read(addresses[0])).rejects.toThrow("fetch failed");
  });

  it("carries UDP", async () => {
    const { cluster, addresses } = await startKind([{ containerPort: 30053, protocol: "UDP" }]);
    await apply(
      cluster,
      deployment({ image: "registry.k8s.io/e2e-test-images/agnhost:2.53", args: ["netexec", "--udp-port=8081"] }),
      nodePortService("echo", "shop", { port: 8081, nodePort: 30053, protocol: "UDP" }),
    );
    const socket = createSocket("udp4");
    onTestFinished(() => void socket.close());
    socket.send("echo bread", Number(addresses[0].split(":")[1]), "127.0.0.1");
    expect(String((await once(socket, "message"))[0])).toBe("bread");
  });

  it("serves Ingresses in place of a simulated controller, which may be installed later", async () => {
    const { cluster, addresses } = await startKind([80, 31080, 443].map((containerPort) => ({ containerPort })));
    const spec = { ingressClassName: "nginx", defaultBackend: { service: { name: "shop", port: { number: 80 } } } };
    await apply(cluster, ...SHOP, manifest("networking.k8s.io/v1", "Ingress", "shop", { spec }));
    expect(await read(addresses[0])).toContain("404");
    const metadata = { name: "controller", labels: { "app.kubernetes.io/name": "ingress-nginx" } };
    await apply(
      cluster,
      manifest("networking.k8s.io/v1", "IngressClass", "nginx", { spec: { controller: "k8s.io/ingress-nginx" } }),
      pod("controller", { ports: [{ containerPort: 80, hostPort: 80 }] }),
      { ...nodePortService("controller", "controller", { port: 80, nodePort: 31080 }), metadata },
    );
    for (const address of addresses.slice(0, 2)) expect(await read(address)).toContain("Welcome to nginx");
    const secure = new HttpClient(`https://${addresses[2]}`, cluster);
    expect((await secure.request("GET", "/").finally(() => secure.close())).text).toContain("Welcome to nginx");
    expect((await cluster.get("ingress/shop")).status?.loadBalancer?.ingress).toEqual([{ hostname: "localhost" }]);
  });

  it("leads to the Gateway that listens on the port", async () => {
    const { cluster, addresses } = await startKind([{}], { gatewayApi: true });
    const custom = (kind: string, spec: object) => manifest("gateway.networking.k8s.io/v1", kind, "edge", { spec });
    await apply(
      cluster,
      ...SHOP,
      custom("Gateway", { gatewayClassName: "mockube", listeners: [{ name: "web", port: 80, protocol: "HTTP" }] }),
      custom("HTTPRoute", { parentRefs: [{ name: "edge" }], rules: [{ backendRefs: [{ name: "shop", port: 80 }] }] }),
    );
    expect(await read(addresses[0])).toContain("Welcome to nginx");
  });

  it("causes only a notice if its port is taken", async () => {
    const other = await listenTcp("127.0.0.1", 0, (socket) => socket.destroy());
    onTestFinished(() => other.close());
    const { notices } = await startKind([{ hostPort: other.port }]);
    expect(notices).toEqual([
      `port 80/TCP of node-0 is not open on 127.0.0.1:${other.port}: it is in use by another program`,
    ]);
  });
});

describe("a mapped port that needs root", () => {
  it("gets the remedies that the platform has", () => {
    expect(describeListenError({ code: "EACCES" }, 80, "linux")).toMatch(
      /such as 8080.*ip_unprivileged_port_start=80`/,
    );
    expect(describeListenError({ code: "EACCES" }, 443, "darwin")).toMatch(/8443 in extraPortMappings, and create/);
  });
});
