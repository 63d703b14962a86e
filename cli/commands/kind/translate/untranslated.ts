/** Decides whether a setting that mockube has no option for is already true, makes no difference, or is refused. */
import type { KindClusterConfig } from "../config.js";
import type { KubeadmSettings } from "./kubeadm.js";
import type { TranslationReport } from "./report.js";

/** Settings for logs, speed, the machine, and programs that mockube does not run. They match the end of a path. */
const UNOBSERVABLE = [
  /Args\.(v|vmodule|log-[\w-]+|logging-format|(also)?logtostderr|(contention-)?profiling)$/,
  /Args\.(kube-api-(qps|burst)|leader-elect[\w-]*|concurrent-[\w-]+|max-(mutating-)?requests-inflight)$/,
  /Configuration\.(logging|timeouts|clientConnection|conntrack|iptables|nftables|ipvs)\./,
  /^ClusterConfiguration\.(etcd\.local\.|clusterName$|(dns\.)?imageRepository$|apiServer\.timeoutForControlPlane$)/,
  /^ClusterConfiguration\.(controllerManager|scheduler)\.(extraVolumes|extraArgs\.(bind-address|secure-port))$/,
  /apiServer\.extraArgs\.(audit-log-(compress|batch-[\w-]+)|enable-aggregator-routing|kubelet-preferred-address-types)$/,
  /\.nodeRegistration\.(criSocket|ignorePreflightErrors|imagePullPolicy|imagePullSerial)$/,
  /kubeletExtraArgs\.(cgroup-(driver|root)|fail-swap-on|serialize-image-pulls|(registry|event)-(qps|burst))$/,
  /kubeletExtraArgs\.(image-gc-|container-log-)[\w-]+$/,
  /^KubeletConfiguration\.(cgroupDriver|cgroupRoot|failSwapOn|failCgroupV1|serializeImagePulls|maxParallelImagePulls)$/,
  /^KubeletConfiguration\.(\w+(QPS|Burst)|image\w*GC\w+|containerLog\w+|evictionHard\.(node|image)fs\.\w+)$/,
  /^KubeProxyConfiguration\.metricsBindAddress$/,
];

const DEFAULT_POD_SUBNET = "10.244.0.0/16";
/** These differ only in how the kernel is programmed. */
const PROXY_MODES = ["iptables", "ipvs", "nftables"];

/** The values that describe mockube as well as kind. */
const ACCEPTED_VALUES: Readonly<Record<string, readonly string[]>> = {
  "ClusterConfiguration.apiServer.extraArgs.allow-privileged": ["true"],
  "ClusterConfiguration.apiServer.extraArgs.enable-bootstrap-token-auth": ["true"],
  "ClusterConfiguration.networking.podSubnet": [DEFAULT_POD_SUBNET],
  "KubeProxyConfiguration.mode": PROXY_MODES,
};

export function reportUntranslated(setting: string, value: string, report: TranslationReport): void {
  if (value === "" || ACCEPTED_VALUES[setting]?.includes(value)) return;
  if (UNOBSERVABLE.some((pattern) => pattern.test(setting))) report.skip(setting);
  else report.refuse(`${setting} in a kubeadm patch`);
}

export function reportRemaining(settings: KubeadmSettings, report: TranslationReport): void {
  for (const [path, value] of settings.takeAll()) reportUntranslated(`${settings.kind}.${path}`, value, report);
}

export function reportNetworking({ networking }: KindClusterConfig, report: TranslationReport): void {
  const { ipFamily, podSubnet, disableDefaultCNI, kubeProxyMode, dnsSearch } = networking ?? {};
  if (ipFamily && ipFamily !== "ipv4") report.refuse(`networking.ipFamily ${ipFamily}`, "mockube has no IPv6");
  if (podSubnet && podSubnet !== DEFAULT_POD_SUBNET)
    report.refuse(`networking.podSubnet ${podSubnet}`, `mockube's pods are in ${DEFAULT_POD_SUBNET}`);
  if (disableDefaultCNI) report.refuse("networking.disableDefaultCNI", "mockube's pod network is built in");
  if (dnsSearch?.length) report.refuse("networking.dnsSearch", "mockube's nodes have no search domains");
  if (!kubeProxyMode || kubeProxyMode === "iptables") return;
  if (PROXY_MODES.includes(kubeProxyMode)) report.skip("networking.kubeProxyMode");
  else report.refuse(`networking.kubeProxyMode ${kubeProxyMode}`, "mockube routes Services itself");
}

/** Most patches configure registries or storage. Another runtime would change how containers behave. */
export function reportContainerd(config: KindClusterConfig, report: TranslationReport): void {
  for (const field of ["containerdConfigPatches", "containerdConfigPatchesJSON6902"] as const) {
    for (const [i, patch] of (config[field] ?? []).entries()) {
      if (/\bruntimes[./](?!["']?runc\b)/.test(patch)) report.refuse(`${field}[${i}]`, "it adds a container runtime");
      else report.skip(field);
    }
  }
}
