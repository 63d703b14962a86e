import { configMap } from "../../api/kinds/core/configmap/index.js";
import { storageKey } from "../../api/kinds/kind.js";
import type { ConfigMap } from "../../api/kinds/schema/api/core.v1.js";
import type { Services } from "../pipeline/contracts/types.js";
import { seedManagedFieldsEntry, seedMetadata, seedObject } from "../pipeline/write/seed.js";

export const LEGACY_TOKEN_CONFIG_MAP = "kube-apiserver-legacy-service-account-token-tracking";

/**
 * Records the cluster's creation date as the start of legacy token tracking. Source:
 * pkg/controlplane/controller/legacytokentracking.
 */
export async function ensureLegacyTokenTracking(services: Services): Promise<void> {
  const namespace = "kube-system";
  const managedFields = [seedManagedFieldsEntry(services, "kube-apiserver", "v1", ["f:data .", "f:data f:since"])];
  await seedObject<ConfigMap>(services, storageKey(configMap, namespace, LEGACY_TOKEN_CONFIG_MAP), {
    metadata: seedMetadata(services, LEGACY_TOKEN_CONFIG_MAP, { namespace, managedFields }),
    data: { since: new Date(services.now()).toISOString().slice(0, "YYYY-MM-DD".length) },
  });
}
