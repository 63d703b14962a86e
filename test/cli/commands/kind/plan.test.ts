import fs from "node:fs";
import os from "node:os";
import path from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { parseKindConfig } from "../../../../cli/commands/kind/config.js";
import { type KindCreateRequest, planKindCluster } from "../../../../cli/commands/kind/plan.js";
import { namedClusterFolder } from "../../../../host/named-clusters.js";

const HEADER = "kind: Cluster\napiVersion: kind.x-k8s.io/v1alpha4\n";
const ROLE = "node-role.kubernetes.io/control-plane";
const taints = [{ key: ROLE, effect: "NoSchedule" }];

async function plan(yaml: string, request: Partial<KindCreateRequest> = {}) {
  const kindConfig = await parseKindConfig(HEADER + yaml, "kind.yaml");
  return planKindCluster({ name: "e2e", kindConfig, settings: {}, extraPools: [], ...request });
}

const patches = (...documents: object[]): string =>
  `kubeadmConfigPatches: ${JSON.stringify(documents.map((document) => JSON.stringify(document)))}`;
const kubelet = (step: string, kubeletExtraArgs: object) => ({
  kind: `${step}Configuration`,
  nodeRegistration: { kubeletExtraArgs },
});
const apiServer = (extraArgs: object, fields = {}) => ({
  kind: "ClusterConfiguration",
  apiServer: { extraArgs, ...fields },
});

