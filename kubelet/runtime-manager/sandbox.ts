/**
 * Creates a pod's sandbox. Without a valid host name and a pod IP there is no sandbox, so no container starts. Source:
 * kuberuntime_manager.go SyncPod.
 */
import { sandboxID } from "../identity.js";
import type { PodStage } from "../pod-workers/stages.js";

/** How long the kubelet waits before it tries again to create a sandbox. Source: pod_workers.go backOffPeriod. */
const BACK_OFF_MS = 10_000;

export const SANDBOX_STAGE: PodStage = {
  name: "sandbox ready",
  match: ({ runtime }) => runtime.areVolumesMounted && !runtime.sandbox && !runtime.terminated,
  duration: () => ({ brisk: 300, real: 800 }),
  notBefore: ({ runtime }) => runtime.sandboxRetryAt ?? 0,
  isRoutine: ({ runtime }) => runtime.sandboxRetryAt !== undefined,
  apply: ({ pod, runtime, runtimes, now }) => {
    const fault = runtimes.checkSandbox(pod);
    const ip = fault === undefined ? runtimes.allocateAddress(pod) : undefined;
    if (ip === undefined) {
      runtime.sandboxRetryAt = now + BACK_OFF_MS;
      runtime.sandboxFault = fault;
      const cause =
        fault ??
        `rpc error: code = Unknown desc = failed to setup network for sandbox "${sandboxID(runtime.uid)}": no IP addresses available for node ${runtime.node}`;
      return [{ type: "Warning", reason: "FailedCreatePodSandBox", message: `Failed to create pod sandbox: ${cause}` }];
    }
    runtime.ip = ip;
    runtime.sandbox = { ip, running: true };
    return [];
  },
};
