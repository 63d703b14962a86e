import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import request from "supertest";
import { describe, expect, it, onTestFinished } from "vitest";
import { type Cluster, type ClusterOptions, startCluster } from "../../../cluster/index.js";
import { heldPortsOf } from "../../../cluster/network/held-ports.js";
import { LAUNCHER_SETTINGS } from "../../../cluster/options/launcher-settings.js";
import { recordHistory } from "../../../ui/server/history.js";
import { deployment, manifest, pod } from "../../diagnosis/support.js";
import { freePort, hasIpv6 } from "../../support/ports.js";
import { hasTool } from "../../support/tools.js";

async function start(options: object = {}): Promise<Cluster> {
  const cluster = await startCluster({ environment: "local", ...options });
  onTestFinished(() => cluster.stop());
  return cluster;
}

async function startPod(cluster: Cluster, name: string, container: object, spec?: object): Promise<string> {
  await cluster.apply({ ...pod(name, container, spec), metadata: { name, labels: { app: name } } });
  return (await cluster.wait(`pod/${name}`, "ready")).status?.podIP ?? "";
}

/** Starts a pod that answers with its name, behind a Service. */
async function serve(cluster: Cluster, name: string, port = 80, spec: object = {}): Promise<void> {
  await cluster.apply(
    manifest("v1", "Service", name, { spec: { selector: { app: name }, ports: [{ port, targetPort: 80 }], ...spec } }),
  );
  await startPod(cluster, name, { image: "nginx" });
  await cluster.exec(`pod/${name}`, [
    "sh",
    "-c",
    `printf ${name} | tee /usr/share/nginx/html/index.html >/usr/share/nginx/html/tea`,
  ]);
  await cluster.check();
}

const BALANCER = { type: "LoadBalancer" };
const ingress = (host: string | undefined, path = "/", spec: object = {}) => {
  const backend = { service: { name: "web", port: { number: 80 } } };
  return manifest("networking.k8s.io/v1", "Ingress", "shop", {
    spec: { rules: [{ host, http: { paths: [{ path, pathType: "Prefix", backend }] } }], ...spec },
  });
};

const urlOf = async (cluster: Cluster, object: string) => new URL((await cluster.why(object)).urls?.[0] ?? "");
/** Resolves `.localhost` as curl does. */
const get = async ({ protocol, port, host, pathname }: URL) => {
  const { text, body } = await request(`${protocol}//127.0.0.1:${port}`)
    .get(pathname)
    .set("Host", host)
    .disableTLSCerts();
  return text ?? String(body);
};

