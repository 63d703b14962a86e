/** Finds the field of a pod's spec that keeps the pod from becoming ready. */
import type { Container, ContainerStateTerminated, ContainerStatus } from "../../../api/kinds/schema/api/core.v1.js";
import { CONFIG_MAPS, type Pod, SECRETS } from "../../../client/api.js";
import { say } from "../../../client/component/phrase.js";
import {
  type ConfigReference,
  configReferences,
  containersWithFields,
} from "../../../client/helpers/config-references.js";
import type { Informers } from "../../../client/index.js";
import type { ConfigObject } from "../../../kubelet/config.js";
import { ROOT_CA_CONFIG_MAP } from "../../../kubelet/volume-manager/volumes.js";
import type { CheckContext } from "../context.js";
import { formatList, formatObject, type RawFinding } from "../finding.js";
import { containerStatusesOf } from "../workloads.js";

/**
 * The cause of an unready pod. `field` is relative to the pod spec. `message` is set only if it adds detail to the
 * kubelet's reason.
 */
type PodCause = Pick<RawFinding, "field"> & Partial<Pick<RawFinding, "code" | "message" | "fix" | "failedContainer">>;

export const findConfig = (
  informers: Informers,
  namespace: string | undefined,
  { kind, name }: Pick<ConfigReference, "kind" | "name">,
): ConfigObject | undefined =>
  informers.informer<ConfigObject>(kind === "Secret" ? SECRETS : CONFIG_MAPS).get(namespace ?? "", name);

function missingKeyCause({ kind, name, keys, field }: ConfigReference, config: ConfigObject): PodCause | undefined {
  const existingKeys = Object.keys({ ...config.data, ...config.binaryData });
  const missingKey = keys.find((wanted) => !existingKeys.includes(wanted));
  if (missingKey === undefined) return undefined;
  const addKeyFix = say`add the key ${missingKey} to ${kind} ${name}`;
  return {
    field,
    fix: existingKeys.length > 0 ? say`${addKeyFix}, or ${say`use one of: ${formatList(existingKeys)}`}` : addKeyFix,
  };
}

function missingObjectCause(
  { skipHistory }: CheckContext,
  { metadata }: Pod,
  { kind, name, field }: ConfigReference,
): PodCause {
  const creators = kind === "Secret" ? skipHistory.forNamespace(metadata.namespace).secretCreators : [];
  if (creators.length === 0) return { field, fix: say`create ${kind} ${name}, or correct the name` };
  return {
    code: "SecretNotCreated",
    field,
    message: say`Secret ${name} does not exist, probably because a program with permission to create it was not really run: ${formatList(creators.map(formatObject))}`,
    fix: say`start mockube with --placeholder-secrets, or create the Secret yourself`,
  };
}

/** Finds the first required ConfigMap, Secret or key that does not exist. */
function findMissingConfig(context: CheckContext, pod: Pod): PodCause | undefined {
  for (const reference of configReferences(pod.spec)) {
    if (reference.isOptional || reference.name === ROOT_CA_CONFIG_MAP) continue;
    const config = findConfig(context.informers, pod.metadata.namespace, reference);
    const cause = config ? missingKeyCause(reference, config) : missingObjectCause(context, pod, reference);
    if (cause) return cause;
  }
  return undefined;
}

function exitCause(
  exit: ContainerStateTerminated,
  field: string,
  failedContainer: PodCause["failedContainer"],
): PodCause {
  // A container that failed to start has no log, so `failedContainer` is left out.
  if (exit?.reason === "StartError" && exit.message)
    return {
      field: `${field}.${exit.message.includes("error mounting") ? "volumeMounts" : "command"}`,
      fix: say`correct what keeps the container from starting: ${exit.message}`,
    };
  const fix = say`correct what ends the container with exit code ${exit.exitCode} (${exit.reason})`;
  return { field, fix, failedContainer };
}

/** Explains an unready container. Returns undefined if it is still being created, or has completed successfully. */
function unreadyContainerCause(
  pod: Pod,
  container: Container,
  status: ContainerStatus,
  field: string,
): PodCause | undefined {
  const { state = {}, lastState, started } = status;
  const waitingReason = state.waiting?.reason ?? "";
  if (waitingReason.includes("Image")) return { field: `${field}.image` };
  if (waitingReason === "ContainerCreating" || waitingReason === "PodInitializing") return undefined;

  const failedContainer = { pod: pod.metadata.name ?? "", container: container.name };
  const exit = state.running ? undefined : (state.terminated ?? lastState?.terminated);
  if (exit?.exitCode === 0 && pod.spec.restartPolicy !== "Always") return undefined;
  if (exit) return exitCause(exit, field, failedContainer);

  const probe = started ? "readinessProbe" : "startupProbe";
  if (!state.running || !container[probe]) return { field, failedContainer };
  return { field: `${field}.${probe}`, fix: say`correct the probe, or wait longer if the container starts slowly` };
}

function findUnreadyContainer(pod: Pod): PodCause | undefined {
  const statuses = containerStatusesOf(pod);
  for (const [container, field] of containersWithFields(pod.spec)) {
    const status = statuses.find(({ name }) => name === container.name);
    if (!status || status.ready) continue;
    const cause = unreadyContainerCause(pod, container, status, field);
    if (cause) return cause;
  }
  return undefined;
}

export function findPodCause(context: CheckContext, pod: Pod): PodCause | undefined {
  if (!pod.spec.nodeName) return undefined;
  const hasConfigError = containerStatusesOf(pod).some(
    ({ state }) => state?.waiting?.reason === "CreateContainerConfigError",
  );
  const containerCause = findUnreadyContainer(pod);
  const mayLackConfig = hasConfigError || (!containerCause && pod.status?.phase === "Pending");
  return (mayLackConfig ? findMissingConfig(context, pod) : undefined) ?? containerCause;
}
