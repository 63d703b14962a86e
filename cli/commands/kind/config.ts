/** Reads a kind configuration (kind.x-k8s.io/v1alpha4), and checks the types of its fields. */

import { isIP } from "node:net";
import { buffer } from "node:stream/consumers";
import { parse } from "yaml";
import { textOfFile } from "../../../api/kinds/text.js";
import { validateLabels } from "../../../api/kinds/validation/metadata.js";
import { isRecord } from "../../../api/machinery/exact.js";
import {
  findOptionProblems,
  flag,
  isObject,
  nestedOptions,
  type OptionRule,
  oneOf,
  text,
} from "../../../cluster/arguments/rules.js";
import { parseDocument, splitDocuments } from "../../../cluster/manifests/documents.js";
import { readTextFile } from "../../../cluster/manifests/text-file.js";
import { UserError } from "../../../host/user-error.js";

const API_VERSION = "kind.x-k8s.io/v1alpha4";
const MAX_PROBLEMS = 10;

// YAML reads a key without a value as null.
type Nullable<T> = { readonly [Key in keyof T]?: T[Key] | null };

export type KubeadmPatches = Nullable<{
  kubeadmConfigPatches: readonly string[];
  kubeadmConfigPatchesJSON6902: readonly Nullable<Record<"group" | "version" | "kind" | "patch", string>>[];
}>;

export interface KindMount {
  readonly hostPath: string;
  readonly containerPath: string;
}

interface KindPortMapping extends Nullable<{ hostPort: number; listenAddress: string; protocol: string }> {
  readonly containerPort: number;
}

export interface KindNode extends KubeadmPatches {
  readonly role?: "control-plane" | "worker" | null;
  readonly image?: string | null;
  readonly labels?: Readonly<Record<string, unknown>> | null;
  readonly extraMounts?: readonly KindMount[] | null;
  readonly extraPortMappings?: readonly KindPortMapping[] | null;
}

export interface KindClusterConfig extends KubeadmPatches {
  readonly name?: string | null;
  readonly nodes?: readonly (KindNode | null)[] | null;
  readonly featureGates?: Readonly<Record<string, boolean>> | null;
  readonly runtimeConfig?: Readonly<Record<string, unknown>> | null;
  readonly containerdConfigPatches?: readonly string[] | null;
  readonly containerdConfigPatchesJSON6902?: readonly string[] | null;
  readonly networking?: Nullable<{
    apiServerAddress: string;
    apiServerPort: number;
    serviceSubnet: string;
    podSubnet: string;
    ipFamily: string;
    disableDefaultCNI: boolean;
    kubeProxyMode: string;
    dnsSearch: readonly string[];
  }> | null;
}

const listOf = (what: string, isItem: OptionRule["isValid"]): OptionRule => ({
  expected: `a list of ${what}`,
  isValid: (value) => Array.isArray(value) && value.every(isItem),
});
const listWith = (...fields: string[]): OptionRule =>
  listOf(`entries with ${fields.join(" and ")}`, (item) => isRecord(item) && fields.every((field) => item[field]));
const portFrom = (lowest: number): OptionRule => ({
  expected: `a number from ${lowest} to 65535`,
  isValid: (value) => Number.isInteger(value) && Number(value) >= lowest && Number(value) <= 65_535,
});
const map: OptionRule = { expected: "a map", isValid: isObject };
const strings = listOf("strings", text.isValid);

const PATCH_RULES = { kubeadmConfigPatches: strings, kubeadmConfigPatchesJSON6902: listWith("kind") };

const CLUSTER_RULES = {
  name: text,
  nodes: listOf("nodes", (node) => isObject(node ?? {})),
  featureGates: {
    expected: "a map of names to true or false",
    isValid: (value: unknown) => isRecord(value) && Object.values(value).every(flag.isValid),
  },
  networking: nestedOptions({
    apiServerAddress: text,
    apiServerPort: { expected: "a whole number", isValid: Number.isInteger },
    serviceSubnet: text,
    ipFamily: text,
    podSubnet: text,
    disableDefaultCNI: flag,
    kubeProxyMode: text,
    dnsSearch: strings,
  }),
  runtimeConfig: map,
  ...PATCH_RULES,
  containerdConfigPatches: strings,
  containerdConfigPatchesJSON6902: strings,
};

type KindFieldRules = Readonly<Record<string, OptionRule>>;