describe("a kind configuration", () => {
  it.each([
    "",
    "nodes:\nnetworking:\nfeatureGates:",
    "nodes: [{ extraMounts: [] }]\nnetworking: { ipFamily: ipv4, disableDefaultCNI: false, apiServerPort: -1 }",
  ])("gives one untainted control plane node for %j", async (yaml) => {
    expect((await plan(yaml)).flags).toEqual({
      name: "e2e",
      environment: "kind-full",
      nodePools: [{ name: "control-plane", nodeName: "e2e-control-plane", labels: { [ROLE]: "" } }],
    });
  });

  it("numbers the nodes of each role, and taints the control plane", async () => {
    const { flags } = await plan("nodes: [{}, { role: worker }, {}, { role: worker, labels: { ssd: true } }]");
    expect(flags.nodePools).toMatchObject([
      { nodeName: "e2e-control-plane", taints },
      { nodeName: "e2e-worker" },
      { nodeName: "e2e-control-plane2", taints },
      { nodeName: "e2e-worker2", labels: { ssd: "true" } },
    ]);
  });

  it("keeps the text of labels, also through an alias", async () => {
    const { flags } = await plan(
      "nodes: [{ labels: &all { v: 1.10, n: 010, ssd: yes, none: } }, { labels: { <<: *all } }]",
    );
    const labels = { v: "1.10", n: "010", ssd: "yes", none: "" };
    expect(flags.nodePools).toMatchObject([{ labels }, { labels }]);
  });

  it("maps ports on loopback, unless they have an address", async () => {
    const { kindSettings } = await plan(
      "nodes: [{ extraPortMappings: [{ containerPort: 80, hostPort: 8080 }, { containerPort: 53, protocol: udp, listenAddress: 0.0.0.0 }] }]",
    );
    expect(kindSettings.portMappings).toEqual([
      { node: "e2e-control-plane", containerPort: 80, hostPort: 8080, listenAddress: "127.0.0.1", protocol: "TCP" },
      { node: "e2e-control-plane", containerPort: 53, hostPort: 0, listenAddress: "0.0.0.0", protocol: "UDP" },
    ]);
  });

  it("gives one notice for the settings that clients cannot observe", async () => {
    const lines = [
      patches(apiServer({ v: "4" })),
      "containerdConfigPatches: ['config_path = 1']",
      "runtimeConfig: { batch/v1: true, api/alpha: false }",
      "nodes: [{ extraMounts: [{ hostPath: hosts, containerPath: /etc/containerd/certs.d }] }]",
    ];
    expect((await plan(lines.join("\n"))).warnings).toEqual([
      "these settings have no effect: ClusterConfiguration.apiServer.extraArgs.v, containerdConfigPatches, the mount at /etc/containerd/certs.d",
    ]);
  });

  it.each([
    ["networking.ipFamily", "networking: { ipFamily: dual, serviceSubnet: 'fd00::/112,10.9.0.0/16' }"],
    ["networking.disableDefaultCNI", "networking: { disableDefaultCNI: true }"],
    ["runtimeConfig api/all=true", "runtimeConfig: { api/all: true }"],
    ["AllAlpha=true", "featureGates: { AllAlpha: true }"],
    ["containerdConfigPatches[0]", "containerdConfigPatches: ['[containerd.runtimes.wasm]']"],
    ["nodes[0].extraMounts[0]", "nodes: [{ extraMounts: [{ hostPath: ., containerPath: /data }] }]"],
    ["protocol SCTP", "nodes: [{ extraPortMappings: [{ containerPort: 9, protocol: SCTP }] }]"],
    ["extraArgs.oidc-client-id", patches(apiServer({ "oidc-client-id": "shop" }))],
    ["extraArgs.allow-privileged", patches(apiServer({ "allow-privileged": "false" }))],
    ["--authorization-mode", patches(apiServer({ "authorization-mode": "RBAC,Webhook" }))],
    ["KubeletConfiguration.cpuManagerPolicy", patches({ kind: "KubeletConfiguration", cpuManagerPolicy: "static" })],
  ])("refuses %s, or warns about it on request", async (setting, yaml) => {
    await expect(plan(yaml)).rejects.toThrow(setting);
    expect((await plan(yaml, { ignoresUnsupported: true })).warnings).toContainEqual(expect.stringContaining(setting));
  });

  it("sets the API server's address and the Service range", async () => {
    const { flags } = await plan(
      "networking: { apiServerAddress: 127.0.0.2, apiServerPort: 7443, serviceSubnet: 10.9.0.0/16 }",
    );
    expect(flags).toMatchObject({ host: "127.0.0.2", port: 7443, serviceClusterIpRange: "10.9.0.0/16" });
  });

  it.each([
    ["1.34", {}],
    ["1.35", { image: "localhost:5000/node:v1.35.1" }],
    ["1.33", { image: "node:latest", settings: { kubernetesVersion: "1.33" } }],
  ])("selects Kubernetes %s with %j", async (version, request) => {
    const { flags } = await plan("nodes: [{ image: 'kindest/node:v1.34.0@sha256:12ab' }]", request);
    expect(flags.kubernetesVersion).toBe(version);
  });

  it.each([
    ["nodes: [{ extraPortMappings: [{ hostPort: 80 }] }]", "must be a list of entries with containerPort"],
    [
      "nodes: [{ extraPortMappings: [{ containerPort: 70000 }] }]",
      "kind.yaml: nodes[0].extraPortMappings[0].containerPort must be",
    ],
    ["kubeadmConfigPatches: [x]", "kubeadmConfigPatches[0] must have keys and values"],
    ["kubeadmConfigPatches: ['{']", "kubeadmConfigPatches[0]: invalid YAML"],
    [patches(kubelet("Init", { "node-labels": "a=b c" })), "nodes[0].labels: "],
    [patches(kubelet("Init", { "register-with-taints": "a:Never" })), "nodes[0].taints[0].effect"],
    ["networking: { apiServerPort: 70000 }", "networking.apiServerPort: "],
    ["node: []", 'Did you mean "nodes"?'],
    ["nodes: 3", "nodes must be a list"],
    ["nodes: [{ role: master }]", "nodes[0].role must be"],
    ["nodes: [{ role: worker }]", "at least one control-plane node"],
    ["nodes: [{ labels: { a: b c } }]", "nodes[0].labels: "],
    ["nodes: [{ image: 'node:v1.21.1' }]", "names none of mockube's Kubernetes versions"],
    ["nodes: [{ image: 'node:v1.34.0' }, { image: 'node:v1.35.0' }]", "1.34 and 1.35"],
  ])("refuses %s", async (yaml, message) => {
    await expect(plan(yaml)).rejects.toThrow(message);
  });

  it.each(["", "nodes: 3", "- a"])("refuses the file %j, which is not kind's", async (source) => {
    await expect(parseKindConfig(source, "kind.yaml")).rejects.toThrow('expected "kind: Cluster"');
  });

  it.each([
    ["../e2e", "name: must be"],
    ["a".repeat(50), "shorten the cluster's name"],
  ])("refuses the cluster name %s", async (name, message) => {
    await expect(plan("", { name })).rejects.toThrow(message);
  });
});

