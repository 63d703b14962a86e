import { beforeAll, describe, expect, it } from "vitest";
import { createInformers } from "../../client/in-process/informers.js";
import { createProxyPorts, type ProxyPorts } from "../../kubelet/kube-proxy/server.js";
import { createAddressIndex } from "../../kubelet/network/address-owners.js";
import { STOPPED_ANNOTATION as STOPPED_NODE } from "../../kubelet/node/status.js";
import { createPipeline } from "../server/pipeline/test-pipeline.js";

const [NODE_1, NODE_2, STOPPED, LEAVING] = ["172.18.0.2", "172.18.0.3", "172.18.0.4", "172.18.0.5"];
const LOOPBACK = "127.0.0.1";
const CLIENT = "10.244.1.9";

let ports: ProxyPorts;

beforeAll(async () => {
  const pipeline = await createPipeline();
  const node = (name: string, address: string, more: object = {}) =>
    pipeline.create(`nodes/${name}`, { ...more, status: { addresses: [{ type: "InternalIP", address }] } });
  await node("node-1", NODE_1);
  await node("node-2", NODE_2);
  await node("stopped", STOPPED, { metadata: { annotations: { [STOPPED_NODE]: "true" } } });
  await node("leaving", LEAVING, {
    spec: { taints: [{ key: "ToBeDeletedByClusterAutoscaler", effect: "NoSchedule" }] },
  });
  const service = (name: string, healthCheckNodePort: number, more: object = {}) =>
    pipeline.create(`services/${name}`, {
      ...more,
      spec: { type: "LoadBalancer", externalTrafficPolicy: "Local", healthCheckNodePort, ports: [{ port: 80 }] },
    });
  await service("web", 30100);
  await service("other", 30101, { metadata: { labels: { "service.kubernetes.io/service-proxy-name": "mine" } } });
  const slice = (name: string, addressType: string, endpoints: readonly object[]) =>
    pipeline.create(`endpointslices/${name}`, {
      metadata: { labels: { "kubernetes.io/service-name": "web" } },
      addressType,
      ports: [{ port: 80 }],
      endpoints,
    });
  const at = (address: string, nodeName: string, ready = true) => ({
    addresses: [address],
    nodeName,
    conditions: { ready, serving: true, terminating: !ready },
  });
  await slice("web-1", "IPv4", [
    at("10.244.1.2", "node-1"),
    at("10.244.1.3", "node-1"),
    at("10.244.2.2", "node-2", false),
  ]);
  // the same address with another port counts once
  await slice("web-2", "IPv4", [at("10.244.1.2", "node-1")]);
  await slice("web-6", "IPv6", [at("fd00::1", "node-2")]);
  const informers = createInformers(pipeline.services);
  ports = createProxyPorts({
    informers,
    addresses: createAddressIndex(informers, () => undefined),
    now: () => Date.parse("2026-01-02T03:04:05Z"),
  });
});

describe("kube-proxy's HTTP endpoints", () => {
  it.each([
    ["a node with endpoints", NODE_1, 200, 2],
    ["a node whose endpoint terminates", NODE_2, 503, 0],
  ])("reports local endpoints at healthCheckNodePort on %s", (_, address, status, localEndpoints) => {
    const answer = ports(address, 30100, CLIENT)?.("/any");
    expect(answer).toMatchObject({ status, headers: { "x-load-balancing-endpoint-weight": `${localEndpoints}` } });
    expect(JSON.parse(answer?.body ?? "")).toEqual({
      service: { namespace: "default", name: "web" },
      localEndpoints,
      serviceProxyHealthy: true,
    });
  });
  it.each([
    ["an unallocated port", NODE_1, 30102, CLIENT],
    ["a service of another proxy", NODE_1, 30101, CLIENT],
    ["a non-node IP", CLIENT, 30100, CLIENT],
    ["a stopped node", STOPPED, 10256, CLIENT],
    ["the metrics port from outside the node", NODE_1, 10249, CLIENT],
  ])("does not listen for %s", (_, address, port, from) => {
    expect(ports(address, port, from)).toBeUndefined();
  });
  it("reports node eligibility at /healthz, but not at /livez", () => {
    const request = (address: string, path: string) => {
      const { status, body } = ports(address, 10256, CLIENT)?.(path) ?? {};
      return [status, body?.startsWith("{") ? JSON.parse(body) : body];
    };
    const time = "2026-01-02T03:04:05.000Z";
    const health = {
      lastUpdated: time,
      currentTime: time,
      healthy: true,
      status: { IPv4: { lastUpdated: time, healthy: true } },
    };
    expect(request(NODE_1, "/healthz")).toEqual([200, { ...health, nodeEligible: true }]);
    expect(request(LEAVING, "/healthz")).toEqual([503, { ...health, nodeEligible: false }]);
    expect(request(LEAVING, "/livez")).toEqual([200, health]);
    expect(request(NODE_1, "/nothing")).toEqual([404, "404 page not found\n"]);
  });
  it("serves /proxyMode on the node's loopback", () => {
    const request = (path: string) => ports(NODE_1, 10249, LOOPBACK)?.(path);
    expect(request("/proxyMode")).toMatchObject({ status: 200, body: "iptables" });
    expect(request("/metrics")).toMatchObject({ status: 501, body: "mockube has no metrics of kube-proxy\n" });
    expect(request("/nothing")?.status).toBe(404);
  });
});
