import { METRICS_API_SERVICE_NAME, METRICS_READER_ROLE } from "../../api/kinds/metrics/index.js";
import type { APIService } from "../../api/kinds/schema/api/apiregistration.v1.js";
import type { ClusterRole } from "../../api/kinds/schema/api/rbac.v1.js";

/** The labels and annotations that let a Helm release named metrics-server adopt an existing object. */
const HELM_RELEASE_METADATA = {
  labels: { "app.kubernetes.io/managed-by": "Helm" },
  annotations: { "meta.helm.sh/release-name": "metrics-server", "meta.helm.sh/release-namespace": "kube-system" },
};

/** The APIService for metrics. It needs no backing Service, because the API server serves metrics itself. */
const metricsApiService: APIService = {
  metadata: { name: METRICS_API_SERVICE_NAME, ...HELM_RELEASE_METADATA },
  spec: { group: "metrics.k8s.io", version: "v1beta1", groupPriorityMinimum: 100, versionPriority: 100 },
};

/** The role that may read metrics, which is aggregated into view, edit and admin. */
export const metricsReaderRole: ClusterRole = {
  metadata: {
    name: METRICS_READER_ROLE,
    labels: Object.fromEntries(
      ["view", "edit", "admin"].map((role) => [`rbac.authorization.k8s.io/aggregate-to-${role}`, "true"]),
    ),
  },
  rules: [{ apiGroups: ["metrics.k8s.io"], resources: ["pods", "nodes"], verbs: ["get", "list", "watch"] }],
};

/**
 * The objects of metrics-server that a new cluster has: the registration of its API, and the role for readers. Source:
 * kubernetes-sigs/metrics-server manifests/base.
 */
export const METRICS_SERVER_OBJECTS = [
  { group: "apiregistration.k8s.io", resource: "apiservices", object: metricsApiService },
  { group: "rbac.authorization.k8s.io", resource: "clusterroles", object: metricsReaderRole },
] as const;
