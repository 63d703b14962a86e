import { describe, expect, it } from "vitest";
import { formatAddress, parseAddress, parseReverseName } from "../../api/dns-wire/address.js";
import { ClusterZone } from "../../dns/plugins/kubernetes/zone.js";
import { addToZone, namespace, queryZone, service, slice } from "./support.js";

const D = "default.svc.cluster.local";
const headless = (ports: object[] = []) => service("web", { clusterIP: "None", clusterIPs: ["None"], ports });

describe("ClusterZone", () => {
  it("updates A and PTR records when an EndpointSlice changes", () => {
    const zone = addToZone(
      new ClusterZone(() => 0),
      namespace("default"),
      headless(),
      slice("a", "web", ["10.0.0.1 web-0", "10.0.0.2 web-1"]),
    );
    expect(queryZone(zone, `web-1.web.${D}`)).toHaveLength(1);
    addToZone(zone, slice("a", "web", ["10.0.0.1 web-0", "10.0.0.3 web-1"]));
    expect(queryZone(zone, `web-1.web.${D}`)).toEqual([`web-1.web.${D}. 5 A 10.0.0.3`]);
    expect(queryZone(zone, "2.0.0.10.in-addr.arpa PTR")).toEqual(["NXDOMAIN in-addr.arpa"]);
    addToZone(zone, slice("a", "web", ["10.0.0.1 web-0", "10.0.0.3 web-1 notready"]));
    expect(queryZone(zone, `web-1.web.${D}`)).toEqual(["NXDOMAIN cluster.local"]);
  });

  it("merges a Service's slices, and removes only a deleted slice's endpoints", () => {
    const b = slice("b", "web", ["10.0.0.2 web-1"]);
    const zone = addToZone(
      new ClusterZone(() => 0),
      namespace("default"),
      headless(),
      slice("a", "web", ["10.0.0.1 web-0"]),
      b,
    );
    expect(queryZone(zone, `web.${D}`)).toHaveLength(2);
    zone.removeEndpointSlice(b);
    expect(queryZone(zone, `web.${D}`)).toEqual([`web.${D}. 5 A 10.0.0.1`]);
  });

  it("moves endpoints when a slice is relabelled to another Service", () => {
    const zone = addToZone(
      new ClusterZone(() => 0),
      namespace("default"),
      headless(),
      service("two", { clusterIP: "None" }),
      slice("a", "web", ["10.0.0.1 h"]),
    );
    addToZone(zone, slice("a", "two", ["10.0.0.1 h"]));
    expect(queryZone(zone, `h.web.${D}`)).toEqual(["NXDOMAIN cluster.local"]);
    expect(queryZone(zone, `h.two.${D}`)).toEqual([`h.two.${D}. 5 A 10.0.0.1`]);
  });

  it("serves endpoints only while their Service and namespace exist", () => {
    const zone = addToZone(new ClusterZone(() => 0), slice("a", "web", ["10.0.0.1 web-0"]), namespace("default"));
    expect(queryZone(zone, `web.${D}`)).toEqual(["NXDOMAIN cluster.local"]);
    addToZone(zone, headless());
    expect(queryZone(zone, `web.${D}`)).toHaveLength(1);
    zone.removeService(headless());
    expect(queryZone(zone, `web.${D}`)).toEqual(["NXDOMAIN cluster.local"]);
    addToZone(zone, headless());
    zone.removeNamespace(namespace("default"));
    expect(queryZone(zone, `web.${D}`)).toEqual(["NXDOMAIN cluster.local"]);
  });

  it("removes the PTR record when a Service becomes headless", () => {
    const zone = addToZone(
      new ClusterZone(() => 0),
      namespace("default"),
      service("web", { clusterIPs: ["10.96.0.9"], ports: [{ port: 80, protocol: "TCP" }] }),
    );
    expect(queryZone(zone, "9.0.96.10.in-addr.arpa PTR")).toHaveLength(1);
    addToZone(zone, headless());
    expect(queryZone(zone, "9.0.96.10.in-addr.arpa PTR")).toEqual(["NXDOMAIN in-addr.arpa"]);
  });

  it("does not verify a pod that has terminated", () => {
    const pod = (phase: string) => ({
      apiVersion: "v1",
      kind: "Pod",
      metadata: { name: "p", namespace: "default" },
      status: { phase, podIPs: [{ ip: "10.0.0.1" }] },
    });
    const zone = addToZone(new ClusterZone(() => 0), namespace("default"), pod("Running"));
    expect(zone.hasPod("default", "10.0.0.1")).toBe(true);
    addToZone(zone, pod("Succeeded"));
    expect(zone.hasPod("default", "10.0.0.1")).toBe(false);
  });
});

describe("the SOA serial", () => {
  it("changes only when Service or endpoint records change", () => {
    let now = 0;
    const zone = new ClusterZone(() => now);
    const moves = (...objects: Parameters<typeof addToZone>[1][]): boolean => {
      now += 1000;
      addToZone(zone, ...objects);
      return zone.serial === now / 1000;
    };
    expect(moves(namespace("default"))).toBe(false);
    expect(moves(headless([{ port: 80 }]))).toBe(true);
    expect(moves({ ...headless([{ port: 80 }]), status: {} })).toBe(false);
    expect(moves(headless([{ port: 81 }]))).toBe(true);
    expect(moves(slice("a", "web", ["10.0.0.1 h"]))).toBe(true);
    expect(moves(slice("a", "web", ["10.0.0.1 h", "10.0.0.2 i notready"]))).toBe(false);
    expect(moves(slice("a", "web", ["10.0.0.1 h", "10.0.0.2 i"]))).toBe(true);
    now += 1000;
    zone.removeEndpointSlice(slice("gone", "web", []));
    expect(zone.serial).toBe(now / 1000 - 1);
    zone.removeEndpointSlice(slice("a", "web", []));
    expect(zone.serial).toBe(now / 1000);
  });
});

describe("IP address parsing", () => {
  it.each(["10.0.0.1", "::", "::1", "2001:db8::1", "1:0:2::", "1:0:0:2::3", "2001:db8:1:2:3:4:5:6"])(
    "round-trips %s",
    (text) => {
      const address = parseAddress(text);
      expect(address && formatAddress(address)).toBe(text);
    },
  );

  it.each([
    ["0:0:0:0:0:0:0:1", "::1"],
    ["2001:DB8::0:1", "2001:db8::1"],
    ["::ffff:10.0.0.1", "10.0.0.1"],
    ["1:0:2:3:4:5:6:7", "1:0:2:3:4:5:6:7"],
  ])("normalizes %s to %s", (text, canonical) => {
    const address = parseAddress(text);
    expect(address && formatAddress(address)).toBe(canonical);
  });

  it.each([
    "",
    "1.2.3",
    "1.2.3.4.5",
    "01.2.3.4",
    "256.1.1.1",
    "1:2",
    ":::",
    "1::2::3",
    "12345::",
    "::1%lo",
    "1:2:3:4:5:6:7::8",
    "1.2.3.4::",
  ])("rejects '%s'", (text) => {
    expect(parseAddress(text)).toBeUndefined();
  });

  it("rejects incomplete reverse names", () => {
    expect(parseReverseName("1.0.0.10.in-addr.arpa".split("."))).toBe("10.0.0.1");
    expect(parseReverseName("0.0.10.in-addr.arpa".split("."))).toBeUndefined();
    expect(parseReverseName("1.0.0.0.ip6.arpa".split("."))).toBeUndefined();
  });
});
