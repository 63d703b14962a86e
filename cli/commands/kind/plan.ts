/** Decides the options of `mockube up` for `kind create cluster`. */
import { getRelease, KUBERNETES_VERSIONS, parseKubernetesVersion } from "../../../api/kinds/releases/index.js";
import { splitReference } from "../../../api/machinery/image-reference.js";
import { decodeConfig } from "../../../cluster/options/config-file/decode.js";
import type { FlagKey, FlagValues } from "../../../cluster/options/flags/types.js";
import { activeKeys, filterFlags, overrideFlags } from "../../../cluster/options/flags/values.js";
import type { KindSettings } from "../../../cluster/options/kind-settings.js";
import { countNodes } from "../../../cluster/options/node-pools.js";
import { namedClusterFolder } from "../../../host/named-clusters.js";
import { UserError } from "../../../host/user-error.js";
import type { NodePool } from "../../../kubelet/index.js";
import type { KindClusterConfig, KindNode } from "./config.js";
import { translateApiServer } from "./translate/apiserver.js";
import { checkRuntimeConfig, selectGates, takeGates } from "./translate/features.js";
import { KubeadmPatcher, type KubeadmSettings, readPatches } from "./translate/kubeadm.js";
import { ApiServerFiles } from "./translate/mounts.js";
import { isControlPlane, type PatchedNode, translateNode, translatePortMappings } from "./translate/nodes.js";
import { TranslationReport } from "./translate/report.js";
import { reportContainerd, reportNetworking, reportRemaining } from "./translate/untranslated.js";

/** kind's command line decides where the cluster is, and how long it lives. */
const IGNORED_KEYS: readonly FlagKey[] = ["name", "state", "memory", "kubeconfig", "ifNotRunning", "endWithParent"];

/** The field of a kind configuration that each flag comes from, for error messages. */
const KIND_FIELDS: Readonly<Record<string, string>> = {
  host: "networking.apiServerAddress",
  port: "networking.apiServerPort",
  serviceClusterIpRange: "networking.serviceSubnet",
  clusterDomain: "ClusterConfiguration.networking.dnsDomain",
  san: "ClusterConfiguration.apiServer.certSANs",
  nodePools: "nodes",
};

export interface KindCreateRequest {
  readonly name: string;
  /** The node image from the command line. */
  readonly image?: string;
  readonly kindConfig: KindClusterConfig;
  /** The settings of mockube's config file, which take precedence. */
  readonly settings: FlagValues;
  /** The node pools of that file, which are added to kind's nodes. */
  readonly extraPools: readonly NodePool[];
  /** Whether a setting that mockube lacks is a warning, instead of an error. */
  readonly ignoresUnsupported?: boolean;
}

interface KindPlan {
  readonly flags: FlagValues;
  readonly kindSettings: KindSettings;
  /** The keys of mockube's config file that have no effect. */
  readonly ignoredKeys: readonly FlagKey[];
  readonly warnings: readonly string[];
}

function listNodes({ kindConfig, settings }: KindCreateRequest): KindNode[] {
  if (settings.nodes !== undefined)
    return Array.from({ length: settings.nodes }, (_, i) => (i === 0 ? {} : { role: "worker" }));
  return kindConfig.nodes?.length ? kindConfig.nodes.map((node) => node ?? {}) : [{}];
}

/** The first control plane node runs `kubeadm init`, so its patches decide the settings of the whole cluster. */
function applyPatches(request: KindCreateRequest, report: TranslationReport) {
  const kindNodes = listNodes(request);
  const initIndex = kindNodes.findIndex(isControlPlane);
  const sharedPatches = readPatches(request.kindConfig, "");
  const patchesByNode = kindNodes.map((node, i) => [...sharedPatches, ...readPatches(node, `nodes[${i}].`)]);
  const patcher = new KubeadmPatcher(report);

  const counts = { "control-plane": 0, worker: 0 };
  const nodes = kindNodes.map((node, i): PatchedNode => {
    const role = node.role ?? "control-plane";
    const ordinal = ++counts[role];
    const registration = patcher.settings(
      i === initIndex ? "InitConfiguration" : "JoinConfiguration",
      patchesByNode[i],
    );
    return { ...node, prefix: `nodes[${i}].`, poolName: ordinal === 1 ? role : `${role}${ordinal}`, registration };
  });
  const initPatches = patchesByNode[initIndex] ?? sharedPatches;
  const cluster = patcher.settings("ClusterConfiguration", initPatches);
  const kubelet = patcher.settings("KubeletConfiguration", initPatches);
  const proxy = patcher.settings("KubeProxyConfiguration", initPatches);
  patcher.reportUnused(patchesByNode.flat());
  return { nodes, cluster, kubelet, documents: [cluster, kubelet, proxy, ...nodes.map((node) => node.registration)] };
}

