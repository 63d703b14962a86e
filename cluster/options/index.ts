import type { Clock, Logger } from "../../client/component/types.js";
import type { Environment } from "../../controllers/volume/index.js";
import type { PodsMode } from "../../dns/plugins/kubernetes/zone.js";
import type { ContainerMode, Images, NodePool, Pace } from "../../kubelet/index.js";
import type { ImageMapping } from "../../runtimes/local/mapping.js";
import type { UserInfo } from "../../server/auth/user.js";
import type { AdmissionSettings } from "../../server/pipeline/admission/plugin-flags.js";
import type { Programs } from "../../simulation/modules/types.js";
import type { AuditSettings } from "../audit/log.js";
import type { RequestRecordingOptions } from "../audit/request-recorder.js";
import type { ServiceAccountOptions } from "../identity/service-accounts.js";

/** An authorization mode, named as in kube-apiserver. */
export type AuthorizationMode = "RBAC" | "AlwaysAllow";

type WebhooksMode = "lenient" | "strict";

/** DNS server settings. The port is set separately, with `dnsPort`. */
export interface DnsSettings {
  /** The path of a Corefile. Default: the Corefile in the ConfigMap kube-system/coredns. */
  readonly corefile?: string;
  /** Which pod names resolve, as in CoreDNS's `pods` option. Overrides the Corefile. */
  readonly pods?: PodsMode;
  /**
   * DNS servers to forward external names to, in the syntax of CoreDNS's `forward`. Default: such queries are refused.
   */
  readonly upstream?: string;
  /** Receives the output of Corefile plugins such as `log`. Default: the cluster's logger. */
  readonly print?: (level: "debug" | "info" | "warning" | "error", line: string) => void;
  /** Ports of extra DNS servers, each with a different `pods` mode. 0 picks a free port. */
  readonly extra?: Readonly<Partial<Record<PodsMode, number>>>;
  /**
   * Also serves DNS over gRPC on this port; 0 picks a free port. Uses the cluster's TLS certificate unless `plaintext`
   * is set.
   */
  readonly grpc?: { readonly port: number; readonly plaintext?: boolean };
}