/** The rules for the entries of lists. */
const ENTRY_RULES: Readonly<Record<string, KindFieldRules>> = {
  nodes: {
    role: oneOf(["control-plane", "worker"]),
    image: text,
    labels: map,
    extraMounts: listWith("hostPath", "containerPath"),
    extraPortMappings: listWith("containerPort"),
    ...PATCH_RULES,
  },
  extraMounts: { hostPath: text, containerPath: text, readOnly: flag, selinuxRelabel: flag, propagation: text },
  extraPortMappings: {
    containerPort: portFrom(1),
    hostPort: portFrom(-1),
    listenAddress: { expected: "an IP address", isValid: (value) => typeof value === "string" && isIP(value) !== 0 },
    protocol: text,
  },
  kubeadmConfigPatchesJSON6902: { group: text, version: text, kind: text, patch: text },
};

export const labelsOfKindNode = ({ labels }: KindNode): Record<string, string> =>
  Object.fromEntries(Object.entries(labels ?? {}).map(([key, value]) => [key, String(value ?? "")]));

/** kind keeps the text of an unquoted label such as `1.10` or `yes`, so the labels are read again without types. */
function withLabelText(config: KindClusterConfig, source: string): KindClusterConfig {
  if (!config.nodes?.some((node) => node?.labels)) return config;
  const untyped: KindClusterConfig = parse(source, {
    schema: "failsafe",
    customTags: ["null"],
    merge: true,
    logLevel: "silent",
  });
  return { ...config, nodes: config.nodes.map((node, i) => ({ ...node, labels: untyped.nodes?.[i]?.labels })) };
}

const isEmpty = (value: unknown): boolean =>
  value === "" || (typeof value === "object" && Object.keys(value ?? {}).length === 0);

/** An empty string, list or map means the field's default. Unknown fields stay, so that they are reported. */
function dropEmptyFields(fields: unknown, rules: KindFieldRules | undefined): unknown {
  if (Array.isArray(fields)) return fields.map((entry) => dropEmptyFields(entry, rules));
  if (!rules || !isRecord(fields)) return fields;
  const entries = Object.entries(fields).map(([key, value]) => {
    if (!Object.hasOwn(rules, key)) return [key, value];
    return [key, isEmpty(value) ? null : dropEmptyFields(value, rules[key].within ?? ENTRY_RULES[key])];
  });
  return Object.fromEntries(entries);
}

function* findTypeProblems(fields: object, rules: KindFieldRules, prefix = ""): Iterable<string> {
  for (const problem of findOptionProblems(fields, rules, "a kind configuration", prefix)) yield problem.text;
  for (const [key, list] of Object.entries(fields)) {
    if (!Object.hasOwn(ENTRY_RULES, key) || !Array.isArray(list)) continue;
    for (const [i, entry] of list.entries())
      if (isRecord(entry)) yield* findTypeProblems(entry, ENTRY_RULES[key], `${prefix}${key}[${i}].`);
  }
}

function* findNodeProblems(config: KindClusterConfig): Iterable<string> {
  if (!config.nodes) return;
  for (const [i, node] of config.nodes.entries()) {
    if (!node) continue;
    for (const { message } of validateLabels(labelsOfKindNode(node), "")) yield `nodes[${i}].labels: ${message}`;
  }
  if (config.nodes.every((node) => node?.role === "worker")) yield "must have at least one control-plane node";
}

/** Throws a UserError with a line for each problem. Like kind, it reads only the first document. */
export async function parseKindConfig(source: string, file: string): Promise<KindClusterConfig> {
  const [document] = splitDocuments(source);
  const content = document && (await parseDocument(document, file));
  const { kind, apiVersion, ...fields } = (isObject(content) ? dropEmptyFields(content, CLUSTER_RULES) : {}) as Record<
    string,
    unknown
  >;
  if (kind !== "Cluster" || apiVersion !== API_VERSION)
    throw new UserError(
      `${file}: expected "kind: Cluster" and "apiVersion: ${API_VERSION}". To pass a mockube config file, set MOCKUBE_KIND_CONFIG`,
    );

  const assertNone = (problems: Iterable<string>): void => {
    const lines = [...problems].slice(0, MAX_PROBLEMS).map((problem) => `${file}: ${problem}`);
    if (lines.length > 0) throw new UserError(lines);
  };
  assertNone(findTypeProblems(fields, CLUSTER_RULES));
  const config = withLabelText(fields, document.text);
  assertNone(findNodeProblems(config));
  return config;
}

/** Reads a file, or standard input for `-`. */
export async function readKindConfig(file: string): Promise<KindClusterConfig> {
  if (file === "-") return parseKindConfig(textOfFile(await buffer(process.stdin), "stdin"), "stdin");
  return parseKindConfig(await readTextFile(file), file);
}
