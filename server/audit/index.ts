/** The audit log: a policy selects requests, and listeners get their events. */
import type { AuditRecord } from "./event.js";
import { type AuditPolicy, createPolicyEvaluator } from "./policy.js";
import type { AuditSink } from "./recorder.js";

export { AuditBroadcaster, type RequestAudit } from "./broadcaster.js";
export { type AuditFormat as Format, FORMATS, toAuditEvent } from "./event.js";
export { type AuditEvent, type AuditPolicy, DEFAULT_POLICY } from "./policy.js";
export { checkPolicy, readPolicy } from "./policy-file.js";
export type { AuditSink } from "./recorder.js";

/**
 * Creates an audit sink. Listeners are called synchronously, before the client gets its response, and must not throw.
 */
export function createAuditSink(
  policy: AuditPolicy,
  now: () => number,
  listeners: readonly ((event: AuditRecord) => void)[],
): AuditSink {
  return {
    evaluatePolicy: createPolicyEvaluator(policy),
    now,
    emit(event) {
      for (const listen of listeners) listen(event);
    },
  };
}
