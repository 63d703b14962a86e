/** Turns the kernel's reports into the evidence that the simulated network records for `mockube why`. */

import type { NetworkAttempt } from "../../../containers/contract/index.js";
import type { Frontend } from "../../../kubelet/kube-proxy/index.js";
import type { PacketReport } from "./reports.js";
import type { ClusterRouting } from "./state.js";

/**
 * Records a connection's outcome. `frontend` is the address that the client has dialled, unless it dialled the server
 * directly.
 */
export function recordOutcome(
  routing: ClusterRouting,
  { kind, protocol, client, server }: PacketReport,
  frontend: Frontend | undefined,
  onAttempt: (attempt: NetworkAttempt) => void,
): void {
  const { address: host, port } = frontend ?? server;
  const plan = frontend && protocol === "TCP" ? routing.plan(frontend, client.address, protocol) : undefined;
  // This call names the policies that denied the connection, and also updates the cluster's list of blocked
  // connections.
  routing.allows(client.address, server, protocol, typeof plan === "object" ? plan.as : undefined, (refusal) => {
    if (kind === "denied" && protocol === "TCP") onAttempt({ host, port, refusal });
  });
  if (kind === "accepted") onAttempt({ host, port });
  if (kind === "closed") onAttempt({ host, port, refusal: { reason: "closed", endpoint: server, open: undefined } });
}
