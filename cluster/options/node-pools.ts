/** Reads and validates the `--node-pools` file. */

import { validateNode } from "../../api/kinds/core/node/validate.js";
import { isExtendedResource, isHugePageName } from "../../api/kinds/core/pod/resources.js";
import { didYouMean } from "../../api/kinds/nearest.js";
import { MultilineError } from "../../api/kinds/text.js";
import { validateLabels } from "../../api/kinds/validation/metadata.js";
import { byteLength, isDNS1123Label, isDNS1123Subdomain } from "../../api/machinery/names.js";
import { compareQuantity, isQuantity } from "../../api/machinery/quantity.js";
import { buildNode, type NodePool, poolNodeNames } from "../../kubelet/node/pools.js";
import {
  formatOptionValue,
  isNonEmptyString,
  isNonNegativeInteger,
  isObject,
  type OptionRule,
} from "../arguments/rules.js";
import { readYamlFile } from "../manifests/documents.js";

/** The maximum number of nodes of a new cluster, as for `--nodes`. */
const MAX_NODES = 5000;
/** Leaves room for a numeric suffix, so that node names are valid DNS labels. */
const MAX_POOL_NAME_BYTES = 58;
/** A node's name is also the value of its hostname label. */
export const MAX_NODE_NAME_LENGTH = 63;
const MAX_REPORTED_PROBLEMS = 10;

type PoolFields = Readonly<Record<string, unknown>>;

const isStringMap = (value: unknown): boolean =>
  isObject(value) && Object.values(value as object).every((item) => typeof item === "string");

const FIELDS: Readonly<Record<keyof NodePool, OptionRule>> = {
  name: { expected: "the name of the pool", isValid: isNonEmptyString },
  count: {
    expected: `a whole number from 0 to ${MAX_NODES}`,
    isValid: (value) => typeof value === "number" && isNonNegativeInteger(value) && value <= MAX_NODES,
  },
  machineType: { expected: "a string, such as m5.large", isValid: isNonEmptyString },
  capacity: { expected: "an object of resources: { cpu: 4, memory: 16Gi }", isValid: isObject },
  labels: {
    expected: "an object of labels, with string values; quote booleans and numbers",
    isValid: isStringMap,
  },
  taints: {
    expected: "a list of taints: { key, value, effect }",
    isValid: (value) => Array.isArray(value) && value.every(isTaint),
  },
  zones: {
    expected: "a list of zones",
    isValid: (value) => Array.isArray(value) && value.length > 0 && value.every(isNonEmptyString),
  },
  nodeName: {
    expected: `a lowercase DNS name of at most ${MAX_NODE_NAME_LENGTH} characters`,
    isValid: (value) =>
      typeof value === "string" && value.length <= MAX_NODE_NAME_LENGTH && isDNS1123Subdomain(value).length === 0,
  },
};
const TAINT_FIELDS = ["key", "value", "effect", "timeAdded"];
const isTaint = (value: unknown): boolean =>
  isStringMap(value) && Object.keys(value as object).every((name) => TAINT_FIELDS.includes(name));

