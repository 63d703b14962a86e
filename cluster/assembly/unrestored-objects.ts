/** The objects of a new cluster that nothing restores while it runs. The diagnosis offers their manifests as fixes. */

import type { KindCatalogue } from "../../api/kinds/catalogue.js";
import { apiVersionOf } from "../../api/kinds/kind.js";
import type { ApiObject } from "../../api/kinds/object.js";
import { RBAC_GROUP } from "../../api/kinds/rbac/common.js";
import { bootstrapPolicy } from "../../api/kinds/rbac/policy/parse.js";
import { storageClassesFor } from "../../controllers/volume/index.js";
import type { BuiltInObject } from "../../diagnosis/context.js";
import { defaultCorefile } from "../../dns/corefile/default.js";
import { LAST_APPLIED } from "../../server/pipeline/patch/apply/conflicts.js";
import { ADMIN_BINDING, addonObjects } from "../built-in-objects/addons.js";
import { dnsConfig, dnsService } from "../built-in-objects/bootstrap.js";
import { METRICS_SERVER_OBJECTS } from "../built-in-objects/metrics-server.js";
import type { SharedClusterConfig } from "../plane/config.js";

/** That annotation would only double the length of a command. */
function withoutLastApplied(object: ApiObject): ApiObject {
  const { [LAST_APPLIED]: _, ...annotations } = object.metadata.annotations ?? {};
  return { ...object, metadata: { ...object.metadata, annotations } };
}

/**
 * A start that names no environment may have resumed a cluster whose `gp2` never was the default. Only a missing class
 * is therefore offered as the default, and an existing one is not called changed.
 */
export function listUnrestoredClasses(
  { environment, isEnvironmentChosen }: SharedClusterConfig,
  stored: readonly ApiObject[],
): BuiltInObject[] {
  const keepsOwnClass = stored.some(({ metadata }) => metadata.name === "gp2");
  const classes = storageClassesFor(isEnvironmentChosen || keepsOwnClass ? environment : undefined);
  return classes.map(withoutLastApplied) as BuiltInObject[];
}

/** Lists all but the StorageClasses. */
export function listUnrestoredObjects(config: SharedClusterConfig, kinds: KindCatalogue): BuiltInObject[] {
  const { environment, release, isKubeadm } = config;
  const withKind = (group: string, resource: string, object: ApiObject, namespace?: string): BuiltInObject[] => {
    const kind = kinds.find(group, "v1", resource);
    const metadata = { ...object.metadata, namespace };
    return kind ? [{ apiVersion: apiVersionOf(kind), kind: kind.kind, ...object, metadata }] : [];
  };
  const hasAddons = environment !== "none";
  const hasMetricsApi = hasAddons && config.isComponentEnabled("kubelet") && config.hasBuiltInMetrics;
  return [
    bootstrapPolicy(release) as BuiltInObject[],
    hasAddons ? withKind("", "services", dnsService(config.serviceRanges.clusterIPs), "kube-system") : [],
    hasAddons ? withKind("", "configmaps", dnsConfig(defaultCorefile(config.clusterDomain)), "kube-system") : [],
    ...(hasMetricsApi ? METRICS_SERVER_OBJECTS : []).map(({ group, resource, object }) =>
      withKind(group, resource, object),
    ),
    ...(isKubeadm ? addonObjects(release) : []).map(({ group, resource, object }) =>
      withKind(group, resource, object, "kube-system"),
    ),
    isKubeadm ? withKind(RBAC_GROUP, "clusterrolebindings", ADMIN_BINDING) : [],
  ].flat();
}
