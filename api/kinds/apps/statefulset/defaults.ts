/**
 * The defaults of a StatefulSet. Sources: pkg/apis/apps/v1 SetDefaults_StatefulSet, and conversion.go for the
 * `apiVersion` and `kind` of claim templates.
 */

import { defaultPodTemplate } from "../../core/pod/defaults.js";
import { roundUpQuantities } from "../../core/pod/resources.js";
import { emptyStruct } from "../../object.js";
import type { Release } from "../../releases/types.js";
import type { StatefulSet } from "../../schema/api/apps.v1.js";

export function defaultStatefulSet(object: StatefulSet, { features }: Release): void {
  object.spec ??= emptyStruct();
  const spec = object.spec;
  spec.podManagementPolicy ||= "OrderedReady";

  spec.updateStrategy ??= {};
  const strategy = spec.updateStrategy;
  if (!strategy.type) {
    strategy.type = "RollingUpdate";
    strategy.rollingUpdate ??= {};
  }
  if (strategy.type === "RollingUpdate" && strategy.rollingUpdate) {
    strategy.rollingUpdate.partition ??= 0;
    if (features.MaxUnavailableStatefulSet) strategy.rollingUpdate.maxUnavailable ??= 1;
  }

  spec.persistentVolumeClaimRetentionPolicy ??= {};
  const retention = spec.persistentVolumeClaimRetentionPolicy;
  retention.whenDeleted ||= "Retain";
  retention.whenScaled ||= "Retain";

  spec.replicas ??= 1;
  spec.revisionHistoryLimit ??= 10;
  spec.template ??= emptyStruct();
  defaultPodTemplate(spec.template);

  for (const claim of spec.volumeClaimTemplates ?? []) {
    claim.apiVersion = "v1";
    claim.kind = "PersistentVolumeClaim";
    claim.status ??= {};
    claim.status.phase ||= "Pending";
    claim.spec ??= emptyStruct();
    claim.spec.volumeMode ??= "Filesystem";
    const resourceLists = [
      claim.spec.resources?.limits,
      claim.spec.resources?.requests,
      claim.status.capacity,
      claim.status.allocatedResources,
    ];
    for (const list of resourceLists) roundUpQuantities(list as Record<string, string>);
  }
}
