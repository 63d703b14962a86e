/**
 * Probes and lifecycle handlers. Source: pkg/apis/core/validation validateHandler, validateProbe, validateLifecycle.
 */
import { type FieldError, forbidden, invalid, notSupported, required } from "../../../machinery/field.js";
import { isHTTPHeaderName } from "../../../machinery/names.js";
import type { HTTPGetAction, Lifecycle, LifecycleHandler, Probe } from "../../schema/api/core.v1.js";
import { validatePortNumOrName } from "../../validation/core.js";
import { validateNonnegative } from "../../validation/metadata.js";

function validateHTTPGet(http: HTTPGetAction, path: string): FieldError[] {
  const errors: FieldError[] = [];
  if (!http.path) errors.push(required(`${path}.path`));
  errors.push(...validatePortNumOrName(http.port ?? 0, `${path}.port`));
  if (http.scheme !== "HTTP" && http.scheme !== "HTTPS")
    errors.push(notSupported(`${path}.scheme`, http.scheme ?? "", ["HTTP", "HTTPS"]));
  for (const header of http.httpHeaders ?? [])
    for (const text of isHTTPHeaderName(header.name ?? ""))
      errors.push(invalid(`${path}.httpHeaders`, header.name ?? "", text));
  return errors;
}

/**
 * Checks that exactly one handler is set, and validates it. If several are set, the first in upstream's order is
 * validated and the others are rejected. `gracePeriod` is the pod's grace period, which limits a sleep handler.
 */
function validateHandler(
  handler: Partial<LifecycleHandler> & Pick<Probe, "grpc">,
  gracePeriod: number | undefined,
  path: string,
): FieldError[] {
  const rules: [
    field: "exec" | "httpGet" | "tcpSocket" | "grpc" | "sleep",
    check: (handlerPath: string) => FieldError[],
  ][] = [
    ["exec", (handlerPath) => (handler.exec?.command?.length ? [] : [required(`${handlerPath}.command`)])],
    ["httpGet", (handlerPath) => validateHTTPGet(handler.httpGet as HTTPGetAction, handlerPath)],
    ["tcpSocket", (handlerPath) => validatePortNumOrName(handler.tcpSocket?.port ?? 0, `${handlerPath}.port`)],
    ["grpc", (handlerPath) => validatePortNumOrName(handler.grpc?.port ?? 0, `${handlerPath}.port`)],
    [
      "sleep",
      (path) => {
        const seconds = handler.sleep?.seconds ?? 0;
        if (gracePeriod === undefined || (seconds >= 0 && seconds <= gracePeriod)) return [];
        return [
          invalid(path, seconds, `must be non-negative and less than terminationGracePeriodSeconds (${gracePeriod})`),
        ];
      },
    ],
  ];
  const presentHandlers = rules.filter(([field]) => handler[field] !== undefined && handler[field] !== null);
  if (presentHandlers.length === 0) return [required(path, "must specify a handler type")];
  return presentHandlers.flatMap(([field, check], i) =>
    i === 0 ? check(`${path}.${field}`) : [forbidden(`${path}.${field}`, "may not specify more than 1 handler type")],
  );
}

type ProbeKind = "livenessProbe" | "readinessProbe" | "startupProbe";

/** Validates one probe of the container at `path`. */
export function validateProbe(kind: ProbeKind, probe: Probe | undefined, path: string): FieldError[] {
  if (!probe) return [];
  const fieldPath = `${path}.${kind}`;
  // Probes have no sleep handler, so they need no grace period.
  const errors = validateHandler(probe, undefined, fieldPath);
  for (const field of [
    "initialDelaySeconds",
    "timeoutSeconds",
    "periodSeconds",
    "successThreshold",
    "failureThreshold",
  ] as const)
    errors.push(...validateNonnegative(probe[field] ?? 0, `${fieldPath}.${field}`));
  const gracePeriod = probe.terminationGracePeriodSeconds;
  if (gracePeriod !== undefined && gracePeriod <= 0)
    errors.push(invalid(`${fieldPath}.terminationGracePeriodSeconds`, gracePeriod, "must be greater than 0"));
  if (kind === "readinessProbe") {
    if (gracePeriod !== undefined)
      errors.push(
        invalid(`${fieldPath}.terminationGracePeriodSeconds`, gracePeriod, "must not be set for readinessProbes"),
      );
  } else if ((probe.successThreshold ?? 0) !== 1)
    errors.push(invalid(`${fieldPath}.successThreshold`, probe.successThreshold ?? 0, "must be 1"));
  return errors;
}

export function validateLifecycle(
  lifecycle: Lifecycle | undefined,
  gracePeriod: number | undefined,
  path: string,
): FieldError[] {
  if (!lifecycle) return [];
  return [
    ...(lifecycle.postStart ? validateHandler(lifecycle.postStart, gracePeriod, `${path}.postStart`) : []),
    ...(lifecycle.preStop ? validateHandler(lifecycle.preStop, gracePeriod, `${path}.preStop`) : []),
  ];
}
