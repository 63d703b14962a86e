import { DEFAULT_RELEASE } from "../../api/kinds/releases/index.js";
import type { Release } from "../../api/kinds/releases/types.js";
import type { Client, Informers } from "../client.js";
import { createEventNameGenerator, type EventNameGenerator } from "../events/names.js";
import { createRecorders } from "../events/recorder.js";
import { WorkQueueMetrics } from "../workqueue/metrics.js";
import { createActivity } from "./activity.js";
import { Heartbeats } from "./heartbeats.js";
import { createJournal, type DecisionJournal } from "./journal.js";
import type { ActivityTracker, Clock, ControllerContext, Logger } from "./types.js";

/** Creates the context that all controllers share. They also share one generator of Event names. */
export function createControllerContext(deps: {
  readonly client: Client;
  readonly informers: Informers;
  readonly release?: Release;
  readonly clock: Clock;
  readonly log: Logger;
  readonly random: () => number;
  readonly activity?: ActivityTracker;
  readonly heartbeats?: Heartbeats;
  readonly journal?: DecisionJournal;
  readonly isResumed?: boolean;
  readonly isBehind?: () => boolean;
  readonly isOldWork?: (() => boolean) | undefined;
  readonly whenReady?: Promise<void> | undefined;
  readonly eventNames?: EventNameGenerator;
  readonly longestRetryMs?: number;
}): ControllerContext {
  const { client, informers, clock, log, random, isResumed, isBehind, isOldWork, whenReady, longestRetryMs } = deps;
  const activity = deps.activity ?? createActivity();
  const eventNames = deps.eventNames ?? createEventNameGenerator();
  const recorder = createRecorders({ client, clock, log, activity, eventNames, whenReady });
  return {
    client,
    informers,
    release: deps.release ?? DEFAULT_RELEASE,
    clock,
    log,
    random,
    activity,
    recorder,
    eventNames,
    heartbeats: deps.heartbeats ?? new Heartbeats(),
    journal: deps.journal ?? createJournal(clock),
    queues: new WorkQueueMetrics(),
    isResumed,
    isBehind,
    isOldWork,
    longestRetryMs,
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
