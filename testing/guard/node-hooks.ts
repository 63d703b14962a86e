/** Passes the requests and the child processes of a Node process through one set of guards. */

import { areGuardsSuspended } from "../../client/kubeconfig/guards.js";
import { realProcess } from "../../host/processes/real-process.js";
import { oncePerProcess } from "../process/per-process.js";
import { guardNodeChildren, type NodeChildStart } from "./node-children.js";
import { fenceNodeRequests } from "./node-fence.js";

interface NodeGuards {
  /** Returns the message with which a request fails, if any. */
  refuseRequest(url: string): string | undefined;
  /** Returns the child's environment, or throws. */
  startChild(child: NodeChildStart): NodeJS.ProcessEnv;
}

/** A test helper's guards replace those of the preload. */
export function setNodeGuards(guards: NodeGuards): void {
  const current = oncePerProcess("guard-hooks", () => {
    const state = { guards };
    fenceNodeRequests((url) => {
      const refusal = areGuardsSuspended() ? undefined : state.guards.refuseRequest(url);
      return refusal === undefined ? undefined : new Error(refusal);
    });
    guardNodeChildren((child) => (areGuardsSuspended() ? child.env : state.guards.startChild(child)));
    realProcess.getBuiltinModule("node:module").syncBuiltinESMExports();
    return state;
  });
  current.guards = guards;
}
