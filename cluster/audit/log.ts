import type { Logger } from "../../client/component/types.js";
import { type AuditFormat, type AuditRecord, FORMATS, sortMapKeys, toAuditEvent } from "../../server/audit/event.js";
import { type AuditEvent, type AuditPolicy, DEFAULT_POLICY } from "../../server/audit/policy.js";
import { checkPolicy, readPolicy } from "../../server/audit/policy-file.js";
import type { AuditSink } from "../../server/audit/recorder.js";
import { createAuditSink } from "../../server/audit/sink.js";

/** Selects which API requests are audited, and where the events go. */
export interface AuditSettings {
  /** Called with each audit event before the client gets its response. */
  onEvent?(event: AuditEvent): void;
  /** Receives the same events as lines in kube-apiserver's audit log format. */
  readonly lines?: { readonly format?: AuditFormat; write(line: string): void };
  /** An audit policy, as YAML text or an object. Default: one event per request, at the Metadata level. */
  readonly policy?: string | AuditPolicy;
}

function callEventHandler(onEvent: (event: AuditEvent) => void, event: AuditRecord): void {
  try {
    onEvent(toAuditEvent(event));
  } catch (error) {
    // Rethrow the callback's error as an uncaught exception, so that it does not fail the request.
    queueMicrotask(() => {
      throw error;
    });
  }
}

/** Opens the audit log. Throws if the policy is invalid. */
export async function openAudit(
  { onEvent, lines, policy }: AuditSettings,
  now: () => number,
  log: Logger,
): Promise<AuditSink> {
  const loadedPolicy = await loadPolicy(policy, (text) => log.warn({}, text));
  const listeners: ((event: AuditRecord) => void)[] = [];
  if (onEvent) listeners.push((event) => callEventHandler(onEvent, event));
  if (lines) {
    const format = FORMATS[lines.format ?? "json"];
    listeners.push((event) => lines.write(format(event)));
  }
  return createAuditSink(loadedPolicy, now, listeners);
}

/** The annotation that names the fork an event comes from. It is absent from the original cluster's events. */
const FORK_ANNOTATION = "mockube.dev/fork";

/** Wraps an audit log so that each event is annotated with the fork's `url`. */
export const createForkAuditLog = (
  { evaluatePolicy, emit }: AuditSink,
  now: () => number,
  url: () => string,
): AuditSink => ({
  evaluatePolicy,
  now,
  emit({ tail, ...event }) {
    // An event from a fork of this fork already has the annotation, and keeps it.
    const annotations = sortMapKeys({ [FORK_ANNOTATION]: url(), ...tail.annotations });
    emit({ ...event, tail: { ...tail, annotations } });
  },
});

async function loadPolicy(policy: AuditSettings["policy"], warn: (text: string) => void): Promise<AuditPolicy> {
  if (policy === undefined) return DEFAULT_POLICY;
  if (typeof policy === "string") return readPolicy(policy, warn);
  checkPolicy(policy);
  return policy;
}
