/**
 * Reconciles a claim's `dataSource` with its successor, `dataSourceRef`. Source: pkg/api/persistentvolumeclaim/util.go.
 */

import type { PersistentVolumeClaimSpec } from "../../schema/api/core.v1.js";

type PartialClaimSpec = Partial<PersistentVolumeClaimSpec> | undefined;

/** The kinds that `dataSource` supported before `dataSourceRef` existed, with their API groups. */
const ORIGINAL_SOURCE_GROUPS = new Map([
  ["PersistentVolumeClaim", ""],
  ["VolumeSnapshot", "snapshot.storage.k8s.io"],
]);

/** Silently drops the data sources that the server does not support, unless the stored claim uses such fields. */
export function enforceDataSourceCompatibility(spec: PartialClaimSpec, old?: PartialClaimSpec): void {
  // The feature gate CrossNamespaceVolumeDataSource is off.
  if (spec?.dataSourceRef?.namespace && !old?.dataSourceRef) delete spec.dataSourceRef;
  if (!spec?.dataSource || spec.dataSourceRef || old?.dataSource || old?.dataSourceRef) return;
  if (ORIGINAL_SOURCE_GROUPS.get(spec.dataSource.kind) !== (spec.dataSource.apiGroup ?? "")) delete spec.dataSource;
}

/** Fills in `dataSource` or `dataSourceRef` from the other. */
export function normalizeDataSources(spec: PartialClaimSpec): void {
  if (!spec) return;
  const { dataSource, dataSourceRef } = spec;
  if (dataSource && !dataSourceRef) spec.dataSourceRef = { ...dataSource };
  else if (dataSourceRef && !dataSource && !dataSourceRef.namespace) {
    const { namespace: _, ...rest } = dataSourceRef;
    spec.dataSource = rest;
  }
}
