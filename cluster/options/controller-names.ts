/**
 * The names of controllers in `kube-controller-manager --controllers`. Source: cmd/kube-controller-manager/names,
 * controller-manager options/generic.go.
 */

interface ControllerDescriptor {
  /** The mockube component that implements this controller. */
  readonly component: string;
  /** Other names that are accepted. */
  readonly aliases: readonly string[];
}

const descriptor = (component: string, ...aliases: string[]): ControllerDescriptor => ({ component, aliases });

const KNOWN_CONTROLLERS: Readonly<Record<string, ControllerDescriptor>> = {
  "certificatesigningrequest-approving-controller": descriptor("certificate-controller", "csrapproving"),
  "certificatesigningrequest-cleaner-controller": descriptor("certificate-controller", "csrcleaner"),
  "certificatesigningrequest-signing-controller": descriptor("certificate-controller", "csrsigning"),
  "clusterrole-aggregation-controller": descriptor("clusterrole-aggregation-controller", "clusterrole-aggregation"),
  "cronjob-controller": descriptor("cronjob-controller", "cronjob"),
  "daemonset-controller": descriptor("daemonset-controller", "daemonset"),
  "deployment-controller": descriptor("deployment-controller", "deployment"),
  "device-taint-eviction-controller": descriptor("device-taint-eviction-controller"),
  "disruption-controller": descriptor("disruption-controller", "disruption"),
  "endpoints-controller": descriptor("endpoints-controller", "endpoint"),
  "endpointslice-controller": descriptor("endpointslice-controller", "endpointslice"),
  "endpointslice-mirroring-controller": descriptor("endpointslice-mirroring-controller", "endpointslicemirroring"),
  "ephemeral-volume-controller": descriptor("persistentvolume", "ephemeral-volume"),
  "garbage-collector-controller": descriptor("garbage-collector", "garbagecollector", "gc"),
  "horizontal-pod-autoscaler-controller": descriptor("horizontal-pod-autoscaler", "horizontalpodautoscaling"),
  "job-controller": descriptor("job-controller", "job"),
  "kube-apiserver-serving-clustertrustbundle-publisher-controller": descriptor(
    "kube-apiserver-serving-clustertrustbundle-publisher",
  ),
  "namespace-controller": descriptor("namespace-controller", "namespace"),
  "node-lifecycle-controller": descriptor("node-lifecycle-controller", "nodelifecycle"),
  "persistentvolume-attach-detach-controller": descriptor("attachdetach", "attachdetach"),
  "persistentvolume-binder-controller": descriptor("persistentvolume", "persistentvolume-binder"),
  "persistentvolume-expander-controller": descriptor("persistentvolume", "persistentvolume-expander"),
  "persistentvolume-protection-controller": descriptor("persistentvolume", "pv-protection"),
  "persistentvolumeclaim-protection-controller": descriptor("persistentvolume", "pvc-protection"),
  "pod-garbage-collector-controller": descriptor("pod-garbage-collector", "podgc"),
  "podcertificaterequest-cleaner-controller": descriptor("podcertificaterequestcleaner"),
  "replicaset-controller": descriptor("replicaset-controller", "replicaset"),
  "replicationcontroller-controller": descriptor("replication-controller", "replicationcontroller"),
  "resourceclaim-controller": descriptor("resource-claim-controller", "resource-claim-controller"),
  "resourcequota-controller": descriptor("resourcequota-controller", "resourcequota"),
  "root-ca-certificate-publisher-controller": descriptor(
    "root-ca-certificate-publisher-controller",
    "root-ca-cert-publisher",
  ),
  "service-cidr-controller": descriptor("service-cidr-controller"),
  "service-lb-controller": descriptor("service-lb-controller", "service"),
  "serviceaccount-controller": descriptor("service-account-controller", "serviceaccount"),
  "serviceaccount-token-controller": descriptor("service-account-token-controller", "serviceaccount-token"),
  "statefulset-controller": descriptor("statefulset-controller", "statefulset"),
  "storage-version-migrator-controller": descriptor("storage-version-migrator-controller"),
  "taint-eviction-controller": descriptor("taint-eviction-controller"),
  "token-cleaner-controller": descriptor("token-cleaner", "tokencleaner"),
  "ttl-after-finished-controller": descriptor("ttl-after-finished-controller", "ttl-after-finished"),
  "ttl-controller": descriptor("ttl-controller", "ttl"),
  "validatingadmissionpolicy-status-controller": descriptor("validatingadmissionpolicy-status-controller"),
  "volumeattributesclass-protection-controller": descriptor("volumeattributesclass-protection-controller"),
  // components that do not belong to the controller manager
  kubelet: descriptor("kubelet"),
  scheduler: descriptor("default-scheduler"),
};

const CANONICAL_NAMES = new Map(
  Object.entries(KNOWN_CONTROLLERS).flatMap(([name, { aliases }]) =>
    [name, ...aliases].map((alias) => [alias, name] as const),
  ),
);

/**
 * Whether the named component runs. `external-addresses` only explains what other components would do, so it runs
 * whenever any component does.
 */
export type ControllerFilter = (component: string) => boolean;

/** Throws for an unknown name. */
function canonicalName(nameOrAlias: string): string {
  const name = CANONICAL_NAMES.get(nameOrAlias);
  if (name !== undefined) return name;
  throw new Error(
    `"${nameOrAlias}" is not in the list of known controllers: all, gc, namespace, ${Object.keys(KNOWN_CONTROLLERS).join(", ")}`,
  );
}

/**
 * Selects the components to run. A list uses kube-controller-manager's syntax: `*` (or `all`) enables all, and `-NAME`
 * disables one. Throws for an unknown name.
 */
export function createControllerFilter(selection: boolean | readonly string[]): ControllerFilter {
  if (typeof selection === "boolean") return () => selection;
  const enabled = new Set<string>();
  const disabled = new Set<string>();
  let includesAll = false;
  for (const text of selection) {
    if (text === "*" || text === "all") includesAll = true;
    else if (text.startsWith("-")) disabled.add(canonicalName(text.slice(1)));
    else enabled.add(canonicalName(text));
  }

  // If the list has both `NAME` and `-NAME`, the controller is enabled. Source: IsControllerEnabled
  const selectedNames = Object.keys(KNOWN_CONTROLLERS).filter(
    (name) => enabled.has(name) || (includesAll && !disabled.has(name)),
  );
  const components = new Set(selectedNames.map((name) => KNOWN_CONTROLLERS[name].component));
  if (components.size > 0) components.add("external-addresses");
  return (component) => components.has(component);
}