describe("the environment local", () => {
  it("has one untainted node and two classes, and opens no port in the library", async () => {
    const cluster = await start();
    const [node, ...others] = await cluster.list("nodes");
    expect([others, node.spec.taints]).toEqual([[], undefined]);
    expect(node.status?.addresses).toContainEqual({ type: "ExternalIP", address: "127.0.0.1" });
    expect((await cluster.list("storageclasses")).map(({ metadata }) => metadata.name)).toEqual(["gp2", "standard"]);

    const port = await freePort();
    await serve(cluster, "web", port, BALANCER);
    expect(cluster.ingress).toBeUndefined();
    await expect(fetch(`http://127.0.0.1:${port}`)).rejects.toThrow();
    expect((await cluster.why("service/web")).text).toMatch(
      /publishNodePorts.*kubectl --kubeconfig \S+ port-forward service\/web/,
    );
  });

  it("leaves a pod its own loopback address", async () => {
    const cluster = await start();
    await serve(cluster, "web", 80, BALANCER);
    await serve(cluster, "other");
    expect((await cluster.get("service/web")).status?.loadBalancer?.ingress?.[0].ip).toBe("127.0.0.1");
    expect((await cluster.exec("pod/other", ["curl", "-s", "127.0.0.1"])).stdout).toBe("other");
  });

  it("gives a port to the first load balancer, and to the next when that is deleted", async () => {
    const warnings: string[] = [];
    const cluster = await start({ publishNodePorts: (line: string) => warnings.push(line) });
    const port = await freePort();
    await serve(cluster, "web", port, { ...BALANCER, allocateLoadBalancerNodePorts: false });
    await serve(cluster, "api", port, BALANCER);
    const [first, second] = [await urlOf(cluster, "service/web"), await urlOf(cluster, "service/api")];
    expect([first.port, await get(first), await get(second)]).toEqual([String(port), "web", "api"]);
    expect(warnings).toEqual([
      expect.stringContaining(`it leads to service default/web. Use its node port, ${second.port}`),
    ]);

    await cluster.delete("service/web");
    await cluster.wait("service/web", "deleted");
    expect(await get(first)).toBe("api");
  });

  it("falls back to the node port if another program has the load balancer's port", async () => {
    const port = await freePort();
    const stranger = createServer().listen(port, "127.0.0.1");
    onTestFinished(() => void stranger.close());
    await once(stranger, "listening");
    const cluster = await start({ publishNodePorts: true });
    await serve(cluster, "web", port);
    const { headers } = await request(cluster.url)
      .patch("/api/v1/namespaces/default/services/web")
      .disableTLSCerts()
      .auth(cluster.token, { type: "bearer" })
      .type("application/merge-patch+json")
      .send({ spec: BALANCER });
    const url = await urlOf(cluster, "service/web");
    expect([await get(url), headers.warning]).toEqual(["web", expect.stringContaining(url.host)]);
  });

  it("gives each Ingress a URL that works, beside another cluster, but not in a fork", async () => {
    const options = { [LAUNCHER_SETTINGS]: { opensLocalIngress: true }, onNotice() {} };
    await start(options);
    const cluster = await start(options);
    await serve(cluster, "web");
    for (const object of [
      ingress(undefined),
      ingress("shop.example", "/tea", { ingressClassName: "nginx" }),
      ingress("*.example"),
      ingress("shop.localhost"),
      ingress("shop.example", "/", { tls: [{ hosts: ["shop.example"] }] }),
    ]) {
      await cluster.apply(object);
      await cluster.check();
      expect(await get(await urlOf(cluster, "ingress/shop"))).toBe("web");
    }
    const fork = await cluster.fork();
    expect(fork.ingress).toBeUndefined();
    expect((await fork.why("ingress/shop")).unpublished).toContain("publishIngress");
  });
});

/** Creates an object as kubectl would, and returns the warnings. */
async function create({ url, token }: Cluster, path: string, object: object): Promise<string | undefined> {
  const response = await request(url)
    .post(path)
    .disableTLSCerts()
    .auth(token, { type: "bearer" })
    .send(object)
    .expect(201);
  return response.headers.warning;
}

