/** Node Leases are renewed, and a fork's `kubernetes` endpoints updated, only when a client reads or watches them. */

import type { Kind } from "../../api/kinds/kind.js";
import type { Heartbeats } from "../../client/component/heartbeats.js";
import type { LazyObjects } from "../../server/pipeline/types.js";
import type { StartMode } from "../start-mode.js";
import { isEndpointsKind } from "./bootstrap.js";

const isNodeLeaseRequest = ({ group, resource }: Kind, namespace: string): boolean =>
  resource === "leases" && group === "coordination.k8s.io" && (namespace === "" || namespace === "kube-node-lease");

export function lazyObjects(heartbeats: Heartbeats, start: StartMode): LazyObjects {
  const refreshEndpoints: LazyObjects["refreshForRead"] = (kind, namespace) =>
    start.kind === "fork" && isEndpointsKind(kind) && (namespace === "" || namespace === "default")
      ? start.updateApiEndpoints()
      : undefined;
  return {
    refreshForRead: (kind, namespace) =>
      isNodeLeaseRequest(kind, namespace) ? heartbeats.renewLeases() : refreshEndpoints(kind, namespace),
    keepFreshForWatch(kind, namespace) {
      // The start of the fork reports a failure.
      refreshEndpoints(kind, namespace)?.catch(() => {});
      return isNodeLeaseRequest(kind, namespace) ? heartbeats.registerWatch() : undefined;
    },
  };
}