function translateNetworking({ networking }: KindClusterConfig, cluster: KubeadmSettings, report: TranslationReport) {
  const subnets = (cluster.takeText("networking.serviceSubnet") ?? networking?.serviceSubnet)?.split(",") ?? [];
  const ipv6Subnet = subnets.find((subnet) => subnet.includes(":"));
  if (ipv6Subnet) report.refuse(`networking.serviceSubnet ${ipv6Subnet}`, "mockube has no IPv6");
  const names = cluster.takeList("apiServer.certSANs")?.filter(Boolean);
  const port = networking?.apiServerPort;
  return {
    host: networking?.apiServerAddress,
    // Both 0 and -1 ask for a free port, which is the default of a named cluster.
    port: port === 0 || port === -1 ? undefined : port,
    serviceClusterIpRange: subnets.find((subnet) => subnet !== ipv6Subnet),
    clusterDomain: cluster.takeText("networking.dnsDomain"),
    san: names?.length ? names : undefined,
  };
}

function versionOfImage(image: string): string {
  const [, minorVersion = ""] = /^v?(\d+\.\d+)/.exec(splitReference(image).tag ?? "") ?? [];
  const version = parseKubernetesVersion(minorVersion);
  if (version) return version;
  throw new UserError(
    `the tag of the node image ${image} names none of mockube's Kubernetes versions (${KUBERNETES_VERSIONS.join(", ")}): choose another image, or set kubernetesVersion in the file that MOCKUBE_KIND_CONFIG names`,
  );
}

function chooseVersion({ image, kindConfig, settings }: KindCreateRequest): string | undefined {
  if (settings.kubernetesVersion) return settings.kubernetesVersion;
  const images = image ? [image] : (kindConfig.nodes ?? []).flatMap((node) => node?.image || []);
  const versions = [...new Set(images.map(versionOfImage))];
  if (versions.length > 1)
    throw new UserError(
      `the nodes' images are for Kubernetes ${versions.join(" and ")}, but mockube's nodes share one version`,
    );
  return versions[0];
}

/** Validates the translated options like those of a config file. */
function decodeOptions(translated: object): FlagValues {
  const specified = Object.entries(translated).filter(([, value]) => value !== undefined && value !== null);
  const problems: string[] = [];
  const flags = decodeConfig(Object.fromEntries(specified), ".", ([key], message) => {
    problems.push(message.replace(key, KIND_FIELDS[key] ?? key));
  });
  if (problems.length > 0) throw new UserError(problems[0]);
  return flags;
}

/** Reads only the files that the configuration mounts for the API server. Throws a UserError. */
export async function planKindCluster(request: KindCreateRequest): Promise<KindPlan> {
  const { name, kindConfig, settings, extraPools } = request;
  const kubernetesVersion = chooseVersion(request);
  const release = getRelease(kubernetesVersion);
  const report = new TranslationReport();
  const { nodes, cluster, kubelet, documents } = applyPatches(request, report);
  if (settings.nodes !== undefined && kindConfig.nodes) report.skip("nodes (MOCKUBE_KIND_CONFIG replaces them)");

  const gates = [...Object.entries(kindConfig.featureGates ?? {}), ...documents.flatMap(takeGates)];
  const ownGates = gates.filter(([gate]) => settings.featureGates?.[gate] === undefined);
  const apis = Object.entries(kindConfig.runtimeConfig ?? {}).map((setting) => setting.join("="));
  checkRuntimeConfig(apis, release, report);

  const volumes = cluster.takeList("apiServer.extraVolumes") ?? [];
  const files = new ApiServerFiles(nodes.find(isControlPlane)?.extraMounts ?? [], volumes);
  const apiServerFlags = new Map(cluster.takeAll("apiServer.extraArgs."));
  const state = namedClusterFolder(name);
  const { options, ...apiServer } = await translateApiServer(apiServerFlags, { release, state, files, report });

  // Each node has a pool of its own, because their names and labels differ.
  const isSingleNode = nodes.length + countNodes(extraPools) === 1;
  const maxPods = kubelet.takeText("maxPods");
  const pools = nodes.map((node) => translateNode(node, { clusterName: name, isSingleNode, maxPods, report }));
  const controlPlaneNodes = nodes.flatMap((node, i) => (isControlPlane(node) ? pools[i].nodeName : []));
  const portMappings = nodes.flatMap((node, i) => translatePortMappings(node, pools[i].nodeName, report));

  const fromKind = decodeOptions({
    name,
    environment: "kind-full",
    kubernetesVersion,
    featureGates: selectGates(ownGates, release, report),
    ...translateNetworking(kindConfig, cluster, report),
    ...options,
    nodePools: [...pools, ...extraPools],
  });
  const overrides = filterFlags(settings, (key) => ![...IGNORED_KEYS, "nodes", "nodePools"].includes(key));
  const flags = overrideFlags(fromKind, overrides);

  if (fromKind.auditLogPath) report.note(`the audit log is ${flags.auditLogPath}`);
  reportNetworking(kindConfig, report);
  reportContainerd(kindConfig, report);
  for (const document of documents) reportRemaining(document, report);
  for (const node of nodes) files.reportOtherMounts(node.extraMounts ?? [], node.prefix, report);
  return {
    flags,
    kindSettings: { ...apiServer, controlPlaneNodes, portMappings },
    ignoredKeys: activeKeys(settings).filter((key) => IGNORED_KEYS.includes(key)),
    warnings: report.conclude(request.ignoresUnsupported ?? false),
  };
}
