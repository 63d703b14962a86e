/** Lets clients learn at once that a container with a mapped image is not started, and why. */
import { PODS, type Pod } from "../../client/api.js";
import type { Informers } from "../../client/index.js";
import { describeHeldContainer, type HeldContainer } from "../../kubelet/pod/hold.js";
import type { HeldPods } from "../../runtimes/local/held-pods.js";
import type { StreamingRuntime } from "../../server/transport/streaming-runtime.js";

type UnservedTarget = Parameters<NonNullable<StreamingRuntime["explainUnserved"]>>[0];

/** Commands need no such check, because the kubelet refuses them itself. */
export function refusingHeldPods(
  runtime: StreamingRuntime,
  heldPods: HeldPods,
  informers: () => Informers,
): StreamingRuntime {
  function find(target: UnservedTarget): HeldContainer | undefined {
    if (target.kind === "Service") return heldPods.behindService(target.namespace, target.name);
    const pod = informers().informer<Pod>(PODS).get(target.namespace, target.name);
    return pod && heldPods.atPort(pod, target.port);
  }
  function explainUnserved(target: UnservedTarget): string | undefined {
    const held = find(target);
    return held && describeHeldContainer(held);
  }
  return {
    ...runtime,
    explainUnserved,
    async portForward(target, port) {
      const reason = explainUnserved({ kind: "Pod", namespace: target.namespace, name: target.pod, port });
      if (reason) throw new Error(reason);
      return runtime.portForward(target, port);
    },
  };
}