/** Maps field names of eksctl, kOps, Cluster API and cloud providers to mockube's, for error messages. */
const FIELD_SUGGESTIONS: Readonly<Record<string, keyof NodePool>> = {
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

/** Validates a pool's capacity. `prefix` is the field path that precedes each resource name in messages. */
export function* validateCapacity(capacity: PoolFields, prefix: string): Iterable<string> {
  for (const [name, amount] of Object.entries(capacity)) {
    const fieldPath = prefix + name;
    if (!RESOURCES.includes(name) && !isHugePageName(name) && !isExtendedResource(name))
      yield `${fieldPath}: nodes have ${RESOURCES.join(", ")}, hugepages-… and resources with a domain, such as nvidia.com/gpu.${didYouMean(name, RESOURCES)}`;
    else if (!["string", "number"].includes(typeof amount) || !isQuantity(String(amount)))
      yield `${fieldPath} must be a quantity such as 4, 500m or 16Gi, not ${formatOptionValue(amount)}`;
    else if (["memory", "ephemeral-storage"].includes(name) && compareQuantity(String(amount), "1Mi") < 0)
      yield `${fieldPath}: ${formatOptionValue(amount)} is less than a megabyte. Add a unit, as in 16Gi`;
  }
}

const POOL_FIELD_BY_NODE_FIELD = { "metadata.taints": "taints", "status.capacity": "capacity" };

/** Converts a Node's field path to the pool's: `status.capacity.cpu` becomes `capacity.cpu`. */
function toPoolFieldPath(nodePath: string): string {
  for (const [nodeField, poolField] of Object.entries(POOL_FIELD_BY_NODE_FIELD)) {
    if (nodePath.startsWith(nodeField)) return poolField + nodePath.slice(nodeField.length);
  }
  return nodePath;
}

/** Validates a Node built from the pool, and maps the errors to the pool's field paths. */
function* validatePoolNode(pool: NodePool, prefix: string): Iterable<string> {
  const node = buildNode("node", "zone", pool);
  const errors = [...validateLabels(pool.labels, "labels"), ...validateNode(node)];
  for (const { field, message } of errors) yield `${prefix}.${toPoolFieldPath(field)}: ${message}`;

  // Zones and the machine type must be valid label values. The label keys here are arbitrary.
  for (const [i, zone] of (pool.zones ?? []).entries())
    for (const { message } of validateLabels({ zone }, "")) yield `${prefix}.zones[${i}]: ${message}`;
  for (const { message } of validateLabels({ type: pool.machineType ?? "" }, ""))
    yield `${prefix}.machineType: ${message}`;
}

/** Returns an error message if a pool's field is unknown or its value has the wrong type. */
function validatePoolField(name: string, value: unknown, prefix: string): string | undefined {
  if (Object.hasOwn(FIELDS, name)) {
    const rule = FIELDS[name as keyof NodePool];
    if (rule.isValid(value)) return undefined;
    return `${prefix}.${name} must be ${rule.expected}, not ${formatOptionValue(value)}`;
  }
  if (Object.hasOwn(FIELD_SUGGESTIONS, name)) return `${prefix}.${name}: write this as ${FIELD_SUGGESTIONS[name]}`;
  const knownNames = Object.keys(FIELDS);
  return `${prefix} has no field ${JSON.stringify(name)}. It has ${knownNames.join(", ")}.${didYouMean(name, knownNames)}`;
}

function* validateNodePool(pool: unknown, prefix: string): Iterable<string> {
  if (!isObject(pool))
    return yield `${prefix} must be an object: { ${Object.keys(FIELDS).join(", ")} }, not ${formatOptionValue(pool)}`;

  const fields = pool as PoolFields;
  const fieldErrors = Object.entries(fields).flatMap(([name, value]) => validatePoolField(name, value, prefix) ?? []);
  yield* fieldErrors;
  if (fields.name === undefined) return yield `${prefix} has no name`;
  if (fieldErrors.length > 0) return;

  const { name, nodeName, count = 1, capacity = {} } = pool as NodePool;
  if (nodeName !== undefined && count !== 1) yield `${prefix}.nodeName: requires a count of 1`;
  const nameErrors = isDNS1123Label(name);
  for (const error of nameErrors) yield `${prefix}.name: ${formatOptionValue(name)}: ${error}`;
  if (byteLength(name) > MAX_POOL_NAME_BYTES) yield `${prefix}.name: must be no more than ${MAX_POOL_NAME_BYTES} bytes`;
  const capacityErrors = [...validateCapacity(capacity, `${prefix}.capacity.`)];
  yield* capacityErrors.length > 0 ? capacityErrors : validatePoolNode(pool as NodePool, prefix);
}

/** Returns the validation errors, each with its field path: `nodePools[1].capacity.cpu`. */
export function validateNodePools(pools: unknown): string[] {
  if (!Array.isArray(pools)) return [`nodePools must be a list of pools, not ${formatOptionValue(pools)}`];
  const errors = pools.flatMap((pool, i) => [...validateNodePool(pool, `nodePools[${i}]`)]);
  if (errors.length > 0) return errors;

  const names = (pools as NodePool[]).map(({ name }) => name);
  const duplicateIndex = names.findIndex((name, i) => names.indexOf(name) < i);
  if (duplicateIndex >= 0) return [`nodePools[${duplicateIndex}].name: duplicate pool name ${names[duplicateIndex]}`];

  const count = countNodes(pools);
  if (count > MAX_NODES) return [`nodePools: ${count} nodes exceed the limit of ${MAX_NODES}`];
  return validateNodeNames(pools);
}

function validateNodeNames(pools: readonly NodePool[]): string[] {
  const seen = new Set<string>();
  for (const name of pools.flatMap(poolNodeNames)) {
    if (seen.has(name)) return [`nodePools: duplicate node name ${name}`];
    seen.add(name);
  }
  return [];
}

export const countNodes = (pools: readonly NodePool[]): number => pools.reduce((sum, { count = 1 }) => sum + count, 0);

/** Reads the pools in a YAML or JSON file. Throws an error with a line for each problem. */
export async function readNodePools(file: string): Promise<readonly NodePool[]> {
  const value = await readYamlFile(file);
  const { nodePools, ...others } = (isObject(value) ? value : {}) as PoolFields;
  if (nodePools === undefined) throw new Error(`${file}: expected a top-level list \`nodePools\``);
  const unknownFields = Object.keys(others).map((name) => `${file}: unknown top-level field ${JSON.stringify(name)}`);
  const problems = [...unknownFields, ...validateNodePools(nodePools).map((problem) => `${file}: ${problem}`)];
  if (problems.length > 0) throw new MultilineError(problems.slice(0, MAX_REPORTED_PROBLEMS));
  return nodePools as readonly NodePool[];
}
