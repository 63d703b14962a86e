/** Creates the controls of a cluster's clock, and the ways to wait for its work. */

import { canAdvance } from "../../client/clock/clock.js";
import { createActivity } from "../../client/component/activity.js";
import { OutsideClients } from "../../client/component/outside-clients.js";
import type { Clock } from "../../client/component/types.js";
import { CallOrder } from "../lifecycle/call-order.js";
import type { ClusterLifecycle } from "../lifecycle/lifecycle.js";
import { StartupGate } from "../lifecycle/startup-gate.js";
import type { ClusterTime, PlaneBasis } from "../plane/types.js";
import type { SimulatedPods } from "../pods/simulated-pods.js";
import { watchRelevantChanges } from "../time/changes.js";
import { createManualTime } from "../time/settle.js";
import { isManualClock } from "../time/skipping/clock.js";

export function createClusterTime(
  { start, storage }: PlaneBasis,
  clock: Clock,
  lifecycle: ClusterLifecycle,
  getPods: () => SimulatedPods | undefined,
): ClusterTime {
  const { store } = storage;
  const activity = createActivity({
    onWait: start.kind === "at-once" ? undefined : start.ensureStarted,
    hasQueuedWrites: () => store.hasQueuedWrites === true,
    isRepeatable: isManualClock(clock),
  });
  const startupGate = new StartupGate(start, activity, {
    hasSyncedPod: (uid) => getPods()?.kubelet.containerAccess.hasSynced(uid) !== false,
    hasResumedPods: () => getPods()?.hasResumed() !== false,
    awaitsServers: (stage) => getPods()?.kubelet.awaitsServers(stage) === true,
    whenServersReach: (stage) => getPods()?.kubelet.whenServersReach(stage),
  });
  const outsideClients = new OutsideClients();
  const controls = canAdvance(clock)
    ? createManualTime(clock, activity, {
        onMoved: storage.kind === "state-folder" ? storage.saveTime : undefined,
        isClientReacting: () => outsideClients.isReacting(),
        subscribeToChanges: (onChange) => watchRelevantChanges(store, onChange),
      })
    : undefined;
  if (controls)
    lifecycle.onStop(() => {
      const saved = controls.stop();
      lifecycle.shutdown.add(() => saved);
    });
  return { clock, controls, activity, outsideClients, callOrder: new CallOrder(activity), startupGate };
}
