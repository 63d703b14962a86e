import { storageKey } from "../../../api/kinds/kind.js";
import type { ApiObject } from "../../../api/kinds/object.js";
import { invalid as invalidField } from "../../../api/machinery/field.js";
import { bareInternalError, invalid, notFound, tooLargeResourceVersion } from "../../errors.js";
import { entryResponse, groupResourceOf } from "../contracts/responses.js";
import type { RequestTarget, Services, VerbResponse } from "../contracts/types.js";
import { parseResourceVersion, validateResourceVersion } from "../options/resource-version.js";
import { getComputed } from "../read/computed.js";

/**
 * Reads an object or a subresource. A `resourceVersion` of "" or "0" reads the latest state, and a future version is
 * rejected. Source: etcd3 store.Get.
 */
export function get<T extends ApiObject>(
  services: Services,
  target: RequestTarget<T>,
  resourceVersion = "",
): VerbResponse<T> {
  if (target.kind.computed) return getComputed(services, target) as VerbResponse<T>;
  const syntaxError = resourceVersion && validateResourceVersion(resourceVersion);
  if (syntaxError && services.kinds.release.features.InvalidGetResourceVersion)
    throw invalid({ group: target.kind.group, kind: target.kind.resource }, target.name, [
      invalidField("resourceVersion", resourceVersion, syntaxError),
    ]);
  const version = parseResourceVersion(resourceVersion, bareInternalError);
  if (version > services.store.revision)
    throw tooLargeResourceVersion(BigInt(resourceVersion), services.store.revision);
  const entry = services.store.get(storageKey(target.kind, target.namespace, target.name));
  if (!entry) throw notFound(groupResourceOf(target.kind), target.name);
  return entryResponse(200, target.kind, entry);
}
