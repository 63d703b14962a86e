/** Where the processes of real containers and local programs were seen to listen. */
import type { Pod } from "../../client/api.js";
import { type Phrase, say } from "../../client/explanations/phrase.js";
import type { NetworkAddress } from "../../containers/contract/index.js";
import { containersOf, type InspectedContainer } from "../containers/inspected.js";
import type { CheckContext } from "../context.js";
import { nameOf } from "../findings/cause-id.js";
import { isRealContainer } from "./real-containers.js";
import { formatSockets, isClosed } from "./sockets.js";

function findRealSockets(context: CheckContext, pod: Pod): readonly NetworkAddress[] | undefined {
  for (const { container } of containersOf(pod)) {
    const sockets = context.evidence(pod.metadata.uid ?? "", container.name)?.listRealSockets?.();
    if (sockets) return sockets;
  }
  return undefined;
}

function findProcessSockets(context: CheckContext, pod: Pod): readonly NetworkAddress[] | undefined {
  const real = findRealSockets(context, pod);
  const local = context.localPorts.find(pod.metadata.uid ?? "");
  // No ports are reported during the first start of a machine's server, so an empty list says nothing.
  if (!local?.length) return real;
  // With an unknown address, a port counts as open.
  const sockets = local.toSorted((a, b) => a - b).map((port) => ({ address: "", port }));
  return [...(real ?? []), ...sockets];
}

/** Says where a pod with a running real container or local program listens. */
export function describeProcessSockets(context: CheckContext, pod: Pod): Phrase[] {
  const sockets = findProcessSockets(context, pod);
  if (!sockets) return [];
  // With hostNetwork, they can belong to any pod of the node.
  const owner = pod.spec.hostNetwork ? pod.spec.nodeName : nameOf(pod);
  return sockets.length > 0
    ? [say`at the moment, ${owner} listens on ${formatSockets(sockets)}`]
    : [say`at the moment, ${owner} listens on no TCP port`];
}

/** Whether all ports of the container are seen, or it has none because it has ended. */
function isObserved(context: CheckContext, target: InspectedContainer): boolean {
  if (target.status.state?.terminated || isRealContainer(context, target)) return true;
  const uid = target.pod.metadata.uid ?? "";
  const isLocal = context.externalProgramOf(uid, target.container.name)?.isMappedImage === true;
  return isLocal && target.status.state?.running !== undefined && Boolean(context.localPorts.find(uid)?.length);
}

/**
 * Lists a pod's TCP sockets. Undefined if the real pod may listen on `port` too. Those of processes are returned only
 * if `port` is closed while another is open, because a process without any port may still be starting.
 */
export function findSockets(context: CheckContext, pod: Pod, port: number): readonly NetworkAddress[] | undefined {
  const simulated = context.findListeners(pod.metadata.uid ?? "", port);
  if (simulated || !containersOf(pod).every((target) => isObserved(context, target))) return simulated;
  const sockets = findProcessSockets(context, pod) ?? [];
  return sockets.length > 0 && isClosed(port, sockets) ? sockets : undefined;
}