/** The options of `startCluster`. All are optional, and none is read from environment variables. */
export interface ClusterOptions extends ServiceAccountOptions {
  /**
   * The path of a config file, as for `mockube up --config`. The other options override it. Keys that only concern the
   * command, such as `name` and `pagePort`, are ignored.
   */
  readonly config?: string;
  /**
   * The state folder, which holds the cluster's database, certificates, token, volumes and kubeconfig. Default: the
   * cluster is kept in memory, with its volumes in a temporary folder.
   */
  readonly state?: string;
  /**
   * Flushes every API write, SQL commit, named snapshot and restore to disk, so that it survives a power failure. Without
   * it, a power failure can lose recent writes (on Linux, up to about 30 seconds of them). A crashed or killed process
   * loses no writes either way. Default: `false`.
   */
  readonly fsync?: boolean;
  /** The address or host name to listen on. `0.0.0.0` and `::` listen on all interfaces. Default: `127.0.0.1`. */
  readonly host?: string;
  /** Extra host names and addresses for the server certificate. */
  readonly san?: readonly string[];
  /** The port of the API server. Default: 0, which picks a free port. */
  readonly port?: number;
  /** The port of the DNS server (UDP and TCP), or `false` to disable DNS. Default: 0, which picks a free port. */
  readonly dnsPort?: number | false;
  /**
   * Also serves the control API over gRPC (proto/mockube/v1/control.proto) on this port; 0 picks a free port. Each fork
   * gets its own port.
   */
  readonly control?: { readonly port: number };
  /** Also serves the etcd API on this port; 0 picks a free port. Forks do not serve it. */
  readonly etcd?: { readonly port: number };
  /** Creates the cluster from a file written by `etcdctl snapshot save`, taken from mockube or from a real cluster. */
  readonly fromSnapshot?: string;
  /**
   * Opens the node ports of Services on 127.0.0.1, and in the environment `"local"` the ports of load balancers too. Pass a
   * function to be told about ports that cannot be opened; otherwise a warning is logged. Forks do not open these ports,
   * because their Services use the same port numbers.
   */
  readonly publishNodePorts?: boolean | ((warning: string) => void);
  /**
   * The Kubernetes version, such as `"1.35"`. It determines `/version`, the kinds and fields that are served, and
   * version-specific behavior. A state folder keeps its version until you pass a newer one. Default: `"1.36"`.
   */
  readonly kubernetesVersion?: string;
  /**
   * Kubernetes feature gates to switch, such as `{ MaxUnavailableStatefulSet: true }`. A setting that mockube cannot
   * apply is rejected. A state folder keeps each setting until you pass another value for that gate.
   */
  readonly featureGates?: Readonly<Record<string, boolean>>;
  /** DNS server settings. */
  readonly dns?: DnsSettings;
  /**
   * The platform to imitate, which sets the StorageClasses, CSI drivers and load balancers. `"kind-full"` is `"kind"`
   * with pods in kube-system, a client certificate in the kubeconfig, and no metrics API. `"local"` has one node, and
   * the classes of minikube and EKS; its state folder remembers it. Default: like `"eks"`, but with `gp2` as the default
   * StorageClass.
   */
  readonly environment?: Environment | "kind-full";
  /** The number of simulated nodes in a new cluster, spread over three zones. Default: 3, or 1 in `"local"`. */
  readonly nodes?: number;
  /**
   * The node pools of a new cluster, instead of `nodes`:
   * `[{ name: "gpu", count: 2, capacity: { "nvidia.com/gpu": 1 } }]`.
   */
  readonly nodePools?: readonly NodePool[];
  /**
   * How fast simulated pods start and stop. `"instant"` does not wait, `"brisk"` takes about a second per pod, and
   * `"real"` is like a small cluster with cached images. Default: `"instant"` (`mockube up` uses `"brisk"`).
   */
  readonly pace?: Pace;
  /**
   * With `"known"`, pulling a tag of a well-known image that was never published fails, and a container without a
   * command behaves as on a real cluster. With `"any"`, every image exists and runs. Default: `"known"`.
   */
  readonly images?: Images;
  /**
   * Makes a container, probe or hook fail with exit code 127 if mockube does not simulate its command. By default the
   * command is skipped, and `cluster.why` says so.
   */
  readonly strict?: boolean;
  /**
   * Makes a container fail with exit code 1 if its script needs a result that mockube does not know, such as a
   * placeholder's response. Unlike with `strict`, placeholders still become ready. Default: `false`.
   */
  readonly failOnAssumption?: boolean;
  /**
   * Lets a Helm test succeed although it did not run, and a script although it failed after a placeholder's response
   * or a skipped program. `failOnAssumption` and `strict` take precedence. Default: `false`.
   */
  readonly assumeSuccess?: boolean;
  /**
   * With `"opaque"`, containers run no built-in program: servers become ready, and init containers and Jobs succeed.
   * Your own `programs` still run. Default: `"simulated"`.
   */
  readonly containers?: ContainerMode;
  /**
   * Creates a placeholder for a missing Secret that a pod requires, if a container in the same namespace was not really
   * run and had permission to create Secrets. Default: `false`.
   */
  readonly placeholderSecrets?: boolean;
  /** Installs cert-manager's CRDs, issues SelfSigned and CA Certificates, and injects CA bundles. Default: false. */
  readonly certManager?: boolean;
  /**
   * JavaScript programs to run in containers, by image name. They run in this process:
   * `{ "example.com/shop": { fetch: () => new Response("hello") } }`.
   */
  readonly programs?: Programs;
  /**
   * Programs of this machine to run in containers, by image name:
   * `[{ image: "redis", command: ["redis-server"], network: "pod" }]`. Whoever can create such a pod can run code as you.
   */
  readonly run?: readonly ImageMapping[];
  /**
   * The images that really run, with Podman and runc: `["postgres", "redis:8"]`, or `["*"]` for all. Linux only. Unless you
   * are root, start your program with `podman unshare`.
   */
  readonly realImages?: readonly string[];
  /**
   * Whether real containers get their memory and CPU limits. It needs cgroup v2, and moves this process into a systemd scope.
   * Default: false.
   */
  readonly enforceLimits?: boolean;
  /** The longest that `stop({ graceful: true })` and `mockube down` wait for containers. Default: 90. */
  readonly shutdownSeconds?: number;
  /**
   * The maximum number of pods. The API server also rejects new pods when the heap is nearly full. Default: 200,000.
   */
  readonly maxPods?: number;
  /**
   * How many bytes the programs in all containers may buffer in total before the largest is OOMKilled. Default: one
   * eighth of the heap.
   */
  readonly programMemory?: number;
  /**
   * A minimum delay in milliseconds that gives clients time to see an object before it is removed.
   * Default: 0; the CLI uses 250, except with a manual clock. It has two effects. First, a pod that is deleted
   * gracefully stays at least this long, at any pace. Otherwise
   * `kubectl delete` can miss the deletion of a pod that is immediately replaced by one with the same name. Second, a
   * finished Job with a TTL is kept at least this long, so that Helm sees it succeed.
   */
  readonly shortestStopMs?: number;
  /** How long a node may be silent before it and its pods are marked as not ready, in milliseconds. Default: 50,000. */
  readonly nodeMonitorGracePeriodMs?: number;
  /**
   * A file or folder of objects to load at startup: manifests, or the output of `mockube export`. An existing cluster
   * is updated to match them on every start. In a new cluster, the nodes and StorageClasses of an export replace the
   * default ones.
   */
  readonly from?: string;
  /** The path of a kubeconfig file to add the cluster to once it is ready. */
  readonly kubeconfig?: string;
  /**
   * `false` runs only the API server, as envtest does. A list runs only those controllers, named as in
   * kube-controller-manager's `--controllers`: `["garbage-collector-controller", "namespace-controller"]`. The list
   * also accepts `gc`, `kubelet`, `scheduler`, `all` and `-NAME`. Default: all controllers.
   */
  readonly controllers?: boolean | readonly string[];
  /** Extra users, keyed by bearer token. */
  readonly tokens?: ReadonlyMap<string, UserInfo>;
  /**
   * The DNS domain of Services and pods. A state folder keeps the domain that it was created with. Default:
   * `cluster.local`.
   */
  readonly clusterDomain?: string;
  /** The IPv4 CIDR for the cluster IPs of Services. Default: `10.96.0.0/16`. */
  readonly serviceClusterIPRange?: string;
  /**
   * Admission plugins to enable or disable, and Pod Security settings:
   * `{ podSecurity: { defaults: { enforce: "baseline" } } }`.
   */
  readonly admission?: AdmissionSettings;
  /** The server certificate and key, in PEM. Default: a certificate signed by the cluster's own CA. */
  readonly certificate?: { readonly cert: string; readonly key: string };
  /** Extra kube-apiserver flags to list in `/flagz`. They have no other effect. */
  readonly flags?: Readonly<Record<string, string>>;
  /**
   * A PEM file of CAs to trust for client certificates, in addition to the cluster's own. It is reloaded when it
   * changes.
   */
  readonly clientCaFile?: string;
  /**
   * Serves Ingresses on 127.0.0.1; `cluster.ingress` reports the ports. Default: Ingresses are stored but not served.
   */
  readonly publishIngress?: IngressSettings;
  /** Installs the Gateway API's CRDs and the GatewayClass `mockube`, and serves its Gateways. Default: false. */
  readonly gatewayApi?: boolean;
  /** The names of other GatewayClasses to serve, whether or not they exist. Requires `gatewayApi`. */
  readonly gatewayClasses?: readonly string[];
  /**
   * Ports of 127.0.0.1 for listeners of Gateways: `{ "default/front:80": 8080 }`. Requires `gatewayApi`. For a free
   * port, and in forks, use `cluster.portForward`.
   */
  readonly publishGateway?: Readonly<Record<string, number>>;
  /** The authorization mode. `"AlwaysAllow"` gives all permissions to every client that has credentials. Default: `"RBAC"`. */
  readonly authorization?: AuthorizationMode;
  /**
   * Whether requests without credentials run as `system:anonymous`. If false, they get 401, even for `/readyz`.
   * Default: true. As in kube-apiserver, it is always false with `authorization: "AlwaysAllow"`.
   */
  readonly anonymousAuth?: boolean;
  /**
   * Sends webhook calls for a Service to a program outside the cluster: `{ "webhook.default": "127.0.0.1:9443" }`. Use
   * a key like `"webhook.default:8443"` for a single port. The Service must exist. In a running cluster, the Service
   * annotation `mockube.dev/served-at` does the same.
   */
  readonly services?: Readonly<Record<string, string>>;
  /**
   * How to treat webhooks served by simulated pods, which cannot respond. `"lenient"` allows the request with a
   * warning, and `"strict"` treats the webhook as unreachable. Default: `"lenient"`.
   */
  readonly webhooks?: WebhooksMode;
  /**
   * Whether the API server may connect to hosts other than the cluster's pods and `services`, through webhook URLs,
   * ExternalName Services or `mockube.dev/served-at`. Also whether the Corefile in the ConfigMap kube-system/coredns
   * may refer to this machine's files, ports and servers. Set it to `false` if cluster administrators must not have
   * access to this machine. Default: `true`.
   */
  readonly outside?: boolean;
  /**
   * The cluster's clock. With `"manual"`, time moves only through `cluster.time`, `cluster.wait` or `mockube clock`.
   * With `"skipping"`, time passes normally but jumps to the next timer whenever the cluster is idle. You can also pass
   * your own `Clock`. Default: `"real"`.
   */
  readonly clock?: Clock | "real" | "manual" | "skipping";
  /** Enables audit logging. Default: off. */
  readonly audit?: AuditSettings;
  /**
   * What to record for `cluster.requests`. `true` is short for `{ calls: true }`, and `false` records nothing until you
   * call `requests.clear()`. Default: the last 10,000 client requests, without bodies.
   */
  readonly requests?: RequestRecordingOptions | boolean;
  /** @hidden For the CLI. Returns the URL that `mockube ui` opens. Default: the cluster has no web UI. */
  readonly page?: () => string | undefined;
  /**
   * @hidden For the CLI. Handles the requests of `mockube status` and `mockube down`. Default: only your program can
   * stop the cluster.
   */
  readonly lifecycle?: {
    status(): Promise<object>;
    /** Call `stopPods` last, and await it. It rejects, and leaves them running, if a pod's data cannot be saved. `mockube down` prints `notice`. */
    stop(stopPods: (notice?: string) => void | Promise<void>): Promise<void>;
    /** Called if the cluster has stopped although a pod could not save its data in time. Default: `onNotice`. */
    onDataLost?(message: string): void;
  };
  /** The seed for all random choices, such as generated names and UIDs. Default: a random seed. */
  readonly seed?: number;
  /** A logger for the cluster's components, such as a pino instance. */
  readonly log?: Logger;
  /** Called before each startup step. */
  onProgress?(step: string): void;
  /**
   * Called with a one-line notice whenever you should know of something that does not fail a call. Notices report data
   * that was lost or may be incomplete in a copy, options that had no effect, a full disk, an upgrade, long waits, and
   * problems with ports, kubeconfigs, real images and local programs. Default: the notice becomes a process warning,
   * and also goes to `log`.
   */
  onNotice?(notice: string): void;
  /**
   * Called when the cluster has stopped itself, because its state folder was removed, moved or replaced. Default: the
   * message goes to `onNotice`.
   */
  onStateLost?(error: Error): void;
}

