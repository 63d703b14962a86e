/**
 * Reconciles a claim's `dataSource` with its successor, `dataSourceRef`. Source: pkg/api/persistentvolumeclaim/util.go.
 */
import type { PersistentVolumeClaimSpec } from "../../schema/api/core.v1.js";

type PartialClaimSpec = Partial<PersistentVolumeClaimSpec> | undefined;

/** Whether a source is of one of the two kinds that `dataSource` supported before `dataSourceRef` existed. */
const isLegacySource = (source: { apiGroup?: string; kind?: string } | undefined): boolean =>
  (source?.kind === "PersistentVolumeClaim" && !source.apiGroup) ||
  (source?.kind === "VolumeSnapshot" && source.apiGroup === "snapshot.storage.k8s.io");

/** Drops unsupported data sources. A field is kept if the stored claim (`old`) already uses it. */
export function enforceDataSourceCompatibility(spec: PartialClaimSpec, old?: PartialClaimSpec): void {
  if (!spec) return;
  // A reference to another namespace needs the CrossNamespaceVolumeDataSource feature gate, which is off.
  if (spec.dataSourceRef?.namespace && !old?.dataSourceRef) delete spec.dataSourceRef;

  if (old?.dataSource || old?.dataSourceRef || spec.dataSourceRef) return;
  // Without a `dataSourceRef`, the `dataSource` must be a claim or a VolumeSnapshot.
  if (!isLegacySource(spec.dataSource)) delete spec.dataSource;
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
