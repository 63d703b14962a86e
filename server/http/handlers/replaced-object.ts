/**
 * Lets a client see the deletion of an object whose name is reused at once, such as a StatefulSet's pod.
 *
 * `kubectl delete` gets the terminating object, lists its name, and watches from that list. If the deletion comes between
 * the get and the list, kubectl sees no DELETED event. Before 1.36, it then takes the new object for the old object and
 * waits forever, even after an empty list, because it checks its cache up to 100 ms later. Source: kubectl pkg/cmd/wait
 * IsDeleted, client-go UntilWithSync.
 *
 * Up to 1.34, that list has resourceVersion "0", which accepts any past state. It is therefore answered with the state at
 * the get, as from a watch cache that lags, and the watch delivers the deletion.
 */
import { storageKey } from "../../../api/kinds/kind.js";
import { readWrittenObject } from "../../objects/entries.js";
import type { ListParameters } from "../../pipeline/verbs/list.js";
import type { ResourceCall } from "./call.js";

/** The key of each connection's last get, and the store's revision then. Its next get, list or watch ends the record. */
const lastGets = new WeakMap<object, { readonly key: string; readonly revision: number }>();

export function rememberGet({ request, kind, path }: ResourceCall, revision: number): void {
  lastGets.set(request.raw.socket, { key: storageKey(kind, path.namespace, path.name), revision });
}

/** Returns the parameters with which to read a list. `name` is the name that its field selector requires, if any. */
export function pinToLastGet(call: ResourceCall, parameters: ListParameters, name: string | undefined): ListParameters {
  const { request, server, kind, path } = call;
  const lastGet = lastGets.get(request.raw.socket);
  lastGets.delete(request.raw.socket);

  const acceptsAnyState =
    parameters.resourceVersion === "0" && parameters.resourceVersionMatch === "" && parameters.continue === "";
  if (!acceptsAnyState || !name || lastGet?.key !== storageKey(kind, path.namespace, name)) return parameters;

  const { store } = server.services;
  const { key, revision } = lastGet;
  const current = store.get(key);
  const isDeleted = !current || current.created > revision;
  if (!isDeleted || revision < store.compacted) return parameters;

  const [seen] = store.list(key, { at: revision, limit: 1 }).entries;
  const wasTerminating = seen?.key === key && readWrittenObject(seen, kind).metadata.deletionTimestamp !== undefined;
  return wasTerminating
    ? { ...parameters, resourceVersion: String(revision), resourceVersionMatch: "Exact" }
    : parameters;
}
