import { DEFAULT_RELEASE } from "../../api/kinds/releases/index.js";
import type { Release } from "../../api/kinds/releases/types.js";
import { RandomStream } from "../../api/machinery/random-stream.js";
import type { Client } from "../client.js";
import { createActivity } from "../component/activity.js";
import { Heartbeats } from "../component/heartbeats.js";
import type { ActivityTracker, Logger } from "../component/types.js";
import { createEventNameGenerator, type EventNameGenerator } from "../events/names.js";
import { createRecorders } from "../events/recorder.js";
import { createJournal, type DecisionJournal } from "../explanations/journal.js";
import { WorkQueueMetrics } from "./queue-metrics.js";
import type { ControllerContext } from "./types.js";

interface ControllerContextDeps
  extends Pick<
    ControllerContext,
    "client" | "informers" | "clock" | "log" | "isResumed" | "hasWriteBacklog" | "isInitialSync" | "maxRetryDelayMs"
  > {
  readonly release?: Release;
  readonly random: () => number;
  /** The source of `newUuid`. Default: an unpredictable one. */
  readonly uuids?: RandomStream;
  readonly activity?: ActivityTracker;
  readonly heartbeats?: Heartbeats;
  readonly journal?: DecisionJournal;
  /** Resolves once the cluster has started. Events are not written until then. */
  readonly whenReady?: Promise<void> | undefined;
  readonly eventNames?: EventNameGenerator;
}

/** Creates the context that all controllers share. They also share one generator of Event names. */
export function createControllerContext(deps: ControllerContextDeps): ControllerContext {
  const { client, informers, clock, log, random, uuids = new RandomStream() } = deps;
  const { isResumed, hasWriteBacklog, isInitialSync, whenReady, maxRetryDelayMs } = deps;
  const activity = deps.activity ?? createActivity();
  const eventNames = deps.eventNames ?? createEventNameGenerator();
  // Each component calls this with its name to get its own Event recorder.
  const eventRecorderFor = createRecorders({ client, clock, log, activity, eventNames, whenReady });
  return {
    client,
    informers,
    release: deps.release ?? DEFAULT_RELEASE,
    clock,
    log,
    random,
    newUuid: () => uuids.uuid(),
    activity,
    recorder: eventRecorderFor,
    eventNames,
    heartbeats: deps.heartbeats ?? new Heartbeats(),
    journal: deps.journal ?? createJournal(clock),
    // Every work queue reports its metrics here, and /metrics serves them.
    queueMetrics: new WorkQueueMetrics(),
    isResumed,
    hasWriteBacklog,
    isInitialSync,
    maxRetryDelayMs,
  };
}

/**
 * Returns a client with the service account of a controller in kube-controller-manager, such as
 * `statefulset-controller`.
 */
export const controllerClient = (client: Client, name: string): Client =>
  client.as(`system:serviceaccount:kube-system:${name}`, "kube-controller-manager");

/** A logger that discards everything, for embedding and tests. */
export const silentLog: Logger = { debug() {}, info() {}, warn() {}, error() {} };
