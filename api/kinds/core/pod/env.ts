/**
 * Environment variables and the sources of their values. Source: pkg/apis/core/validation ValidateEnv, ValidateEnvFrom.
 */
import { type FieldError, invalid, notFound, notSupportedText, required } from "../../../machinery/field.js";
import { isConfigMapKey, isDNS1123Label, isRelaxedEnvVarName, nameIsDNSSubdomain } from "../../../machinery/names.js";
import { canonicalQuantity } from "../../../machinery/quantity.js";
import type {
  EnvFromSource,
  EnvVar,
  EnvVarSource,
  FileKeySelector,
  ObjectFieldSelector,
  PodSpec,
  ResourceFieldSelector,
  Volume,
} from "../../schema/api/core.v1.js";
import { validateDNS1123Subdomain, validateQualifiedName, validateRequired } from "../../validation/core.js";
import { validatePathNoBacksteps } from "./paths.js";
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

const CONTAINER_RESOURCES = [
  "limits.cpu",
  "limits.ephemeral-storage",
  "limits.memory",
  "requests.cpu",
  "requests.ephemeral-storage",
  "requests.memory",
];
const BYTE_DIVISORS = ["1", "1k", "1M", "1G", "1T", "1P", "1E", "1Ki", "1Mi", "1Gi", "1Ti", "1Pi", "1Ei"];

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

function validateDivisor(resource: string, divisor: string | undefined, path: string): FieldError[] {
  const value = divisor === undefined ? "0" : canonicalQuantity(String(divisor));
  if (value === "0") return [];

  const requireDivisor = (allowed: readonly string[], allowedText: string, description: string): FieldError[] => {
    if (allowed.includes(value)) return [];
    const message = `only divisor's values ${allowedText} are supported with the ${description} resource`;
    return [invalid(`${path}.divisor`, resource, message)];
  };
  const validateByteDivisor = (description: string): FieldError[] =>
    requireDivisor(BYTE_DIVISORS, BYTE_DIVISORS.join(", "), description);

  if (/^(limits|requests)\.cpu$/.test(resource)) return requireDivisor(["1m", "1"], "1m and 1", "cpu");
  if (/^(limits|requests)\.memory$/.test(resource)) return validateByteDivisor("memory");
  if (/^(limits|requests)\.ephemeral-storage$/.test(resource)) return validateByteDivisor("local ephemeral storage");
  return /^(limits|requests)\.hugepages-/.test(resource) ? validateByteDivisor("hugepages") : [];
}

/** Validates a reference to a container's resource; volumes must name the container. */
export function validateResourceFieldSelector(
  ref: ResourceFieldSelector,
  path: string,
  isInVolume: boolean,
): FieldError[] {
  const errors: FieldError[] = [];
  const resource = ref.resource ?? "";
  if (isInVolume && !ref.containerName) errors.push(required(`${path}.containerName`));
  else if (resource === "") errors.push(required(`${path}.resource`));
  else if (!CONTAINER_RESOURCES.includes(resource) && !/^(limits|requests)\.hugepages-/.test(resource))
    errors.push(notSupportedText(`${path}.resource`, resource, CONTAINER_RESOURCES));
  return [...errors, ...validateDivisor(resource, ref.divisor, path)];
}

function validateKeySelector(ref: { name?: string; key?: string }, path: string): FieldError[] {
  const name = ref.name ?? "";
  const key = ref.key ?? "";
  const errors = validateDNS1123Subdomain(name, `${path}.name`);
  errors.push(...validateRequired(key, isConfigMapKey, `${path}.key`));
  return errors;
}

function validateFileKeyRef(ref: FileKeySelector, path: string): FieldError[] {
  const errors: FieldError[] = [];
  const key = ref.key ?? "";
  const volume = ref.volumeName ?? "";
  const file = ref.path ?? "";
  errors.push(...validateRequired(key, isRelaxedEnvVarName, `${path}.key`));
  errors.push(...validateRequired(volume, isDNS1123Label, `${path}.volumeName`));
  if (file === "") errors.push(required(`${path}.path`));
  else errors.push(...validatePathNoBacksteps(file, `${path}.path`));
  return errors;
}

