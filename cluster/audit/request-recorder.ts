/** Records requests, so that tests can look at them later. */
import type { KindCatalogue } from "../../api/kinds/catalogue.js";
import type { AuditRecord } from "../../server/audit/event.js";
import {
  type AuditBroadcaster,
  type AuditEvent,
  type AuditPolicy,
  createAuditSink,
  toAuditEvent,
} from "../../server/audit/index.js";
import { badRequest } from "../../server/errors.js";
import { checkOptionNames } from "../../server/faults/check.js";
import {
  checkSelection,
  compileRequestSelection,
  type RequestSelection,
  SELECTION,
} from "../../server/faults/selection.js";
import { RecentRequests } from "./recent-requests.js";

/** What is recorded of requests. */
export interface RequestRecordingOptions {
  /** The number of requests that are kept; default the last 10,000. */
  readonly keep?: number;
  /** Also records the bodies of requests. Default: only user, action, time and result. */
  readonly objects?: boolean;
  /** Also records the requests of the cluster's own controllers. Default: only those of external clients. */
  readonly controllers?: boolean;
  /**
   * Treats the test's own calls, such as `cluster.get`, like requests of a client: they are recorded, and faults affect
   * them. Default: they are not, so that a test sees only the requests that it has caused.
   */
  readonly calls?: boolean;
}

/** The settings of the option `requests`: `true` also records the test's own calls. */
export const resolveRecordingOptions = (
  given: RequestRecordingOptions | boolean = {},
): RequestRecordingOptions | false => (given === true ? { calls: true } : given);

export interface RecordedRequests {
  /**
   * The requests for resources so far, the oldest first: `requests({ verb: "patch", resource: "pods" })`. A request
   * appears before its client has the answer; a long one, such as a watch, appears when it begins.
   */
  (selection?: RequestSelection): AuditEvent[];
  /** Forgets the requests so far, and starts recording even if it was off. */
  clear(): void;
  /** The number of requests that were dropped since the start, or since `clear`, because there were too many. */
  readonly dropped: number;
}

const DEFAULT_KEEP = 10_000;
interface AuditSources {
  /** Also receives the requests of the cluster's own controllers. */
  readonly all: AuditBroadcaster;
  readonly externalAudit: AuditBroadcaster;
}

export function recordRequests(
  settings: RequestRecordingOptions | false,
  kinds: KindCatalogue,
  { all, externalAudit }: AuditSources,
  now: () => number,
): RecordedRequests {
  const { keep = DEFAULT_KEEP, objects = false, controllers = false } = settings || {};
  const latest = new RecentRequests(keep);
  const policy: AuditPolicy = {
    omitStages: ["RequestReceived"],
    rules: [{ level: objects ? "Request" : "Metadata", resources: [{ group: "*" }] }],
  };
  let recording = false;
  const record = (): void => {
    if (!recording)
      (controllers ? all : externalAudit).subscribe({
        ...createAuditSink(policy, now, [(event) => latest.add(event)]),
        readsLazily: true,
      });
    recording = true;
  };
  if (settings !== false) record();
  const ask = (selection: RequestSelection = {}): AuditEvent[] => {
    if (!recording)
      throw badRequest(
        "the requests of this cluster are not recorded: clear() begins with it, or POST /mockube/requests/recorded",
      );
    checkOptionNames(selection, SELECTION);
    return latest.all.filter(createRequestFilter(selection, kinds)).map(toAuditEvent);
  };
  return Object.defineProperties(ask as RecordedRequests, {
    clear: {
      value: () => {
        latest.clear();
        record();
      },
    },
    dropped: { get: () => latest.dropped },
  });
}

/** Returns a function that selects events. Throws 400 for an invalid selection, and says what is allowed. */
export function createRequestFilter(
  selection: RequestSelection,
  kinds: KindCatalogue,
): (event: AuditRecord) => boolean {
  checkSelection(selection, kinds);
  const fits = compileRequestSelection(selection, kinds);
  return (event) => fits(requestAttributes(event));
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
