/** Records requests, so that tests can look at them later. */
import type { KindCatalogue } from "../../api/kinds/catalogue.js";
import type { AuditBroadcaster } from "../../server/audit/broadcaster.js";
import { type AuditRecord, toAuditEvent } from "../../server/audit/event.js";
import type { AuditEvent, AuditPolicy } from "../../server/audit/policy.js";
import { createAuditSink } from "../../server/audit/sink.js";
import { badRequest } from "../../server/errors.js";
import { checkOptionNames } from "../../server/faults/check.js";
import {
  checkSelection,
  compileRequestSelection,
  type RequestSelection,
  SELECTION_OPTIONS,
} from "../../server/faults/selection.js";
import { RecentRequests } from "./recent-requests.js";

/** What to record for `cluster.requests`. */
export interface RequestRecordingOptions {
  /** How many of the most recent requests to keep. Default: 10,000. */
  readonly keep?: number;
  /** Also records request bodies. Default: only the user, action, time and result. */
  readonly objects?: boolean;
  /** Also records requests from built-in controllers. Default: `false`. */
  readonly controllers?: boolean;
  /**
   * Treats the cluster's own methods, such as `cluster.get`, as client requests, so that they are recorded and affected
   * by faults. Default: `false`, so that a test sees only the requests of the code under test.
   */
  readonly calls?: boolean;
}

/** Normalizes the `requests` option. `true` also records the test's library calls. */
export const resolveRecordingOptions = (
  options: RequestRecordingOptions | boolean = {},
): RequestRecordingOptions | false => (options === true ? { calls: true } : options);

/** The type of `cluster.requests`. */
export interface RecordedRequests {
  (selection?: RequestSelection): AuditEvent[];
  /** Discards the recorded requests, and starts recording if it was off. */
  clear(): void;
  /** How many requests were dropped since startup or `clear()`, because the `keep` limit was reached. */
  readonly dropped: number;
}

export interface RequestRecorder extends RecordedRequests {
  readonly isRecording: boolean;
}

const DEFAULT_KEEP = 10_000;

interface AuditSources {
  /** Receives all requests, including those of built-in controllers. */
  readonly fullAudit: AuditBroadcaster;
  /** Receives only the requests of clients. */
  readonly externalAudit: AuditBroadcaster;
}

/** Creates `cluster.requests`. If `settings` is false, recording starts only when `clear` is called. */
export function recordRequests(
  settings: RequestRecordingOptions | false,
  kinds: KindCatalogue,
  { fullAudit, externalAudit }: AuditSources,
  now: () => number,
): RequestRecorder {
  const { keep = DEFAULT_KEEP, objects = false, controllers = false } = settings || {};
  const recentRequests = new RecentRequests(keep);
  const policy: AuditPolicy = {
    omitStages: ["RequestReceived"],
    rules: [{ level: objects ? "Request" : "Metadata", resources: [{ group: "*" }] }],
  };

  let isRecording = false;
  const startRecording = (): void => {
    if (isRecording) return;
    const source = controllers ? fullAudit : externalAudit;
    source.subscribe({
      ...createAuditSink(policy, now, [(event) => recentRequests.add(event)]),
      readsLazily: true,
      wantsDiagnosis: true,
    });
    isRecording = true;
  };
  if (settings !== false) startRecording();

  const queryRequests = (selection: RequestSelection = {}): AuditEvent[] => {
    if (!isRecording)
      throw badRequest(
        "this cluster is not recording requests: to start, call clear() or POST /mockube/requests/recorded",
      );
    checkOptionNames(selection, SELECTION_OPTIONS);
    return recentRequests.all.filter(createRequestFilter(selection, kinds)).map(toAuditEvent);
  };
  return Object.defineProperties(queryRequests as RequestRecorder, {
    clear: {
      value: () => {
        recentRequests.clear();
        startRecording();
      },
    },
    dropped: { get: () => recentRequests.droppedCount },
    isRecording: { get: () => isRecording },
  });
}

/**
 * Compiles a selection into a predicate on audit events. For an invalid selection, throws a 400 error that lists the
 * allowed values.
 */
export function createRequestFilter(
  selection: RequestSelection,
  kinds: KindCatalogue,
): (event: AuditRecord) => boolean {
  checkSelection(selection, kinds);
  const matches = compileRequestSelection(selection, kinds);
  return (event) => matches(requestAttributes(event));
}

function requestAttributes({
  head: { verb, objectRef = {}, user, impersonatedUser },
}: AuditRecord): Parameters<ReturnType<typeof compileRequestSelection>>[0] {
  const {
    apiGroup: group = "",
    apiVersion: version,
    resource = "",
    subresource = "",
    namespace = "",
    name = "",
  } = objectRef;
  return {
    verb,
    group,
    version,
    resource,
    subresource,
    namespace,
    name,
    user: (impersonatedUser ?? user).username ?? "",
  };
}
