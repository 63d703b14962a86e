/** Notes what a running pod needs from a real node or image, and mockube has assumed because it cannot know. */

import { posix } from "node:path";
import type { Container, Volume } from "../../api/kinds/schema/api/core.v1.js";
import { parseReference } from "../../api/machinery/image-reference.js";
import { quantityValue } from "../../api/machinery/quantity.js";
import { type Pod, SERVICES } from "../../client/api.js";
import { hasUserPath } from "../../client/disks/disk-identity.js";
import { type Phrase, say } from "../../client/explanations/phrase.js";
import { containersWithFields } from "../../client/helpers/config-references.js";
import { containerStatusesOf } from "../../client/helpers/pod-util.js";
import { findImageProfile } from "../../kubelet/images/index.js";
import { stopSignalOf } from "../../kubelet/launch-config/stop-signal.js";
import { affectsCommand } from "../../kubelet/pod/skips.js";
import { isAssumedToExist } from "../../kubelet/volume-manager/disk.js";
import { claimOf, usedVolumes } from "../../kubelet/volume-manager/volumes.js";
import { computeCapabilities, includesCapability } from "../../simulation/files/capabilities.js";
import type { CheckContext, CheckRule } from "../context.js";
import { formatList, type RawFinding } from "../findings/finding.js";
import { describeAssumedServer } from "../network/name-servers.js";
import { findNamedVolume } from "../objects/volumes.js";
import { isHelmTest, podSpecField, podsOf, topWorkloadOf } from "../objects/workloads.js";

type VolumeSources = Pick<Volume, "hostPath" | "nfs"> & { readonly local?: { readonly path: string } | undefined };

function sourcesOf({ informers }: CheckContext, pod: Pod, volume: Volume): VolumeSources {
  const persistent = findNamedVolume(informers, pod.metadata.namespace, claimOf(pod, volume));
  if (!persistent) return volume;
  // A provisioner has created or found the folder of its volume.
  return hasUserPath(persistent) ? persistent.spec : { nfs: persistent.spec.nfs };
}

function isServiceName({ informers, clusterDomain }: CheckContext, pod: Pod, server: string): boolean {
  const host = server.replace(/\.$/, "");
  if (host.endsWith(".svc") || host.endsWith(`.svc.${clusterDomain}`)) return true;
  const [name, namespace = pod.metadata.namespace ?? "", ...rest] = host.split(".");
  return rest.length === 0 && informers.informer(SERVICES).get(namespace, name) !== undefined;
}

function describeVolume(context: CheckContext, pod: Pod, volume: Volume): Phrase | undefined {
  const { hostPath, local, nfs } = sourcesOf(context, pod, volume);
  if (nfs && isServiceName(context, pod, nfs.server))
    return say`volume ${volume.name} names its NFS server ${nfs.server}; the node mounts it, and mockube has assumed that the node can resolve the names of Services`;
  // A node creates a missing path, unless its type says that it exists.
  const path = hostPath?.type && !hostPath.type.endsWith("OrCreate") ? hostPath.path : local?.path;
  if (!path || !isAssumedToExist(posix.resolve("/", path))) return undefined;
  return say`volume ${volume.name} needs ${path} on the node, and mockube has assumed that it exists`;
}