/** The imitated platforms. The `environment` option also accepts `"kind-full"` and `"local"`. */
export const ENVIRONMENTS: readonly Environment[] = ["eks", "gke", "aks", "kind", "minikube", "k3s", "none"];

/** All values of the option. Programs rely on the exact items of the exported `ENVIRONMENTS`, so that list cannot grow. */
export const ENVIRONMENT_CHOICES = ENVIRONMENTS.flatMap((name): string[] => {
  if (name === "kind") return [name, "kind-full"];
  return name === "none" ? ["local", name] : [name];
});

/** Maps the `environment` option to the platform that determines its storage and load balancers. */
export const platformOf = (environment: ClusterOptions["environment"]): Environment =>
  environment === "kind-full" ? "kind" : (environment ?? "eks");
/** The values of the `pace` option. */
export const PACES: readonly Pace[] = ["instant", "brisk", "real"];
/** The values of the `images` option. */
export const IMAGE_MODES: readonly Images[] = ["known", "any"];
/** The values of the `authorization` option. */
export const AUTHORIZATION_MODES: readonly AuthorizationMode[] = ["RBAC", "AlwaysAllow"];
export const WEBHOOKS_MODES: readonly WebhooksMode[] = ["lenient", "strict"];

/** The `shortestStopMs` for clusters that are used with kubectl. */
export const SHORTEST_STOP_MS = 250;

/** On a manual clock, the minimum would not pass by itself. */
export const shortestStopFor = ({ clock }: ClusterOptions): number => (clock === "manual" ? 0 : SHORTEST_STOP_MS);

export const defaultNodeCount = (environment: ClusterOptions["environment"]): number =>
  environment === "local" ? 1 : 3;

/** The local ports that serve Ingresses. */
export interface IngressSettings {
  /** The HTTP port. 0 picks a free port. */
  readonly port: number;
  /** The HTTPS port, which uses the TLS Secrets of the Ingresses. Default: no HTTPS. */
  readonly tlsPort?: number;
}

/** The ports that were actually opened. */
export type IngressPorts = Required<Pick<IngressSettings, "port">> & Pick<IngressSettings, "tlsPort">;
