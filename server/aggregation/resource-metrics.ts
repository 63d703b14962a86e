import { apiService } from "../../api/kinds/apiregistration/apiservice/index.js";
import type { KindCatalogue } from "../../api/kinds/catalogue.js";
import { storageKey } from "../../api/kinds/kind.js";
import { METRICS_API_SERVICE_NAME, METRICS_KINDS } from "../../api/kinds/metrics/index.js";
import type { KeyValue, Store, Watcher } from "../../storage/store.js";
import { decodeEntry } from "../objects/entries.js";
import type { Aggregator } from "./index.js";

/**
 * Whether this server should serve metrics.k8s.io. The APIService must exist, and must be available if it refers to a
 * Service. If that Service leads outside the cluster, the external server provides the metrics instead.
 */
function isRegistered(entry: KeyValue | undefined, servers: Pick<Aggregator, "isExternal">): boolean {
  if (!entry) return false;
  const { spec, status } = decodeEntry(entry, apiService);
  if (servers.isExternal(spec)) return false;
  if (!spec?.service) return true;
  return (status?.conditions ?? []).some(
    (condition: { type: string; status: string }) => condition.type === "Available" && condition.status === "True",
  );
}

/**
 * Adds and removes the kinds of metrics.k8s.io as their APIService comes and goes. Deleting the APIService therefore
 * simulates a cluster without metrics-server.
 */
export function serveMetrics(store: Store, catalogue: KindCatalogue, servers: Pick<Aggregator, "isExternal">): Watcher {
  const key = storageKey(apiService, "", METRICS_API_SERVICE_NAME);
  let served = false;
  const sync = (entry: KeyValue | undefined): void => {
    const shouldServe = isRegistered(entry, servers);
    if (shouldServe === served) return;
    served = shouldServe;
    catalogue.change(shouldServe ? { added: METRICS_KINDS } : { removed: METRICS_KINDS });
  };
  const { revision } = store;
  sync(store.get(key));
  return store.watch({
    prefix: key,
    afterRevision: revision,
    onEvents: (events) => {
      for (const event of events) if (event.key === key) sync(event.type === "put" ? event.entry : undefined);
    },
  });
}
