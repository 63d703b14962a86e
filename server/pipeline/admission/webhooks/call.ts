/**
 * Calls one admission webhook. Source: callHook and callAttrMutatingHook of apiserver
 * pkg/admission/plugin/webhook/{validating,mutating}/dispatcher.go.
 */
import {
  ADMISSION_GROUP,
  type AdmissionRequestAttributes,
  type AdmissionWebhookResult,
  admissionRequestText,
  type DecodedAdmissionReview,
  readAdmissionResponse,
  serializeAdmissionReview,
} from "../../../../api/kinds/admissionregistration/review.js";
import { apiVersionOf, type Kind } from "../../../../api/kinds/kind.js";
import type { ApiObject } from "../../../../api/kinds/object.js";
import { knownReviewVersion, type ReviewVersion, validateReviewType } from "../../../../api/kinds/reviews.js";
import { builtInSchema } from "../../../../api/kinds/schema/schema.js";
import { DecodeError } from "../../../../api/machinery/decode-error.js";
import { quote } from "../../../../api/machinery/field.js";
import { withSortedKeys } from "../../../../api/machinery/sorted-keys.js";
import { decodeLoosely } from "../../../codec/decode.js";
import { storedText } from "../../../codec/encode.js";
import { type ApiError, badRequest, internalError } from "../../../errors.js";
import type { ExternalCall } from "../../../objects/pending.js";
import type { WebhookClient } from "../../../webhooks/client.js";
import { SimulatedServiceError, WebhookConfigError, WebhookError } from "../../../webhooks/errors.js";
import { parseWebhookResponse } from "../../../webhooks/response.js";
import type { ObjectType } from "../../contracts/admission.js";
import type { RequestContext } from "../../contracts/types.js";
import type { WebhookAccessor } from "./accessors.js";
import type { WebhookRequest } from "./matching.js";

export interface WebhookCaller {
  readonly client: WebhookClient;
  /** Generates the UID of an AdmissionReview. */
  uid(): string;
  /** Receives the outcome and duration of each call. */
  readonly counts?: {
    webhook(hook: WebhookAccessor, mutating: boolean, operation: string, outcome: WebhookOutcome, ms: number): void;
  };
}

/** The webhook's verdict, or why the call failed. */
export type WebhookOutcome =
  { readonly verdict: AdmissionWebhookResult } | { readonly failure: string; readonly warning?: string };

const DEFAULT_TIMEOUT_SECONDS = 10;
const REVIEW = builtInSchema("io.k8s.api.admission.v1.AdmissionReview");

/** The objects of a request, converted to `objectType`. */
export interface VersionedAttributes {
  readonly objectType: ObjectType;
  readonly object: ApiObject | undefined;
  readonly oldObject: ApiObject | undefined;
}

const serializeObject = ({ schema }: ObjectType, object: ApiObject | undefined): string | undefined =>
  object && storedText(schema.builtIn ? object : withSortedKeys(object));

/** Serializes a request's options. As upstream, the options of a patch are sent as UpdateOptions or CreateOptions. */
function serializeOptions({ attributes }: WebhookRequest, { dryRun, options }: RequestContext): string | undefined {
  const { operation } = attributes;
  if (operation === "CONNECT") return undefined;
  const kind = { CREATE: "CreateOptions", UPDATE: "UpdateOptions", DELETE: "DeleteOptions" }[operation];
  const input = operation === "DELETE" ? attributes.options : options;
  const type = { kind, apiVersion: "meta.k8s.io/v1" };
  // The first spread of `type` puts its keys first in the JSON. The second overrides any apiVersion in the client's
  // DeleteOptions.
  return storedText({ ...type, ...input, ...type, ...(dryRun ? { dryRun: ["All"] } : {}) });
}

/** Builds the AdmissionRequest. `matchedKind` is the version of the resource that the webhook's rules matched. */
export function createAdmissionRequest(
  request: WebhookRequest,
  ctx: RequestContext,
  matchedKind: Kind,
  { objectType, object, oldObject }: VersionedAttributes,
): AdmissionRequestAttributes {
  const { attributes, name, subject } = request;
  return {
    kind: objectType,
    resource: matchedKind,
    requestKind: attributes.objectType ?? attributes.kind,
    requestResource: attributes.kind,
    subresource: subject.subresource,
    name,
    namespace: subject.namespace,
    operation: subject.operation,
    user: ctx.user,
    object: serializeObject(objectType, object),
    oldObject: serializeObject(objectType, oldObject),
    dryRun: ctx.dryRun,
    options: serializeOptions(request, ctx),
  };
}

