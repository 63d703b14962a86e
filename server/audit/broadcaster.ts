import { LEVELS } from "./policy.js";
import { AuditRecorder, type AuditRequest, type AuditSink } from "./recorder.js";

/** The interface through which a request reports to the audit log. */
export type RequestAudit = Pick<
  AuditRecorder,
  | "logUser"
  | "logImpersonatedUser"
  | "logAuthorization"
  | "annotate"
  | "logRequestObject"
  | "logResponseObject"
  | "onResponseStarted"
  | "onResponseComplete"
  | "level"
>;

/** Sends audit events to all subscribed sinks, each of which has its own policy. Without sinks, nothing is recorded. */
export class AuditBroadcaster {
  private readonly sinks = new Set<AuditSink>();

  /** The sinks of `parent` also receive this broadcaster's events. */
  constructor(private readonly parent?: AuditBroadcaster) {}

  get isEmpty(): boolean {
    return this.sinks.size === 0 && (this.parent?.isEmpty ?? true);
  }

  /** Adds a sink, and returns a function that removes it. */
  subscribe(sink: AuditSink): () => void {
    this.sinks.add(sink);
    return () => void this.sinks.delete(sink);
  }

  /** Starts auditing a request. Sinks that subscribe later get none of its events. */
  record(request: AuditRequest): RequestAudit {
    const recorders = [...(this.parent?.sinks ?? []), ...this.sinks].map((sink) => new AuditRecorder(sink, request));
    return recorders.length === 1 ? recorders[0] : combineRecorders(recorders);
  }
}

/** Creates a recorder that forwards each call to all of `recorders`. Its level is the most detailed of theirs. */
function combineRecorders(recorders: readonly RequestAudit[]): RequestAudit {
  const forAll = (notify: (recorder: RequestAudit) => void): void => {
    for (const recorder of recorders) notify(recorder);
  };
  return {
    level: LEVELS[Math.max(...recorders.map((recorder) => LEVELS.indexOf(recorder.level)))],
    logUser: (user) => forAll((recorder) => recorder.logUser(user)),
    logImpersonatedUser: (user, constraint) => forAll((recorder) => recorder.logImpersonatedUser(user, constraint)),
    logAuthorization: (allowed, reason) => forAll((recorder) => recorder.logAuthorization(allowed, reason)),
    annotate: (key, value, level) => forAll((recorder) => recorder.annotate(key, value, level)),
    logRequestObject: (metadata, text) => forAll((recorder) => recorder.logRequestObject(metadata, text)),
    logResponseObject: (status, text) => forAll((recorder) => recorder.logResponseObject(status, text)),
    onResponseStarted: (code) => forAll((recorder) => recorder.onResponseStarted(code)),
    onResponseComplete: () => forAll((recorder) => recorder.onResponseComplete()),
  };
}
