/**
 * The flags of `mockube up` and `mockube exec`. Their command lines, the keys of a config file and its JSON Schema are
 * all derived from these definitions.
 */
import { DEFAULT_RELEASE, KUBERNETES_VERSIONS, NEWEST_VERSION } from "../../../api/kinds/releases/index.js";
import { PODS_MODES } from "../../../dns/plugins/kubernetes/zone.js";
import { CONTAINER_MODES } from "../../../kubelet/placeholder/annotations.js";
import { AUTHORIZATION_MODES, ENVIRONMENT_CHOICES, IMAGE_MODES, PACES, WEBHOOKS_MODES } from "../index.js";
import type { FlagDefinition, FlagKey, FlagValues } from "./types.js";
import * as types from "./value-types.js";

type FlagGroup = Readonly<Partial<Record<FlagKey, FlagDefinition>>>;

// Shared attributes of flags. `ignoredBy` lists the entry points that ignore the key in a config file, and
// `isTransient` marks a flag that a restart does not repeat.
const IGNORED_BY_EXEC = { ignoredBy: ["exec"] } as const;
const UP_ONLY = { ignoredBy: ["exec", "library"] } as const;
const UP_ONLY_TRANSIENT = { ...UP_ONLY, isTransient: true } as const;

const PROCESS = {
  detach: {
    type: types.boolean,
    description: "run in the background, and return when the cluster is ready; the log is in the state folder",
    ...UP_ONLY_TRANSIENT,
    short: "-d",
  },
  ifNotRunning: {
    type: types.boolean,
    description: "succeed without starting anything if the cluster is already running",
    ...UP_ONLY_TRANSIENT,
  },
  json: { type: types.boolean, description: "print the cluster's addresses and files as JSON", ...UP_ONLY_TRANSIENT },
  endWithParent: {
    type: types.boolean,
    description: "stop when the parent process exits or is killed; useful when tests start mockube",
    ...UP_ONLY_TRANSIENT,
    conflicts: ["detach"],
  },
} satisfies FlagGroup;

const STATE_AND_DATA = {
  name: {
    type: types.clusterName,
    argument: "name",
    description:
      "name of the cluster, instead of --state; a named cluster gets free ports and its own context, and resumes with all of its options",
    ...UP_ONLY_TRANSIENT,
    conflicts: ["state", "memory"],
  },
  state: {
    type: types.filePath,
    argument: "dir",
    description: "state folder, where the cluster is stored",
    ...IGNORED_BY_EXEC,
    isTransient: true,
  },
  memory: {
    type: types.boolean,
    description: "keep the cluster in memory and discard it on exit",
    ...IGNORED_BY_EXEC,
    isTransient: true,
  },
  fsync: {
    type: types.boolean,
    description: "flush API writes, SQL commits and snapshots to disk: slower, but they survive a power failure",
    ...IGNORED_BY_EXEC,
  },
  from: {
    type: types.filePath,
    argument: "dir",
    description: "load objects from this folder or file at startup: your manifests, or the output of `mockube export`",
    // A restart does not repeat the import, because that would revert the user's later changes.
    isTransient: true,
  },
  exportOnExit: {
    type: types.filePath,
    argument: "dir",
    description: "export the cluster's objects to this folder on exit, as `mockube export` does",
    ignoredBy: ["library"],
  },
  fromSnapshot: {
    type: types.filePath,
    argument: "file",
    description: "create the cluster from a file written by `etcdctl snapshot save`",
    isTransient: true,
  },
} satisfies FlagGroup;

const CLUSTER = {
  kubernetesVersion: {
    type: types.kubernetesVersion,
    argument: "version",
    description: `Kubernetes version, from ${KUBERNETES_VERSIONS[0]} to ${NEWEST_VERSION}; 1.38 is based on its release candidate (default: ${DEFAULT_RELEASE.version})`,
    isTransient: true,
  },
  featureGates: {
    type: types.featureGates,
    argument: "list",
    description: "feature gates to switch, such as MaxUnavailableStatefulSet=true",
    isTransient: true,
  },
  environment: {
    type: types.choice(ENVIRONMENT_CHOICES),
    argument: "name",
    description:
      "platform to imitate: sets the StorageClasses, CSI drivers and load balancers; local suits tutorials. Without it, the cluster is like eks, but has a default StorageClass",
  },
  nodes: {
    type: types.integer(5000),
    argument: "count",
    description: "number of simulated nodes in a new cluster, spread over three zones; the environment local has 1",
    isTransient: true,
  },
  nodePools: {
    type: types.filePath,
    argument: "file",
    description: "YAML file with the node pools of a new cluster, instead of --nodes",
    isTransient: true,
    conflicts: ["nodes"],
  },
  authorization: {
    type: types.choice(AUTHORIZATION_MODES),
    argument: "mode",
    description: "authorization mode of the API server; AlwaysAllow implies --no-anonymous-auth",
  },
  // This defaults to true, so the description is that of `--no-anonymous-auth`.
  anonymousAuth: { type: types.boolean, description: "refuse requests without credentials, including health checks" },
  controllers: {
    type: types.nameList,
    argument: "names",
    description:
      "comma-separated controllers to run, named as in kube-controller-manager; none runs only the API server (default: all)",
  },
} satisfies FlagGroup;