describe("kubeadm patches", () => {
  it("apply to the nodes that read them, and a node's own come last", async () => {
    const shared = patches(
      { kind: "InitConfiguration", nodeRegistration: { taints: [] } },
      { kind: "KubeletConfiguration", maxPods: 50 },
      kubelet("Join", { "node-labels": "tier=web", "register-with-taints": "gpu=yes:NoSchedule" }),
    );
    const own = patches(
      kubelet("Join", [{ name: "node-labels", value: "tier=db,v=1.10" }]),
      kubelet("Init", { x: "1" }),
    );
    const { flags, warnings } = await plan(`${shared}\nnodes: [{ role: worker }, {}, { role: worker, ${own} }]`);
    const gpu = [{ key: "gpu", value: "yes", effect: "NoSchedule" }];
    expect(flags.nodePools).toMatchObject([
      { labels: { tier: "web" }, taints: gpu },
      { capacity: { pods: "50" } },
      { labels: { tier: "db", v: "1.10" }, taints: gpu },
    ]);
    expect(flags.nodePools?.[1]).not.toHaveProperty("taints");
    expect(warnings).toEqual([expect.stringContaining("nodes[2].kubeadmConfigPatches[1] (as on kind)")]);
  });

  it("set the API server's options", async () => {
    const args = {
      "anonymous-auth": "false",
      "enable-admission-plugins": "NodeRestriction,AlwaysAdmit",
      "feature-gates": "MaxUnavailableStatefulSet=true",
      "service-node-port-range": "80-90",
    };
    const { flags, kindSettings } = await plan(patches(apiServer(args, { certSANs: ["shop.example"] })));
    expect(flags).toMatchObject({
      anonymousAuth: false,
      enableAdmissionPlugins: ["AlwaysAdmit"],
      featureGates: { MaxUnavailableStatefulSet: true },
      san: ["shop.example"],
    });
    expect(kindSettings.nodePorts).toEqual([80, 90]);
  });

  it.each([
    ["v1beta3", "path: /apiServer/extraArgs/api-audiences, value: shop"],
    ["v1beta4", "path: /apiServer/extraArgs/-, value: { name: api-audiences, value: shop }"],
  ])("can be JSON patches for %s", async (version, operation) => {
    const patch = {
      group: "kubeadm.k8s.io",
      version,
      kind: "ClusterConfiguration",
      patch: `- { op: add, ${operation} }`,
    };
    expect((await plan(`kubeadmConfigPatchesJSON6902: [${JSON.stringify(patch)}]`)).flags.apiAudiences).toEqual([
      "shop",
    ]);
  });

  it("read files only through mounts, and write only in the state folder", async () => {
    const root = fs.realpathSync(fs.mkdtempSync(path.join(os.tmpdir(), "kind-mounts-")));
    onTestFinished(() => fs.rmSync(root, { recursive: true }));
    const folder = path.join(root, "mounted");
    const outside = path.join(root, "outside");
    const write = (name: string, content: object) => fs.writeFileSync(path.join(folder, name), JSON.stringify(content));
    fs.mkdirSync(folder);
    fs.symlinkSync(outside, path.join(folder, "link"));
    const podSecurity = {
      apiVersion: "pod-security.admission.config.k8s.io/v1",
      kind: "PodSecurityConfiguration",
      defaults: { enforce: "baseline" },
    };
    for (const name of ["policy", "../outside"]) write(name, podSecurity);
    const planWith = (args: object) => {
      const patch = apiServer(args, { extraVolumes: [{ hostPath: "/node/files", mountPath: "/in" }] });
      return plan(
        `${patches(patch)}\nnodes: [{ extraMounts: [{ hostPath: "${folder}", containerPath: /node/files }] }]`,
      );
    };
    const planAdmission = (file: string) => {
      const plugins = [{ name: "PodSecurity", path: file }];
      write("admission", { apiVersion: "apiserver.config.k8s.io/v1", kind: "AdmissionConfiguration", plugins });
      return planWith({ "admission-control-config-file": "/in/admission" });
    };

    expect((await planWith({ "audit-policy-file": "/in/policy", "audit-log-path": "/in/log" })).flags).toMatchObject({
      auditPolicyFile: path.join(folder, "policy"),
      auditLogPath: path.join(namedClusterFolder("e2e"), "kind-audit/audit.log"),
    });
    expect((await planAdmission("policy")).kindSettings.podSecurity).toMatchObject({
      defaults: { enforce: "baseline" },
    });
    for (const file of [outside, "/in/../outside", "/in/link"]) {
      await expect(planWith({ "token-auth-file": file })).rejects.toThrow(/extraMounts provides|leaves its mount/);
      await expect(planAdmission(file)).rejects.toThrow(/extraMounts provides|leaves its mount/);
    }
  });
});

describe("mockube's config file under kind", () => {
  it("passes on every key but those that locate the cluster", async () => {
    const settings = { name: "other", memory: true, gatewayApi: true, port: 1234, nodes: 2 };
    const { flags, ignoredKeys } = await plan("networking: { apiServerPort: 7443 }", { settings });
    expect(ignoredKeys).toEqual(["name", "memory"]);
    expect(flags).toMatchObject({ name: "e2e", gatewayApi: true, port: 1234 });
    expect(flags.nodePools).toMatchObject([{ taints }, { nodeName: "e2e-worker" }]);
  });

  it("adds its node pools to kind's nodes", async () => {
    const { flags } = await plan("", { extraPools: [{ name: "gpu" }] });
    expect(flags.nodePools).toMatchObject([{ taints }, { name: "gpu" }]);
  });
});
