import { describe, expect, it } from "vitest";
import type { ServicePort } from "../../../api/kinds/schema/api/core.v1.js";
import type { Pod } from "../../../client/api.js";
import type { StoredService } from "../../../kubelet/network/endpoints.js";
import { base64, podEnv, podWith, start } from "./around.js";

const service = (name: string, clusterIP: string, ports: ServicePort[], namespace = "shop"): StoredService => ({
  metadata: { name, namespace },
  spec: { clusterIP, ports },
});
const MASTER = service("kubernetes", "10.96.0.1", [{ name: "https", port: 443, protocol: "TCP" }], "default");
const envOf = (pod: Pod, environment = podEnv(pod)): Record<string, string> =>
  Object.fromEntries(start(pod, environment)().env);

describe("Service environment variables", () => {
  const variablesFor = (services: readonly StoredService[], spec: object = {}): Record<string, string> => {
    const pod = podWith({}, spec);
    return envOf(pod, Object.assign(podEnv(pod), { list: services }));
  };
  const link = (name: string, port: number, protocol: string, ip: string, host = ip): Record<string, string> => {
    const prefix = `${name}_PORT_${port}_${protocol.toUpperCase()}`;
    return {
      [prefix]: `${protocol}://${host}:${port}`,
      [`${prefix}_PROTO`]: protocol,
      [`${prefix}_PORT`]: `${port}`,
      [`${prefix}_ADDR`]: ip,
    };
  };

  it("defines host, port and link variables for each port of a Service", () => {
    const ports = [
      { name: "plain-text", port: 514, protocol: "UDP" },
      { name: "tls", port: 6514 },
    ];
    expect(variablesFor([service("log-sink", "10.96.4.20", ports)])).toEqual({
      LOG_SINK_SERVICE_HOST: "10.96.4.20",
      LOG_SINK_SERVICE_PORT: "514",
      LOG_SINK_SERVICE_PORT_PLAIN_TEXT: "514",
      LOG_SINK_SERVICE_PORT_TLS: "6514",
      LOG_SINK_PORT: "udp://10.96.4.20:514",
      ...link("LOG_SINK", 514, "udp", "10.96.4.20"),
      ...link("LOG_SINK", 6514, "tcp", "10.96.4.20"),
    });
  });

  it("puts an IPv6 address in brackets only in URLs", () => {
    expect(variablesFor([service("billing", "fd00:96::c", [{ port: 3868, protocol: "SCTP" }])])).toEqual({
      BILLING_SERVICE_HOST: "fd00:96::c",
      BILLING_SERVICE_PORT: "3868",
      BILLING_PORT: "sctp://[fd00:96::c]:3868",
      ...link("BILLING", 3868, "sctp", "fd00:96::c", "[fd00:96::c]"),
    });
  });

  const beside = service("db", "10.96.0.5", [{ port: 5432 }]);
  const hosts = (env: Record<string, string>): string[] =>
    Object.keys(env).filter((name) => name.endsWith("_SERVICE_HOST"));
  it.each([
    [
      "includes the pod's namespace and the kubernetes Service",
      [MASTER, beside],
      {},
      ["KUBERNETES_SERVICE_HOST", "DB_SERVICE_HOST"],
    ],
    [
      "excludes other namespaces",
      [MASTER, service("mail", "10.96.0.6", [{ port: 25 }], "office")],
      {},
      ["KUBERNETES_SERVICE_HOST"],
    ],
    ["excludes Services without a cluster IP", [service("h", "None", [{ port: 1 }]), service("e", "", [])], {}, []],
    [
      "includes only the kubernetes Service without enableServiceLinks",
      [MASTER, beside],
      { enableServiceLinks: false },
      ["KUBERNETES_SERVICE_HOST"],
    ],
  ])("%s", (_, services, spec, expected) => expect(hosts(variablesFor(services, spec))).toEqual(expected));

  it("prefers a Service named kubernetes in the pod's namespace", () => {
    const own = service("kubernetes", "10.96.0.9", [{ port: 80 }]);
    for (const services of [
      [own, MASTER],
      [MASTER, own],
    ])
      expect(variablesFor(services)).toMatchObject({ KUBERNETES_SERVICE_HOST: "10.96.0.9" });
  });

  it("excludes a Service created after the container started", () => {
    const pod = podWith({});
    const environment = podEnv(pod);
    const early = start(pod, environment);
    environment.list = [beside];
    expect([[...early().env.keys()].length, start(pod, environment)().env.get("DB_SERVICE_HOST")]).toEqual([
      0,
      "10.96.0.5",
    ]);
  });
});

