import { type Kind, storageKey } from "../../../api/kinds/kind.js";
import type { KeyValue } from "../../../storage/store.js";
import { encodeStored } from "../../codec/encode.js";
import { notFound } from "../../errors.js";
import { canonicalize } from "../../objects/normalize.js";
import { type ComputedQuery, getResourceHook } from "../contracts/resource-hooks.js";
import { entryResponse, type ListPage } from "../contracts/responses.js";
import type { RequestTarget, Services, VerbResponse } from "../contracts/types.js";
import { EVERYTHING, type Selection } from "../options/selection.js";

/**
 * Computes the objects of a virtual resource, and wraps them as store entries. Such objects are never stored, so they
 * have no resourceVersion and are not paginated.
 */
function computeEntries(
  kind: Kind,
  query: ComputedQuery,
): readonly (KeyValue & { readonly memo: ReturnType<typeof canonicalize> })[] {
  return (getResourceHook(query.services, kind)?.listComputed?.(query) ?? []).map((object) => {
    const memo = canonicalize(kind, object);
    const { namespace = "", name = "" } = memo.metadata;
    return { key: storageKey(kind, namespace, name), revision: 0, created: 0, bytes: encodeStored(memo), memo };
  });
}

/**
 * Gets one object of a virtual resource. As in upstream's ComponentStatus handler, the 404 uses the singular resource
 * name. Source: pkg/registry/core/componentstatus Get.
 */
export function getComputed(services: Services, { kind, namespace, name }: RequestTarget): VerbResponse {
  const entry = computeEntries(kind, { services, namespace, name, selection: EVERYTHING }).find(
    ({ memo }) => memo.metadata.name === name,
  );
  if (!entry) throw notFound({ group: kind.group, resource: kind.singular }, name);
  return entryResponse(200, kind, entry);
}

export function listComputed(services: Services, kind: Kind, namespace: string, selection: Selection): ListPage {
  const entries = computeEntries(kind, { services, namespace, selection }).filter(
    ({ memo }) => selection.matchesEverything || selection.matches(memo),
  );
  return { kind, entries, resourceVersion: "", continue: "" };
}