describe("the ports of this machine", () => {
  const otherLoopback = hasIpv6 ? "::1" : "127.0.0.1";
  const options = { publishNodePorts() {} };
  async function occupy(port: number) {
    const server = createServer((socket) => socket.destroy());
    onTestFinished(() => void server.close());
    await once(server.listen(port, otherLoopback), "listening");
    return server;
  }

  it("leaves a port to a program on ::1, even if that is stopped at the next start", async () => {
    const state = mkdtempSync(join(tmpdir(), "mockube-ports-"));
    onTestFinished(() => rmSync(state, { recursive: true, force: true }));
    const port = await freePort();
    const stranger = await occupy(port);
    const first = await start({ ...options, state });
    await serve(first, "web", port, BALANCER);
    const nodePort = Number((await urlOf(first, "service/web")).port);
    expect(nodePort).not.toBe(port);
    await first.stop();
    stranger.close();
    const second = await start({ ...options, state });
    expect(heldPortsOf(second)?.list()).toEqual([{ port: nodePort, protocol: "TCP", service: "default/web" }]);
  });

  it("returns a port to its load balancer after a restore, and shows it in the web UI", async () => {
    const cluster = await start(options);
    const history = recordHistory(cluster);
    onTestFinished(() => history.stop());
    const port = await freePort();
    await serve(cluster, "web", port, BALANCER);
    await serve(cluster, "api", port, BALANCER);
    await expect.poll(() => String(history.streamLines().read())).toContain(`"hostPorts":[${port},`);
    const snapshot = await cluster.snapshot();
    await cluster.delete("service/web");
    await cluster.wait("service/web", "deleted");
    await cluster.restore(snapshot);
    expect((await urlOf(cluster, "service/web")).port).toBe(String(port));
  });

  it("warns a client of a taken node port", async () => {
    const nodePort = 32_411;
    await occupy(nodePort);
    const service = manifest("v1", "Service", "web", { spec: { type: "NodePort", ports: [{ port: 80, nodePort }] } });
    expect(await create(await start(options), "/api/v1/namespaces/default/services", service)).toContain(
      `node port ${nodePort} is taken`,
    );
  });

  it.skipIf(!hasTool("kubectl"))("shares a port only with a port-forward to the same Service", async () => {
    const cluster = await start(options);
    const port = await freePort();
    await serve(cluster, "web", port, BALANCER);
    await serve(cluster, "api", port);
    await urlOf(cluster, "service/web");
    await expect(occupy(port)).rejects.toThrow("EADDRINUSE");
    function forward(name: string, ports = `${port}`) {
      const child = spawn("kubectl", [
        "--kubeconfig",
        cluster.kubeconfigFile,
        "port-forward",
        `service/${name}`,
        ports,
      ]);
      onTestFinished(() => void child.kill());
      return child;
    }
    expect(await once(forward("api"), "exit")).toEqual([1, null]);
    if (!hasIpv6) return;

    const own = forward("web");
    const fetchPage = async () => (await fetch(`http://[::1]:${port}`, { headers: { connection: "close" } })).text();
    expect(String(await once(own.stdout, "data"))).toContain(`Forwarding from [::1]:${port}`);
    expect(await fetchPage()).toBe("web");
    own.kill();
    await once(own, "exit");
    await expect.poll(fetchPage).toBe("web");

    await once(forward("web", `:${port}`).stdout, "data");
    await expect.poll(fetchPage).toBe("web");
  });

  it("announces a load balancer's port, and advises no port-forward from it", async () => {
    const cluster = await start(options);
    const port = await freePort();
    const service = manifest("v1", "Service", "web", { spec: { ...BALANCER, ports: [{ port }] } });
    expect(await create(cluster, "/api/v1/namespaces/default/services", service)).toContain(`now holds port ${port}`);
    await serve(cluster, "api", port);
    expect((await cluster.why("service/api")).text).toContain(`service/api -n default :${port}`);
  });
});

it("warns of a placeholder whose volume is named like its program", async () => {
  const container = { image: "grafana/grafana", volumeMounts: [{ name: "data", mountPath: "/var/lib/grafana" }] };
  const grafana = pod("grafana", container, { volumes: [{ name: "data", emptyDir: {} }] });
  expect(await create(await start(), "/api/v1/namespaces/default/pods", grafana)).toContain("will be a placeholder");
});

