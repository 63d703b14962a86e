/** Plans the nodes of a path's cluster, so that they have the labels and resources that its pods name. Pure. */
import type { ConventionalObject } from "../../api/kinds/conventions.js";
import { HOSTNAME_LABEL } from "../../api/kinds/core/node/labels.js";
import type { NodeSelector, PersistentVolume, PodSpec } from "../../api/kinds/schema/api/core.v1.js";
import { isDNS1123Subdomain } from "../../api/machinery/names.js";
import { containersWithFields } from "../../client/helpers/config-references.js";
import { validateNodePools } from "../../cluster/options/node-pools.js";
import { subjectOf, templateOf, WORKLOADS } from "../../diagnosis/objects/workloads.js";
import type { NodePool } from "../../kubelet/index.js";
import { isCustom } from "./needs.js";
import { decodeBuiltIn } from "./references.js";
import type { ClusterNeed, DefinedObject } from "./types.js";

type NodeLabels = Readonly<Record<string, string>>;

/** What one workload or volume asks of the nodes. */
interface NodeDemand {
  readonly labels: NodeLabels;
  readonly resources: readonly string[];
  readonly count: number;
  readonly file: string;
}

const DEFAULT_COUNT = 3;
const MAX_COUNT = 20;
const CAPACITY = { cpu: 256, memory: "1Ti", "ephemeral-storage": "10Ti", pods: 1000 };
const ON_EVERY_NODE = /^(beta\.)?kubernetes\.io\/(os=linux|arch=amd64)$/;

/** One term is enough for a node to match. */
function labelsFor(selector: NodeSelector | undefined): NodeLabels {
  const expressions = selector?.nodeSelectorTerms?.[0]?.matchExpressions ?? [];
  return Object.fromEntries(
    expressions.flatMap(({ key, operator, values = [""] }) => {
      const isMet = values.some((value) => ON_EVERY_NODE.test(`${key}=${value}`));
      return /^(In|Exists)$/.test(operator) && !isMet ? [[key, values[0] ?? ""]] : [];
    }),
  );
}

function demandOfPods(spec: PodSpec, replicas: number | undefined): Omit<NodeDemand, "file"> {
  const { nodeAffinity, podAntiAffinity } = spec.affinity ?? {};
  const labels = {
    ...labelsFor(nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution),
    ...spec.nodeSelector,
    ...(spec.nodeName && { [HOSTNAME_LABEL]: spec.nodeName }),
  };
  const limits = containersWithFields(spec).flatMap(([{ resources }]) => Object.keys(resources?.limits ?? {}));
  const hasHostPort = spec.hostNetwork || spec.containers.some(({ ports }) => ports?.some(({ hostPort }) => hostPort));
  const isSpread = hasHostPort || podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.length;
  return {
    labels: Object.fromEntries(Object.entries(labels).filter((label) => !ON_EVERY_NODE.test(label.join("=")))),
    resources: limits.filter((name) => name.includes("/")),
    count: isSpread ? replicas || 1 : 1,
  };
}

function demandOf(item: DefinedObject): NodeDemand | undefined {
  const {
    file,
    object: { kind },
  } = item;
  const isPlaced = !isCustom(item) && (WORKLOADS.has(kind) || kind === "PersistentVolume");
  const object: ConventionalObject | undefined = isPlaced ? decodeBuiltIn(item) : undefined;
  if (!object) return undefined;
  if (kind === "PersistentVolume") {
    const { spec } = object as PersistentVolume;
    return { labels: labelsFor(spec.nodeAffinity?.required), resources: [], count: 1, file };
  }
  const spec = templateOf(subjectOf(kind, object))?.spec;
  return spec?.containers && { ...demandOfPods(spec, object.spec?.replicas), file };
}

const listDemands = (objects: readonly DefinedObject[]): NodeDemand[] =>
  objects.flatMap((item) => demandOf(item) ?? []);

export const listNodeNeeds = (objects: readonly DefinedObject[]): ClusterNeed[] =>
  listDemands(objects).flatMap(({ labels, resources, count, file }) =>
    [
      ...Object.entries(labels).map(([key, value]) => `with the label ${key}=${value}`),
      ...resources.map((name) => `with the resource ${name}`),
      ...(count > DEFAULT_COUNT ? [`for each of ${count} replicas`] : []),
    ].map((name) => ({ kind: "Node", name, file })),
  );

const isValid = (pool: NodePool): boolean => validateNodePools([pool]).length === 0;

export function planNodePools(objects: readonly DefinedObject[]): NodePool[] {
  const demands = listDemands(objects);
  const count = Math.min(MAX_COUNT, Math.max(DEFAULT_COUNT, ...demands.map((demand) => demand.count)));
  const resources = demands.flatMap((demand) => demand.resources.map((name) => [name, 1000]));
  const capacity = { ...CAPACITY, ...Object.fromEntries(resources) };
  const plain = { name: "node", count, capacity };

  // Labels that do not conflict share nodes, because a pod may need those of its volume too.
  const groups: Record<string, string>[] = [];
  const named = new Map<string, NodeLabels>();
  for (const { labels: all } of demands) {
    const { [HOSTNAME_LABEL]: nodeName, ...labels } = all;
    if (!isValid({ name: "node", labels })) continue;
    const fits = (group: NodeLabels) => Object.entries(labels).every(([key, value]) => (group[key] ?? value) === value);
    if (nodeName) named.set(nodeName, { ...named.get(nodeName), ...labels });
    else if (Object.keys(labels).length > 0) {
      const group = groups.find(fits);
      if (group) Object.assign(group, labels);
      else groups.push(labels);
    }
  }
  const namedPools = [...named].flatMap(([nodeName, labels], i) =>
    isDNS1123Subdomain(nodeName).length > 0 || /^(node|labelled-\d+)-\d+$/.test(nodeName)
      ? []
      : { name: `named-${i}`, nodeName, capacity, labels: { ...groups[0], ...labels } },
  );
  const pools = [plain, ...groups.map((labels, i) => ({ ...plain, name: `labelled-${i}`, labels })), ...namedPools];
  return isValid(plain) ? pools : [{ ...plain, capacity: CAPACITY }];
}