function describeUser(context: CheckContext, pod: Pod, container: Container): Phrase | undefined {
  const { name, image = "", securityContext } = container;
  const { runAsNonRoot, runAsUser } = { ...pod.spec.securityContext, ...securityContext };
  const reference = runAsNonRoot && runAsUser === undefined ? parseReference(image) : "";
  if (typeof reference === "string" || findImageProfile(reference)) return undefined;
  // An image of which nothing has run has a note already. A copy of an official one gets both, as most of those use root.
  const isSkipped = context
    .skippedCommands(pod.metadata.uid ?? "", name)
    .some((skip) => !skip.missing && affectsCommand(skip));
  if (isSkipped && !/(?:^|\/)library\//.test(reference.path)) return undefined;
  return say`container ${name} has runAsNonRoot but no runAsUser, and mockube has assumed that ${image} sets a numeric user other than root`;
}

/**
 * As root, nginx gives its folders to the user of its workers, which then change to that user. Source: ngx_create_paths,
 * ngx_worker_process_init.
 */
const NGINX_CAPABILITIES = ["CHOWN", "SETGID", "SETUID"] as const;

function describeCapabilities(pod: Pod, container: Container): Phrase | undefined {
  const { name, image = "", command = [], args = [], securityContext } = container;
  const { runAsUser, capabilities, privileged } = { ...pod.spec.securityContext, ...securityContext };
  const reference = capabilities?.drop && !runAsUser ? parseReference(image) : "";
  if (typeof reference === "string" || !/(?:^|\/)library\/nginx$/.test(reference.path)) return undefined;
  const words = [...command, ...args];
  if (words.length > 0 && !words.some((word) => /(?:^|[\s/])nginx(?:\s|$)/.test(word))) return undefined;
  const mask = computeCapabilities(privileged, capabilities);
  const missing = NGINX_CAPABILITIES.filter((capability) => !includesCapability(mask, capability));
  if (missing.length === 0) return undefined;
  return say`nginx in container ${name} runs as root without ${formatList(missing)}, and mockube has assumed that it can still hand over to its workers' user`;
}

/** Docker refuses a limit below this, because a runtime may fail to start a container with it. */
const USUAL_MIN_MEMORY_BYTES = 6 * 1024 * 1024;

function describeMemory({ name, resources }: Container): Phrase | undefined {
  const limit = resources?.limits?.memory ?? "0";
  const bytes = quantityValue(limit);
  if (bytes === 0 || bytes >= USUAL_MIN_MEMORY_BYTES) return undefined;
  return say`container ${name} has a memory limit of only ${String(limit)}; mockube does not know what its program needs`;
}

function describeStopSignal(container: Container): Phrase | undefined {
  const { name, lifecycle: { stopSignal } = {} } = container;
  if (!stopSignal || stopSignal === "SIGTERM" || stopSignal === "SIGKILL") return undefined;
  return stopSignalOf(container)
    ? say`container ${name} is stopped with ${stopSignal}; unless a script traps it, the real program may react differently`
    : say`the stopSignal of container ${name} has no effect: mockube does not simulate ${stopSignal}, and sends the image's signal`;
}

/** With other clocks, oversleeping is expected: the machine has slept, or idle time was skipped. */
function describeSkippedRounds(context: CheckContext, pod: Pod, { name }: Container): Phrase | undefined {
  if (!context.hasManualClock || !context.evidence(pod.metadata.uid ?? "", name)?.hasOverslept) return undefined;
  return say`the clock jumped while container ${name} was waiting, so rounds of its work may have been skipped; one advance does only a limited amount of work`;
}

export function describeEndlessWork(
  context: CheckContext,
  { metadata: { uid = "" } }: Pod,
  { name }: Container,
): Phrase | undefined {
  if (!context.evidence(uid, name)?.run?.wasEndless) return undefined;
  return say`mockube stopped waiting for container ${name}, because its programs worked too long without a pause; they were not interrupted, but their progress depends on this machine's speed`;
}

/** An init container usually only waits for a server, and a Helm test gets a warning instead. */
function describePlaceholderAnswer(context: CheckContext, pod: Pod, { name }: Container): Phrase | undefined {
  const status = pod.status?.containerStatuses?.find((candidate) => candidate.name === name);
  if (status?.state?.terminated?.exitCode !== 0) return undefined;
  const answer = context.skippedCommands(pod.metadata.uid ?? "", name).find(({ source }) => source === "placeholder");
  if (!answer || isHelmTest(topWorkloadOf(context.informers, pod).object)) return undefined;
  return say`container ${name} succeeded, but a placeholder answered it on port ${answer.missing}, because the server was not really run`;
}

/** The containers of a pod share the folder, so only the first of them is named. */
function findLargeSharedMemory(context: CheckContext, { metadata, spec }: Pod): [field: string, Phrase] | undefined {
  const [container, field] =
    containersWithFields(spec).find(
      ([{ name }]) => context.realRunOf(metadata.uid ?? "", name)?.hasLargeSharedMemory,
    ) ?? [];
  if (!container) return undefined;
  return [
    `${field}.volumeMounts`,
    say`/dev/shm of container ${container.name} has held more than 64 MiB, which a node refuses unless a volume is mounted there, such as an emptyDir with medium: Memory`,
  ];
}

export const checkAssumptions: CheckRule = (context, subject) => {
  const findings = new Map<string, RawFinding>();
  const add = (path: string, message: Phrase | undefined): void => {
    if (!message) return;
    const field = podSpecField(subject.ref, path);
    findings.set(field, { severity: "note", code: "Assumed", object: subject.ref, field, message });
  };
  for (const pod of podsOf(context.informers, subject)) {
    const sharedMemory = findLargeSharedMemory(context, pod);
    if (sharedMemory) add(...sharedMemory);
    if (!containerStatusesOf(pod).some(({ state }) => state?.running || state?.terminated?.exitCode === 0)) continue;
    add("dnsConfig.nameservers", describeAssumedServer(context, pod));
    for (const volume of usedVolumes(pod)) add(`volumes[${volume.name}]`, describeVolume(context, pod, volume));
    for (const [container, field] of containersWithFields(pod.spec)) {
      add(`${field}.resources.limits.memory`, describeMemory(container));
      add(`${field}.lifecycle.stopSignal`, describeStopSignal(container));
      add(
        `${field}.command`,
        describeEndlessWork(context, pod, container) ?? describeSkippedRounds(context, pod, container),
      );
      add(field, describePlaceholderAnswer(context, pod, container));
      add(`${field}.image`, describeUser(context, pod, container));
      add(`${field}.securityContext.capabilities`, describeCapabilities(pod, container));
    }
  }
  return [...findings.values()];
};
