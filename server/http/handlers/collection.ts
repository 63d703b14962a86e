/**
 * Requests on a collection: list, watch and deletecollection. Source: apiserver pkg/endpoints/handlers get.go
 * ListResource, delete.go DeleteCollection.
 */
import { ALL_VERBS } from "../../../api/kinds/kind.js";
import { actionNotSupported } from "../../errors.js";
import { groupResourceOf } from "../../pipeline/contracts/responses.js";
import { parseSelection, type Selection } from "../../pipeline/options/selection.js";
import { selectShards } from "../../pipeline/options/shards.js";
import { runRead } from "../../pipeline/read/read.js";
import { removeCollection } from "../../pipeline/verbs/deletecollection.js";
import { list } from "../../pipeline/verbs/list.js";
import { auditOptions } from "../audit.js";
import { decodeDeleteOptions } from "../body.js";
import { type ListQuery, parseDeleteQuery, parseListQuery } from "../query.js";
import { sendPage } from "../respond.js";
import type { ResourceCall } from "./call.js";
import { pinToLastGet } from "./replaced-object.js";
import { watchCollection } from "./watch.js";

function selectionOf({ kind, query, server }: ResourceCall, selectors: ListQuery, name?: string): Selection {
  const selection = parseSelection(kind, selectors.labelSelector, selectors.fieldSelector, name);
  // Upstream's generic store applies the shards, so the resources that are computed ignore them.
  const isSharded = server.services.kinds.release.features.ShardedListAndWatch && !kind.computed;
  return isSharded ? selectShards(selection, query.get("shardSelector") ?? "") : selection;
}

/** Serves a list, or a watch if the path or the `watch` parameter asks for one. */
export async function listOrWatch(call: ResourceCall): Promise<void> {
  const { kind, path } = call;
  const rendering = call.negotiate();
  const query = parseListQuery(call.query, path.isLegacyWatch, call.server.services.kinds.release);
  if (query.watch && !(kind.verbs ?? ALL_VERBS).includes("watch"))
    throw actionNotSupported(groupResourceOf(kind), "watch");
  const selection = selectionOf(call, query, path.name);
  const parameters = pinToLastGet(call, query, selection.name);
  if (query.watch) return watchCollection(call, rendering, query, selection);
  const page = runRead(
    call.server.services,
    kind,
    (state) => list(state, kind, path.namespace, parameters, selection),
    path.namespace,
  );
  return sendPage(call.reply, page instanceof Promise ? await page : page, rendering);
}

export async function deleteCollection(call: ResourceCall): Promise<void> {
  const { kind, path, request, server } = call;
  const rendering = call.negotiate();
  const parameters = parseListQuery(call.query);
  const selection = selectionOf(call, parameters);
  const bodyOptions = auditOptions(request, await decodeDeleteOptions(request));
  const { options, dryRun } = parseDeleteQuery(call.query, bodyOptions, server.services.kinds.release);
  const page = await removeCollection(
    server.services,
    call.createRequestContext({ dryRun }),
    { kind, namespace: path.namespace, selection },
    options,
    parameters,
  );
  return sendPage(call.reply, page, rendering);
}
