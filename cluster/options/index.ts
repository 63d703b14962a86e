import type { Clock, Logger } from "../../client/component/types.js";
import type { Programs } from "../../containers/own/types.js";
import type { Environment } from "../../controllers/volume/index.js";
import type { PodsMode } from "../../dns/plugins/kubernetes/answer.js";
import type { Images, NodePool, Pace } from "../../kubelet/index.js";
import type { AdmissionSettings } from "../../server/pipeline/admission/plugin-flags.js";
import type { UserInfo } from "../../server/pipeline/types.js";
import type { AuditSettings } from "../audit/log.js";
import type { RequestRecordingOptions } from "../audit/request-recorder.js";
import type { ServiceAccountOptions } from "../identity/service-accounts.js";
import type { IngressSettings } from "../network/ingress/types.js";

/** The names of kube-apiserver's authorization modes. */
export type AuthorizationMode = "RBAC" | "AlwaysAllow";

type WebhooksMode = "lenient" | "strict";

/** The settings of DNS, apart from its port. */
export interface DnsSettings {
  /** A Corefile; by default the one in the ConfigMap kube-system/coredns. */
  readonly corefile?: string;
  /** How names of pods are answered. Overrides the Corefile. */
  readonly pods?: PodsMode;
  /**
   * The DNS servers for names outside the cluster, in the format of `forward`. Without them such queries are refused.
   */
  readonly upstream?: string;
  /** Receives the lines that the Corefile asks for (`log`); by default they go to the log. */
  readonly print?: (level: "debug" | "info" | "warning" | "error", line: string) => void;
  /** Ports of additional DNS servers that answer names of pods in other ways; 0: any free port. */
  readonly extra?: Readonly<Partial<Record<PodsMode, number>>>;
  /**
   * Also serves DNS over gRPC on this port (0: any free port), with the cluster's certificate unless `plaintext` is
   * set.
   */
  readonly grpc?: { readonly port: number; readonly plaintext?: boolean };
}

