/** Validates the content of a config file, and converts it to flag values. */
import { didYouMean } from "../../../api/kinds/nearest.js";
import type { ImageMapping } from "../../../runtimes/local/mapping.js";
import { formatOptionValue, isNonEmptyString, isObject, joinWithOr } from "../../arguments/rules.js";
import { createControllerFilter } from "../controller-names.js";
import { FLAGS } from "../flags/definitions.js";
import type { FlagKey, FlagValues, ValueSchema } from "../flags/types.js";
import { resolveConfigPath } from "../flags/value-types.js";
import { activeKeys, areInConflict, flagKeys, isFlagKey, resolveFlagPaths } from "../flags/values.js";
import { findMappingProblems } from "../mappings.js";
import { validateNodePools } from "../node-pools.js";

/** Keys and list indexes from the top of the file. */
export type ConfigPath = readonly string[];
type ReportConfigProblem = (path: ConfigPath, message: string) => void;

/**
 * Suggestions for unknown keys. It maps option names that users know from mockube's library or from the kind tool to
 * config file keys.
 */
const KEY_SUGGESTIONS = new Map<string, string>([
  ["admission", "enableAdmissionPlugins"],
  ["apiServerPort", "port"],
  ["audit", "auditLogPath"],
  ["control", "controlPort"],
  ["dns", "dnsPort"],
  ["dnsDomain", "clusterDomain"],
  ["env", "environment"],
  ["etcd", "etcdPort"],
  ["image", "program"],
  ["serviceSubnet", "serviceClusterIpRange"],
  ["tokens", "tokenAuthFile"],
  ["version", "kubernetesVersion"],
]);

function describeUnknownKey(key: string): string {
  const camelCase = key.replace(/^-+/, "").replace(/[-_](.)/g, (_, letter: string) => letter.toUpperCase());
  // The flag `--no-page`, for example, is written `page: false` in a config file.
  const negated = camelCase.replace(/^no([A-Z])/, (_, letter: string) => letter.toLowerCase());
  const suggestion =
    negated !== camelCase && isFlagKey(negated)
      ? ` Did you mean "${negated}: false"?`
      : didYouMean(KEY_SUGGESTIONS.get(key) ?? camelCase, flagKeys(FLAGS));
  return `unknown key ${formatOptionValue(key)}.${suggestion || " The keys are the flags of `mockube up --help-all` in camelCase."}`;
}

const SCHEMA_TYPES: Readonly<Record<ValueSchema["type"], { expected: string; isValid(value: unknown): boolean }>> = {
  boolean: { expected: "true or false", isValid: (value) => typeof value === "boolean" },
  integer: { expected: "a whole number", isValid: Number.isInteger },
  string: { expected: "a non-empty string", isValid: isNonEmptyString },
  array: { expected: "a list", isValid: Array.isArray },
  object: { expected: "a map of names to values", isValid: isObject },
};

function suggestValue(schema: ValueSchema, value: unknown): string {
  if (value === null) return " Add a value, or remove the line.";
  if (typeof value === "object" || value === "") return "";
  const text = String(value);
  if (schema.enum) return didYouMean(text, schema.enum);
  if (schema.type === "string") return " Put it in quotes.";
  if (schema.type === "array") return ` Did you mean [${text}]?`;
  if (schema.type === "object") return text.includes("=") ? ` Did you mean { ${text.replaceAll("=", ": ")} }?` : "";
  if (schema.type === "integer") return /^\d+$/.test(text) ? " Remove the quotes." : "";
  if (/^(true|yes|on|1)$/i.test(text)) return " Did you mean true?";
  return /^(false|no|off|0)$/i.test(text) ? " Did you mean false?" : "";
}

const MAX_LISTED_CHOICES = 10;

function describeExpected(schema: ValueSchema): string {
  if (!schema.enum) return SCHEMA_TYPES[schema.type].expected;
  return schema.enum.length > MAX_LISTED_CHOICES ? "a known name" : joinWithOr(schema.enum);
}

function assertType(schema: ValueSchema, value: unknown): void {
  const hasRightType = SCHEMA_TYPES[schema.type].isValid(value);
  if (hasRightType && (!schema.enum || schema.enum.includes(String(value)))) return;
  throw new Error(
    `must be ${describeExpected(schema)}, not ${formatOptionValue(value)}.${suggestValue(schema, value)}`,
  );
}

