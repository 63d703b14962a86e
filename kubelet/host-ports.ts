/** Finds the pod behind a `hostPort` of a node. Source: containernetworking/plugins, plugins/meta/portmap. */

import { PODS, type Pod } from "../client/api.js";
import type { Informers } from "../client/client.js";
import { isPodTerminal } from "../client/helpers/pod-util.js";
import type { Place, Protocol } from "../containers/container.js";
import { ANY_ADDRESS, hostPorts } from "./allocation/node-capacity.js";

const BY_HOST_PORT = "hostports/port";

/** `address` is the node's address that the client connects to: a `hostPort` can be limited to one by `hostIP`. */
type HostPorts = (node: string, address: string, port: number, protocol: Protocol) => Place | undefined;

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