function validateValueFrom(source: EnvVarSource, value: string | undefined, path: string): FieldError[] {
  const errors: FieldError[] = [];
  if (source.fieldRef)
    errors.push(...validateObjectFieldSelector(source.fieldRef, ENV_FIELD_PATHS, `${path}.fieldRef`));
  if (source.resourceFieldRef)
    errors.push(...validateResourceFieldSelector(source.resourceFieldRef, `${path}.resourceFieldRef`, false));
  if (source.configMapKeyRef) errors.push(...validateKeySelector(source.configMapKeyRef, `${path}.configMapKeyRef`));
  if (source.secretKeyRef) errors.push(...validateKeySelector(source.secretKeyRef, `${path}.secretKeyRef`));
  if (source.fileKeyRef) errors.push(...validateFileKeyRef(source.fileKeyRef, `${path}.fileKeyRef`));

  const count = [
    source.fieldRef,
    source.resourceFieldRef,
    source.configMapKeyRef,
    source.secretKeyRef,
    source.fileKeyRef,
  ].filter(Boolean).length;
  if (count === 0)
    errors.push(
      invalid(
        path,
        "",
        "must specify one of: `fieldRef`, `resourceFieldRef`, `configMapKeyRef`, `secretKeyRef` or `fileKeyRef`",
      ),
    );
  else if (value) errors.push(invalid(path, "", "may not be specified when `value` is not empty"));
  else if (count > 1) errors.push(invalid(path, "", "may not have more than one field specified at a time"));
  return errors;
}

export function validateEnv(vars: readonly EnvVar[] | undefined, path: string): FieldError[] {
  const errors: FieldError[] = [];
  for (const [i, envVar] of (vars ?? []).entries()) {
    const name = envVar.name ?? "";
    errors.push(...validateRequired(name, isRelaxedEnvVarName, `${path}[${i}].name`));
    if (envVar.valueFrom) errors.push(...validateValueFrom(envVar.valueFrom, envVar.value, `${path}[${i}].valueFrom`));
  }
  return errors;
}

function validateEnvFromName(name: string, path: string): FieldError[] {
  if (name === "") return [required(path)];
  const isPrefix = true;
  return nameIsDNSSubdomain(name, isPrefix).map((text) => invalid(path, name, text));
}

export function validateEnvFrom(sources: readonly EnvFromSource[] | undefined, path: string): FieldError[] {
  return (sources ?? []).flatMap((source, i) => {
    const itemPath = `${path}[${i}]`;
    const errors: FieldError[] = source.prefix
      ? isRelaxedEnvVarName(source.prefix).map((text) => invalid(`${itemPath}.prefix`, source.prefix, text))
      : [];
    const refs = (["configMapRef", "secretRef"] as const).filter((field) => source[field]);
    for (const field of refs) {
      errors.push(...validateEnvFromName(source[field]?.name ?? "", `${itemPath}.${field}.name`));
    }
    // Upstream's error names the list, not the item.
    if (refs.length === 0) errors.push(invalid(path, "", "must specify one of: `configMapRef` or `secretRef`"));
    else if (refs.length > 1) errors.push(invalid(path, "", "may not have more than one field specified at a time"));
    return errors;
  });
}

/** Checks that each `fileKeyRef` refers to an emptyDir volume of the pod. */
export function validateFileKeyRefVolumes(spec: PodSpec, path: string): FieldError[] {
  const errors: FieldError[] = [];
  let volumes: Map<string, Volume> | undefined;
  for (const [container, containerPath] of listContainersWithPaths(spec, path, (item) => item.env)) {
    for (const [i, envVar] of container.env?.entries() ?? []) {
      const ref = envVar.valueFrom?.fileKeyRef;
      if (!ref) continue;
      volumes ??= new Map((spec.volumes ?? []).map((volume) => [volume.name ?? "", volume]));
      const field = `${containerPath}.env[${i}].valueFrom.fileKeyRef.volumeName`;
      const name = ref.volumeName ?? "";
      const volume = volumes.get(name);
      if (!volume) errors.push(notFound(field, name));
      else if (!volume.emptyDir) errors.push(invalid(field, name, "referenced volume must be of type emptyDir"));
    }
  }
  return errors;
}
