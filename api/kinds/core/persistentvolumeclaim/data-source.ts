/**
 * Reconciles a claim's `dataSource` with its successor, `dataSourceRef`. Source: pkg/api/persistentvolumeclaim/util.go.
 */
import type { PersistentVolumeClaimSpec } from "../../schema/api/core.v1.js";

type PartialClaimSpec = Partial<PersistentVolumeClaimSpec> | undefined;

const isLegacySource = (source: { apiGroup?: string; kind?: string } | undefined): boolean =>
  (source?.kind === "PersistentVolumeClaim" && !source.apiGroup) ||
  (source?.kind === "VolumeSnapshot" && source.apiGroup === "snapshot.storage.k8s.io");

/**
 * Drops unsupported data sources. A `dataSourceRef` with a namespace is dropped, because CrossNamespaceVolumeDataSource
 * is off. If there is no `dataSourceRef`, a `dataSource` is dropped unless it is a claim or a VolumeSnapshot. A field
 * is kept if the stored claim already uses it.
 */
export function enforceDataSourceCompatibility(spec: PartialClaimSpec, old?: PartialClaimSpec): void {
  if (!spec) return;
  if (spec.dataSourceRef?.namespace && !old?.dataSourceRef) delete spec.dataSourceRef;
  if (old?.dataSource || old?.dataSourceRef || spec.dataSourceRef) return;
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
