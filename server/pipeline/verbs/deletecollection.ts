import type { Kind } from "../../../api/kinds/kind.js";
import type { KeyValue } from "../../../storage/store.js";
import { isNotFound } from "../../errors.js";
import type { ListPage } from "../contracts/responses.js";
import type { RequestContext, Services } from "../contracts/types.js";
import type { DeleteParameters } from "../options/delete-options.js";
import type { SelectedCollection } from "../options/selection.js";
import { runRead } from "../read/read.js";
import { rejectUnsafeDelete } from "../write/unsafe-delete.js";
import { remove, warnOfPropagation } from "./delete.js";
import { type ListParameters, list } from "./list.js";

/** The number of objects in each list request. Source: registry.deleteCollectionPageSize. */
const PAGE_SIZE = 10_000;

/**
 * Deletes up to `limit` selected objects in sequence, stopping at the first error. Returns the selected objects.
 * Source: registry.Store.DeleteCollection.
 */
export async function removeCollection(
  services: Services,
  ctx: RequestContext,
  { kind, namespace, selection }: SelectedCollection,
  options: DeleteParameters,
  parameters: ListParameters,
): Promise<ListPage> {
  rejectUnsafeDelete(services, ctx, options);
  warnOfPropagation(kind, ctx, options);
  const listPage = (pageParameters: ListParameters): ListPage | Promise<ListPage> =>
    runRead(services, kind, (state) => list(state, kind, namespace, pageParameters, selection));
  const firstPage = await listPage({ ...parameters, limit: parameters.limit || PAGE_SIZE });
  await removeAll(services, ctx, kind, firstPage.entries, options);
  if (parameters.limit > 0) return firstPage;
  const entries = [...firstPage.entries];
  let page = firstPage;
  while (page.continue !== "") {
    page = await listPage({ limit: PAGE_SIZE, continue: page.continue, resourceVersion: "", resourceVersionMatch: "" });
    await removeAll(services, ctx, kind, page.entries, options);
    entries.push(...page.entries);
  }
  return { ...firstPage, entries };
}

async function removeAll(
  services: Services,
  ctx: RequestContext,
  kind: Kind,
  entries: readonly KeyValue[],
  options: DeleteParameters,
): Promise<void> {
  for (const { key } of entries) {
    // A storage key ends in `<namespace>/<name>`, or only `<name>` for a cluster-scoped object.
    const path = key.split("/");
    const target = {
      kind,
      namespace: kind.namespaced ? (path.at(-2) as string) : "",
      name: path.at(-1) as string,
      subresource: "",
    };
    try {
      await remove(services, ctx, target, options, { isDeleteCollection: true });
    } catch (error) {
      if (!isNotFound(error)) throw error;
    }
  }
}