const SIMULATION = {
  pace: { type: types.choice(PACES), argument: "name", description: "how fast simulated pods start and stop" },
  nodeMonitorGracePeriod: {
    type: types.duration,
    argument: "duration",
    description: "how long a node may be silent before it becomes NotReady (default: 50s)",
  },
  images: {
    type: types.choice(IMAGE_MODES),
    argument: "which",
    description:
      "known: pulling a tag of a well-known image that was never published fails. any: every image exists and runs",
  },
  containers: {
    type: types.choice(CONTAINER_MODES),
    argument: "mode",
    description: "opaque: run no built-in programs, so servers become ready, and init containers and Jobs succeed",
  },
  certManager: {
    type: types.boolean,
    description: "install cert-manager's CRDs, issue SelfSigned and CA Certificates, and inject CA bundles",
  },
  placeholderSecrets: {
    type: types.boolean,
    description: "create a placeholder for a missing Secret that a skipped container had permission to create",
  },
  strict: {
    type: types.boolean,
    description: "make a container fail if mockube does not simulate its command, instead of skipping the command",
  },
  failOnAssumption: {
    type: types.boolean,
    description:
      "make a container fail if it would end successfully only because mockube assumed a result, such as a placeholder's response",
  },
  assumeSuccess: {
    type: types.boolean,
    description:
      "let a Helm test succeed although it did not run, and a script although it failed after a placeholder's response or a skipped program",
  },
  clock: {
    type: types.choice(["real", "manual", "skipping"]),
    argument: "kind",
    description:
      "manual: time moves only with `mockube clock`. skipping: time jumps to the next timer whenever the cluster is idle",
  },
  program: {
    type: types.imageModules,
    argument: "name=file",
    description: "run this JavaScript module in containers that use the image; can be repeated",
  },
  realImages: {
    type: types.nameList,
    argument: "names",
    description: "comma-separated images that really run, with Podman and runc, or * for all (Linux only)",
  },
  enforceLimits: {
    type: types.boolean,
    description: "enforce the memory and CPU limits of real containers, and measure their usage (needs cgroup v2)",
  },
  shutdownSeconds: {
    type: types.integer(86_400),
    argument: "seconds",
    description: "the longest that a stop waits for containers to save their data (default: 90)",
  },
  run: {
    type: { schema: { type: "array" } },
    description: "programs of this machine that run in place of images",
    isFileOnly: true,
  },
} satisfies FlagGroup;

const API_SERVER = {
  host: {
    type: types.host,
    argument: "address",
    description: "address or host name to listen on; 0.0.0.0 listens on all interfaces",
    ...IGNORED_BY_EXEC,
  },
  port: {
    type: types.port,
    argument: "port",
    description: "port of the API server; 0 picks a free port",
    ...IGNORED_BY_EXEC,
  },
  san: {
    type: types.repeated(types.parseHostName),
    argument: "name",
    description:
      "extra host name or address for the server certificate, for clients on other machines; can be repeated",
    ...IGNORED_BY_EXEC,
  },
  kubeconfig: {
    type: types.filePath,
    argument: "file",
    description: "add the cluster to this kubeconfig, keeping its other entries (default: a file in the state folder)",
    ...IGNORED_BY_EXEC,
    isTransient: true,
  },
  internalKubeconfig: {
    type: types.filePath,
    argument: "file",
    description:
      "write a world-readable copy of the kubeconfig for other containers, with the first --san as the server's host",
    ...UP_ONLY,
  },
  controlPort: {
    type: types.port,
    argument: "port",
    description: "serve the control API over gRPC on this port; 0 picks a free port",
    ...IGNORED_BY_EXEC,
  },
  etcdPort: {
    type: types.port,
    argument: "port",
    description: "serve the etcd API on this port, for etcdctl; 0 picks a free port",
    ...IGNORED_BY_EXEC,
  },
} satisfies FlagGroup;

