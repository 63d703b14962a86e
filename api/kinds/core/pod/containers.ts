/**
 * Containers, init containers and ephemeral containers. Source: pkg/apis/core/validation validateContainers,
 * validateInitContainers, validateEphemeralContainers.
 */
import {
  duplicate,
  type FieldError,
  forbidden,
  invalid,
  notFound,
  notSupported,
  required,
  tooMany,
  typed,
} from "../../../machinery/field.js";
import { isValidPortName, isValidPortNum } from "../../../machinery/names.js";
import type {
  Container,
  ContainerPort,
  ContainerResizePolicy,
  ContainerRestartRule,
  EphemeralContainer,
  PodSpec,
} from "../../schema/api/core.v1.js";
import { PROTOCOLS, validateDNS1123Label, validateOneOf, validateRequired } from "../../validation/core.js";
import { validateEnv, validateEnvFrom } from "./env.js";
import { validateVolumeDevices, validateVolumeMounts } from "./mounts.js";
import type { PodValidationOptions } from "./options.js";
import { validateLifecycle, validateProbe } from "./probes.js";
import { validateContainerResources } from "./resources.js";
import { validateSecurityContext } from "./security.js";
import { isSidecar } from "./visit.js";
import type { VolumesByName } from "./volumes.js";

const PULL_POLICIES = ["Always", "IfNotPresent", "Never"];
const RESTART_POLICIES = ["Always", "Never", "OnFailure"];

/** The parts of a pod that the validation of its containers needs. */
export interface ContainerContext {
  readonly spec: PodSpec;
  readonly volumes: VolumesByName;
  readonly claims: ReadonlySet<string>;
  readonly options: PodValidationOptions;
}

function validateContainerPorts(ports: readonly ContainerPort[] | undefined, path: string): FieldError[] {
  const names = new Set<string>();
  return (ports ?? []).flatMap((port, i) => {
    const itemPath = `${path}[${i}]`;
    const out: FieldError[] = [];
    if (port.name) {
      const messages = isValidPortName(port.name);
      if (messages.length > 0) for (const text of messages) out.push(invalid(`${itemPath}.name`, port.name, text));
      else if (names.has(port.name)) out.push(duplicate(`${itemPath}.name`, port.name));
      else names.add(port.name);
    }
    out.push(...validateRequired(port.containerPort, isValidPortNum, `${itemPath}.containerPort`));
    if (port.hostPort)
      for (const text of isValidPortNum(port.hostPort)) out.push(invalid(`${itemPath}.hostPort`, port.hostPort, text));
    out.push(...validateOneOf(port.protocol, PROTOCOLS, `${itemPath}.protocol`));
    return out;
  });
}

/** Finds duplicate host ports. `path` refers to the container list, even when checking a single init container. */
function hostPortConflicts(containers: readonly Container[], path: string): FieldError[] {
  const seen = new Set<string>();
  const out: FieldError[] = [];
  for (const [i, c] of containers.entries())
    for (const [j, port] of c.ports?.entries() ?? []) {
      if (!port.hostPort) continue;
      const key = `${port.protocol ?? ""}/${port.hostIP ?? ""}/${port.hostPort}`;
      if (seen.has(key)) out.push(duplicate(`${path}[${i}].ports[${j}].hostPort`, key));
      seen.add(key);
    }
  return out;
}

export const validatePullPolicy = (policy: string | undefined, path: string): FieldError[] =>
  validateOneOf(policy, PULL_POLICIES, path);

function validateResizePolicy(
  policies: readonly ContainerResizePolicy[] | undefined,
  path: string,
  podRestartPolicy: string,
): FieldError[] {
  const seen = new Set<string>();
  return (policies ?? []).flatMap((p, i) => {
    const out: FieldError[] = [];
    const [resource, restart] = [p.resourceName ?? "", p.restartPolicy ?? ""];
    if (seen.has(resource)) out.push(duplicate(`${path}[${i}]`, typed(resource)));
    seen.add(resource);
    out.push(...validateOneOf(resource, ["cpu", "memory"], path));
    out.push(...validateOneOf(restart, ["NotRequired", "RestartContainer"], path));
    if (podRestartPolicy === "Never" && restart !== "NotRequired")
      out.push(invalid(path, typed(restart), "must be 'NotRequired' when pod `restartPolicy` is 'Never'"));
    return out;
  });
}

