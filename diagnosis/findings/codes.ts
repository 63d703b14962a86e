/** The table of findings. `npm run docs:reference` generates docs/reference/findings.md from it. */

/** An error fails `mockube check`, a warning is a likely mistake, and a note says what was not verified. */
export type Severity = "error" | "warning" | "note";

const finding = <const S extends readonly Severity[]>(severities: S, meaning: string) => ({ severities, meaning });

/** A cell of a Markdown table can hold a list only as HTML. */
const listOf = (introduction: string, items: readonly string[]): string =>
  `${introduction}<ul>${items.map((item) => `<li>${item}</li>`).join("")}</ul>`;

/** The possible severities and the meaning of each code. Links are relative to docs/reference. */
export const FINDINGS = {
  NotReady: finding(["error"], "A rollout or Job is unfinished. A CronJob is judged by its latest Job."),
  Failed: finding(["error"], "A Job or pod has failed."),
  InvalidManifest: finding(
    ["error"],
    "A file of a [checked path](../check.md) cannot be rendered, or the API server refuses its object.",
  ),
  UndefinedObject: finding(
    ["error", "warning"],
    "A checked path names an object that it [should have defined](../check.md#stand-ins). For a claim that nothing contradicts, it is a warning.",
  ),
  DeletedObject: finding(
    ["error"],
    "The upgrade of a checked path [deletes a CRD, a Namespace or a PersistentVolume](../check.md#removals).",
  ),
  MovedObject: finding(
    ["warning"],
    "A claim, a volume, a CRD or a Namespace has [moved to another kustomization](../check.md#removals), so the one that had it may prune it.",
  ),
  UnusedAllowance: finding(
    ["warning"],
    "`--allow-removal` or its trailer [names something](../check.md#acknowledge-a-removal) that the upgrade does not remove.",
  ),
  ServiceOutage: finding(
    ["error", "note"],
    "A Service [loses all of its ready endpoints](../check.md#during-the-upgrade) while a checked path is upgraded. It is a note if a strategy, a single replica or a removal implies that.",
  ),
  TooFewReadyPods: finding(
    ["warning"],
    "While a checked path is upgraded, a workload has [fewer ready pods than its strategy allows](../check.md#during-the-upgrade).",
  ),
  StaleVariables: finding(
    ["warning"],
    "The upgrade of a checked path changes variables in a ConfigMap or Secret, but [does not replace the pods](../check.md#changes-without-effect) that have read them.",
  ),
  UnappliedCRD: finding(
    ["warning"],
    "A CRD in the folder `crds` of a checked chart is new or has changed, but [Helm does not apply it](../check.md#changes-without-effect) in an upgrade.",
  ),
  OtherReleaseValues: finding(
    ["warning"],
    "The [recorded release](../repositories.md#production) of a checked chart has values that the flags change or leave out.",
  ),
  RegeneratedSecret: finding(
    ["warning"],
    "Every upgrade of a checked chart [generates new values](../check.md#changed-passwords) for a Secret. Certificates and salted hashes do not count.",
  ),
  IncompatibleData: finding(
    ["error", "warning"],
    "The upgrade of a checked path gives a database [a version that refuses the data](../check.md#database-versions) on its claim. It is a warning if that is not certain, as for an image that is only built on a known database.",
  ),
  HelmReleaseFailed: finding(["error"], "The latest revision of a Helm release has failed."),
  HelmTestFailed: finding(
    ["error", "warning"],
    "Helm has recorded that [a test of the latest revision has failed](../check.md#helm-releases), and the test's pod or Job is gone or still running. It is a warning if that has succeeded since.",
  ),
  HelmReleasePending: finding(
    ["warning", "note"],
    "The latest revision of a Helm release is pending. It is a warning after five minutes, once its workloads and hooks have been finished for a minute.",
  ),
  RefusedUpdate: finding(
    ["warning", "note"],
    "The API server has [refused an update](../check.md#refused-updates). It is a warning while a client keeps repeating it.",
  ),
  TemplateNotRun: finding(
    ["note"],
    "No pod of a StatefulSet or DaemonSet has its current template, because of `OnDelete` or a partition.",
  ),
  PrunedField: finding(
    ["warning", "note"],
    "The API server has dropped a field from an update of a custom object, because the schema lacks it. It is a warning while a client keeps writing the field.",
  ),
  ErasedClaim: finding(
    ["warning", "note"],
    "A claim was deleted, and [its data](../check.md#data-that-is-left-behind) was erased, or will be. While the files still exist, it is a warning.",
  ),
  StrandedClaim: finding(
    ["warning", "note"],
    "A volume still has [its data](../check.md#data-that-is-left-behind), but the workload no longer mounts it.",
  ),
  HiddenData: finding(
    ["warning", "note"],
    "A volume is still mounted, but another `subPath` or data directory hides [its data](../check.md#data-that-is-left-behind).",
  ),
  PendingErasure: finding(
    ["warning", "note"],
    "Files are [about to be erased](../volumes.md#warnings-about-erasures) by a deletion, a scale-down, a Job's TTL or a Helm command that is waiting or has failed.",
  ),
  MovedMount: finding(["note"], "A volume is mounted at another path, and the program's data directory is unknown."),
  OutdatedPod: finding(["warning"], "A StatefulSet has adopted a pod whose `subdomain` is not its `serviceName`."),
  OutdatedClaim: finding(
    ["warning", "note"],
    "A claim is smaller than its StatefulSet's template. Another class, access mode or volume mode is a note.",
  ),
  SecretNotCreated: finding(["error"], "A pod waits for a Secret that a skipped program might have created."),
  Restarting: finding(
    ["error"],
    "A container has restarted twice or more, and has not yet run much longer than the last time. Restarts that an injected fault caused do not count, nor does a failed operation whose cause has gone.",
  ),
  Restarted: finding(
    ["note"],
    "A container runs again, or has completed, after [an earlier run failed](../troubleshooting.md#what-mockube-can-see).",
  ),
  LivenessProbeFails: finding(
    ["error", "warning"],
    "A liveness probe is failing. It is a warning until it has killed the container.",
  ),
  MissingScript: finding(
    ["error", "warning"],
    "A skipped probe runs a file that its ConfigMap volume lacks. For a command or hook, it is a warning.",
  ),
  StuckRun: finding(["warning"], "A failure keeps an earlier Job of a CronJob from finishing."),
  ReportsFailure: finding(
    ["warning", "note"],
    "An object of any kind has [an error in its status](../check.md#signs-of-trouble). It is a note for a `Ready=False`, `NotReady=True` or `Stalled=True` that no controller of mockube wrote, for the reasons `NotSimulated` and `FailedDiscoveryCheck`, for failed pods or a single Job that have been replaced, for Jobs whose CronJob has succeeded since, and for a file system that waits to be expanded.",
  ),
  UnknownCondition: finding(
    ["note"],
    "A custom object has a condition whose type does not tell whether it is good or bad.",
  ),
  WarningEvent: finding(
    ["warning", "note"],
    "No other finding explains [a Warning Event](../check.md#signs-of-trouble). It is a warning if the trouble continues or repeats.",
  ),
  DeletionHeldUp: finding(
    ["warning", "note"],
    "A deleted claim or volume is still in use, a deletion waits for a pod on a lost node, or another deletion is 30 seconds overdue. Before that, a finalizer that mockube does not know is a note.",
  ),
  InjectedFault: finding(["note"], "[A fault](../faults.md) is active."),
  UnboundClaim: finding(["error"], "A claim cannot bind."),
  FullClaim: finding(
    ["warning"],
    "A claim's volume [enforces its size](../volumes.md#full-volumes), and has no room left.",
  ),
  SharedVolume: finding(
    ["warning"],
    "Two hand-made volumes are one folder, although each is for a single node and both are in use, or although their CSI attributes differ.",
  ),
  UnreachableVolume: finding(
    ["note"],
    "No pod uses a claim, and its volume is on a node or in a zone that the cluster lacks.",
  ),
  UnknownTargetPort: finding(
    ["error", "warning", "note"],
    "No pod of a Service has the port that `targetPort` names. If another port works, it is a warning, unless the pods have the same number under another name. For a headless Service, it is then a warning or a note.",
  ),
  UndeclaredTargetPort: finding(
    ["warning", "note"],
    "A Service's pods declare ports, but not its target port. It is a note if their configuration or a probe suggests that the port is open.",
  ),
  UndeclaredProbePort: finding(
    ["warning", "note"],
    "A container declares ports, but not its probe's port. It is a note if its configuration suggests that the port is open.",
  ),
  ClosedTargetPort: finding(
    ["warning", "note"],
    "A Service's ready pods are certain not to listen on its target port. It is a note if they listen on no port. Or it selects several workloads, and one of them is certain not to. For a headless Service, only that and a server on localhost are reported.",
  ),
  UnknownServiceName: finding(
    ["warning", "note"],
    "A [name that ends in `.svc`](../check.md#references) can never resolve.",
  ),
  AliasForAddress: finding(
    ["warning"],
    "The `externalName` of a Service is an IP address, which DNS does not resolve.",
  ),
  UnknownIngressBackend: finding(["warning"], "An Ingress names a Service or port that does not exist."),
  RefusedIngress: finding(
    ["warning"],
    "ingress-nginx would refuse an Ingress of class `nginx`: for a snippet annotation, a pattern in a `Prefix` or `Exact` path, or the host and path of another Ingress.",
  ),
  MissingCaptureGroup: finding(["warning"], "The `rewrite-target` of an Ingress refers to a group that a path lacks."),
  MisconfiguredGateway: finding(
    ["warning"],
    "With `--gateway-api`, a condition of a [Gateway or route](../networking.md#gateway-api) reports a mistake. Also a misspelt class, a route without a parent, a rule without a backend, and a `*` in a literal path.",
  ),
  UnmountedClaim: finding(
    ["warning", "note"],
    "No container mounts a claim or claim template, or uses it as a device. Or a claim template replaces the volume of a claim that exists. Or a database has no volume, or only an `emptyDir`, and nothing uses a claim that is named after it.",
  ),
  SharedClaim: finding(
    ["warning"],
    "Two claim templates, of one StatefulSet or of two, give the same claim name. This includes a claim that the other StatefulSet has retained after a scale-down. Or two Helm releases contain one claim, or two Redis servers save to one file on a claim.",
  ),
  InvalidAnnotation: finding(
    ["warning"],
    "A [simulation annotation](../pods.md#annotations) has no effect, because of its key, its value or its place.",
  ),
  StaleSecret: finding(
    ["warning", "note"],
    "A password or other Secret value has changed, but a running container still has the old value in its environment, or [data was initialized with it](../check.md#changed-passwords).",
  ),
  Refused: finding(
    ["warning", "note"],
    "A container is ready, but a connection, login, database driver or command, API request, save or replication has failed [often enough](../troubleshooting.md#what-mockube-can-see), which for most is two or three times. Or the proxy of an Ingress or HTTPRoute keeps failing to connect. It is a note if a Job or pod has completed, and no success followed the failure, or if a NetworkPolicy drops DNS queries.",
  ),
  DamagedAddon: finding(
    ["warning", "note"],
    "`kube-dns`, or the CoreDNS or kube-proxy of `kind-full`, is missing or changed, so on a real cluster the running pods would lack DNS or Services. It is a note if another DaemonSet may have replaced kube-proxy.",
  ),
  InvalidCorefile: finding(["warning"], "DNS has rejected the Corefile in ConfigMap `kube-system/coredns`."),
  WriteLoop: finding(["warning"], "A client [keeps changing a field](../testing.md#write-loops)."),
  DanglingReference: finding(
    ["error", "warning", "note"],
    "A [field names](../check.md#references) an object, key, file, port or listener that does not exist, or lacks a ReferenceGrant. It is an error if no run of a CronJob can start. It is a warning for a key that pods require, and for a port or listener, unless a NetworkPolicy also opens other ports. It is a warning too if a Gateway's or route's condition confirms it, or if there is a near miss: a typo, a prefix, or the same name in another namespace or kind. Also a warning for a `$(NAME)` in `env` that is defined further down, and for the Service of a webhook with `failurePolicy: Fail`.",
  ),
  UnmatchedSelector: finding(
    ["warning", "note"],
    "A selector of a Service, NetworkPolicy, PodDisruptionBudget, ServiceMonitor or PodMonitor matches no pod, template, Service or namespace. It is a warning if there is a near miss.",
  ),
  BrokenAutoscaler: finding(["warning"], "The conditions of a HorizontalPodAutoscaler say that it cannot work."),
  MisspeltSelector: finding(
    ["warning"],
    "A Service selects no pod, but almost matches one, or one in another namespace, or is named after a workload that declares its target port and has no Service.",
  ),
  ReplacedEndpoints: finding(
    ["warning"],
    "A Service has a selector, so Kubernetes replaces the addresses of the Endpoints that a manifest or a chart defines for it.",
  ),
  NoPodDNSNames: finding(
    ["warning", "note"],
    "A StatefulSet's `serviceName` is not a Service that selects its pods. A Service without a selector is accepted. It is a note for a single replica, unless another headless Service selects the pod.",
  ),
  DataNotOnClaim: finding(
    ["warning"],
    "The official `postgres`, `mysql`, `mariadb`, `mongo`, `redis` or `valkey/valkey` image has a claim, but its data would be elsewhere.",
  ),
  BudgetBlocksDrain: finding(["warning"], "A PodDisruptionBudget allows no eviction even when all pods are healthy."),
  QuotaExceeded: finding(
    ["warning"],
    "A ResourceQuota's usage is above a limit, because objects are older than that limit.",
  ),
  IncompleteData: finding(
    ["warning"],
    "A database has missing or outdated rows, because statements of its [init scripts](../databases.md#init-scripts) were skipped, its first start ended before they had finished, or the step that makes it a replica was skipped.",
  ),
  OverriddenFailure: finding(
    ["warning"],
    "A script failed, and mockube [ignored the error](../pods.md#when-a-result-is-unknown) because the real image might avoid it.",
  ),
  HelmTestNotRun: finding(
    ["warning"],
    "A Helm test passed, but a placeholder answered its request, or it did not run, as with `--assume-success`.",
  ),
  PlaceholderSecret: finding(["warning"], "mockube created this Secret."),
  NotRun: finding(
    ["note"],
    "A command, probe or hook was skipped, or a server ignored settings. `--all-notes` lists each one.",
  ),
  Assumed: finding(
    ["note"],
    listOf("The result rests on an assumption:", [
      "The real server would have accepted what a placeholder accepted from a container that has succeeded.",
      "A host path exists, although not every node has it.",
      "An image's user is not root.",
      "A memory limit below 6Mi suffices.",
      "A node resolves the Service name of an NFS server.",
      "A name server that mockube does not simulate answers like the cluster's DNS.",
      "nginx as root needs no capabilities.",
      "A real container can put more than 64 MiB in `/dev/shm`.",
      "A `stopSignal` has no effect, or one that mockube cannot be sure of.",
      "A container keeps running, although the timeout ended before `--min-uptime`.",
      "A long advance of the clock has not [skipped rounds](../clock.md#loops-in-pods) of a pod's work.",
      "A program that mockube has [stopped waiting for](../clock.md#endless-programs) has done its work in time.",
    ]),
  ),
  IgnoredAnnotation: finding(
    ["note"],
    "An Ingress of class `nginx` has [unsupported annotations](../networking.md#ingress).",
  ),
  UnsupportedByGateway: finding(
    ["note"],
    "A Gateway of mockube needs `--gateway-api`. With that flag, an object needs a class, kind, protocol or filter that [mockube does not serve](../networking.md#what-gateways-support).",
  ),
  RealProgram: finding(
    ["note"],
    "A container runs its [real image](../real-images.md), or a [local program](../local-programs.md#map-an-image) in its place.",
  ),
  InvalidSysctl: finding(
    ["warning"],
    "A [privileged container](../real-images.md#kernel-settings) on the node has written a value that a kernel would refuse.",
  ),
  UnfinishedSetup: finding(
    ["warning"],
    "[A server of your machine](../local-programs.md#a-server-of-your-machine) runs on data whose first start was killed or has failed.",
  ),
  UnusedMapping: finding(["note"], "An image is mapped to a local program, but no container has started with it."),
  UnusedRealImage: finding(["note"], "A name in `--real-images` has matched no container since the cluster started."),
  BesideSimulation: finding(
    ["note"],
    "A real container has failed or is not ready, and its namespace has placeholders or simulated programs.",
  ),
  UnmountedVolume: finding(["note"], "No container mounts a Secret, ConfigMap or projected volume."),
  UnknownServiceAccount: finding(
    ["warning", "note"],
    "A role is bound to a ServiceAccount that does not exist. It is a warning if there is a near miss that the binding does not name too.",
  ),
};

export type FindingCode = keyof typeof FINDINGS;

/** A code with one of its severities. */
export type Classification = {
  [Code in FindingCode]: { readonly code: Code; readonly severity: (typeof FINDINGS)[Code]["severities"][number] };
}[FindingCode];

export const FINDING_CODES = Object.keys(FINDINGS) as FindingCode[];
