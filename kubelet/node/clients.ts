import { PODS, type Pod } from "../../client/api.js";
import type { Client, ResourceClient } from "../../client/client.js";
import type { EventRecorder } from "../../client/component/types.js";
import type { ControllerContext } from "../../client/controller/types.js";
import { ignoreErrors, isNotFound } from "../../client/errors.js";
import { PerNode } from "./per-node.js";

/** Ignores a write error that means that the object was deleted. */
export const ignoreGone = ignoreErrors(isNotFound);

/** API clients and an Event recorder with the identity of one node's kubelet. */
interface NodeClient {
  readonly client: Client;
  readonly pods: ResourceClient<Pod>;
  readonly recorder: EventRecorder;
}

/** Returns a client with the node's kubelet identity, which node authorization and managedFields depend on. */
export const kubeletClientFor = (client: Client, node: string): Client => client.as(`system:node:${node}`, "kubelet");

export const createNodeClients = (ctx: Pick<ControllerContext, "client" | "recorder">): PerNode<NodeClient> =>
  new PerNode((node) => {
    const client = kubeletClientFor(ctx.client, node);
    return { client, pods: client.resource<Pod>(PODS), recorder: ctx.recorder("kubelet", node) };
  });
