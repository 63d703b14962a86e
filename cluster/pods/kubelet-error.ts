import type { Node } from "../../client/api.js";
import { internalAddress } from "../../kubelet/network/address-owners.js";
import { isPoweredOff, isStopped, KUBELET_PORT } from "../../kubelet/node/status.js";
import type { KubeletDialError } from "../../server/transport/streaming-runtime.js";

/** The error that a real API server gets from an offline node. A timeout is reported without the wait. */
export function findKubeletError(node: Node | undefined, isCutOff: boolean): KubeletDialError | undefined {
  if (!node || !(isCutOff || isStopped(node))) return undefined;
  const endpoint = `${internalAddress(node)}:${KUBELET_PORT}`;
  const cause = isCutOff || isPoweredOff(node) ? "i/o timeout" : "connect: connection refused";
  return { endpoint, message: `dial tcp ${endpoint}: ${cause}` };
}
