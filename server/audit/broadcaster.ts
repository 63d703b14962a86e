import { LEVELS } from "./policy.js";
import { AuditRecorder, type AuditRequest, type AuditSink } from "./recorder.js";

/** The functions with which a request reports to the audit log. */
export type RequestAudit = Pick<
  AuditRecorder,
  | "authenticated"
  | "impersonating"
  | "authorized"
  | "annotate"
  | "logRequestObject"
  | "logResponseObject"
  | "started"
  | "ended"
  | "wants"
>;

/** The current receivers of audit events, each with its own policy. Without receivers, nothing is recorded. */
export class AuditBroadcaster {
  private readonly sinks = new Set<AuditSink>();

  /** `parent`: another broadcaster that receives all events of this one. */
  constructor(private readonly parent?: AuditBroadcaster) {}

  get isEmpty(): boolean {
    return this.sinks.size === 0 && this.parent?.isEmpty !== false;
  }

  /** Returns a function that removes the receiver. */
  subscribe(sink: AuditSink): () => void {
    this.sinks.add(sink);
    return () => void this.sinks.delete(sink);
  }

  /** Begins the record of a request. Receivers that join later get none of its events. */
  record(request: AuditRequest): RequestAudit {
    const all = [...(this.parent?.sinks ?? []), ...this.sinks].map((sink) => new AuditRecorder(sink, request));
    return all.length === 1 ? all[0] : combineRecorders(all);
  }
}

function combineRecorders(all: readonly RequestAudit[]): RequestAudit {
  const each = (tell: (one: RequestAudit) => void): void => {
    for (const one of all) tell(one);
  };
  return {
    wants: LEVELS[Math.max(...all.map((one) => LEVELS.indexOf(one.wants)))],
    authenticated: (user) => each((one) => one.authenticated(user)),
    impersonating: (user, constraint) => each((one) => one.impersonating(user, constraint)),
    authorized: (allowed, reason) => each((one) => one.authorized(allowed, reason)),
    annotate: (key, value, level) => each((one) => one.annotate(key, value, level)),
    logRequestObject: (metadata, text) => each((one) => one.logRequestObject(metadata, text)),
    logResponseObject: (status, text) => each((one) => one.logResponseObject(status, text)),
    started: (code) => each((one) => one.started(code)),
    ended: () => each((one) => one.ended()),
  };
}
