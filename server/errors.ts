/**
 * The catalogue of API errors. Every response without a 2xx code is an `ApiError` from this file; texts, reasons and
 * codes are those of apimachinery's pkg/api/errors.
 */

import { type FieldError, quote } from "../api/machinery/field.js";

export interface StatusCause {
  reason?: string;
  message?: string;
  field?: string;
}

export interface StatusDetails {
  name?: string;
  group?: string;
  kind?: string;
  uid?: string;
  causes?: StatusCause[];
  retryAfterSeconds?: number;
}

/** metav1.Status, in Go's field order. */
export interface Status {
  kind: "Status";
  apiVersion: "v1";
  metadata: { resourceVersion?: string; continue?: string; remainingItemCount?: number };
  status: "Success" | "Failure";
  message?: string;
  reason?: string;
  details?: StatusDetails;
  code?: number;
}

/**
 * The API group and plural resource name that an error refers to. Most errors report the resource name in
 * `details.kind`.
 */
export interface GroupResource {
  readonly group: string;
  readonly resource: string;
}

/** Formats a group-qualified resource, such as `pods` or `statefulsets.apps`. */
export const qualifiedResource = (resource: GroupResource): string =>
  resource.group ? `${resource.resource}.${resource.group}` : resource.resource;

/**
 * An error response from the API server. `status` is the Kubernetes Status object, `code` is the HTTP status code, and
 * `reason` is a value such as `"NotFound"` or `"Conflict"`.
 */
export class ApiError extends Error {
  constructor(
    readonly status: Status,
    readonly headers?: Readonly<Record<string, string>>,
  ) {
    super(status.message ?? status.reason ?? "");
    this.name = "ApiError";
  }
  get code(): number {
    return this.status.code ?? 500;
  }
  get reason(): string {
    return this.status.reason ?? "";
  }
}

/** Creates an ApiError from an explicit code, reason, message and details. */
export function customError(code: number, reason: string, message: string, details?: StatusDetails): ApiError {
  const status: Status = { kind: "Status", apiVersion: "v1", metadata: {}, status: "Failure", message };
  if (reason) status.reason = reason;
  if (details) status.details = details;
  status.code = code;
  return new ApiError(status);
}

const statusDetails = (resource: GroupResource, name: string): StatusDetails => {
  const details: StatusDetails = {};
  if (name) details.name = name;
  if (resource.group) details.group = resource.group;
  if (resource.resource) details.kind = resource.resource;
  return details;
};

export const notFound = (resource: GroupResource, name: string): ApiError =>
  customError(
    404,
    "NotFound",
    `${qualifiedResource(resource)} ${quote(name)} not found`,
    statusDetails(resource, name),
  );

/** The 404 for an unknown resource in a known group. */
export const unknownResource = (): ApiError =>
  customError(404, "NotFound", "the server could not find the requested resource", {});

export const alreadyExists = (resource: GroupResource, name: string): ApiError =>
  customError(
    409,
    "AlreadyExists",
    `${qualifiedResource(resource)} ${quote(name)} already exists`,
    statusDetails(resource, name),
  );

export const conflict = (resource: GroupResource, name: string, reason: string): ApiError =>
  customError(
    409,
    "Conflict",
    `Operation cannot be fulfilled on ${qualifiedResource(resource)} ${quote(name)}: ${reason}`,
    statusDetails(resource, name),
  );

/** The message of a conflict between two writes. */
export const OPTIMISTIC_LOCK_MESSAGE =
  "the object has been modified; please apply your changes to the latest version and try again";

export function forbidden(resource: GroupResource, name: string, reason: string): ApiError {
  const subject = name ? `${qualifiedResource(resource)} ${quote(name)}` : qualifiedResource(resource);
  const message = resource.resource === "" ? `forbidden: ${reason}` : `${subject} is forbidden: ${reason}`;
  return customError(403, "Forbidden", message, statusDetails(resource, name));
}

export const badRequest = (message: string): ApiError => customError(400, "BadRequest", message);
export const unauthorized = (): ApiError => customError(401, "Unauthorized", "Unauthorized");

/** The 405 for an HTTP method that a resource does not support. */
export const methodNotSupported = (): ApiError =>
  customError(405, "MethodNotAllowed", "the server does not allow this method on the requested resource", {});

/**
 * The error for an unsupported verb on a supported HTTP method, such as watching a list-only resource. Source:
 * errors.NewMethodNotSupported.
 */
