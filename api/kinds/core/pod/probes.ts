/**
 * Validates a container's probes and lifecycle hooks, and the actions that they run.
 * Source: pkg/apis/core/validation.
 */

import { type FieldError, invalid, notSupported } from "../../../machinery/field.js";
import { isHTTPHeaderName, isValidPortName, isValidPortNum, NEGATIVE_VALUE_MESSAGE } from "../../../machinery/names.js";
import type { Container, HTTPGetAction, LifecycleHandler, PodSpec, Probe } from "../../schema/api/core.v1.js";
import { fieldsOf } from "../../schema/index.js";
import type { FieldReport } from "../../validation/field-report.js";

function validateHTTPProtocol({ protocol = "HTTP1", scheme, host }: HTTPGetAction, path: string): FieldError[] {
  if (protocol === "HTTP1") return [];
  if (protocol !== "HTTP2") return [notSupported(`${path}.protocol`, protocol, ["HTTP1", "HTTP2"])];
  if (scheme !== "HTTP") return [invalid(`${path}.protocol`, protocol, "is only supported with HTTP (H2C)")];
  return host ? [invalid(`${path}.host`, host, 'must be empty when `protocol` is "HTTP2"')] : [];
}

export const PROBE_FIELDS = ["livenessProbe", "readinessProbe", "startupProbe"] as const;
type ProbeKind = (typeof PROBE_FIELDS)[number];

const PROBE_NUMBERS = [
  "initialDelaySeconds",
  "timeoutSeconds",
  "periodSeconds",
  "successThreshold",
  "failureThreshold",
] as const;
const SCHEMES = ["HTTP", "HTTPS"];
const GRPC_MODES = ["Plaintext", "TLS"];

const portFormat = (port: number | string): string[] =>
  typeof port === "number" ? isValidPortNum(port) : isValidPortName(port);

const ACTION_FIELDS = ["exec", "httpGet", "tcpSocket", "grpc", "sleep"] as const;
type HandlerActionField = (typeof ACTION_FIELDS)[number];
type HandlerActions = Required<Pick<Probe & LifecycleHandler, HandlerActionField>>;

const ACTION_CHECKS: {
  [F in HandlerActionField]: (action: HandlerActions[F], report: FieldReport, spec: PodSpec) => void;
} = {
  exec: ({ command }, report) => report.checkRequired("command", command?.length),
  httpGet(action, report) {
    report.checkRequired("path", action.path);
    report.checkFormat("port", action.port ?? 0, portFormat);
    report.checkEnum("scheme", action.scheme ?? "", SCHEMES);
    for (const { name } of action.httpHeaders ?? []) report.checkFormat("httpHeaders", name ?? "", isHTTPHeaderName);
    if (action.protocol !== undefined) report.add(validateHTTPProtocol(action, report.path()));
  },
  tcpSocket: ({ port }, report) => report.checkFormat("port", port ?? 0, portFormat),
  grpc({ port, mode }, report) {
    report.checkFormat("port", port ?? 0, portFormat);
    report.checkEnum("mode", mode, GRPC_MODES);
  },
  sleep({ seconds = 0 }, report, { terminationGracePeriodSeconds: limit }) {
    if (limit !== undefined && (seconds < 0 || seconds > limit))
      report.invalid("", seconds, `must be non-negative and less than terminationGracePeriodSeconds (${limit})`);
  },
};

/** Checks that a probe or hook has exactly one action. Of several, only the first is examined. */
function checkAction(handler: Partial<HandlerActions>, spec: PodSpec, report: FieldReport): void {
  const examine = <F extends HandlerActionField>(field: F): void =>
    ACTION_CHECKS[field](handler[field] as HandlerActions[F], report.at(field), spec);
  const [first, ...surplus] = ACTION_FIELDS.filter((field) => handler[field]);
  if (first) examine(first);
  else report.required("", "must specify a handler type");
  for (const field of surplus) report.forbidden(field, "may not specify more than 1 handler type");
}

function checkProbe(kind: ProbeKind, probe: Probe, spec: PodSpec, report: FieldReport): void {
  checkAction(probe, spec, report);
  for (const field of PROBE_NUMBERS) {
    if ((probe[field] ?? 0) < 0) report.invalid(field, probe[field], NEGATIVE_VALUE_MESSAGE);
  }
  const { terminationGracePeriodSeconds: grace, successThreshold = 0 } = probe;
  const killsContainer = kind !== "readinessProbe";
  if (grace !== undefined) {
    if (grace <= 0) report.invalid("terminationGracePeriodSeconds", grace, "must be greater than 0");
    if (!killsContainer) report.invalid("terminationGracePeriodSeconds", grace, "must not be set for readinessProbes");
  }
  if (killsContainer && successThreshold !== 1) report.invalid("successThreshold", successThreshold, "must be 1");
}

function supportedStopSignals(osName: string): readonly string[] | undefined {
  if (osName === "windows") return ["SIGKILL", "SIGTERM"];
  if (osName !== "linux") return undefined;
  return fieldsOf("io.k8s.api.core.v1.Lifecycle").get("stopSignal")?.enum?.toSorted();
}

function checkStopSignal(signal: string, { os }: PodSpec, report: FieldReport): void {
  const supported = os && supportedStopSignals(os.name);
  if (!os) report.forbidden("", "may not be set for containers with empty `spec.os.name`");
  else if (supported) report.checkEnum("", signal, supported);
}

export function checkHooksAndProbes(container: Container, spec: PodSpec, report: FieldReport): void {
  const { lifecycle } = container;
  if (lifecycle?.postStart) checkAction(lifecycle.postStart, spec, report.at("lifecycle.postStart"));
  if (lifecycle?.preStop) checkAction(lifecycle.preStop, spec, report.at("lifecycle.preStop"));
  if (lifecycle?.stopSignal !== undefined)
    checkStopSignal(lifecycle.stopSignal, spec, report.at("lifecycle.stopSignal"));
  for (const kind of PROBE_FIELDS) {
    const probe = container[kind];
    if (probe) checkProbe(kind, probe, spec, report.at(kind));
  }
}
