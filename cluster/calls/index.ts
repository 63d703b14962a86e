/** The methods of a cluster for tests. Each has its own file. */

import { isSkipping } from "../time/skipping/clock.js";
import type { ControlPlane } from "../types.js";
import { type Apply, createApplyCall } from "./apply.js";
import type { CallContext } from "./context.js";
import { createEventsCall, type Events } from "./events.js";
import { createExecCall, type Exec } from "./exec.js";
import { createLogsCall, type LogsCall } from "./logs.js";
import { createGetCall, createListCall, type Get, type ListCall } from "./read.js";
import { createWaitCall, type Wait } from "./wait.js";

/**
 * Objects are named as in kubectl: `statefulset/db`, `sts/db`, `Pod/web-0`. They are in the namespace `default` unless
 * `{ namespace }` names another.
 */
export interface ClusterMethods {
  readonly apply: Apply;
  readonly wait: Wait;
  readonly get: Get;
  readonly list: ListCall;
  readonly logs: LogsCall;
  readonly exec: Exec;
  readonly events: Events;
}

export function createClusterMethods(plane: ControlPlane): ClusterMethods {
  const { libraryClient, informers, clock, time, why, pods, server, context } = plane;
  const parts: CallContext = {
    kinds: server.services.kinds,
    client: libraryClient,
    informers,
    clock,
    // a skipping clock moves on by itself
    time: isSkipping(clock) ? undefined : time,
    why,
    pods: pods?.serving,
    idle: () => context.activity.idle(),
  };
  return {
    apply: createApplyCall(parts),
    wait: createWaitCall(parts),
    get: createGetCall(parts),
    list: createListCall(parts),
    logs: createLogsCall(parts),
    exec: createExecCall(parts),
    events: createEventsCall(parts),
  };
}

export type { ExecOptions, ExecResult } from "./exec.js";
export type { KindsByName } from "./kinds-by-name.js";
export type { LogOptions } from "./logs.js";
export type { ListOptions } from "./read.js";
export type { AnyObject, NamespacedOptions, Stored } from "./types.js";
export type { WaitOptions } from "./wait.js";
export { WaitError } from "./wait-error.js";