export const actionNotSupported = (resource: GroupResource, action: string): ApiError =>
  customError(
    405,
    "MethodNotAllowed",
    `${action} is not supported on resources of kind ${quote(qualifiedResource(resource))}`,
    statusDetails(resource, ""),
  );

export const notAcceptable = (accepted: readonly string[]): ApiError =>
  customError(406, "NotAcceptable", `only the following media types are accepted: ${accepted.join(", ")}`);

export const unsupportedMediaType = (accepted: readonly string[]): ApiError =>
  customError(
    415,
    "UnsupportedMediaType",
    `the body of the request was in an unknown format - accepted media types include: ${accepted.join(", ")}`,
  );

/** The 410 for reading a compacted revision, optionally with a new continue token. */
export const expired = (message: string, freshContinue?: string): ApiError => {
  const error = customError(410, "Expired", message);
  if (freshContinue !== undefined) error.status.metadata.continue = freshContinue;
  return error;
};

/** Creates a 500 with the message `Internal error occurred: …`, as Go's NewInternalError does. */
export const internalError = (reason: string): ApiError =>
  customError(500, "InternalError", `Internal error occurred: ${reason}`, { causes: [{ message: reason }] });

/** Creates a 500 that has no `reason` field and adds no prefix to the message. */
export const bareInternalError = (message: string): ApiError => customError(500, "", message);

export const timeout = (message: string, retryAfterSeconds = 0): ApiError =>
  customError(504, "Timeout", `Timeout: ${message}`, retryAfterSeconds ? { retryAfterSeconds } : {});

/** The 504 for reading a revision that does not exist yet. */
export const tooLargeResourceVersion = (requested: number | bigint, current: number): ApiError =>
  customError(504, "Timeout", `Timeout: Too large resource version: ${requested}, current: ${current}`, {
    causes: [{ reason: "ResourceVersionTooLarge", message: "Too large resource version" }],
    retryAfterSeconds: 1,
  });

/**
 * Identifies the type of the object in a 422 error. Unlike other errors, a 422 names the kind instead of the resource.
 */
interface InvalidSubject {
  readonly group: string;
  readonly kind: string;
}

/**
 * Creates a 422 from a list of field errors. If there are several, the message lists them as `[a, b]`. Source:
 * errors.NewInvalid, utilerrors.Aggregate (which drops duplicates).
 */
export function invalid(subject: InvalidSubject, name: string, errors: readonly FieldError[]): ApiError {
  const texts = [...new Set(errors.map((error) => `${error.field}: ${error.message}`))];
  const details: StatusDetails = {};
  if (name) details.name = name;
  if (subject.group) details.group = subject.group;
  if (subject.kind) details.kind = subject.kind;
  if (errors.length)
    details.causes = errors.map((error) => ({ reason: error.type, message: error.message, field: error.field }));
  const description = subject.group ? `${subject.kind}.${subject.group}` : subject.kind;
  const summary = texts.length === 1 ? texts[0] : `[${texts.join(", ")}]`;
  const tail = texts.length === 0 ? "" : `: ${summary}`;
  return customError(422, "Invalid", `${description} ${quote(name)} is invalid${tail}`, details);
}

/** The error for a kube-apiserver feature that mockube does not implement. */
export const notImplemented = (feature: string): ApiError =>
  customError(501, "NotImplemented", `mockube does not support ${feature}`, {});

/** A 404 for a resource that mockube does not implement, with a message that explains why. */
export const resourceNotImplemented = (resource: string): ApiError =>
  customError(
    404,
    "NotFound",
    `the server could not find the requested resource: mockube does not serve ${resource}`,
    {},
  );

const hasReason = (error: unknown, reason: string): boolean =>
  error instanceof ApiError && error.status.reason === reason;
export const isNotFound = (e: unknown): boolean => hasReason(e, "NotFound");
export const isAlreadyExists = (e: unknown): boolean => hasReason(e, "AlreadyExists");
export const isConflict = (e: unknown): boolean => hasReason(e, "Conflict");
export const isInvalid = (e: unknown): boolean => hasReason(e, "Invalid");
export const isBadRequest = (e: unknown): boolean => hasReason(e, "BadRequest");
export const isForbidden = (e: unknown): boolean => hasReason(e, "Forbidden");

/** The response to a request that arrives while the server stops. Source: apiserver pkg/server/filters waitgroup.go. */
export const shuttingDown = (): ApiError =>
  new ApiError(customError(503, "ServiceUnavailable", "apiserver is shutting down").status, { "retry-after": "1" });