/** The options of a cluster. Each has a default; none is read from the environment. */
export interface ClusterOptions extends ServiceAccountOptions {
  /**
   * The folder that keeps the cluster: its store, certificates, token, volumes and kubeconfig. Absent: the cluster is
   * in memory, with its volumes in a temporary folder.
   */
  readonly state?: string;
  /**
   * Waits for the disk with every write, so that a power cut loses no data. Default false: a power cut can lose the
   * writes that the system has not put on the disk, on Linux those of the last half minute at most. If only the process
   * ends, even when it is killed, no write is lost.
   */
  readonly fsync?: boolean;
  /** The address or name to listen on; 127.0.0.1 by default. 0.0.0.0 and :: mean all addresses of the machine. */
  readonly host?: string;
  /** More names and addresses for the server's certificate, by which clients reach the server. */
  readonly san?: readonly string[];
  /** The port of the API server; 0 (the default): any free port. */
  readonly port?: number;
  /** The port of DNS, for UDP and TCP; 0 (the default): any free port; false: no DNS. */
  readonly dnsPort?: number | false;
  /**
   * Also serves the control API over gRPC (proto/mockube/v1/control.proto) on this port (0: any free port). Forks get
   * their own port for it.
   */
  readonly control?: { readonly port: number };
  /** Also serves etcd's API on this port (0: any free port). Forks do not have it. */
  readonly etcd?: { readonly port: number };
  /**
   * A new cluster starts with the content of an etcd: a file of `etcdctl snapshot save`, from mockube or a real
   * cluster.
   */
  readonly fromSnapshot?: string;
  /**
   * Opens the node ports of Services on 127.0.0.1, as Services come and go. A function is called for each port that
   * cannot be opened; otherwise the log has a warning. Forks do not open them, because their Services have the same
   * port numbers.
   */
  readonly publishNodePorts?: boolean | ((warning: string) => void);
  /**
   * The version of Kubernetes that the cluster is, such as "1.35". Default: the newest one. It decides about
   * `/version`, the kinds and fields that are served, and rules that have changed. A state folder keeps its version,
   * until this option names a newer one.
   */
  readonly kubernetesVersion?: string;
  /** The settings of DNS. */
  readonly dns?: DnsSettings;
  /** The environment whose StorageClasses, CSI drivers and load balancers the cluster has; default eks. */
  readonly environment?: Environment;
  /** The number of simulated nodes that the first start makes; default 3, in three zones. */
  readonly nodes?: number;
  /**
   * The simulated nodes of the first start as pools of equal ones, in place of `nodes`: `[{ name: "gpu", count: 2,
   * capacity: { "nvidia.com/gpu": 1 } }]`.
   */
  readonly nodePools?: readonly NodePool[];
  /** How long simulated steps take; `instant` by default here, `brisk` in `mockube up`. */
  readonly pace?: Pace;
  /**
   * Which images exist. known, the default: a version that never existed cannot be pulled, and an image without a
   * command fails as on a real cluster. any: every image exists and runs.
   */
  readonly images?: Images;
  /**
   * Your own programs, by the names of their images: `{ "example.com/shop": { fetch: () => new Response("hello") } }`.
   * They run in this process.
   */
  readonly programs?: Programs;
  /**
   * The API server refuses to create more pods than this; default 200,000. It refuses earlier when the heap is nearly
   * full.
   */
  readonly maxPods?: number;
  /**
   * How many bytes the programs in all containers may buffer together before the largest is OOMKilled; default: an
   * eighth of the heap.
   */
  readonly programMemory?: number;
  /**
   * The shortest graceful stop of a pod in milliseconds, also at pace instant; default 0. The command line sets 250,
   * because `kubectl delete` misses a pod that is replaced at once by one with the same name. A finished Job with a TTL
   * stays as long, so that Helm sees its success.
   */
  readonly shortestStopMs?: number;
  /**
   * A file or folder with objects that the cluster starts with: manifests, or the output of `mockube export`. An
   * existing cluster is changed to match them at each start. The nodes and storage classes of an export replace the
   * default ones of a new cluster.
   */
  readonly from?: string;
  /** The kubeconfig to which the cluster is added when it is ready. */
  readonly kubeconfig?: string;
  /**
   * false: only the API server runs, as in envtest. A list: only these controllers run, by their names in
   * kube-controller-manager's `--controllers`, such as `["garbage-collector-controller",
   * "namespace-controller"]`. `gc` is short for the first; `all` and `-NAME` work too. `kubelet` and `scheduler` can
   * also be named.
   */
  readonly controllers?: boolean | readonly string[];
  /** Additional users by their bearer tokens. */
  readonly tokens?: ReadonlyMap<string, UserInfo>;
  /** The IPv4 network for the addresses of Services; default 10.96.0.0/16. */
  readonly serviceClusterIPRange?: string;
  /**
   * Admission plugins to switch on or off, by their names in kube-apiserver, and the settings of Pod Security: `{
   * podSecurity: { defaults: { enforce: "baseline" } } }`.
   */
  readonly admission?: AdmissionSettings;
  /** The server's certificate and key, in PEM. Default: one from the cluster's own certificate authority. */
  readonly certificate?: { readonly cert: string; readonly key: string };
  /** More flags of kube-apiserver to show in /flagz. They have no effect. */
  readonly flags?: Readonly<Record<string, string>>;
  /**
   * A PEM file with certificate authorities for client certificates, in addition to the cluster's own. It is read again
   * when it changes.
   */
  readonly clientCaFile?: string;
  /**
   * Serves Ingresses on this port of 127.0.0.1 (0: any free port), and with `tlsPort` also over HTTPS.
   * `Cluster.ingress` has the ports. Absent: Ingresses are stored, but not served.
   */
  readonly publishIngress?: IngressSettings;
  /**
   * What decides the rights of users: roles and bindings (RBAC, the default), or AlwaysAllow, which allows everything.
   */
  readonly authorization?: AuthorizationMode;
  /**
   * Programs outside the cluster that answer for Services, for webhooks that name a Service:
   * `{ "webhook.default": "127.0.0.1:9443" }`, or `"webhook.default:8443"` for one of its ports. The Service must
   * exist. While the cluster runs, the annotation `mockube.dev/served-at` of the Service does the same.
   */
  readonly services?: Readonly<Record<string, string>>;
  /**
   * What happens to requests whose webhook runs in simulated pods, which cannot answer. lenient, the default: they pass
   * with a Warning. strict: the webhook counts as unreachable, as if its pods were dead.
   */
  readonly webhooks?: WebhooksMode;
  /**
   * Whether the API server may connect to servers other than the cluster's own pods and `services`: webhooks with a
   * URL, Services of type ExternalName, and those with `mockube.dev/served-at`. Also whether the Corefile in the
   * ConfigMap kube-system/coredns may name files, ports and servers of this machine. Default true. Use false if the
   * cluster's administrators may not use this machine.
   */
  readonly outside?: boolean;
  /**
   * The cluster's clock: the machine's ("real", the default), or one of your own. "manual": time stands still until
   * `Cluster.time` or `mockube clock` moves it. "skipping": time passes as on the machine, and skips to the next timer
   * whenever the cluster is idle.
   */
  readonly clock?: Clock | "real" | "manual" | "skipping";
  /** The audit log. Absent: there is none, and it costs nothing. */
  readonly audit?: AuditSettings;
  /**
   * What is recorded of clients' requests, for `Cluster.requests`. Default: the last 10,000, without objects. false:
   * nothing, at no cost, until `requests.clear()`. true: also records the test's own calls, like `{ calls: true }`.
   */
  readonly requests?: RequestRecordingOptions | boolean;
  /** Returns the URL of a page about the cluster, which `mockube ui` asks for. Absent: there is no page. */
  readonly page?: () => string | undefined;
  /** The seed of all random choices, such as names and placement; random by default. */
  readonly seed?: number;
  readonly log?: Logger;
  /** Called before each step of the start. */
  onProgress?(step: string): void;
  /**
   * Called with one line if the state folder has changed since the cluster stopped: `store.db` was replaced by another
   * one, or copied without its latest changes. Also if `from` has no objects. Default: the log.
   */
  onNotice?(notice: string): void;
}

export const ENVIRONMENTS: readonly Environment[] = ["eks", "gke", "aks", "kind", "minikube", "k3s", "none"];
export const PACES: readonly Pace[] = ["instant", "brisk", "real"];
export const IMAGE_MODES: readonly Images[] = ["known", "any"];
export const AUTHORIZATION_MODES: readonly AuthorizationMode[] = ["RBAC", "AlwaysAllow"];
export const WEBHOOKS_MODES: readonly WebhooksMode[] = ["lenient", "strict"];

/** The `shortestStopMs` for clusters that are used with kubectl. */
export const SHORTEST_STOP_MS = 250;
