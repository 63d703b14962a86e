import { apiVersionOf, convertVersion, type Kind, usesConversionWebhook } from "../../../api/kinds/kind.js";
import type { ApiObject } from "../../../api/kinds/object.js";
import { withoutUnknownFields } from "../../../api/kinds/releases/rules.js";
import { isRetiredKindVersion } from "../../../api/kinds/retired.js";
import { DecodeError } from "../../../api/machinery/decode-error.js";
import { bareInternalError } from "../../errors.js";
import { canonicalize } from "../../objects/normalize.js";
import { formatTimestamp } from "../../objects/timestamp.js";
import { convertInDecision } from "../../objects/webhook-conversion.js";
import type { DecisionServices, ReadServices, RequestContext, RequestTarget } from "../contracts/types.js";
import { getMergeType } from "../patch/apply/from-schema.js";
import { updateManagedFields, type WriteContext } from "../patch/apply/managers.js";
import { defaultManager } from "../patch/apply/names.js";
import { getFieldRules } from "./strategy.js";

/** Returns a request's field manager: the `fieldManager` parameter, or else the first part of the user agent. */
export const getFieldManager = (ctx: RequestContext): string => ctx.fieldManager || defaultManager(ctx.userAgent);

/** Formats a GroupVersionKind as Go does, such as `apps/v1, Kind=Deployment`. */
export const formatGoGvk = (kind: Kind): string => `${kind.group}/${kind.version}, Kind=${kind.kind}`;

/**
 * Canonicalizes an applied object, which may still have values of the wrong type. Source: Scheme.unstructuredToTyped,
 * called by merge.Updater.
 */
function readApplied(kind: Kind, object: ApiObject): ApiObject {
  try {
    return canonicalize(kind, object);
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error;
    throw bareInternalError(
      `failed to convert new object: unable to convert unstructured object to ${formatGoGvk(kind)}: ${error.message}`,
    );
  }
}

/** Finds the version of a kind in which a manager wrote. Returns undefined if a built-in kind lacks that version. */
function findManagerVersion(
  { kinds }: ReadServices | DecisionServices,
  kind: Kind,
  apiVersion: string,
): Kind | undefined {
  const version = kind.versions ? kind.versions.find(apiVersion) : kinds.findVersion(kind, apiVersion);
  if (version) return version;
  if (isRetiredKindVersion(kind, apiVersion)) return kind;
  // For a removed version of a custom resource, upstream's converter fails rather than reporting the version as
  // missing. An apply therefore fails until that version's managers are removed.
  if (kind.versions) throw bareInternalError(`request to convert CR to an invalid group/version: ${apiVersion}`);
  return undefined;
}

/** Converts objects to the API versions that other managers wrote. Source: managedfields versionConverter. */
export function createVersionConverter(
  services: ReadServices | DecisionServices,
  kind: Kind,
): Pick<WriteContext, "convert" | "hasVersion"> {
  const { kinds } = services;
  // `hasVersion` recognizes a version of this kind that is no longer served. Such a version is assumed to have the
  // current version's fields.
  const hasVersion = (apiVersion: string): boolean => isRetiredKindVersion(kind, apiVersion);
  if (!kind.versions && !kinds.hasMultipleVersions(kind)) return { hasVersion };
  return {
    hasVersion,
    convert(object, apiVersion) {
      const version = findManagerVersion(services, kind, apiVersion);
      if (!version) return undefined;
      const type = getMergeType(version.schema, kinds.release);
      if (kind.schema.builtIn)
        return { type, object: canonicalize(version, convertVersion(readApplied(kind, object), kind, version)) };

      // Custom objects are converted without pruning. The caller detects fields that violate the target schema.
      if (object.apiVersion === apiVersion) return { type, object };
      const typedObject = { apiVersion: apiVersionOf(kind), kind: kind.kind, ...object };
      if ("callExternal" in services && usesConversionWebhook(kind))
        return { type, object: convertInDecision(services, typedObject, version) };
      return { type, object: { ...typedObject, apiVersion } };
    },
  };
}

/** Returns the object with managedFields updated for this create, update or patch. It may return the input object. */
export function trackUpdate<T extends ApiObject>(
  services: ReadServices,
  ctx: RequestContext,
  { kind, subresource }: Pick<RequestTarget, "kind" | "subresource">,
  live: ApiObject | undefined,
  next: T,
): T {
  const { resetFields } = getFieldRules(kind, subresource);
  const { convert, hasVersion } = createVersionConverter(services, kind);
  return updateManagedFields({
    schema: kind.schema,
    live,
    // Drop the fields that the cluster's Kubernetes version lacks, because the built-in controllers may still write
    // them.
    next: withoutUnknownFields(services.kinds.release, kind.schema, next),
    manager: getFieldManager(ctx),
    subresource,
    apiVersion: apiVersionOf(kind),
    nowIso: formatTimestamp(services.now()),
    resetFields,
    release: services.kinds.release,
    convert,
    hasVersion,
  });
}