function validateRestartRules(
  policy: string | undefined,
  rules: readonly ContainerRestartRule[] | undefined,
  path: string,
): FieldError[] {
  const out: FieldError[] = [];
  if (policy === undefined) {
    if (!rules?.length) return out;
    out.push(required(`${path}.restartPolicy`, "must specify restartPolicy when restart rules are used"));
  } else if (!RESTART_POLICIES.includes(policy))
    out.push(notSupported(`${path}.restartPolicy`, policy, RESTART_POLICIES));
  if (rules && rules.length > 20) out.push(tooMany(`${path}.restartPolicyRules`, rules.length, 20));
  for (const [i, rule] of (rules ?? []).entries()) {
    const itemPath = `${path}.restartPolicyRules[${i}]`;
    const actions = ["Restart", "RestartAllContainers"];
    if (!actions.includes(rule.action ?? "")) out.push(notSupported(`${itemPath}.action`, rule.action ?? "", actions));
    if (!rule.exitCodes) {
      out.push(required(`${itemPath}.exitCodes`, "must be specified"));
      continue;
    }
    const { operator = "", values = [] } = rule.exitCodes;
    if (!["In", "NotIn"].includes(operator))
      out.push(notSupported(`${itemPath}.exitCodes.operator`, operator, ["In", "NotIn"]));
    if (values.length > 255) out.push(tooMany(`${itemPath}.exitCodes.values`, values.length, 255));
  }
  return out;
}

function validateContainerCommon(c: Container, path: string, ctx: ContainerContext): FieldError[] {
  const out: FieldError[] = c.name ? validateDNS1123Label(c.name, `${path}.name`) : [required(`${path}.name`)];
  if (!c.image) out.push(required(`${path}.image`));
  const termination = c.terminationMessagePolicy ?? "";
  if (termination === "") out.push(required(`${path}.terminationMessagePolicy`));
  else if (termination !== "File" && termination !== "FallbackToLogsOnError")
    out.push(notSupported(`${path}.terminationMessagePolicy`, termination, ["File", "FallbackToLogsOnError"]));
  // Skip unset fields for speed, because a pod may have thousands of containers.
  if (c.ports) addTo(out, validateContainerPorts(c.ports, `${path}.ports`));
  if (c.env) addTo(out, validateEnv(c.env, `${path}.env`));
  if (c.envFrom) addTo(out, validateEnvFrom(c.envFrom, `${path}.envFrom`));
  if (c.volumeMounts) addTo(out, validateVolumeMounts(c, ctx.volumes, `${path}.volumeMounts`));
  if (c.volumeDevices) addTo(out, validateVolumeDevices(c, ctx.volumes, `${path}.volumeDevices`));
  addTo(out, validatePullPolicy(c.imagePullPolicy, `${path}.imagePullPolicy`));
  if (c.resources) addTo(out, validateContainerResources(c.resources, ctx.claims, `${path}.resources`, ctx.options));
  if (c.resizePolicy)
    addTo(out, validateResizePolicy(c.resizePolicy, `${path}.resizePolicy`, ctx.spec.restartPolicy ?? ""));
  if (c.securityContext)
    addTo(
      out,
      validateSecurityContext(c.securityContext, `${path}.securityContext`, ctx.spec.hostUsers !== false, ctx.options),
    );
  return out;
}

function addTo(out: FieldError[], found: readonly FieldError[]): void {
  for (const error of found) out.push(error);
}

function validateProbes(c: Container, path: string): readonly FieldError[] {
  if (!c.livenessProbe && !c.readinessProbe && !c.startupProbe) return NO_ERRORS;
  return [
    ...validateProbe("livenessProbe", c.livenessProbe, path),
    ...validateProbe("readinessProbe", c.readinessProbe, path),
    ...validateProbe("startupProbe", c.startupProbe, path),
  ];
}
const NO_ERRORS: readonly FieldError[] = [];

export function validateContainers(path: string, ctx: ContainerContext): FieldError[] {
  const containers = ctx.spec.containers ?? [];
  if (containers.length === 0) return [required(path)];
  const names = new Set<string>();
  const out: FieldError[] = [];
  for (const [i, c] of containers.entries()) {
    const itemPath = `${path}[${i}]`;
    addTo(out, validateContainerCommon(c, itemPath, ctx));
    if (names.has(c.name ?? "")) out.push(duplicate(`${itemPath}.name`, c.name ?? ""));
    names.add(c.name ?? "");
    if (c.lifecycle)
      addTo(out, validateLifecycle(c.lifecycle, ctx.spec.terminationGracePeriodSeconds, `${itemPath}.lifecycle`));
    addTo(out, validateProbes(c, itemPath));
    addTo(out, validateRestartRules(c.restartPolicy, c.restartPolicyRules, itemPath));
  }
  return [...out, ...hostPortConflicts(containers, path)];
}

