import { describe, expect, it } from "vitest";
import { type DnsAnswer, RCODE } from "../../../api/dns-wire/records.js";
import { explainAnswer } from "../../../dns/explain/rule.js";
import { answer } from "../../../dns/plugins/kubernetes/answer.js";
import { ClusterZone } from "../../../dns/plugins/kubernetes/zone.js";
import { dnsAnswer } from "../corefile/support.js";
import { addToZone, namespace, question, service, slice } from "../support.js";

const zone = addToZone(
  new ClusterZone(() => 0),
  namespace("default"),
  service("nginx", { clusterIP: "None", clusterIPs: ["None"], ports: [{ name: "web", port: 80, protocol: "TCP" }] }),
  slice("nginx-1", "nginx", ["10.244.0.5 web-0 ready", "10.244.0.6 web-1 notready"], ["web:80/TCP"]),
  service("empty", { clusterIP: "None", clusterIPs: ["None"] }),
  service("api", {
    clusterIP: "10.96.0.9",
    clusterIPs: ["10.96.0.9"],
    ports: [{ name: "http", port: 80, protocol: "TCP" }],
  }),
  service("out", { type: "ExternalName", externalName: "www.example.com" }),
);

/** Why the zone answers so. */
function why(text: string, more: Partial<DnsAnswer> = {}): string {
  const asked = question(text);
  const found = { ...answer(asked, zone), answeredBy: "kubernetes", ...more };
  const { rule, target: place } = explainAnswer(asked.labels.join("."), asked.type, found, zone, "cluster.local");
  return `${rule}${place ? ` [${place.namespace}/${place.service}${place.endpoint ? ` ${place.endpoint}` : ""}]` : ""}`;
}

describe("DNS answer explanations", () => {
  it.each([
    ["nginx.default.svc.cluster.local", "a headless service: one record per endpoint [default/nginx]"],
    [
      "nginx.default.svc.cluster.local AAAA",
      "a headless service: the name exists, but has no record of this type [default/nginx]",
    ],
    [
      "web-0.nginx.default.svc.cluster.local",
      "one endpoint by its hostname, or by its address with dashes [default/nginx web-0]",
    ],
    [
      "web-0.nginx.default.svc.cluster.local AAAA",
      "one endpoint by its hostname, or by its address with dashes: the name exists, but has no record of this type [default/nginx web-0]",
    ],
    ["web-1.nginx.default.svc.cluster.local", "none of the 1 published endpoints is named web-1 [default/nginx]"],
    [
      "empty.default.svc.cluster.local",
      "a headless service without published endpoints: its name does not exist [default/empty]",
    ],
    ["API.default.svc.cluster.local", "a service with a cluster IP: that address [default/api]"],
    ["_http._tcp.api.default.svc.cluster.local SRV", "a service with a cluster IP: that address [default/api]"],
    [
      "_ftp._tcp.api.default.svc.cluster.local SRV",
      "a service with a cluster IP, which has no such port [default/api]",
    ],
    [
      "out.default.svc.cluster.local",
      "an ExternalName service is an alias for another name: www.example.com [default/out]",
    ],
    ["gone.default.svc.cluster.local", "there is no service default/gone [default/gone]"],
    ["nginx.gone.svc.cluster.local", "there is no namespace gone"],
    ["default.svc.cluster.local", "a namespace: it has names below it, but no records of its own"],
    ["svc.cluster.local", "an intermediate level: it has names below it, but no records of its own"],
    ["nginx.cluster.local", "below the domain there are svc and pod, and no nginx"],
    ["cluster.local SOA", "the cluster's domain itself"],
    ["dns-version.cluster.local TXT", "the version of the DNS specification"],
    ["10-244-0-5.default.pod.cluster.local", "a pod's name encodes its address"],
    [
      "nothing.default.pod.cluster.local",
      "the name encodes no address, no pod has that address, or pod names are disabled",
    ],
    ["5.0.244.10.in-addr.arpa PTR", "the address of an endpoint [default/nginx web-0]"],
    ["9.0.96.10.in-addr.arpa PTR", "the address of a service [default/api]"],
    ["1.0.0.10.in-addr.arpa PTR", "no service and no endpoint has this address"],
  ])("explains the query %s as: %s", (text, expected) => {
    expect(why(text)).toBe(expected);
  });

  it("explains answers from other plugins and unanswered queries", () => {
    const asked = (found: DnsAnswer): string => explainAnswer("example.org", 1, found, zone, "cluster.local").rule;
    expect(asked(dnsAnswer({ rcode: RCODE.REFUSED }))).toBe("nothing in the Corefile answers or forwards it");
    expect(asked(dnsAnswer({ rcode: RCODE.SERVFAIL, error: "no next plugin found" }))).toBe("no next plugin found");
    expect(asked(dnsAnswer({ rcode: RCODE.SERVFAIL, answeredBy: "forward", error: "i/o timeout" }))).toBe(
      "the plugin forward answered: i/o timeout",
    );
  });
});
