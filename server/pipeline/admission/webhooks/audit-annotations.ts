/**
 * Audit annotations of webhooks. Sources: apiserver pkg/admission/attributes.go AddAnnotationWithLevel,
 * pkg/audit/context.go.
 */
import { isQualifiedName } from "../../../../api/machinery/names.js";
import type { RequestContext } from "../../contracts/types.js";

/**
 * Builds the suffix of an annotation key, which identifies a webhook call by its admission round and its index in that
 * round.
 */
export const annotationKeySuffix = (round: number, index: number): string => `round_${round}_index_${index}`;

/** The annotations of each request. The first value of a key stays, later ones are dropped. */
const annotationsByRequest = new WeakMap<RequestContext, Map<string, string>>();

export function addAuditAnnotation(ctx: RequestContext, key: string, value: string, level?: "Request"): void {
  // Ignore keys that are not a valid `prefix/name`. `isQualifiedName` returns a list of errors.
  if (!ctx.annotate || key.split("/").length !== 2 || isQualifiedName(key).length > 0) return;
  const recorded = annotationsByRequest.getOrInsertComputed(ctx, () => new Map());
  const earlierValue = recorded.get(key);
  if (earlierValue !== undefined && earlierValue !== value) return;
  recorded.set(key, value);
  ctx.annotate(key, value, level);
}

/** Adds the annotations in a webhook's response, with its name as prefix. */
export function addWebhookAnnotations(
  ctx: RequestContext,
  webhook: string,
  annotations: Readonly<Record<string, string>>,
): void {
  for (const [key, value] of Object.entries(annotations)) addAuditAnnotation(ctx, `${webhook}/${key}`, value);
}
