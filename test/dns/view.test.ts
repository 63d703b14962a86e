import { describe, expect, it } from "vitest";
import { formatAddress } from "../../api/dns-wire/address.js";
import { type DnsAnswer, type ResourceRecord, TYPE } from "../../api/dns-wire/records.js";
import type { KubeObject } from "../../api/kinds/object.js";
import { DIRECTIVE_DEFAULTS, type KubernetesOptions } from "../../dns/plugins/kubernetes/options.js";
import { kubernetes } from "../../dns/plugins/kubernetes/serve.js";
import { ClusterZone } from "../../dns/plugins/kubernetes/zone.js";
import type { DnsRequest } from "../../dns/plugins/plugin.js";
import { addToZone, namespace, PEER, question, service, slice } from "./support.js";

const D = "default.svc.cluster.local";
const labelled = (object: KubeObject, labels: Record<string, string>): KubeObject => ({
  ...object,
  metadata: { ...object.metadata, labels: { ...object.metadata.labels, ...labels } },
});

function cluster(): ClusterZone {
  const pods = slice("web-a", "web", ["10.0.0.1", "10.0.0.2 named"], ["p:80/TCP"]);
  const endpoints = (pods.endpoints as object[]).map((e, i) => ({
    ...e,
    targetRef: { kind: "Pod", name: `pod-${i}` },
  }));
  const zone = addToZone(
    new ClusterZone(() => 0),
    labelled(namespace("default"), { team: "a" }),
    namespace("other"),
    labelled(service("web", { clusterIP: "None", clusterIPs: ["None"] }), { dns: "yes" }),
    labelled({ ...pods, endpoints }, { dns: "yes" }),
    service("api", {
      clusterIP: "10.96.0.10",
      clusterIPs: ["10.96.0.10"],
      ports: [{ name: "h", port: 80, protocol: "TCP" }],
    }),
    service("other/api", {
      clusterIP: "10.96.0.11",
      clusterIPs: ["10.96.0.11"],
      ports: [{ name: "h", port: 80, protocol: "TCP" }],
    }),
    {
      apiVersion: "v1",
      kind: "Pod",
      metadata: { name: "p", namespace: "default", labels: { dns: "yes" } },
      status: { podIPs: [{ ip: "10.0.0.1" }] },
    },
    {
      apiVersion: "v1",
      kind: "Pod",
      metadata: { name: "q", namespace: "default" },
      status: { podIPs: [{ ip: "10.0.0.2" }] },
    },
  );
  zone.synced = true;
  return zone;
}

const show = ({ data }: ResourceRecord): string =>
  "address" in data ? formatAddress(data.address) : "target" in data ? `${data.target}` : "?";

/** Queries "name TYPE". Returns the record data, NODATA, NXDOMAIN, or "next" on fallthrough. */
function query(text: string, options: Partial<KubernetesOptions>, zone = cluster()): string {
  const all = { ...DIRECTIVE_DEFAULTS, zones: ["cluster.local", "in-addr.arpa"], ...options };
  const next: DnsAnswer = { rcode: 5, aa: false, answers: [], authorities: [], additionals: [], answeredBy: "next" };
  const q = question(text);
  const request: DnsRequest = {
    question: q,
    name: q.labels.join(".").toLowerCase(),
    id: 1,
    flags: 0,
    edns: undefined,
    transport: "udp4",
    peer: PEER,
    size: 50,
    depth: 0,
  };
  const answer = kubernetes(all, { clusterZone: zone, resolve: () => next }).serve(request, () => next) as DnsAnswer;
  if (answer.answeredBy === "next") return "next";
  return answer.answers.map(show).join(" ") || (answer.rcode === 3 ? "NXDOMAIN" : "NODATA");
}

const yes = (labels: Readonly<Record<string, string>>): boolean => labels.dns === "yes";

