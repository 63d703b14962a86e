/** Finds the pod behind a `hostPort` of a node. Source: containernetworking/plugins, plugins/meta/portmap. */

import { PODS, type Pod } from "../../client/api.js";
import type { Informers } from "../../client/client.js";
import { isPodTerminal } from "../../client/helpers/pod-util.js";
import type { NetworkAddress, TransportProtocol } from "../../containers/contract/index.js";
import { ANY_ADDRESS, hostPorts } from "../allocation/node-capacity.js";

const BY_HOST_PORT = "hostports/port";

/**
 * Finds the pod port that a node's `hostPort` maps to. `address` is the destination address, which must match the
 * mapping's `hostIP` if that is set.
 */
type HostPorts = (
  node: string,
  address: string,
  port: number,
  protocol: TransportProtocol,
) => NetworkAddress | undefined;

export function createHostPorts(informers: Informers): HostPorts {
  const pods = informers.informer<Pod>(PODS);
  pods.addIndex(BY_HOST_PORT, (pod) =>
    pod.spec.hostNetwork || isPodTerminal(pod)
      ? []
      : hostPorts(pod).map(({ protocol, port }) => `${pod.spec.nodeName} ${protocol} ${port}`),
  );
  return (node, address, port, protocol) => {
    for (const pod of pods.byIndex(BY_HOST_PORT, `${node} ${protocol} ${port}`)) {
      const found = hostPorts(pod).find(
        (mapping) =>
          mapping.port === port &&
          mapping.protocol === protocol &&
          (mapping.ip === ANY_ADDRESS || mapping.ip === address),
      );
      if (found && pod.status?.podIP) return { address: pod.status.podIP, port: found.containerPort };
    }
    return undefined;
  };
}
