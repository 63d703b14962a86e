import { isKind } from "../../../api/kinds/conventions.js";
import { labelSelectorAsSelector, type Selector, selectorFromSet } from "../../../api/kinds/labels.js";
import type { ApiObject } from "../../../api/kinds/object.js";
import type { Pod as CorePod } from "../../../api/kinds/schema/api/core.v1.js";
import type { LabelSelector } from "../../../api/kinds/schema/api/meta.v1.js";
import { NODES, PODS, type Pod } from "../../../client/api.js";
import { badRequest } from "../../../server/errors.js";
import { resolveContainer } from "../../../server/streams/location.js";
import type { ContainerReference } from "../../../server/transport/streaming-runtime.js";
import type { ObjectLike } from "../../arguments/object-types.js";
import { formatTarget, resolveTarget } from "../../arguments/targets.js";
import type { CallContext } from "../context/call-context.js";

const DEFAULT_CONTAINER_ANNOTATION = "kubectl.kubernetes.io/default-container";

/** Ranks pods by preference, highest first: ready, then running, then all others. */
const podRank = ({ status }: Pod): number => {
  const isReady = status?.conditions?.some((condition) => condition.type === "Ready" && condition.status === "True");
  if (isReady) return 2;
  return status?.phase === "Running" ? 1 : 0;
};

/**
 * Returns the named pod, or the highest-ranked pod of the named workload. Source: kubectl's polymorphichelpers
 * GetFirstPod.
 */
export async function resolvePod(
  { kinds, client }: CallContext,
  reference: string | ObjectLike,
  inNamespace: string | undefined,
): Promise<Pod> {
  const target = resolveTarget(kinds, reference, inNamespace);
  const { kind, namespace, name } = target;
  if (kind.kind === "Pod") return client.resource<Pod>(PODS).get(namespace, name);

  const selector = podSelectorOf(await client.resource(kind).get(namespace, name));
  if (!selector) throw badRequest(`${formatTarget(target)} has no pods`);
  const { items } = await client.resource<Pod>(PODS).list(namespace, { labelSelector: String(selector) });
  const [best] = items.toSorted((a, b) => podRank(b) - podRank(a));
  if (!best) throw badRequest(`${formatTarget(target)} has no pods yet`);
  return best;
}

function podSelectorOf(object: ApiObject & { spec?: { selector?: LabelSelector } }): Selector | undefined {
  if (!object.spec?.selector) return undefined;
  if (isKind(object, "Service") || isKind(object, "ReplicationController"))
    return selectorFromSet(object.spec.selector ?? {});
  return labelSelectorAsSelector(object.spec.selector);
}

/**
 * Returns the end of a message that names the pod's node as the cause, if that does not exist. The pod's status stays
 * as it was until the pod is collected, so it does not tell.
 */
export function explainLostNode({ informers }: CallContext, { spec }: CorePod): string | undefined {
  const name = spec?.nodeName;
  return name && !informers.informer(NODES).get("", name) ? `: its node ${name} does not exist` : undefined;
}

/** Throws if the pod's node is offline. */
export function assertKubeletResponds({ streamingRuntime }: CallContext, { metadata, spec }: CorePod): void {
  const error = streamingRuntime?.findKubeletError?.(spec?.nodeName ?? "");
  if (error)
    throw badRequest(
      `the kubelet of pod ${metadata?.name} on node ${spec?.nodeName} does not respond: ${error.message}`,
    );
}

/** Returns the named container, or the one that kubectl would choose. */
export async function findContainer(
  context: CallContext,
  reference: string | ObjectLike,
  namespace: string | undefined,
  container: string | undefined,
): Promise<{ readonly pod: CorePod; readonly target: ContainerReference }> {
  const pod = await resolvePod(context, reference, namespace);
  const { name = "", namespace: podNamespace = "", uid = "", annotations } = pod.metadata;
  const chosen = resolveContainer(
    pod,
    container ?? annotations?.[DEFAULT_CONTAINER_ANNOTATION] ?? pod.spec.containers[0].name,
  );
  return { pod, target: { namespace: podNamespace, pod: name, uid, container: chosen } };
}
