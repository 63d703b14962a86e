/**
 * The kinds of metrics.k8s.io, which metrics-server provides in real clusters. They are not in the registry of built-in
 * kinds, because they are served only while their APIService exists. Sources: kubernetes-sigs/metrics-server
 * pkg/api/{pod,node,table}.go, k8s.io/metrics pkg/apis/metrics/v1beta1.
 */
import type { Kind, TableColumn } from "../kind.js";
import { printer } from "../printing.js";
import { addResourceLists, type ResourceList, type ResourceListLike } from "../resource-list.js";
import type { NodeMetrics, PodMetrics } from "../schema/api/metrics.v1beta1.js";
import { builtInSchema } from "../schema/schema.js";

const COLUMNS: readonly TableColumn[] = [
  { name: "Name", type: "string", format: "name", description: "Name of the resource" },
  { name: "cpu", type: "string", format: "quantity" },
  { name: "memory", type: "string", format: "quantity" },
  { name: "Window", type: "string", format: "duration" },
];

const metricsKind = <T extends NodeMetrics | PodMetrics>(
  resource: string,
  kind: string,
  namespaced: boolean,
  usageOf: (object: T) => ResourceListLike,
): Kind<T> => ({
  group: "metrics.k8s.io",
  version: "v1beta1",
  kind,
  resource,
  // metrics-server reports an empty singular name.
  singular: "",
  namespaced,
  verbs: ["get", "list"],
  schema: builtInSchema(`io.k8s.metrics.pkg.apis.metrics.v1beta1.${kind}`),
  computed: true,
  printer: printer(COLUMNS, (object) => {
    const { cpu = "0", memory = "0" } = (usageOf(object) ?? {}) as ResourceList;
    return [object.metadata.name ?? "", cpu, memory, object.window];
  }),
});

const nodeMetrics: Kind<NodeMetrics> = metricsKind("nodes", "NodeMetrics", false, ({ usage }) => usage);

const podMetrics: Kind<PodMetrics> = metricsKind("pods", "PodMetrics", true, ({ containers = [] }) =>
  containers.reduce((sum: ResourceList, { usage }) => addResourceLists(sum, usage), {}),
);

export const METRICS_KINDS: readonly Kind[] = [nodeMetrics, podMetrics];

/** The name of the metrics APIService. */
export const METRICS_API_SERVICE_NAME = "v1beta1.metrics.k8s.io";

/** The role that adds metrics to the permissions of the role `view`. */
export const METRICS_READER_ROLE = "system:aggregated-metrics-reader";
