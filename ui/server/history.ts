/** Records a cluster's changes, and streams them to browsers. */

import { Readable } from "node:stream";
import type { ApiObject } from "../../api/kinds/object.js";
import { CRDS } from "../../api/kinds/resources.js";
import type { Service } from "../../api/kinds/schema/api/core.v1.js";
import { unlessThrows } from "../../api/machinery/unless-throws.js";
import {
  CHANGES_ONLY,
  type Informer,
  type InformerHandler,
  type Informers,
  type ResourceRef,
} from "../../client/client.js";
import type { Cluster } from "../../cluster/index.js";
import { heldPortsOf } from "../../cluster/network/held-ports.js";
import { ClusterHistory, type HistoryChange } from "../history/history.js";
import { keyOf, type ObjectSummary, summaryKey } from "../history/summary.js";
import { summarizeService, WATCHED_CUSTOM_RESOURCES, WATCHED_RESOURCES } from "./summary.js";

/** A browser is disconnected if this many bytes are waiting to be sent to it. It then reconnects. */
const MAX_UNREAD_BYTES = 64 * 1024 * 1024;

export interface HistoryStream {
  /** Streams JSON lines: a `HistoryStart`, then arrays of changes. */
  streamLines(): Readable;
  stop(): void;
}

/** Follows a custom resource as its CRD comes and goes. `onGone` is called when its informer has ended. */
function watchWhileServed(
  informers: Informers,
  resource: ResourceRef,
  handler: InformerHandler<ApiObject>,
  onGone: () => void,
): () => void {
  let informer: Informer | undefined;
  let unsubscribe: (() => void) | undefined;
  const follow = (): void => {
    const current = unlessThrows(() => informers.informer(resource));
    if (current === informer) return;
    if (informer) onGone();
    informer = current;
    unsubscribe = informer?.handle(handler);
  };
  // The served kinds change in the same turn as the CRD, but not necessarily first.
  const onChange = (): void => queueMicrotask(follow);
  const stopFollowing = informers
    .informer(CRDS)
    .handle({ add: onChange, update: onChange, delete: onChange }, CHANGES_ONLY);
  follow();
  return () => {
    stopFollowing();
    unsubscribe?.();
  };
}

/** Starts recording. Changes that do not affect an object's summary, such as node heartbeats, are skipped. */
export function recordHistory(cluster: Pick<Cluster, "informers" | "clusterDomain">): HistoryStream {
  const { informers, clusterDomain } = cluster;
  const heldPorts = heldPortsOf(cluster);
  // Undefined until the initial snapshot has been taken.
  let history: ClusterHistory | undefined;
  const summaryJsonByKey = new Map<string, string>();
  const readers = new Set<Readable>();
  let pending: HistoryChange[] = [];

  function flush(): void {
    const changes = pending;
    pending = [];
    history?.add(changes);
    if (readers.size === 0) return;
    const line = `${JSON.stringify(changes)}\n`;
    for (const reader of readers) {
      if (reader.readableLength > MAX_UNREAD_BYTES) reader.destroy();
      else reader.push(line);
    }
  }

  /** Queues a change. All changes of one event loop turn are sent as one line. */
  function record(change: HistoryChange): void {
    pending.push(change);
    const startsBatch = pending.length === 1;
    if (startsBatch && history) setImmediate(flush);
  }

  function put(summary: ObjectSummary | undefined): void {
    if (!summary) return;
    const key = summaryKey(summary);
    const text = JSON.stringify(summary);
    if (summaryJsonByKey.get(key) === text) return;
    summaryJsonByKey.set(key, text);
    record({ at: Date.now(), key, now: summary });
  }

  function remove(key: string): void {
    if (summaryJsonByKey.delete(key)) record({ at: Date.now(), key });
  }

  function withHostPorts(summary: ObjectSummary, object: ApiObject): ObjectSummary {
    if (summary.kind !== "Service") return summary;
    const hostPorts = heldPorts?.list(object as Service).map(({ port }) => port);
    return hostPorts?.length ? { ...summary, hostPorts } : summary;
  }

  const unsubscribers = WATCHED_RESOURCES.map(({ resource, summarize }) => {
    const onObject = (object: ApiObject): void => put(withHostPorts(summarize(object, clusterDomain), object));
    const onDelete = (object: ApiObject): void => remove(summaryKey(summarize(object, clusterDomain)));
    return informers.informer(resource).handle({ add: onObject, update: onObject, delete: onDelete });
  });
  if (heldPorts)
    unsubscribers.push(
      heldPorts.subscribe((service) => put(withHostPorts(summarizeService(service, clusterDomain), service))),
    );
  for (const { kind, resource, summarize } of WATCHED_CUSTOM_RESOURCES) {
    // A CRD without the project's schema admits objects of any shape.
    const onObject = (object: ApiObject): void => put(unlessThrows(() => summarize(object)));
    const onDelete = ({ metadata: { namespace = "", name = "" } }: ApiObject) => remove(keyOf(kind, namespace, name));
    const removeAll = (): void => {
      for (const key of summaryJsonByKey.keys()) if (key.startsWith(`${kind}/`)) remove(key);
    };
    unsubscribers.push(
      watchWhileServed(informers, resource, { add: onObject, update: onObject, delete: onDelete }, removeAll),
    );
  }

  // Registering the handlers above added all existing objects to `pending`. Use those objects as the initial snapshot.
  const liveHistory = new ClusterHistory({
    at: Date.now(),
    scene: pending.flatMap(({ key, now }) => (now ? [[key, now] as const] : [])),
    changes: [],
  });
  pending = [];
  history = liveHistory;

  return {
    streamLines() {
      const lines = new Readable({
        read() {},
        destroy(error, done) {
          readers.delete(lines);
          done(error);
        },
      });
      // The history does not include changes that are still pending. The next flush sends those to this reader too.
      lines.push(`${JSON.stringify(liveHistory.serialize())}\n`);
      readers.add(lines);
      return lines;
    },
    stop() {
      for (const unsubscribe of unsubscribers) unsubscribe();
      for (const reader of readers) reader.push(null);
    },
  };
}
