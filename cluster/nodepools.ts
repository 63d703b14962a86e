/** Reads the file of `--node-pools`, and finds what is wrong with node pools. */
import { byteLength, isDNS1123Label } from "../apimachinery/names.js";
import { compareQuantity, isQuantity } from "../apimachinery/quantity.js";
import { isExtendedResource, isHugePageName } from "../kinds/core/pod/resources.js";
import { validateNode } from "../kinds/core/node/validate.js";
import { didYouMean } from "../kinds/nearest.js";
import type { KubeObject } from "../kinds/object.js";
import { LinesError } from "../kinds/text.js";
import { validateLabels } from "../kinds/validation/metadata.js";
import { type NodePool, nodeOf } from "../kubelet/node/pools.js";
import { readYamlFile } from "./data/documents.js";
import { isObject, isText, isWhole, type OptionRule, shown } from "./rules.js";

/** The most nodes of a new cluster, as for `--nodes`. */
const MOST = 5000;
/** The longest name of a pool: with a number behind it, it is still a label. */
const LONGEST = 58;

type PoolFields = Readonly<Record<string, unknown>>;

const isTextMap = (value: unknown): boolean => isObject(value) && Object.values(value as object).every((one) => typeof one === "string");

const FIELDS: Readonly<Record<keyof NodePool, OptionRule>> = {
  name: { is: "the name of the pool", fits: isText },
  count: { is: `a whole number from 0 to ${MOST}`, fits: (value) => typeof value === "number" && isWhole(value) && value <= MOST },
  machineType: { is: "a text, such as m5.large", fits: isText },
  capacity: { is: "an object of resources: { cpu: 4, memory: 16Gi }", fits: isObject },
  labels: { is: "an object of labels, whose values are texts; write true and numbers in quotes", fits: isTextMap },
  taints: { is: "a list of taints: { key, value, effect }", fits: (value) => Array.isArray(value) && value.every(isTaint) },
  zones: { is: "a list of zones", fits: (value) => Array.isArray(value) && value.length > 0 && value.every(isText) },
};
const TAINT = ["key", "value", "effect", "timeAdded"];
const isTaint = (value: unknown): boolean => isTextMap(value) && Object.keys(value as object).every((name) => TAINT.includes(name));

/** How eksctl, kOps, Cluster API and clouds name these fields. */
const ELSEWHERE: Readonly<Record<string, keyof NodePool>> = {
  desiredCapacity: "count",
  minSize: "count",
  nodeCount: "count",
  replicas: "count",
  size: "count",
  instanceType: "machineType",
  vmSize: "machineType",
  nodeLabels: "labels",
  nodeTaints: "taints",
  availabilityZones: "zones",
  failureDomains: "zones",
  cpu: "capacity",
  machine: "capacity",
  memory: "capacity",
  pods: "capacity",
  resources: "capacity",
};

const RESOURCES = ["cpu", "memory", "ephemeral-storage", "pods"];

/** What is wrong with the resources of a machine. `at`: what a message puts before the name of a resource. */
export function* capacityProblems(capacity: PoolFields, at: string): Iterable<string> {
  for (const [name, amount] of Object.entries(capacity)) {
    const place = at + name;
    if (!RESOURCES.includes(name) && !isHugePageName(name) && !isExtendedResource(name))
      yield `${place}: nodes have ${RESOURCES.join(", ")}, hugepages-… and resources with a domain, such as nvidia.com/gpu.${didYouMean(name, RESOURCES)}`;
    else if (!["string", "number"].includes(typeof amount) || !isQuantity(String(amount)))
      yield `${place} is a quantity such as 4, 500m or 16Gi, not ${shown(amount)}`;
    else if (["memory", "ephemeral-storage"].includes(name) && compareQuantity(String(amount), "1Mi") < 0)
      yield `${place}: ${shown(amount)} is less than a megabyte. Write the unit, as in 16Gi`;
  }
}

