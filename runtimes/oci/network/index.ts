/** The network of the real pods of one cluster or fork. Its router starts with the first of them. */

import { createShutdownStack, type ShutdownStack } from "../../../client/helpers/shutdown-stack.js";
import type { RuntimeContext } from "../context.js";
import type { NetworkedPod, PodAttachment } from "./attachment.js";
import { openRouterNamespace } from "./namespace.js";
import { PodRouter } from "./router.js";

export type { NetworkedPod, PodAttachment };

interface OpenRouter {
  readonly router: Promise<PodRouter>;
  readonly cleanup: ShutdownStack;
}

export class RealNetwork {
  private current: OpenRouter | undefined;

  constructor(private readonly context: RuntimeContext) {}

  /** Await this before the pod's first process starts. `cleanup` detaches the pod. */
  async attach(pod: NetworkedPod, cleanup: ShutdownStack): Promise<PodAttachment> {
    this.current ??= this.open();
    return (await this.current.router).attach(pod, cleanup);
  }

  /** Resolves once the rules match the cluster's state. */
  async update(): Promise<void> {
    await (await this.current?.router)?.update();
  }

  private open(): OpenRouter {
    const { host, userNamespacePid, warn } = this.context;
    const cleanup = createShutdownStack();
    const router = openRouterNamespace(host, userNamespacePid, cleanup).then(
      (namespace) => new PodRouter(this.context, namespace, cleanup),
    );
    // The waiting pods report a failed start, and the next one tries again.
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
