/**
 * Environment variables and the sources of their values. Source: pkg/apis/core/validation ValidateEnv, ValidateEnvFrom.
 */

import { type FieldError, invalid, notFound, notSupportedText, required } from "../../../machinery/field.js";
import {
  isConfigMapKey,
  isDNS1123Label,
  isDNS1123Subdomain,
  isRelaxedEnvVarName,
  nameIsDNSSubdomain,
} from "../../../machinery/names.js";
import { canonicalQuantity } from "../../../machinery/quantity.js";
import type {
  Container,
  EnvVar,
  EnvVarSource,
  ObjectFieldSelector,
  PodSpec,
  ResourceFieldSelector,
} from "../../schema/api/core.v1.js";
import { validateQualifiedName } from "../../validation/core.js";
import { errorsOfItems, type FieldReport } from "../../validation/field-report.js";
import { directPathFormat } from "./paths.js";
import { listContainersWithPaths } from "./visit.js";

/** Field paths that an environment variable may use, sorted as in errors. */
const ENV_FIELD_PATHS = [
  "metadata.name",
  "metadata.namespace",
  "metadata.uid",
  "spec.nodeName",
  "spec.serviceAccountName",
  "status.hostIP",
  "status.hostIPs",
  "status.podIP",
  "status.podIPs",
];
/** Field paths that a downward API volume may use. */
export const VOLUME_FIELD_PATHS = [
  "metadata.annotations",
  "metadata.labels",
  "metadata.name",
  "metadata.namespace",
  "metadata.uid",
];
/**
 * All field paths that the downward API knows. Any other path gets a conversion error instead of an "Unsupported value"
 * error.
 */
const CONVERTIBLE = new Set([
  ...ENV_FIELD_PATHS,
  ...VOLUME_FIELD_PATHS,
  "spec.restartPolicy",
  "spec.schedulerName",
  "status.phase",
]);

/** Validates a downward API field path against `allowed`. Label and annotation subscripts are always accepted. */
export function validateObjectFieldSelector(
  ref: ObjectFieldSelector,
  allowed: readonly string[],
  path: string,
): FieldError[] {
  if (!ref.apiVersion) return [required(`${path}.apiVersion`)];
  const text = ref.fieldPath ?? "";
  if (text === "") return [required(`${path}.fieldPath`)];
  const conversionError = (reason: string): FieldError[] => [
    invalid(`${path}.fieldPath`, text, `error converting fieldPath: ${reason}`),
  ];
  if (ref.apiVersion !== "v1") return conversionError(`unsupported pod version: ${ref.apiVersion}`);

  // Matches a path with a subscript, such as `metadata.labels['app']`.
  const subscripted = /^(.+?)\['(.*)'\]$/s.exec(text);
  if (subscripted) {
    const [, base, key = ""] = subscripted;
    if (base === "metadata.annotations") return validateQualifiedName(key.toLowerCase(), path);
    if (base === "metadata.labels") return validateQualifiedName(key, path);
    return conversionError(`field label does not support subscript: ${text}`);
  }

  // `spec.host` is an old name of `spec.nodeName`.
  const converted = text === "spec.host" ? "spec.nodeName" : text;
  if (!CONVERTIBLE.has(converted)) return conversionError(`field label not supported: ${text}`);
  return allowed.includes(converted) ? [] : [notSupportedText(`${path}.fieldPath`, converted, allowed)];
}

const BYTE_DIVISORS = ["1", "1k", "1M", "1G", "1T", "1P", "1E", "1Ki", "1Mi", "1Gi", "1Ti", "1Pi", "1Ei"];
/** The resources that the downward API exposes. */
const EXPOSED_RESOURCES = [
  { pattern: /^(limits|requests)\.cpu$/, title: "cpu", divisors: ["1m", "1"] },
  { pattern: /^(limits|requests)\.memory$/, title: "memory", divisors: BYTE_DIVISORS },
  { pattern: /^(limits|requests)\.ephemeral-storage$/, title: "local ephemeral storage", divisors: BYTE_DIVISORS },
  { pattern: /^(limits|requests)\.hugepages-/, title: "hugepages", divisors: BYTE_DIVISORS },
];
const SUGGESTED_RESOURCES = ["limits", "requests"].flatMap((list) => [
  `${list}.cpu`,
  `${list}.ephemeral-storage`,
  `${list}.memory`,
]);