export function validateInitContainers(path: string, ctx: ContainerContext): FieldError[] {
  if (!ctx.spec.initContainers?.length) return [];
  const names = new Set((ctx.spec.containers ?? []).map((c) => c.name ?? ""));
  const out: FieldError[] = [];
  for (const [i, c] of ctx.spec.initContainers.entries()) {
    const itemPath = `${path}[${i}]`;
    out.push(...validateContainerCommon(c, itemPath, ctx));
    // Without a restart policy the rules are not validated.
    if (c.restartPolicy !== undefined)
      out.push(...validateRestartRules(c.restartPolicy, c.restartPolicyRules, itemPath));
    else if (c.restartPolicyRules?.length)
      out.push(required(`${itemPath}.restartPolicy`, "must specify restartPolicy when restart rules are used"));
    if (names.has(c.name ?? "")) out.push(duplicate(`${itemPath}.name`, c.name ?? ""));
    else if (c.name) names.add(c.name);
    // Init containers run sequentially, so only ports within one container can conflict. Errors always report container
    // index 0.
    out.push(...hostPortConflicts([c], path));
    if (isSidecar(c))
      out.push(
        ...validateLifecycle(c.lifecycle, ctx.spec.terminationGracePeriodSeconds, `${itemPath}.lifecycle`),
        ...validateProbes(c, itemPath),
      );
    else {
      for (const field of ["lifecycle", "livenessProbe", "readinessProbe", "startupProbe"] as const)
        if (c[field])
          out.push(
            forbidden(`${itemPath}.${field}`, "may not be set for init containers without restartPolicy=Always"),
          );
      if (!ctx.options.allowExistingRestartContainerForNonSidecarInitContainer)
        for (const [j, p] of (c.resizePolicy ?? []).entries())
          if (p.restartPolicy === "RestartContainer")
            out.push(
              invalid(
                `${itemPath}.resizePolicy[${j}].restartPolicy`,
                typed(p.restartPolicy),
                "must not be set to 'RestartContainer' for non-sidecar initContainers",
              ),
            );
    }
  }
  return out;
}

/** Fields that an ephemeral container may not have, in the order of Go's struct. */
const NOT_FOR_EPHEMERAL = [
  "ports",
  "resources",
  "resizePolicy",
  "restartPolicy",
  "restartPolicyRules",
  "livenessProbe",
  "readinessProbe",
  "startupProbe",
  "lifecycle",
] as const;

function isSet(c: EphemeralContainer, field: (typeof NOT_FOR_EPHEMERAL)[number]): boolean {
  const value = c[field];
  if (value === undefined || value === null) return false;
  // Resources are a plain struct in the internal type: an empty value counts as unset.
  if (field === "resources") return Object.keys(value).length > 0;
  return true;
}

export function validateEphemeralContainers(path: string, ctx: ContainerContext): FieldError[] {
  if (!ctx.spec.ephemeralContainers?.length) return [];
  const containerNames = new Set(
    [...(ctx.spec.containers ?? []), ...(ctx.spec.initContainers ?? [])].map((c) => c.name ?? ""),
  );
  const names = new Set(containerNames);
  const out: FieldError[] = [];
  for (const [i, c] of ctx.spec.ephemeralContainers.entries()) {
    const itemPath = `${path}[${i}]`;
    out.push(...validateContainerCommon(c, itemPath, ctx), ...validateImageSpaces(c, itemPath));
    if (names.has(c.name ?? "")) out.push(duplicate(`${itemPath}.name`, c.name ?? ""));
    names.add(c.name ?? "");
    if (c.targetContainerName && !containerNames.has(c.targetContainerName))
      out.push(notFound(`${itemPath}.targetContainerName`, c.targetContainerName));
    for (const field of NOT_FOR_EPHEMERAL)
      if (isSet(c, field)) out.push(forbidden(`${itemPath}.${field}`, "cannot be set for an Ephemeral Container"));
    for (const [j, mount] of (c.volumeMounts ?? []).entries())
      for (const field of ["subPath", "subPathExpr"] as const)
        if (mount[field])
          out.push(forbidden(`${itemPath}.volumeMounts[${j}].${field}`, "cannot be set for an Ephemeral Container"));
  }
  return out;
}

/** Rejects whitespace around an image name. Applies to pods but not to templates. */
export const validateImageSpaces = (c: { image?: string }, path: string): FieldError[] =>
  c.image && c.image.trim() !== c.image
    ? [invalid(`${path}.image`, c.image, "must not have leading or trailing whitespace")]
    : [];