const DNS = {
  dnsPort: {
    type: types.port,
    argument: "port",
    description: "port of the DNS server (UDP and TCP); 0 picks a free port",
    ...IGNORED_BY_EXEC,
  },
  clusterDomain: {
    type: types.clusterDomain,
    argument: "domain",
    description: "DNS domain of the cluster's Services and pods (default: cluster.local)",
    isTransient: true,
  },
  corefile: {
    type: types.filePath,
    argument: "file",
    description: "Corefile for the DNS server (default: the ConfigMap kube-system/coredns)",
  },
  dnsPods: {
    type: types.choice(PODS_MODES),
    argument: "mode",
    description: "which pod names resolve: all, only those of existing pods, or none; overrides the Corefile",
  },
  grpcPort: {
    type: types.port,
    argument: "port",
    description: "serve DNS over gRPC (CoreDNS's DnsService) on this port; 0 picks a free port",
    ...IGNORED_BY_EXEC,
  },
  grpcPlaintext: { type: types.boolean, description: "serve DNS over gRPC without TLS", ...IGNORED_BY_EXEC },
  dnsUpstream: {
    type: types.string,
    argument: "address",
    description: "DNS server to forward external names to (default: such queries are refused)",
  },
  dnsExtra: {
    type: types.extraDnsPorts,
    argument: "mode=port,...",
    description: "extra DNS ports, each with its own --dns-pods mode",
    ...IGNORED_BY_EXEC,
  },
} satisfies FlagGroup;

const SERVICES_AND_INGRESSES = {
  serviceClusterIpRange: {
    type: types.serviceRange,
    argument: "cidr",
    description: "IPv4 range for the cluster IPs of Services (default: 10.96.0.0/16)",
  },
  publishNodeports: {
    type: types.boolean,
    description: "open the node ports of Services on 127.0.0.1, as `up --environment local` does by default",
  },
  publishIngress: {
    type: types.port,
    argument: "port",
    description: "serve Ingresses on this port of 127.0.0.1; 0 picks a free port",
  },
  publishIngressTls: {
    type: types.port,
    argument: "port",
    description: "also serve Ingresses over HTTPS on this port, with their TLS Secrets",
  },
  gatewayApi: {
    type: types.boolean,
    description: "install the Gateway API's CRDs and the GatewayClass mockube, and serve its Gateways",
  },
  gatewayClasses: {
    type: types.repeated(types.parseNameList),
    argument: "names",
    description: "also serve the Gateways of these classes, separated by commas",
  },
  publishGateway: {
    type: types.gatewayPorts,
    argument: "mapping",
    description: "open a Gateway's port on 127.0.0.1: [NAMESPACE/]NAME:PORT=LOCAL_PORT; can be repeated",
  },
} satisfies FlagGroup;

const WEB_UI = {
  pagePort: {
    type: types.port,
    argument: "port",
    description: "port of the web UI (default: 6480, or a free port)",
    ...UP_ONLY,
  },
  pageHost: {
    type: types.host,
    argument: "address",
    description: "address to serve the web UI on, without TLS",
    ...UP_ONLY,
  },
  // This defaults to true, so the description is that of `--no-page`.
  page: { type: types.boolean, description: "do not serve the web UI", ...UP_ONLY },
} satisfies FlagGroup;

const AUTHENTICATION = {
  clientCaFile: {
    type: types.filePath,
    argument: "file",
    description: "also accept client certificates signed by the CAs in this PEM file",
  },
  tokenAuthFile: {
    type: types.filePath,
    argument: "file",
    description: 'file of static tokens; each line is TOKEN,NAME,UID or TOKEN,NAME,UID,"GROUP,GROUP"',
  },
  serviceAccountIssuer: {
    type: types.repeated(),
    argument: "name",
    description: "issuer of service account tokens; if repeated, the first issues tokens and all are accepted",
  },
  serviceAccountKeyFile: {
    type: types.filePaths,
    argument: "file",
    description: "PEM file with keys that verify service account tokens; can be repeated",
  },
  serviceAccountSigningKeyFile: {
    type: types.filePath,
    argument: "file",
    description: "PEM file with the private key that signs service account tokens (default: the cluster's own key)",
  },
  serviceAccountJwksUri: {
    type: types.string,
    argument: "url",
    description: "URL of the public keys in the OpenID discovery document (default: this server)",
  },
  apiAudiences: {
    type: types.repeated((text) => text.split(",")),
    argument: "names",
    description: "comma-separated audiences accepted in service account tokens (default: the issuers)",
  },
} satisfies FlagGroup;