describe("container environment", () => {
  const env = (...list: object[]): Pod =>
    podWith({ env: list, resources: { requests: { cpu: "250m", memory: "64Mi" }, limits: { memory: "100M" } } });
  const fieldOf = (fieldPath: string): string | undefined =>
    envOf(env({ name: "X", valueFrom: { fieldRef: { fieldPath } } })).X;
  it.each([
    ["metadata.name", "web-0"],
    ["metadata.namespace", "shop"],
    ["metadata.uid", "uid-0"],
    ["metadata.labels['app']", "web"],
    ["metadata.labels['none']", ""],
    ["metadata.annotations['note']", "é"],
    ["metadata.annotations['kubernetes.io/config.source']", "api"],
    ["spec.nodeName", "node-1"],
    ["spec.serviceAccountName", "robot"],
    ["status.hostIP", "172.18.0.2"],
    ["status.hostIPs", "172.18.0.2"],
    ["status.podIP", "10.244.0.7"],
    ["status.podIPs", "10.244.0.7"],
  ])("resolves the fieldRef %s", (path, expected) => expect(fieldOf(path)).toBe(expected));

  const amount = (resource: string, divisor?: string): string | undefined =>
    envOf(env({ name: "X", valueFrom: { resourceFieldRef: { resource, divisor } } })).X;
  it.each([
    ["requests.cpu", undefined, "1"],
    ["requests.cpu", "1m", "250"],
    ["requests.memory", "0", "67108864"],
    ["requests.memory", "1Mi", "64"],
    ["requests.ephemeral-storage", undefined, "0"],
    ["requests.hugepages-2Mi", undefined, "0"],
    ["limits.memory", "1Mi", "96"],
    ["limits.cpu", "1m", "3920"],
    ["limits.cpu", "1", "4"],
    ["limits.ephemeral-storage", "1Gi", "90"],
  ])("resolves the resourceFieldRef %s with divisor %s", (resource, divisor, expected) =>
    expect(amount(resource, divisor)).toBe(expected),
  );

  it("falls back to pod-level limits before the node's allocatable", () => {
    const pod = podWith(
      { env: [{ name: "X", valueFrom: { resourceFieldRef: { resource: "limits.cpu", divisor: "1m" } } }] },
      { resources: { limits: { cpu: "700m" } } },
    );
    expect(envOf(pod).X).toBe("700");
  });

  it("expands references to earlier and Service variables, and lets the last duplicate win", () => {
    const pod = env(
      { name: "A", value: "$(B)" },
      { name: "B", value: "b" },
      { name: "C", value: "$(A)-$(B)-$(KUBERNETES_SERVICE_PORT)" },
      { name: "D" },
      { name: "B", value: "$(B)$$" },
    );
    const values = envOf(pod, Object.assign(podEnv(pod), { list: [MASTER] }));
    expect(values).toMatchObject({ A: "$(B)", C: "$(B)-b-443", D: "", B: "b$" });
  });

  it("resolves envFrom with prefixes and key references, with env taking precedence", () => {
    const pod = podWith({
      envFrom: [
        { configMapRef: { name: "settings" } },
        { prefix: "S_", secretRef: { name: "keys" } },
        { secretRef: { name: "none", optional: true } },
      ],
      env: [
        { name: "color", value: "$(color)ish" },
        { name: "PASSWORD", valueFrom: { secretKeyRef: { name: "keys", key: "password" } } },
        { name: "SIZE", valueFrom: { configMapKeyRef: { name: "settings", key: "size" } } },
        { name: "ABSENT", valueFrom: { configMapKeyRef: { name: "settings", key: "none", optional: true } } },
        { name: "size", valueFrom: { secretKeyRef: { name: "none", key: "size", optional: true } } },
      ],
    });
    const environment = podEnv(pod);
    environment.objects.set("ConfigMap/settings", {
      metadata: {},
      data: { color: "red", size: "9" },
      binaryData: { raw: "AA==" },
    });
    environment.objects.set("Secret/keys", { metadata: {}, data: { password: base64("pä$$") } });
    expect(envOf(pod, environment)).toEqual({
      color: "redish",
      size: "9",
      S_password: "pä$$",
      PASSWORD: "pä$$",
      SIZE: "9",
    });
  });

  it("uses the values from when the container started", () => {
    const pod = podWith({
      envFrom: [{ configMapRef: { name: "settings" } }],
      env: [{ name: "APP", valueFrom: { fieldRef: { fieldPath: "metadata.labels['app']" } } }],
    });
    const environment = podEnv(pod);
    environment.objects.set("ConfigMap/settings", { metadata: {}, data: { color: "red" } });
    const launchConfig = start(pod, environment);
    environment.objects.set("ConfigMap/settings", { metadata: {}, data: { color: "blue" } });
    environment.now = { ...pod, metadata: { ...pod.metadata, labels: { app: "other" } } };
    expect(Object.fromEntries(launchConfig().env)).toEqual({ color: "red", APP: "web" });
  });

  it("reads a fileKeyRef from an emptyDir", () => {
    const ref = (key: string, optional = false): object => ({
      name: key,
      valueFrom: { fileKeyRef: { volumeName: "out", path: "env/all", key, optional } },
    });
    const pod = podWith({ env: [ref("A"), ref("B", true)] }, { volumes: [{ name: "out", emptyDir: {} }] });
    const environment = podEnv(pod);
    const read = (folder: string, path: string): string | undefined =>
      `${folder}/${path}` === "/state/pods/uid-0/volumes/out/env/all" ? "A='1'\n" : undefined;
    Object.assign(environment, { folders: { ...environment.folders, read } });
    expect(envOf(pod, environment)).toEqual({ A: "1" });
  });
});