describe("DNS kubernetes plugin options", () => {
  it.each<[string, string, Partial<KubernetesOptions>, string]>([
    ["resolves a headless Service by default", `web.${D}`, {}, "10.0.0.1 10.0.0.2"],
    ["resolves an endpoint's dashed IP by default", `10-0-0-1.web.${D}`, {}, "10.0.0.1"],
    ["does not resolve pod names by default", `pod-0.web.${D}`, {}, "NXDOMAIN"],
    // endpoint_pod_names: a hostname takes precedence over the pod's name
    ["resolves a pod name with endpoint_pod_names", `pod-0.web.${D}`, { usesEndpointPodNames: true }, "10.0.0.1"],
    ["hides the dashed IP with endpoint_pod_names", `10-0-0-1.web.${D}`, { usesEndpointPodNames: true }, "NXDOMAIN"],
    ["resolves a hostname with endpoint_pod_names", `named.web.${D}`, { usesEndpointPodNames: true }, "10.0.0.2"],
    ["hides the name of a pod that has a hostname", `pod-1.web.${D}`, { usesEndpointPodNames: true }, "NXDOMAIN"],
    [
      "returns the pod name in PTR with endpoint_pod_names",
      "1.0.0.10.in-addr.arpa PTR",
      { usesEndpointPodNames: true },
      `pod-0.web.${D}`,
    ],
    ["returns the dashed IP in PTR by default", "1.0.0.10.in-addr.arpa PTR", {}, `10-0-0-1.web.${D}`],
    // namespaces
    ["exposes all namespaces by default", "api.other.svc.cluster.local", {}, "10.96.0.11"],
    [
      "hides Services of unlisted namespaces",
      "api.other.svc.cluster.local",
      { namespaces: new Set(["default"]) },
      "NXDOMAIN",
    ],
    ["hides an unlisted namespace itself", "other.svc.cluster.local", { namespaces: new Set(["default"]) }, "NXDOMAIN"],
    [
      "hides PTR records of unlisted namespaces",
      "11.0.96.10.in-addr.arpa PTR",
      { namespaces: new Set(["default"]) },
      "NXDOMAIN",
    ],
    [
      "serves PTR records of listed namespaces",
      "11.0.96.10.in-addr.arpa PTR",
      { namespaces: new Set(["other"]) },
      "api.other.svc.cluster.local",
    ],
    // namespace_labels
    [
      "exposes a namespace that matches namespace_labels",
      `api.${D}`,
      { namespaceLabels: (l) => l.team === "a" },
      "10.96.0.10",
    ],
    [
      "hides a namespace that does not match namespace_labels",
      "api.other.svc.cluster.local",
      { namespaceLabels: (l) => l.team === "a" },
      "NXDOMAIN",
    ],
    // labels: of services, slices and pods
    ["hides a Service that does not match labels", `api.${D}`, { labels: yes }, "NXDOMAIN"],
    ["exposes a Service that matches labels", `web.${D}`, { labels: yes }, "10.0.0.1 10.0.0.2"],
    [
      "hides the PTR record of a Service that does not match labels",
      "10.0.96.10.in-addr.arpa PTR",
      { labels: yes },
      "NXDOMAIN",
    ],
    [
      "exposes a verified pod that matches labels",
      "10-0-0-1.default.pod.cluster.local",
      { labels: yes, pods: "verified" },
      "10.0.0.1",
    ],
    [
      "hides a verified pod that does not match labels",
      "10-0-0-2.default.pod.cluster.local",
      { labels: yes, pods: "verified" },
      "NXDOMAIN",
    ],
    ["exposes any verified pod without labels", "10-0-0-2.default.pod.cluster.local", { pods: "verified" }, "10.0.0.2"],
    // ignore empty_service: only of services with an address
    [
      "hides a Service without endpoints with ignore empty_service",
      `api.${D}`,
      { ignoresEmptyServices: true },
      "NXDOMAIN",
    ],
    [
      "exposes a Service with endpoints with ignore empty_service",
      `web.${D}`,
      { ignoresEmptyServices: true },
      "10.0.0.1 10.0.0.2",
    ],
    // noendpoints
    ["hides a headless Service with noendpoints", `web.${D}`, { noEndpoints: true }, "NXDOMAIN"],
    ["hides endpoint PTR records with noendpoints", "1.0.0.10.in-addr.arpa PTR", { noEndpoints: true }, "NXDOMAIN"],
    ["resolves a cluster IP with noendpoints", `api.${D}`, { noEndpoints: true }, "10.96.0.10"],
    // fallthrough: only for NXDOMAIN in the listed zones
    ["falls through on NXDOMAIN", `gone.${D}`, { fallthrough: [""] }, "next"],
    ["does not fall through outside the listed zones", `gone.${D}`, { fallthrough: ["in-addr.arpa"] }, "NXDOMAIN"],
    ["falls through in a listed reverse zone", "9.9.9.9.in-addr.arpa PTR", { fallthrough: ["in-addr.arpa"] }, "next"],
    ["does not fall through on NODATA", `web.${D} AAAA`, { fallthrough: [""] }, "NODATA"],
    // outside the zones
    ["passes on names outside its zones", "example.com", {}, "next"],
    // custom zones
    [
      "serves a narrower reverse zone",
      "1.0.0.10.in-addr.arpa PTR",
      { zones: ["cluster.local", "0.10.in-addr.arpa"] },
      `10-0-0-1.web.${D}`,
    ],
    [
      "passes on addresses outside the reverse zone",
      "10.0.96.10.in-addr.arpa PTR",
      { zones: ["cluster.local", "0.10.in-addr.arpa"] },
      "next",
    ],
    ["serves a custom cluster domain", "web.default.svc.example.org", { zones: ["example.org"] }, "10.0.0.1 10.0.0.2"],
    [
      "uses the first non-reverse zone in PTR targets",
      "1.0.0.10.in-addr.arpa PTR",
      { zones: ["in-addr.arpa", "example.org"] },
      "10-0-0-1.web.default.svc.example.org",
    ],
  ])("%s", (_title, text, options, expected) => {
    expect(query(text, options)).toBe(expected);
  });

  it("returns NODATA for a TXT query on a Service", () => {
    expect(query(`web.${D} ${TYPE.TXT}`, {})).toBe("NODATA");
  });
});

describe("DNS kubernetes plugin with a label selector", () => {
  it("stops serving an EndpointSlice whose labels no longer match", () => {
    const added = slice("web-b", "web", ["10.0.0.3"], ["p:80/TCP"]);
    const zone = addToZone(cluster(), labelled(added, { dns: "yes" }));
    expect(query(`web.${D}`, { labels: yes }, zone)).toBe("10.0.0.1 10.0.0.2 10.0.0.3");
    addToZone(zone, labelled(added, { dns: "no" }));
    expect(query(`web.${D}`, { labels: yes }, zone)).toBe("10.0.0.1 10.0.0.2");
  });

  it("stops serving a pod whose labels no longer match", () => {
    const pod = {
      apiVersion: "v1",
      kind: "Pod",
      metadata: { name: "r", namespace: "default" },
      status: { podIPs: [{ ip: "10.0.0.3" }] },
    };
    const zone = addToZone(cluster(), labelled(pod, { dns: "yes" }));
    const resolve = (): string => query("10-0-0-3.default.pod.cluster.local", { labels: yes, pods: "verified" }, zone);
    expect(resolve()).toBe("10.0.0.3");
    addToZone(zone, labelled(pod, { dns: "no" }));
    expect(resolve()).toBe("NXDOMAIN");
  });
});
