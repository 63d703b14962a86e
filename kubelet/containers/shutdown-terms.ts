/** Tells the runtime how to stop a container after its kubelet has stopped. Source: kubernetes.io, "Node Shutdowns". */
import { setTimeout as sleep } from "node:timers/promises";
import { secondsToMs } from "../../api/machinery/int64.js";
import type { ShutdownTerms } from "../../containers/contract/index.js";
import { runHook } from "./handlers/hooks.js";
import type { HandlerTarget } from "./handlers/target.js";

/** Node's timers fire at once if their delay is longer. */
const MAX_TIMER_MS = 2 ** 31 - 1;
const HOOK_POLL_MS = 50;

export function describeShutdown(target: HandlerTarget): ShutdownTerms {
  const { pod, podRecord, container, clock } = target;
  const { stop, spec, role } = container;
  const graceMs = stop
    ? stop.requestedAt + Math.min(stop.graceMs, podRecord.termination?.graceMs ?? stop.graceMs) - clock.now()
    : secondsToMs(pod.spec.terminationGracePeriodSeconds ?? 30);
  const handler = graceMs > 0 && stop?.signalledAt === undefined ? spec.lifecycle?.preStop : undefined;
  return {
    graceMs: Math.max(0, Math.min(graceMs, MAX_TIMER_MS)),
    order: role === "sidecar" ? podRecord.containers.length - podRecord.containers.indexOf(container) : 0,
    async preStop(signal) {
      if (!handler) return;
      if (stop) {
        // The container was already being stopped, so its hook has begun.
        while (stop.hookEndsAt > clock.now()) await sleep(HOOK_POLL_MS, undefined, { signal });
      } else if (handler.sleep) {
        await sleep(Math.min(secondsToMs(handler.sleep.seconds ?? 0), MAX_TIMER_MS), undefined, { signal });
      } else {
        const error = await runHook(target, handler, { podRecord, name: spec.name, recordEvent() {} });
        if (error) throw new Error(error);
      }
    },
  };
}