describe("an autoscaler", () => {
  async function autoscale(image: string) {
    const cluster = await start({ clock: "manual" });
    const shop = deployment({ image, resources: { requests: { cpu: "200m" }, limits: { cpu: "500m" } } });
    await cluster.apply([
      shop,
      manifest("v1", "Service", "shop", { spec: { selector: { app: "shop" }, ports: [{ port: 80 }] } }),
    ]);
    const scaleTargetRef = { apiVersion: "apps/v1", kind: "Deployment", name: "shop" };
    const spec = { scaleTargetRef, maxReplicas: 10, targetCPUUtilizationPercentage: 50 };
    const warning = await create(
      cluster,
      "/apis/autoscaling/v1/namespaces/default/horizontalpodautoscalers",
      manifest("autoscaling/v1", "HorizontalPodAutoscaler", "shop", { spec }),
    );
    const replicasAfter = async (seconds: number) => {
      await cluster.time.advance(seconds * 1000);
      return (await cluster.get("deployment/shop")).spec.replicas;
    };
    const annotate = () =>
      cluster.client
        .resource({ group: "", version: "v1", resource: "services" })
        .patch("default", "shop", "application/merge-patch+json", {
          metadata: { annotations: { "simulate.mockube.dev/cpu": "700m" } },
        });
    return { cluster, warning, replicasAfter, annotate };
  }

  it("follows the requests to hpa-example, unless an annotation sets the load", async () => {
    const { cluster, warning, replicasAfter, annotate } = await autoscale("registry.k8s.io/hpa-example");
    expect([warning, await replicasAfter(30)]).toEqual([undefined, 1]);
    const script = "for i in $(seq 400); do wget -qO- http://shop; done; sleep infinity";
    await startPod(cluster, "load", { image: "busybox:1.28", command: ["sh", "-c", script] });
    expect(await replicasAfter(45)).toBe(2);
    expect(await replicasAfter(360)).toBe(1);
    await annotate();
    expect(await replicasAfter(90)).toBe(7);
  });

  it("says that other usage is assumed, until its advice is followed", async () => {
    const { cluster, warning, replicasAfter, annotate } = await autoscale("nginx");
    const advice = `kubectl --kubeconfig ${cluster.kubeconfigFile} annotate service/shop -n default simulate.mockube.dev/cpu=700m`;
    expect(warning).toContain(advice);
    expect((await cluster.why("hpa/shop")).text).toContain(advice);
    await annotate();
    expect(await replicasAfter(90)).toBe(7);
    expect((await cluster.why("hpa/shop")).text).not.toContain("assumed");
  });
});

describe("an installed ingress-nginx", () => {
  it.each([false, true])("routes through the Ingress proxy, with hostNetwork: %s", async (hostNetwork) => {
    const cluster = await start({ environment: "eks", clock: "manual" });
    await serve(cluster, "web");
    await cluster.apply(ingress("shop.example"));
    const ports = [{ name: "http", containerPort: 8080 }, { containerPort: 443 }];
    const image = "registry.k8s.io/ingress-nginx/controller:v1.11.2";
    const address = await startPod(cluster, "controller", { image, ports }, { hostNetwork });
    const curl = async (host: string, url: string) =>
      (await cluster.exec("pod/web", ["curl", "-sk", "-H", `Host: ${host}`, url])).stdout;
    expect(await curl("shop.example", `${address}:8080`)).toBe("web");
    expect(await curl("shop.example", `https://${address}`)).toBe("web");
    expect(await curl("other.example", `${address}:8080`)).toContain("404 Not Found");
  });
});

describe("the warning about a placeholder", () => {
  async function connect(options?: ClusterOptions) {
    const { url, token } = await start(options);
    return async (object: object): Promise<string | undefined> => {
      const { headers } = await request(url)
        .patch("/apis/apps/v1/namespaces/default/deployments/shop?fieldManager=test")
        .disableTLSCerts()
        .auth(token, { type: "bearer" })
        .type("application/apply-patch+yaml")
        .send(JSON.stringify(object))
        .expect(({ ok }) => expect(ok).toBe(true));
      return headers.warning;
    };
  }

  it("comes once for each new image that will not run", async () => {
    const apply = await connect({ programs: { own: async () => 0 } });
    expect(await apply(deployment())).toMatch(
      /example.com\/shop:1.*placeholder.*tag does not exist.*--real-images (example.com\/shop`|needs Linux)/,
    );
    expect(await apply(deployment({}, {}, 2))).toBeUndefined();
    for (const image of ["nginx", "ngnix", "own"]) expect(await apply(deployment({ image }))).toBeUndefined();
    expect(await apply(deployment({ image: "python:3", args: ["python", "app.py"] }))).toContain(
      "python:3 will be a placeholder",
    );
  });

  it("is absent in other environments", async () => {
    expect(await (await connect({ environment: "minikube" }))(deployment())).toBeUndefined();
  });
});
