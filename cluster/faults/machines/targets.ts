/** Finds the nodes and pods that a fault names, and refuses those to which it cannot apply. */
import { NODES, type Node, PODS, type Pod } from "../../../client/api.js";
import { indexByNode } from "../../../client/helpers/pod-util.js";
import { isAlive } from "../../../kubelet/faults/containers.js";
import { allContainers, type ContainerRecord } from "../../../kubelet/pod/records.js";
import { notFound } from "../../../server/errors.js";
import { invalidFault } from "../../../server/faults/check.js";
import type { MachineContext } from "./context.js";

type TargetKind = "pod" | "node";

/** Reads `pod/NAME` or `node/NAME`, in any of kubectl's spellings. */
export function parseTarget(
  option: string,
  text: string,
  defaultKind?: TargetKind,
): { kind: TargetKind; name: string } {
  const [, type, name] = /^(?:(po|pods?|no|nodes?)\/)?([^/]+)$/i.exec(text) ?? [];
  if (type) return { kind: /^p/i.test(type) ? "pod" : "node", name };
  if (name && defaultKind) return { kind: defaultKind, name };
  const orNode = defaultKind === "pod" ? "" : ", or a node as node/node-1";
  throw invalidFault(`${option} cannot be ${JSON.stringify(text)}: name a pod as pod/db-0${orNode}`);
}

export function requireNode({ informers }: MachineContext, name: string): Node {
  const node = informers.informer(NODES).get("", name);
  if (!node) throw notFound(NODES, name);
  return node;
}

export function requirePod({ informers }: MachineContext, name: string, namespace = "default"): Pod {
  const pod = informers.informer(PODS).get(namespace, name);
  if (!pod) throw notFound(PODS, name);
  if (!pod.spec.nodeName) throw invalidFault(`pod ${name} has no node yet`);
  return pod;
}

export const listPodsOn = ({ informers }: MachineContext, node: string): readonly Pod[] =>
  indexByNode(informers.informer(PODS))(node);

export const listDeletedPodsOn = ({ pods }: MachineContext, node: string): string[] =>
  pods?.kubelet.listDeletedPodsOn(node).map(({ name, ip }) => `pod/${name} (${ip})`) ?? [];

export function listLiveContainers({ pods }: MachineContext, { metadata }: Pod): ContainerRecord[] {
  const podRecord = pods?.kubelet.findPodRecord(metadata.uid ?? "");
  return podRecord ? allContainers(podRecord).filter(isAlive) : [];
}

/** Only a mapped image on the pod's network has a process for each container. Any other may serve several pods. */
export function refuseLocalPrograms(type: string, { metadata }: Pod, containers: readonly ContainerRecord[]): void {
  const local = containers.find(
    ({ externalProgram }) => externalProgram && !externalProgram.hold && externalProgram.mapping?.network !== "pod",
  );
  if (local)
    throw invalidFault(
      `${type} cannot apply to container ${local.spec.name} of pod ${metadata.namespace}/${metadata.name}, because its local program may serve several pods. Map its image with the pod's network`,
    );
}

/** Starts deferred programs, so that a fault finds them as if they had run all along. */
export async function wakePod(context: MachineContext, pod: Pod): Promise<void> {
  const access = context.pods?.kubelet.containerAccess;
  const deferred = listLiveContainers(context, pod).filter(
    ({ program, restore }) => !restore?.isWaiting || program?.isDeferrable,
  );
  await Promise.all(deferred.map(({ spec }) => access?.container(pod.metadata.uid ?? "", spec.name)));
}
