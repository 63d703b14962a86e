import { describe, expect, it } from "vitest";
import {
  initIPFamilies,
  normalizeClusterIPs,
  patchAllocatedValues,
  service,
} from "../../../api/kinds/core/service/index.js";
import { DEFAULT_RELEASE } from "../../../api/kinds/releases/index.js";
import type { FieldError } from "../../../api/machinery/field.js";
import type { Fixture } from "../../support/fixture.js";

const ctx = { release: DEFAULT_RELEASE, now: 0, user: "test" };
const text = (list: readonly FieldError[]): string[] => list.map((e) => `${e.field}: ${e.message}`);
const of = (spec: Record<string, unknown>): Fixture => {
  const object: Fixture = {
    metadata: { name: "s", namespace: "n", resourceVersion: "1" },
    spec: structuredClone(spec),
  };
  service.defaults?.(object, DEFAULT_RELEASE);
  normalizeClusterIPs(object);
  service.prepareForCreate?.(object, ctx);
  return object;
};
const findings = (spec: Record<string, unknown>): string[] => text(service.validate?.(of(spec), DEFAULT_RELEASE) ?? []);
const port = { port: 80 };

describe("Service", () => {
  it("applies the defaults of a LoadBalancer with ClientIP affinity", () => {
    expect(
      of({
        ports: [port, { name: "a", port: 81, targetPort: "web" }],
        type: "LoadBalancer",
        sessionAffinity: "ClientIP",
      }).spec,
    ).toEqual({
      type: "LoadBalancer",
      sessionAffinity: "ClientIP",
      sessionAffinityConfig: { clientIP: { timeoutSeconds: 10800 } },
      externalTrafficPolicy: "Cluster",
      internalTrafficPolicy: "Cluster",
      allocateLoadBalancerNodePorts: true,
      ports: [
        { port: 80, protocol: "TCP", targetPort: 80 },
        { name: "a", port: 81, protocol: "TCP", targetPort: "web" },
      ],
    });
  });

  it.each([
    ["requires ports", {}, ["spec.ports: Required value"]],
    ["accepts a headless Service without ports", { clusterIP: "None" }, []],
    ["accepts an externalName with a trailing dot", { type: "ExternalName", externalName: "a.b." }, []],
    ["requires externalName for ExternalName", { type: "ExternalName" }, ["spec.externalName: Required value"]],
    [
      "rejects a headless NodePort Service",
      { type: "NodePort", clusterIP: "None", ports: [port] },
      ["spec.clusterIPs[0]: Invalid value: \"None\": may not be set to 'None' for NodePort services"],
    ],
    [
      "rejects a nodePort for ClusterIP",
      { ports: [{ ...port, nodePort: 30080 }] },
      ["spec.ports[0].nodePort: Forbidden: may not be used when `type` is 'ClusterIP'"],
    ],
    [
      "rejects an unnamed duplicate port",
      { ports: [{ name: "a", ...port }, port] },
      [
        "spec.ports[1].name: Required value",
        'spec.ports[1]: Duplicate value: {"Name":"","Protocol":"TCP","AppProtocol":null,"Port":80,"TargetPort":0,"NodePort":0}',
      ],
    ],
    [
      "rejects port 0",
      { ports: [{ port: 0, targetPort: 5 }] },
      ["spec.ports[0].port: Invalid value: 0: must be between 1 and 65535, inclusive"],
    ],
    [
      "rejects an unknown type",
      { ports: [port], type: "Other" },
      [
        'spec.type: Unsupported value: "Other": supported values: "ClusterIP", "ExternalName", "LoadBalancer", "NodePort"',
      ],
    ],
    [
      "rejects an invalid clusterIP",
      { ports: [port], clusterIP: "1.2.3" },
      ['spec.clusterIPs[0]: Invalid value: "1.2.3": must be a valid IP address, (e.g. 10.9.8.7 or 2001:db8::ffff)'],
    ],
    [
      "rejects externalTrafficPolicy for ClusterIP",
      { ports: [port], externalTrafficPolicy: "Local" },
      ['spec.externalTrafficPolicy: Invalid value: "Local": may only be set for externally-accessible services'],
    ],
    [
      "rejects loadBalancerClass for ClusterIP",
      { ports: [port], loadBalancerClass: "a/b" },
      ["spec.loadBalancerClass: Forbidden: may only be used when `type` is 'LoadBalancer'"],
    ],
    [
      "rejects a loopback external IP",
      { ports: [port], externalIPs: ["127.0.0.1"] },
      ['spec.externalIPs[0]: Invalid value: "127.0.0.1": may not be in the loopback range (127.0.0.0/8, ::1/128)'],
    ],
    [
      "rejects a session affinity timeout of 0",
      { ports: [port], sessionAffinity: "ClientIP", sessionAffinityConfig: { clientIP: { timeoutSeconds: 0 } } },
      [
        "spec.sessionAffinityConfig.clientIP.timeoutSeconds: Invalid value: 0: must be greater than 0 and less than 86400",
      ],
    ],
  ])("%s", (_title, spec, expected) => {
    expect(findings(spec)).toEqual(expected);
  });

  it("keeps the allocated IP and node ports on update, and rejects a new clusterIP", () => {
    const old = of({ type: "NodePort", ports: [{ ...port, nodePort: 30001 }], clusterIP: "10.0.0.5" });
    const object: Fixture = { metadata: { ...old.metadata }, spec: { type: "NodePort", ports: [{ ...port }] } };
    service.defaults?.(object, DEFAULT_RELEASE);
    patchAllocatedValues(object, old);
    normalizeClusterIPs(object, old);
    expect(object.spec).toMatchObject({
      clusterIP: "10.0.0.5",
      clusterIPs: ["10.0.0.5"],
      ports: [{ nodePort: 30001 }],
    });
    object.spec.clusterIP = "10.0.0.6";
    normalizeClusterIPs(object, old);
    expect(text(service.validateUpdate?.(object, old, DEFAULT_RELEASE) ?? [])).toEqual([
      'spec.clusterIPs[0]: Invalid value: ["10.0.0.6"]: may not change once set',
    ]);
  });

  it("drops fields that no longer apply when the type changes", () => {
    const old = of({ type: "LoadBalancer", ports: [{ ...port, nodePort: 30001 }], clusterIP: "10.0.0.5" });
    const object = structuredClone(old);
    object.spec.type = "ClusterIP";
    service.prepareForUpdate?.(object, old, ctx);
    expect(object.spec.ports[0].nodePort).toBeUndefined();
    expect(object.spec.externalTrafficPolicy).toBeUndefined();
    expect(object.spec.allocateLoadBalancerNodePorts).toBeUndefined();
    expect(text(service.validateUpdate?.(object, old, DEFAULT_RELEASE) ?? [])).toEqual([]);
  });

  it.each([
    ["defaults to SingleStack", { ports: [port] }, ["IPv4"], { ipFamilies: ["IPv4"], ipFamilyPolicy: "SingleStack" }],
    [
      "defaults to RequireDualStack when headless without a selector",
      { clusterIP: "None" },
      ["IPv4"],
      { ipFamilies: ["IPv4", "IPv6"], ipFamilyPolicy: "RequireDualStack" },
    ],
    [
      "defaults to SingleStack when headless with a selector",
      { clusterIP: "None", selector: { a: "b" } },
      ["IPv4"],
      { ipFamilies: ["IPv4"], ipFamilyPolicy: "SingleStack" },
    ],
    [
      "gets one family for PreferDualStack in a single-stack cluster",
      { ipFamilyPolicy: "PreferDualStack" },
      ["IPv4"],
      { ipFamilies: ["IPv4"], ipFamilyPolicy: "PreferDualStack" },
    ],
    [
      "gets both families for PreferDualStack in a dual-stack cluster",
      { ipFamilyPolicy: "PreferDualStack" },
      ["IPv6", "IPv4"],
      { ipFamilies: ["IPv6", "IPv4"] },
    ],
  ])("%s", (_title, spec, configured, expected) => {
    const object = of(spec);
    expect(initIPFamilies(object, undefined, configured)).toEqual([]);
    expect(object.spec).toMatchObject(expected);
  });

  it.each([
    [
      "rejects RequireDualStack in an IPv4 cluster",
      { ipFamilyPolicy: "RequireDualStack" },
      'spec.ipFamilyPolicy: Invalid value: "RequireDualStack": this cluster is not configured for dual-stack services',
    ],
    [
      "rejects the IPv6 family in an IPv4 cluster",
      { ipFamilies: ["IPv6"] },
      'spec.ipFamilies[0]: Invalid value: "IPv6": not configured on this cluster',
    ],
    [
      "rejects an IPv6 clusterIP in an IPv4 cluster",
      { clusterIP: "fd00::1" },
      'spec.clusterIPs[0]: Invalid value: ["fd00::1"]: IPv6 is not configured on this cluster',
    ],
  ])("%s", (_title, spec, message) => {
    expect(text(initIPFamilies(of(spec), undefined, ["IPv4"]))).toEqual([message]);
  });

  it("prints addresses and ports", () => {
    const lb = of({
      type: "LoadBalancer",
      ports: [{ ...port, nodePort: 30001 }],
      clusterIP: "10.0.0.5",
      selector: { b: "2", a: "1" },
    });
    expect(service.printer?.row(lb, ctx).cells).toEqual([
      "s",
      "LoadBalancer",
      "10.0.0.5",
      "<pending>",
      "80:30001/TCP",
      "<unknown>",
      "a=1,b=2",
    ]);
    lb.status = { loadBalancer: { ingress: [{ hostname: "h" }, { ip: "1.2.3.4" }] } };
    expect(service.printer?.row(lb, ctx).cells[3]).toBe("1.2.3.4,h");
  });

  it("warns about what a headless Service ignores", () => {
    expect(service.warnings?.(of({ clusterIP: "None", externalIPs: ["10.1.1.1"], externalName: "x" }))).toEqual([
      "spec.externalIPs is ignored for headless services",
      'spec.externalName is ignored when spec.type is not "ExternalName"',
    ]);
  });
});
