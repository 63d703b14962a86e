/** Resolves the clusterTrustBundle sources of projected volumes. Source: pkg/kubelet/clustertrustbundle. */
import { normalizeCertificates } from "../../api/kinds/certificates/pem.js";
import { matchesLabelSelector } from "../../api/kinds/labels.js";
import type { ClusterTrustBundle } from "../../api/kinds/schema/api/certificates.v1.js";
import type { ClusterTrustBundleProjection } from "../../api/kinds/schema/api/core.v1.js";
import type { Informer } from "../../client/client.js";
import type { ProjectedPem } from "./sources.js";

type TrustBundleLookup = Pick<Informer<ClusterTrustBundle>, "get" | "list">;

/** A source selects either one bundle by name, or any number by signer and labels. */
function selectBundles(
  { name, signerName, labelSelector }: ClusterTrustBundleProjection,
  bundles: TrustBundleLookup,
): ClusterTrustBundle[] {
  if (name) {
    const bundle = bundles.get("", name);
    return bundle ? [bundle] : [];
  }
  return bundles
    .list()
    .filter(
      ({ metadata, spec }) => spec.signerName === signerName && matchesLabelSelector(labelSelector, metadata.labels),
    );
}

/** Joins the certificates of the selected bundles, without duplicates. Upstream also shuffles them. */
export function resolveTrustAnchors(source: ClusterTrustBundleProjection, bundles: TrustBundleLookup): ProjectedPem {
  const { name, optional } = source;
  const selected = selectBundles(source, bundles);
  if (selected.length === 0 && !optional) {
    return {
      error: name
        ? `while getting ClusterTrustBundle: clustertrustbundle.certificates.k8s.io "${name}" not found`
        : "combination of signerName and labelSelector matched zero ClusterTrustBundles",
    };
  }

  const certificates = new Set(selected.flatMap(({ spec }) => normalizeCertificates(spec.trustBundle)));
  return { pem: [...certificates].join("") };
}
