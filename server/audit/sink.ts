import type { AuditRecord } from "./event.js";
import { type AuditPolicy, createPolicyEvaluator } from "./policy.js";
import type { AuditSink } from "./recorder.js";

/**
 * Creates an audit sink: a policy selects requests, and listeners get their events. They are called synchronously,
 * before the client gets its response, and must not throw.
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