/** Checks a reference to a container's request or limit. A volume has no container of its own, and must name one. */
export function checkResourceFieldRef(ref: ResourceFieldSelector, report: FieldReport, isInVolume: boolean): void {
  const { resource = "" } = ref;
  const exposed = EXPOSED_RESOURCES.find(({ pattern }) => pattern.test(resource));
  if (isInVolume && !ref.containerName) report.required("containerName");
  else if (!resource) report.required("resource");
  else if (!exposed) report.add(notSupportedText(report.path("resource"), resource, SUGGESTED_RESOURCES));

  if (!exposed || ref.divisor == null) return;
  const { title, divisors } = exposed;
  const divisor = canonicalQuantity(String(ref.divisor));
  if (divisor === "0" || divisors.includes(divisor)) return;
  const choices = divisors.join(divisors.length === 2 ? " and " : ", ");
  report.invalid("divisor", resource, `only divisor's values ${choices} are supported with the ${title} resource`);
}

const SEVERAL_SOURCES = "may not have more than one field specified at a time";
const VALUE_SOURCES = ["fieldRef", "resourceFieldRef", "configMapKeyRef", "secretKeyRef", "fileKeyRef"] as const;
type EnvValueSourceField = (typeof VALUE_SOURCES)[number];
type EnvValueSources = Required<EnvVarSource>;

function checkKeyRef({ name = "", key }: { name?: string; key?: string }, report: FieldReport): void {
  report.checkFormat("name", name, isDNS1123Subdomain);
  report.checkRequired("key", key, isConfigMapKey);
}

const VALUE_SOURCE_CHECKS: { [F in EnvValueSourceField]: (ref: EnvValueSources[F], report: FieldReport) => void } = {
  fieldRef: (ref, report) => report.add(validateObjectFieldSelector(ref, ENV_FIELD_PATHS, report.path())),
  resourceFieldRef: (ref, report) => checkResourceFieldRef(ref, report, false),
  configMapKeyRef: checkKeyRef,
  secretKeyRef: checkKeyRef,
  fileKeyRef({ key, volumeName, path }, report) {
    report.checkRequired("key", key, isRelaxedEnvVarName);
    report.checkRequired("volumeName", volumeName, isDNS1123Label);
    report.checkRequired("path", path, directPathFormat);
  },
};

function checkVariable({ name, value, valueFrom }: EnvVar, variable: FieldReport): void {
  variable.checkRequired("name", name, isRelaxedEnvVarName);
  if (!valueFrom) return;
  const report = variable.at("valueFrom");
  const examine = <F extends EnvValueSourceField>(field: F): void =>
    VALUE_SOURCE_CHECKS[field](valueFrom[field] as EnvValueSources[F], report.at(field));
  const sources = VALUE_SOURCES.filter((field) => valueFrom[field]);
  sources.forEach(examine);

  if (sources.length === 0)
    report.invalid(
      "",
      "",
      "must specify one of: `fieldRef`, `resourceFieldRef`, `configMapKeyRef`, `secretKeyRef` or `fileKeyRef`",
    );
  else if (value) report.invalid("", "", "may not be specified when `value` is not empty");
  else if (sources.length > 1) report.invalid("", "", SEVERAL_SOURCES);
}

/** Upstream checks the names in `envFrom` as if they were prefixes, so they may end with a dash. */
const importedNameFormat = (name: string): string[] => nameIsDNSSubdomain(name, true);

/** Checks a container's `env` and `envFrom`. */
export function checkEnvironment({ env, envFrom }: Container, report: FieldReport): void {
  report.each("env", env, checkVariable);
  report.each("envFrom", envFrom, ({ prefix, configMapRef, secretRef }, item) => {
    if (prefix) item.checkFormat("prefix", prefix, isRelaxedEnvVarName);
    if (configMapRef) item.checkRequired("configMapRef.name", configMapRef.name, importedNameFormat);
    if (secretRef) item.checkRequired("secretRef.name", secretRef.name, importedNameFormat);
    if (configMapRef && secretRef) report.invalid("envFrom", "", SEVERAL_SOURCES);
    if (!configMapRef && !secretRef)
      report.invalid("envFrom", "", "must specify one of: `configMapRef` or `secretRef`");
  });
}

/** Checks that variables are read only from files in the pod's emptyDir volumes. */
export function validateFileKeyRefVolumes(spec: PodSpec, path: string): FieldError[] {
  const readers = listContainersWithPaths(spec, path, ({ env }) => env?.some(({ valueFrom }) => valueFrom?.fileKeyRef));
  if (readers.length === 0) return [];
  const isEmptyDir = new Map(spec.volumes?.map(({ name = "", emptyDir }) => [name, Boolean(emptyDir)]));
  const field = "valueFrom.fileKeyRef.volumeName";
  return readers.flatMap(([{ env }, containerPath]) =>
    errorsOfItems(`${containerPath}.env`, env, ({ valueFrom }, report) => {
      if (!valueFrom?.fileKeyRef) return;
      const name = valueFrom.fileKeyRef.volumeName ?? "";
      if (!isEmptyDir.has(name)) report.add(notFound(report.path(field), name));
      else if (!isEmptyDir.get(name)) report.invalid(field, name, "referenced volume must be of type emptyDir");
    }),
  );
}
