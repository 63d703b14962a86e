/** The network of the real pods of one cluster or fork. Its router starts with the first real pod. */

import { createShutdownStack, type ShutdownStack } from "../../../client/helpers/shutdown-stack.js";
import type { RuntimeContext } from "../context.js";
import type { NetworkedPod, NetworkOwner, PodAttachment } from "./attachment.js";
import { openRouterNamespace } from "./namespace.js";
import { type NodeLink, NodeNamespace } from "./node.js";
import { PodRouter } from "./router.js";

export type { NetworkedPod, PodAttachment };

interface OpenRouter {
  readonly router: Promise<PodRouter>;
  readonly cleanup: ShutdownStack;
}

export class RealNetwork {
  private current: OpenRouter | undefined;
  /** The nodes' namespaces, by node address. */
  private readonly nodes = new Map<string, NodeNamespace>();

  constructor(private readonly context: RuntimeContext) {}

  /** Await this before the pod's first process starts. `cleanup` detaches the pod. */
  async attach(owner: NetworkOwner, cleanup: ShutdownStack): Promise<PodAttachment> {
    this.current ??= this.open();
    return (await this.current.router).attach(owner, cleanup);
  }

  /** Like `attach`, for a pod with `hostNetwork`. */
  async joinNode(pod: NetworkedPod, cleanup: ShutdownStack): Promise<NodeLink> {
    const known = this.nodes.get(pod.address);
    const node = known?.isUsable
      ? known
      : new NodeNamespace(this.context, pod.address, (...args) => this.attach(...args));
    this.nodes.set(pod.address, node);
    const link = await node.join(pod, cleanup);
    // Update the router, because this pod's name server may differ from the ones that the node's earlier pods use.
    await this.update();
    return link;
  }

  /** Resolves once the rules match the cluster's state. */
  async update(): Promise<void> {
    await (await this.current?.router)?.update();
  }

  private open(): OpenRouter {
    const { host, userNamespace, warn } = this.context;
    const cleanup = createShutdownStack();
    const router = openRouterNamespace(host, userNamespace, cleanup).then(
      (namespace) => new PodRouter(this.context, namespace, cleanup),
    );
    // If the router fails to start, the waiting pods report that, and the next pod tries again.
    router
      .then(({ started }) => started)
      .catch(() => (this.current?.router === router ? this.close() : undefined))
      .catch((error: Error) => warn(`cannot close the network of real pods: ${error.message}`));
    return { router, cleanup };
  }

  /** Called when all pods are detached. After a restore, `attach` is called again. */
  async close(): Promise<void> {
    const { current } = this;
    this.current = undefined;
    const unwind = () => current?.cleanup.unwind();
    await current?.router.then(unwind, unwind);
  }
}
