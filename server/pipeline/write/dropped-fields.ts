/** Notes what the API server silently drops from a custom object, for the report of a failed test. */
import type { Kind } from "../../../api/kinds/kind.js";
import type { ApiObject } from "../../../api/kinds/object.js";
import { IGNORED_STATUS_ANNOTATION, PRUNED_FIELDS_ANNOTATION } from "../../audit/diagnosis.js";
import type { RequestContext, RequestTarget } from "../contracts/types.js";

const MAX_PATHS = 10;
const MAX_LENGTH = 500;

function annotatePaths(ctx: RequestContext, key: string, paths: readonly string[]): void {
  if (paths.length === 0 || ctx.dryRun) return;
  const omittedSuffix = paths.length > MAX_PATHS ? ` and ${paths.length - MAX_PATHS} more` : "";
  ctx.annotate?.(key, paths.slice(0, MAX_PATHS).join(", ").slice(0, MAX_LENGTH) + omittedSuffix);
}

/**
 * Adds an audit annotation that lists the unknown fields dropped from a custom object. Their paths are read from the
 * strict decoding errors.
 */
export function notePrunedFields(ctx: RequestContext, schema: Kind["schema"], strictErrors: readonly string[]): void {
  if (schema.builtIn) return;
  const paths = strictErrors.flatMap((error) => /^unknown field "(.*)"$/s.exec(error)?.[1] ?? []);
  // Metadata fields are not reported, because no schema declares them. That includes the null creationTimestamp that Go
  // clients send in every embedded template.
  const reportedPaths = paths.filter((path) => !/^metadata\.|\.metadata\.creationTimestamp$/.test(path));
  if (reportedPaths.length > 0)
    ctx.prunedFields = reportedPaths.slice(0, MAX_PATHS).map((path) => path.slice(0, MAX_LENGTH));
  annotatePaths(ctx, PRUNED_FIELDS_ANNOTATION, reportedPaths);
}

const fieldOf = (value: unknown, name: string): unknown => Reflect.get(Object(value), name);

/**
 * Whether any leaf of `sent` differs from `stored`. A zero value for an absent field does not count, because Go clients
 * send those for unset fields.
 */
function hasNewValue(sent: unknown, stored: unknown): boolean {
  if (typeof sent === "object" && sent !== null)
    return Object.entries(sent).some(([name, value]) => hasNewValue(value, fieldOf(stored, name)));
  const isZeroForAbsentField = !sent && stored === undefined;
  return sent !== stored && !isZeroForAbsentField;
}

/**
 * Adds an audit annotation that lists the ignored status changes of a write. If a kind has a status subresource, writes
 * to the main resource cannot change the status.
 */
export function noteIgnoredStatus(
  ctx: RequestContext,
  { kind, subresource }: RequestTarget,
  object: ApiObject,
  current?: ApiObject,
): void {
  if (kind.schema.builtIn || !kind.status || subresource || !ctx.annotate) return;
  const sent = fieldOf(object, "status");
  const stored = fieldOf(current, "status");
  if (sent === stored || typeof sent !== "object" || sent === null) return;
  const changed = Object.entries(sent).filter(([name, value]) => hasNewValue(value, fieldOf(stored, name)));
  annotatePaths(
    ctx,
    IGNORED_STATUS_ANNOTATION,
    changed.map(([name]) => `status.${name}`),
  );
}