describe("container configuration", () => {
  it("has the expanded command, normalized image, user and terminal settings", () => {
    const pod = podWith(
      {
        env: [{ name: "WHO", value: "you" }],
        command: ["sh", "-c"],
        args: ["echo $(WHO) $$(WHO) $(NOBODY)"],
        workingDir: "/srv",
        stdin: true,
        stdinOnce: true,
        tty: true,
        terminationMessagePath: "/dev/termination-log",
        securityContext: { runAsUser: 7, readOnlyRootFilesystem: true },
      },
      { securityContext: { runAsUser: 1, runAsGroup: 2, fsGroup: 3, supplementalGroups: [4, 5] } },
    );
    const { env, mounts, limits, pidNamespace: processes, ...rest } = start(pod)();
    expect(rest).toEqual({
      image: { domain: "docker.io", path: "library/nginx" },
      command: ["sh", "-c"],
      args: ["echo you $(WHO) $(NOBODY)"],
      workingDir: "/srv",
      uid: 7,
      gid: 2,
      groups: [3, 4, 5],
      hostname: "web-0",
      address: "10.244.0.7",
      isRootReadOnly: true,
      stdin: true,
      stdinOnce: true,
      tty: true,
      terminationMessagePath: "/dev/termination-log",
    });
  });

  it("leaves unset fields to the image's defaults", () => {
    const { env, mounts, limits, pidNamespace: processes, ...rest } = start(podWith({}))();
    expect(rest).toEqual({
      image: { domain: "docker.io", path: "library/nginx" },
      hostname: "web-0",
      address: "10.244.0.7",
    });
  });
});
