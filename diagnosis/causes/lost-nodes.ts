/** Says what becomes of the pods of a node that does not respond: their eviction, their replacement and their storage. */

import { isKind } from "../../api/kinds/conventions.js";
import { NODES, type Node, type PersistentVolume, PODS, type Pod } from "../../client/api.js";
import type { ControllerDecision } from "../../client/explanations/journal.js";
import { type Phrase, say } from "../../client/explanations/phrase.js";
import { isNodeReady } from "../../client/helpers/nodes.js";
import { indexByNode, isPodTerminal, isTerminating } from "../../client/helpers/pod-util.js";
import type { Informers } from "../../client/index.js";
import { getTolerationTime } from "../../controllers/node/eviction-plan.js";
import { formatNameList } from "../../controllers/runtime/explanations.js";
import { isOrdinalInRange, ordinalOf } from "../../controllers/statefulset/identity.js";
import { volumeFitsNode } from "../../controllers/volume/match.js";
import { isOffline } from "../../kubelet/node/status.js";
import type { CheckContext } from "../context.js";
import { causeIdOf } from "../findings/cause-id.js";
import { formatList, nameClaims } from "../findings/finding.js";
import { formatTimeSpan } from "../findings/sentence.js";
import { findNamedVolume } from "../objects/volumes.js";
import { findWorkload, podsOf, topWorkloadOf } from "../objects/workloads.js";
import { placeOf } from "../storage/place.js";

/** The limit for each of the three topics. */
const MAX_SENTENCES = 3;
const UNREACHABLE_TAINT = { key: "node.kubernetes.io/unreachable", effect: "NoExecute" } as const;
const OUT_OF_SERVICE = "node.kubernetes.io/out-of-service";

/** What is true of one pod or claim. It takes the names of all of which the same is true. */
interface SharedFact {
  readonly name: string | undefined;
  readonly describe: ((names: readonly string[]) => Phrase) | undefined;
}

function mergeFacts(facts: readonly SharedFact[]): Phrase[] {
  const stated = facts.flatMap(({ name = "", describe }) => (describe ? { name, describe } : []));
  const groups = Map.groupBy(stated, ({ describe }) => causeIdOf([describe([])]));
  return [...groups.values()].slice(0, MAX_SENTENCES).map((group) => {
    const names = new Set(group.map(({ name }) => name));
    return group[0].describe([...names].sort());
  });
}

const isWorking = (node: Node): boolean => isNodeReady(node) && !isOffline(node);

function describeEviction(
  context: CheckContext,
  node: Node,
  pod: Pod,
  hasWorkingNode: boolean,
): SharedFact["describe"] {
  const { evictionTime } = context.journal.refusals;
  if (!evictionTime || isTerminating(pod)) return undefined;
  const dueAt = evictionTime(pod);
  if (dueAt !== undefined)
    return (pods) => say`the eviction of ${formatNameList(pods)} is due in ${formatTimeSpan(dueAt - context.now())}`;

  const tolerationMs = getTolerationTime(pod, [UNREACHABLE_TAINT, ...(node.spec?.taints ?? [])]);
  if (tolerationMs === undefined)
    return (pods) => say`a toleration without a time limit prevents the eviction of ${formatNameList(pods)}`;
  // Source: handleDisruption in pkg/controller/nodelifecycle.
  if (!hasWorkingNode) return () => say`no pod is evicted while no node is Ready`;
  return (pods) =>
    say`the eviction of ${formatNameList(pods)} is due ${formatTimeSpan(tolerationMs)} after the node is tainted as unreachable`;
}

function describeDeletion(informers: Informers, node: Node, pod: Pod): SharedFact["describe"] {
  // With this taint, the pod garbage collector deletes the pods without their kubelet.
  if (node.spec?.taints?.some(({ key }) => key === OUT_OF_SERVICE)) return undefined;
  const { ref, object } = topWorkloadOf(informers, pod);
  if (isKind(object, "StatefulSet", ref.kind) && isOrdinalInRange(object, ordinalOf(pod)))
    return (pods) =>
      say`a StatefulSet does not replace ${formatNameList(pods)} until the kubelet confirms the deletion`;
  if (!isTerminating(pod)) return undefined;
  return (pods) => say`the deletion of ${formatNameList(pods)} ends only when the kubelet confirms it`;
}

function describeTie(volume: PersistentVolume | undefined, workingNodes: readonly Node[]): SharedFact["describe"] {
  const place = volume && placeOf(volume);
  if (!place) return undefined;
  const names = formatList(place.names);
  if (place.kind === "node")
    return (claims) =>
      say`the storage of ${nameClaims(claims)} is tied to node ${names}, so a new pod can run only there`;
  return workingNodes.some(({ metadata }) => volumeFitsNode(volume, metadata.labels ?? {}))
    ? (claims) => say`the storage of ${nameClaims(claims)} is tied to zone ${names}, so a new pod can run only there`
    : (claims) => say`the storage of ${nameClaims(claims)} is tied to zone ${names}, where no other node is Ready`;
}

/** A new pod gets new ephemeral volumes, so those tie it to nothing. */
const listTies = (informers: Informers, { metadata, spec }: Pod, workingNodes: readonly Node[]): SharedFact[] =>
  (spec.volumes ?? [])
    .flatMap(({ persistentVolumeClaim }) => persistentVolumeClaim?.claimName ?? [])
    .map((name) => ({
      name,
      describe: describeTie(findNamedVolume(informers, metadata.namespace, name), workingNodes),
    }));

/** Lists those of the node's pods that belong to the explained object. A chain follows only the first of them. */
function listConcernedPods(informers: Informers, nodeName: string, path: readonly ControllerDecision[]): Pod[] {
  const workload = path.map(({ about }) => findWorkload(informers, about)).find(Boolean);
  const isOnlyNode = path.length === 1;
  const others = isOnlyNode ? indexByNode(informers.informer(PODS))(nodeName) : [];
  const pods = workload ? podsOf(informers, workload) : others;
  return pods.filter((pod) => pod.spec.nodeName === nodeName && !isPodTerminal(pod));
}

/** Returns nothing unless `path`, a chain of reasons, ends with a node that does not respond. */
export function describeStrandedPods(context: CheckContext, path: readonly ControllerDecision[]): Phrase[] {
  const { informers } = context;
  const { kind, name = "" } = path.at(-1)?.about ?? {};
  const node = kind === "Node" ? informers.informer(NODES).get("", name) : undefined;
  if (!node || !isOffline(node)) return [];

  const pods = listConcernedPods(informers, name, path);
  const workingNodes = informers.informer(NODES).list().filter(isWorking);
  const aboutEachPod = (describe: (pod: Pod) => SharedFact["describe"]): Phrase[] =>
    mergeFacts(pods.map((pod) => ({ name: pod.metadata.name, describe: describe(pod) })));
  return [
    ...aboutEachPod((pod) => describeEviction(context, node, pod, workingNodes.length > 0)),
    ...aboutEachPod((pod) => describeDeletion(informers, node, pod)),
    ...mergeFacts(pods.flatMap((pod) => listTies(informers, pod, workingNodes))),
  ];
}