/** Messages of the API server about the fields of a Node, with the places of the pool. */
function* nodeProblems(pool: NodePool, at: string): Iterable<string> {
  const made = nodeOf("node", "zone", pool) as KubeObject;
  const places = { "metadata.taints": "taints", "status.capacity": "capacity" };
  const found = [...validateLabels(pool.labels, "labels"), ...validateNode(made)];
  for (const { field, message } of found) {
    const [theirs, ours] = Object.entries(places).find(([start]) => field.startsWith(start)) ?? ["", ""];
    yield `${at}.${ours}${field.slice(theirs.length)}: ${message}`;
  }
  for (const [i, zone] of (pool.zones ?? []).entries()) for (const { message } of validateLabels({ zone }, "")) yield `${at}.zones[${i}]: ${message}`;
  for (const { message } of validateLabels({ type: pool.machineType ?? "" }, "")) yield `${at}.machineType: ${message}`;
}

function* problemsOf(pool: unknown, at: string): Iterable<string> {
  if (!isObject(pool)) return yield `${at} is an object: { ${Object.keys(FIELDS).join(", ")} }, not ${shown(pool)}`;
  const fields = pool as PoolFields;
  let sound = true;
  for (const [name, value] of Object.entries(fields)) {
    const rule = Object.hasOwn(FIELDS, name) ? FIELDS[name as keyof NodePool] : undefined;
    if (rule?.fits(value)) continue;
    sound = false;
    if (rule) yield `${at}.${name} is ${rule.is}, not ${shown(value)}`;
    else if (Object.hasOwn(ELSEWHERE, name)) yield `${at}.${name}: write this as ${ELSEWHERE[name]}`;
    else yield `${at} has no field ${JSON.stringify(name)}. It has ${Object.keys(FIELDS).join(", ")}.${didYouMean(name, Object.keys(FIELDS))}`;
  }
  if (fields.name === undefined) return yield `${at} has no name`;
  if (!sound) return;
  const { name, capacity = {} } = pool as NodePool;
  for (const text of isDNS1123Label(name)) yield `${at}.name: ${shown(name)}: ${text}`;
  if (byteLength(name) > LONGEST) yield `${at}.name: must be no more than ${LONGEST} bytes`;
  const amounts = [...capacityProblems(capacity, `${at}.capacity.`)];
  yield* amounts.length > 0 ? amounts : nodeProblems(pool as NodePool, at);
}

/** What is wrong with the pools, each with its place: `nodePools[1].capacity.cpu`. */
export function poolProblems(pools: unknown): string[] {
  if (!Array.isArray(pools)) return [`nodePools is a list of pools, not ${shown(pools)}`];
  const found = pools.flatMap((pool, i) => [...problemsOf(pool, `nodePools[${i}]`)]);
  if (found.length > 0) return found;
  const names = (pools as NodePool[]).map(({ name }) => name);
  const again = names.findIndex((name, i) => names.indexOf(name) < i);
  if (again >= 0) return [`nodePools[${again}].name: there are two pools ${names[again]}`];
  const count = countNodes(pools);
  return count > MOST ? [`nodePools: these are ${count} nodes, and a cluster has at most ${MOST}`] : [];
}

export const countNodes = (pools: readonly NodePool[]): number => pools.reduce((sum, { count = 1 }) => sum + count, 0);

/** Reads the pools in a YAML or JSON file. Throws an error with a line for each mistake. */
export async function readNodePools(file: string): Promise<readonly NodePool[]> {
  const value = await readYamlFile(file);
  const { nodePools, ...others } = (isObject(value) ? value : {}) as PoolFields;
  if (nodePools === undefined) throw new Error(`${file}: this file has no list \`nodePools\` at its beginning`);
  const foreign = Object.keys(others).map((name) => `${file}: beside nodePools, there is no field ${JSON.stringify(name)}`);
  const problems = [...foreign, ...poolProblems(nodePools).map((one) => `${file}: ${one}`)];
  if (problems.length > 0) throw new LinesError(problems.slice(0, 10));
  return nodePools as readonly NodePool[];
}
