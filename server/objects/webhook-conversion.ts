/** Calls conversion webhooks on behalf of requests. Callers cache the results. */
import { apiVersionOf, type Conversion, type CustomKindVersions, type Kind } from "../../api/kinds/kind.js";
import type { ApiObject, Unstructured } from "../../api/kinds/object.js";
import { storedText } from "../codec/encode.js";
import type { ExternalCaller } from "./pending.js";

/** An object with only apiVersion and kind needs no webhook. Source: webhook_converter.go isEmptyUnstructuredObject. */
const isEmpty = (object: Unstructured): boolean =>
  Object.keys(object).every((key) => key === "apiVersion" || key === "kind" || object[key] === undefined);

/**
 * Converts an object to another version of its custom kind, without checking its schema. The webhook gets no
 * resourceVersion, because upstream's stored objects have none.
 */
export async function convertByWebhook(object: ApiObject, to: Kind): Promise<ApiObject> {
  const { convert } = to.versions as CustomKindVersions & { readonly convert: Conversion };
  const apiVersion = apiVersionOf(to);
  // The metadata can be missing, because field management also converts partial objects.
  if (object.metadata === undefined) return isEmpty(object) ? { ...object, apiVersion } : convert(object, apiVersion);
  const { resourceVersion, ...metadata } = object.metadata;
  const converted = await convert({ ...object, metadata }, apiVersion);
  return resourceVersion === undefined
    ? converted
    : { ...converted, metadata: { ...converted.metadata, resourceVersion } };
}

/** Converts an object during a write attempt. Throws PendingDecision until the webhook has responded. */
export function convertInDecision(services: ExternalCaller, object: ApiObject, to: Kind): ApiObject {
  const cacheKey = `${apiVersionOf(to)} ${storedText(object)}`;
  return services.callExternal([{ cacheKey, run: () => convertByWebhook(object, to) }])[0];
}
