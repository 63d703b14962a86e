/** Assembles the control plane of a cluster or fork, one group of `cluster/plane/types.ts` after the other. */

import { canAdvance } from "../../client/clock/clock.js";
import { Heartbeats } from "../../client/component/heartbeats.js";
import type { Clock } from "../../client/component/types.js";
import { createControllerContext } from "../../client/controller/context.js";
import type { ControllerContext } from "../../client/controller/types.js";
import { createLimiter } from "../../client/helpers/limiter.js";
import type { ShutdownStack } from "../../client/helpers/shutdown-stack.js";
import { ProxyRecord } from "../../diagnosis/records/proxy-record.js";
import { RefusedUpdateRecord } from "../../diagnosis/records/refused-updates.js";
import { WriteLoopDetector } from "../../diagnosis/records/write-loops.js";
import { boundPodOf } from "../../server/auth/serviceaccounts/claims.js";
import type { ControlEndpoints } from "../../server/http/control.js";
import { ClusterLifecycle } from "../lifecycle/lifecycle.js";
import type { ClusterListeners, ControlPlane, InProcessApi, PlaneBasis, PlaneWith } from "../plane/types.js";
import type { SimulatedPods } from "../pods/simulated-pods.js";
import { seededRandom } from "../randomness/random.js";
import { randomStream } from "../randomness/seeds.js";
import { createClusterApi } from "./api.js";
import { createClusterEvidence } from "./evidence.js";
import { createClusterPods, createClusterUsage, createGateways } from "./pods.js";
import { quietAfterStop } from "./quiet-log.js";
import { createClusterTime } from "./time.js";

/**
 * The maximum retry delay at the "brisk" pace, so that a user who has fixed a problem does not wait for minutes. It
 * does not apply with a manual clock, which can jump over client-go's longer backoff.
 */
const BRISK_RETRY_MS = 1000;

interface ControlPlaneOptions extends Pick<ClusterListeners, "createControlRoutes"> {
  readonly clock: Clock;
  readonly auditLog: InProcessApi["auditLog"];
  readonly shutdown: ShutdownStack;
}

/**
 * Creates the control plane. No controller runs yet, and nothing listens. The parts depend on each other, so closures
 * such as `getPods` defer a reference until that part exists.
 */
export function createControlPlane(basis: PlaneBasis, options: ControlPlaneOptions): ControlPlane {
  const { config, seeds } = basis;
  const { clock, auditLog, shutdown, createControlRoutes } = options;
  const getPlane = (): ControlPlane => plane;
  const getPods = (): SimulatedPods | undefined => pods;

  const lifecycle = new ClusterLifecycle(shutdown);
  const random = seededRandom(seeds.names);
  const time = createClusterTime(basis, clock, lifecycle, getPods);

  // The API server shares these with later parts.
  const usage = createClusterUsage(config, () => api.informers, getPods);
  const heartbeats = new Heartbeats();
  const updateRecords = {
    writeLoops: new WriteLoopDetector(),
    refusedUpdates: new RefusedUpdateRecord(() => clock.now()),
  };
  const api: InProcessApi = createClusterApi(basis, {
    lifecycle,
    random,
    time,
    auditLog,
    usage,
    heartbeats,
    updateRecords,
    getPlane,
    onAuthorization: (request, ...decision) =>
      pods?.kubelet.containerAccess.onAuthorization(boundPodOf(request.user), request, ...decision),
  });

  let controlRoutes: ControlEndpoints | undefined;
  const listeners: ClusterListeners = {
    createControlRoutes,
    controlRoutes: () => (controlRoutes ??= createControlRoutes(plane)),
  };

  const proxyRecord = new ProxyRecord(() => clock.now());
  const gateways = createGateways(config, { api, time, lifecycle }, proxyRecord, getPods);
  const evidence = createClusterEvidence(basis, {
    api,
    time,
    listeners,
    updateRecords,
    proxyRecord,
    gateways,
    getPods,
  });

  const pods: SimulatedPods | undefined = config.isComponentEnabled("kubelet")
    ? createClusterPods(basis, { api, time, evidence, listeners, usage, gateways, getPlane })
    : undefined;
  shutdown.add(() => pods?.stop());
  const controllerContext = createClusterContext(basis, { random, api, time, evidence, lifecycle }, heartbeats);

  const plane: ControlPlane = {
    ...basis,
    random,
    api,
    time,
    components: { controllerContext, pods, gateways, running: undefined },
    evidence,
    listeners,
    copies: { leasedForks: new Map(), restoreLock: createLimiter(), pendingRestore: undefined },
    lifecycle,
  };
  return plane;
}

function createClusterContext(
  { config, start, storage: { store }, seeds }: PlaneBasis,
  { random, api, time, evidence, lifecycle }: PlaneWith<"random" | "api" | "time" | "evidence" | "lifecycle">,
  heartbeats: Heartbeats,
): ControllerContext {
  return createControllerContext({
    release: config.release,
    client: api.client,
    informers: api.informers,
    clock: time.clock,
    log: quietAfterStop(config.log, lifecycle.shutdown),
    random,
    uuids: randomStream(seeds, "controllers"),
    activity: time.activity,
    heartbeats,
    journal: evidence.checkContext.journal,
    isResumed: start.kind !== "at-once",
    whenReady: start.kind === "fork" ? undefined : start.whenReady,
    hasWriteBacklog: () => store.hasWriteBacklog === true,
    isInitialSync: start.kind === "deferred" ? start.initialSync.isInitialSync : undefined,
    maxRetryDelayMs: config.options.pace === "brisk" && !canAdvance(time.clock) ? BRISK_RETRY_MS : undefined,
  });
}