const ADMISSION = {
  enableAdmissionPlugins: {
    type: types.admissionPlugins,
    argument: "names",
    description: "comma-separated admission plugins to enable in addition to the default ones",
  },
  disableAdmissionPlugins: {
    type: types.admissionPlugins,
    argument: "names",
    description: "comma-separated admission plugins to disable",
  },
  admissionControlConfigFile: {
    type: types.filePath,
    argument: "file",
    description: "AdmissionConfiguration with Pod Security defaults and exemptions",
  },
  service: {
    type: types.serviceAddresses,
    argument: "name.namespace=host:port",
    description: "send webhook calls for this Service to a program outside the cluster; can be repeated",
  },
  webhooks: {
    type: types.choice(WEBHOOKS_MODES),
    argument: "mode",
    description:
      "how to treat webhooks served by simulated pods, which cannot respond. lenient: allow the request with a warning. strict: treat the webhook as unreachable",
  },
} satisfies FlagGroup;

const AUDIT_LOG = {
  auditLogPath: {
    type: types.filePath,
    argument: "file",
    description: "log API requests to this file as JSON lines; - means stdout",
  },
  auditPolicyFile: {
    type: types.filePath,
    argument: "file",
    description:
      "audit policy that selects requests and their level of detail (default: the metadata of every request)",
  },
  auditLogFormat: {
    type: types.choice(["json", "legacy"]),
    argument: "format",
    description: "format of the audit log",
  },
  auditLogMode: {
    type: types.choice(["batch", "blocking"]),
    argument: "mode",
    description: "batch writes audit events in the background, and blocking before each response",
  },
  auditLogMaxsize: {
    type: types.integer(1_000_000),
    argument: "megabytes",
    description: "size in megabytes at which the audit log is rotated; 0 means never",
  },
  auditLogMaxbackup: {
    type: types.integer(1_000_000),
    argument: "files",
    description: "number of rotated audit logs to keep; 0 means all",
  },
  auditLogMaxage: {
    type: types.integer(1_000_000),
    argument: "days",
    description: "number of days to keep rotated audit logs; 0 means no limit",
  },
} satisfies FlagGroup;

const OTHER_OPTIONS = {
  logLevel: {
    type: types.choice(["silent", "error", "warn", "info", "debug"]),
    argument: "level",
    description: "log to stderr as JSON lines",
    ...UP_ONLY,
  },
} satisfies FlagGroup;

/** The flags by their headings in the help. */
export const FLAG_GROUPS: Readonly<Record<string, FlagGroup>> = {
  "Process:": PROCESS,
  "State and data:": STATE_AND_DATA,
  "Cluster:": CLUSTER,
  "Simulation:": SIMULATION,
  "API server:": API_SERVER,
  "DNS:": DNS,
  "Services, Ingresses and Gateways:": SERVICES_AND_INGRESSES,
  "Web UI:": WEB_UI,
  "Authentication:": AUTHENTICATION,
  "Admission:": ADMISSION,
  "Audit log:": AUDIT_LOG,
  "Other options:": OTHER_OPTIONS,
};

export const FLAGS: Readonly<Record<FlagKey, FlagDefinition>> = {
  ...PROCESS,
  ...STATE_AND_DATA,
  ...CLUSTER,
  ...SIMULATION,
  ...API_SERVER,
  ...DNS,
  ...SERVICES_AND_INGRESSES,
  ...WEB_UI,
  ...AUTHENTICATION,
  ...ADMISSION,
  ...AUDIT_LOG,
  ...OTHER_OPTIONS,
};

/** The defaults of `mockube up`. */
export const FLAG_DEFAULTS = {
  nodes: 3,
  authorization: "RBAC",
  anonymousAuth: true,
  pace: "brisk",
  images: "known",
  containers: "simulated",
  clock: "real",
  host: "127.0.0.1",
  port: 6443,
  dnsPort: 10053,
  page: true,
  pageHost: "127.0.0.1",
  webhooks: "lenient",
  auditLogFormat: "json",
  auditLogMode: "batch",
  auditLogMaxsize: 100,
  auditLogMaxbackup: 100,
  auditLogMaxage: 366,
  logLevel: "silent",
} as const satisfies FlagValues;

/** Flag values after the defaults were applied. */
export type DefaultedFlags = FlagValues & Required<Pick<FlagValues, keyof typeof FLAG_DEFAULTS>>;
