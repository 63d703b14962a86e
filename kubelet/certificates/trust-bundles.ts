/** Resolves the clusterTrustBundle sources of projected volumes. Source: pkg/kubelet/clustertrustbundle. */
import { normalizeCertificates } from "../../api/kinds/certificates/pem.js";
import { matchesLabelSelector } from "../../api/kinds/labels.js";
import type { ClusterTrustBundle } from "../../api/kinds/schema/api/certificates.v1.js";
import type { ClusterTrustBundleProjection } from "../../api/kinds/schema/api/core.v1.js";
import type { Informer } from "../../client/client.js";
import type { ProjectedPem } from "./sources.js";

/** Joins the certificates of the selected bundles, without duplicates. Upstream also shuffles them. */
export function resolveTrustAnchors(
  { name, signerName, labelSelector, optional }: ClusterTrustBundleProjection,
  bundles: Pick<Informer<ClusterTrustBundle>, "get" | "list">,
): ProjectedPem {
  const isSelected = ({ metadata, spec }: ClusterTrustBundle): boolean =>
    spec.signerName === signerName && matchesLabelSelector(labelSelector, metadata.labels);
  const selected = name ? [bundles.get("", name) ?? []].flat() : bundles.list().filter(isSelected);
  if (selected.length > 0 || optional)
    return { pem: [...new Set(selected.flatMap(({ spec }) => normalizeCertificates(spec.trustBundle)))].join("") };
  return {
    error: name
      ? `while getting ClusterTrustBundle: clustertrustbundle.certificates.k8s.io "${name}" not found`
      : "combination of signerName and labelSelector matched zero ClusterTrustBundles",
  };
}
