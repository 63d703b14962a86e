/** Turns the kernel's reports into the evidence that the simulated network records for `mockube why`. */

import type { Frontend } from "../../../kubelet/proxy.js";
import type { NetworkAttempt } from "../../../simulation/kernel/attempts.js";
import type { PacketReport } from "./reports.js";
import type { ClusterRouting } from "./state.js";

/** `frontend` is what the client has dialled, unless that is the server itself. */
export function recordOutcome(
  routing: ClusterRouting,
  { kind, protocol, client, server }: PacketReport,
  frontend: Frontend | undefined,
  onAttempt: (attempt: NetworkAttempt) => void,
): void {
  const { address: host, port } = frontend ?? server;
  const plan = frontend && protocol === "TCP" ? routing.plan(frontend, client.address, protocol) : undefined;
  // This names the policies, and also updates the cluster's list of blocked connections.
  routing.allows(client.address, server, protocol, typeof plan === "object" ? plan.as : undefined, (refusal) => {
    if (kind === "denied" && protocol === "TCP") onAttempt({ host, port, refusal });
  });
  if (kind === "accepted") onAttempt({ host, port });
  if (kind === "closed") onAttempt({ host, port, refusal: { reason: "closed", endpoint: server, open: undefined } });
}