/** Rejects a dry run if the webhook has side effects. */
export function checkDryRun({ name, webhook }: WebhookAccessor, { dryRun }: RequestContext): void {
  if (dryRun && !["None", "NoneOnDryRun"].includes(webhook.sideEffects ?? ""))
    throw badRequest(`admission webhook ${quote(name)} does not support dry run`);
}

function toFailure(error: WebhookError): WebhookOutcome {
  if (error instanceof WebhookConfigError) return { failure: `could not get REST client: ${error.message}` };
  return {
    failure: `failed to call webhook: ${error.message}`,
    ...(error instanceof SimulatedServiceError ? { warning: error.warning } : {}),
  };
}

/**
 * Prepares a webhook call, without sending it yet. `round` is set only for mutating webhooks. The round is part of the
 * call's cache key, so a reinvocation does not reuse the first call's result.
 */
export function prepareWebhookCall(
  hook: WebhookAccessor,
  request: AdmissionRequestAttributes,
  ctx: RequestContext,
  caller: WebhookCaller,
  round?: number,
): ExternalCall<WebhookOutcome> {
  const mutating = round !== undefined;
  const { client, uid, counts } = caller;
  const { clientConfig, admissionReviewVersions, timeoutSeconds } = hook.webhook;
  const requestText = admissionRequestText(request);
  const send = async (): Promise<WebhookOutcome> => {
    const version = knownReviewVersion(admissionReviewVersions);
    if (!version)
      return {
        failure:
          "could not create admission objects: webhook does not accept known AdmissionReview versions (v1, v1beta1)",
      };
    const reviewUid = uid();
    try {
      const responseText = await withDeadline(ctx, timeoutSeconds ?? DEFAULT_TIMEOUT_SECONDS, (seconds) =>
        client.post(clientConfig, serializeAdmissionReview(version, reviewUid, requestText), seconds),
      );
      const review = await decodeReview(responseText, version);
      const verdict = readAdmissionResponse(review, version, reviewUid, mutating);
      return "fault" in verdict ? { failure: `received invalid webhook response: ${verdict.fault}` } : { verdict };
    } catch (error) {
      if (!(error instanceof WebhookError)) throw error;
      return toFailure(error);
    }
  };

  return {
    cacheKey: `${hook.uid} ${round ?? 0} ${JSON.stringify(clientConfig)} ${requestText}`,
    async run() {
      const startTime = performance.now();
      const outcome = await send();
      counts?.webhook(hook, mutating, request.operation, outcome, performance.now() - startTime);
      return outcome;
    },
  };
}

/** Calls `send` with the webhook's timeout, shortened to the request's deadline. */
async function withDeadline<T>(
  { deadline }: RequestContext,
  seconds: number,
  send: (seconds: number) => Promise<T>,
): Promise<T> {
  const remainingMs = deadline ? deadline.expiresAt - performance.now() : Number.POSITIVE_INFINITY;
  if (!deadline || remainingMs >= seconds * 1000) return send(seconds);
  let timer: NodeJS.Timeout | undefined;
  const expiry = new Promise<never>((_, reject) => {
    timer = setTimeout(() => reject(deadline.timeoutError()), remainingMs);
  });
  return Promise.race([send(Math.max(1, Math.ceil(remainingMs / 1000))), expiry]).finally(() => clearTimeout(timer));
}

async function decodeReview(text: string, version: ReviewVersion): Promise<DecodedAdmissionReview> {
  const value = await parseWebhookResponse(text);
  const error = validateReviewType(value, ADMISSION_GROUP, "AdmissionReview", version);
  if (error !== undefined) throw new WebhookError(error);
  try {
    return decodeLoosely(REVIEW, value);
  } catch (error) {
    throw error instanceof DecodeError ? new WebhookError(error.message) : error;
  }
}

/** A failed webhook call, which is subject to the failurePolicy. Source: webhook.ErrCallingWebhook. */
export class WebhookCallError extends Error {
  constructor(
    message: string,
    /** Set if the webhook's Service is only simulated. The request then continues with this warning. */
    readonly warning?: string,
  ) {
    super(message);
  }
}

export const failedCallError = ({ name }: WebhookAccessor, reason: string): ApiError =>
  internalError(`failed calling webhook ${quote(name)}: ${reason}`);

/** Whether two objects have the same type, such as `apps/v1, Kind=Deployment`. */
export const isSameType = (a: ObjectType, b: ObjectType): boolean =>
  a.kind === b.kind && apiVersionOf(a) === apiVersionOf(b);
