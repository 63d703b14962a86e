import type { VolumeProjection } from "../../api/kinds/schema/api/core.v1.js";
import type { Pod } from "../../client/api.js";

/** The content of a clusterTrustBundle or podCertificate source, or why it has none. */
export type ProjectedPem =
  { readonly pem: string; readonly error?: never } | { readonly error: string; readonly pem?: never };

/** A source of a projected volume, with an ID that is unique within its pod. */
export type ProjectionEntry = readonly [id: string, source: VolumeProjection];

export const projectionId = (volume: string, sourceIndex: number): string => `${volume}/${sourceIndex}`;

/** Returns a pod's clusterTrustBundle and podCertificate sources. */
export function certificateSourcesOf({ spec }: Pod): ProjectionEntry[] {
  const entries: ProjectionEntry[] = [];
  for (const { name, projected } of spec.volumes ?? []) {
    for (const [i, source] of projected?.sources?.entries() ?? []) {
      if (source.clusterTrustBundle || source.podCertificate) entries.push([projectionId(name, i), source]);
    }
  }
  return entries;
}