/**
 * Validates and parses the value of one key. Each list item or map entry goes through the flag's command-line parser.
 */
function decodeValue(key: FlagKey, value: unknown, folder: string, report: ReportConfigProblem): unknown {
  const { schema, parse } = FLAGS[key].type;
  const tryOrReport = (path: ConfigPath, decode: () => unknown): unknown => {
    try {
      return decode();
    } catch (error) {
      return report(path, `${key}: ${(error as Error).message}`);
    }
  };

  const isList = schema.items !== undefined;
  const itemSchema = schema.items ?? schema.additionalProperties;
  // YAML reads a list or map as null if all its entries are commented out. Treat that as unset.
  if (itemSchema && value === null) return undefined;
  return tryOrReport([key], () => {
    assertType(schema, value);
    if (!parse) return value;
    if (!itemSchema) return parse(String(value));

    const items = Object.entries(value as object).map(([name, item]) =>
      tryOrReport([key, name], () => {
        assertType(itemSchema, item);
        // Called only to throw for an unknown controller name.
        if (key === "controllers" && item !== "none") createControllerFilter([item]);
        return parse(isList ? item : `${name}=${item}`, undefined, folder);
      }),
    );
    // Each item was parsed into a list or map of its own, so merge them.
    return isList ? items.flat() : Object.assign({}, ...items);
  });
}

/**
 * Validates inline node pools. Each error message starts with a field path, which is used to locate the problem in the
 * file.
 */
function decodeNodePools(pools: unknown, report: ReportConfigProblem): unknown {
  for (const message of validateNodePools(pools)) {
    // Extract the path from the message. For example, `nodePools[1] has no field "x". …` gives the segments
    // `nodePools`, `1` and `x`.
    const pathText = /^[^ :]*/.exec(message.replace(" has no field ", "."))?.[0];
    const segments = pathText?.match(/[^[\]."]+/g) ?? [];
    report(segments, message);
  }
  return pools;
}

/** Validates image mappings, whose commands run in the config file's folder by default. */
function decodeMappings(mappings: unknown, folder: string, report: ReportConfigProblem): ImageMapping[] | undefined {
  // YAML reads a list as null if all its entries are commented out.
  if (mappings === null) return undefined;
  const problems = findMappingProblems(mappings);
  for (const { path, text } of problems) report(["run", ...path], text);
  if (problems.length > 0) return undefined;
  return (mappings as ImageMapping[]).map((mapping) => ({
    ...mapping,
    cwd: resolveConfigPath(folder, mapping.cwd ?? "."),
  }));
}

function reportConflicts(values: FlagValues, report: ReportConfigProblem): void {
  const keys = activeKeys(values);
  for (const [i, key] of keys.entries()) {
    const other = keys.slice(0, i).find((earlier) => areInConflict(key, earlier));
    if (other) report([key], `${key} cannot be used with ${other}. Remove one of them.`);
  }
}

/**
 * Converts a parsed config file to flag values, resolving paths against `folder`. The result is valid only if no
 * problem was reported.
 */
export function decodeConfig(content: object, folder: string, report: ReportConfigProblem): FlagValues {
  if ("apiVersion" in content) {
    const isKindClusterConfig = String(content.apiVersion).startsWith("kind.");
    const advice = isKindClusterConfig
      ? "To use kind's configuration, pass it to mockube's kind command: see `mockube kind-assets --help`"
      : "To load manifests, use --from";
    report(["apiVersion"], `a mockube config file has no apiVersion. ${advice}`);
    return {};
  }

  const entries: [FlagKey, unknown][] = [];
  for (const [key, value] of Object.entries(content)) {
    if (key === "nodePools" && typeof value !== "string") entries.push([key, decodeNodePools(value, report)]);
    else if (key === "run") entries.push([key, decodeMappings(value, folder, report)]);
    else if (isFlagKey(key)) entries.push([key, decodeValue(key, value, folder, report)]);
    else if (key !== "$schema") report([key], describeUnknownKey(key));
  }
  const values: FlagValues = Object.fromEntries(entries.filter(([, value]) => value !== undefined));
  reportConflicts(values, report);
  return resolveFlagPaths(values, (file) => resolveConfigPath(folder, file));
}
