/**
 * Recognizes StatefulSet pods that wait for each other's DNS names. A Service publishes a pod's name only when the pod
 * is Ready, so such a wait never ends. The evidence is the text of the container's command, variables and scripts.
 */
import { isKind } from "../../api/kinds/conventions.js";
import type { Container } from "../../api/kinds/schema/api/core.v1.js";
import { PODS, type Pod, SERVICES, type StatefulSet } from "../../client/api.js";
import { kubectl, kubectlPatch } from "../../client/component/commands.js";
import { type Phrase, say } from "../../client/component/phrase.js";
import { isPodReady } from "../../client/helpers/pod-util.js";
import type { Informers } from "../../client/index.js";
import { isOrdinalInRange, replicasOf } from "../../controllers/statefulset/identity.js";
import type { CheckContext } from "../context.js";
import { settingsOf, withoutComments } from "../settings.js";
import { topWorkloadOf } from "../workloads.js";
import { type Advice, type InspectedContainer, objectRef } from "./advice.js";
import { adviseOnStuckRevision } from "./spec-change.js";

/** Limits the cost for each container. */
const MAX_TEXT_LENGTH = 65_536;
const LOOKUP_COMMANDS: ReadonlySet<string> = new Set(["nslookup", "dig", "host", "hosts", "ping"]);
/** A variable or command for the pod's own name, such as `$(hostname)` or `$POD_NAME`. */
const OWN_HOST = /^\$.*(host|pod)/i;

function textOf(informers: Informers, { metadata, spec }: Pod, container: Container): string {
  const probes = [container.startupProbe, container.readinessProbe].flatMap((probe) => probe?.exec?.command ?? []);
  // A name that is found gets printed, so Secrets are left out.
  const settings = settingsOf(informers, metadata.namespace ?? "", spec, container).filter(
    ({ source }) => source?.kind !== "Secret",
  );
  let all = "";
  for (const part of [...probes, ...settings.map(({ text }) => text)])
    if (all.length < MAX_TEXT_LENGTH) all += `${part.slice(0, MAX_TEXT_LENGTH)}\n`;
  return withoutComments(all);
}

/** Why a peer has no DNS name. */
type PeerState = "unready" | "missing";

/** `host` is the first label of a name, and may contain a shell variable. */
function stateOfPeer(informers: Informers, set: StatefulSet, host: string): PeerState | undefined {
  const prefix = `${set.metadata.name}-`;
  if (!host.startsWith(prefix)) return OWN_HOST.test(host) ? "unready" : undefined;
  if (host.includes("$")) return (set.status?.replicas ?? 0) < replicasOf(set) ? "missing" : "unready";
  const ordinal = host.slice(prefix.length);
  if (!/^\d+$/.test(ordinal) || !isOrdinalInRange(set, Number(ordinal))) return undefined;
  const peer = informers.informer(PODS).get(set.metadata.namespace ?? "", host);
  if (!peer) return "missing";
  return isPodReady(peer) ? undefined : "unready";
}

/** Returns the first name in the text for each state. */
function findPeerNames(
  informers: Informers,
  set: StatefulSet,
  pod: Pod,
  text: string,
): Partial<Record<PeerState, string>> {
  const names: Partial<Record<PeerState, string>> = {};
  const words = text.split(/[^\w.${}()-]+/).filter((word) => word.length <= 253);
  const isOwnNamespace = (label: string | undefined): boolean =>
    !label || label === set.metadata.namespace || label.includes("$");
  for (const [i, word] of words.entries()) {
    const [first, second, third] = word.replace(/\)+$/, "").split(".");
    // A pod finds its own fully qualified name in /etc/hosts.
    if (word.includes(".svc.") && (first === pod.metadata.name || OWN_HOST.test(first))) continue;
    const state = second === set.spec.serviceName && isOwnNamespace(third) && stateOfPeer(informers, set, first);
    if (state) names[state] ??= word;
    const isService =
      first === set.spec.serviceName && isOwnNamespace(second) && (second || LOOKUP_COMMANDS.has(words[i - 1]));
    if (isService && !set.status?.readyReplicas) names.unready ??= word;
  }
  return names;
}

interface PeerWait {
  readonly name: string;
  readonly cause: Phrase;
  readonly fix: Phrase;
  /** Whether the container has a shell loop, in which it may be waiting. */
  readonly hasLoop: boolean;
}

/** Finds a peer's name that the container refers to, and that cannot resolve before the pod is Ready. */
function findPeerWait(informers: Informers, pod: Pod, container: Container): PeerWait | undefined {
  const { ref, object: set } = topWorkloadOf(informers, pod);
  if (!isKind(set, "StatefulSet", ref.kind)) return undefined;
  const service = informers.informer(SERVICES).get(ref.namespace ?? "", set.spec.serviceName ?? "");
  if (!service) return undefined;

  const text = textOf(informers, pod, container);
  const { unready, missing } = findPeerNames(informers, set, pod, text);
  const hasLoop = /\b(until|while)\s/.test(text);
  const serviceRef = objectRef("Service", service.metadata.name, ref.namespace);
  const publish = service.spec.publishNotReadyAddresses
    ? undefined
    : say`publish the names of unready pods: ${kubectlPatch(serviceRef, { spec: { publishNotReadyAddresses: true } })}`;
  const waitsFor = (name: string): Phrase =>
    say`container ${container.name} of ${pod.metadata.name} probably waits for the DNS name ${name}`;

  if (missing && set.spec.podManagementPolicy !== "Parallel") {
    const recreate = say`run ${kubectl("delete", ref, "--cascade=orphan")}, and create the StatefulSet again with podManagementPolicy: Parallel`;
    return {
      name: missing,
      cause: say`${waitsFor(missing)}, but statefulset ${ref.name} creates no further pod until this one is Ready`,
      fix: publish ? say`${publish}; then ${recreate}` : recreate,
      hasLoop,
    };
  }
  if (!unready || !publish) return undefined;
  const cause = say`${waitsFor(unready)}, but service ${serviceRef.name} publishes only pods that are Ready`;
  return { name: unready, cause, fix: publish, hasLoop };
}

/** Leads with a wait for a peer's DNS name if the container is in a loop. Otherwise, adds it as a possibility. */
export function withNetworkFailure(
  { informers }: CheckContext,
  { pod, container, status, field }: InspectedContainer,
  advice: Advice,
): Advice {
  const wait = findPeerWait(informers, pod, container);
  if (!wait || !advice.fix || adviseOnStuckRevision(informers, pod)) return advice;
  if (status.state?.running && wait.hasLoop) return { ...advice, field, cause: wait.cause, fix: wait.fix };
  return { ...advice, fix: say`${advice.fix}. If it fails to resolve ${wait.name}, ${wait.fix}` };
}
