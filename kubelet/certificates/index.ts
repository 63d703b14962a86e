/** Provides the content of clusterTrustBundle and podCertificate sources in projected volumes. */
import { CLUSTER_TRUST_BUNDLES } from "../../api/kinds/resources.js";
import type { ClusterTrustBundleProjection } from "../../api/kinds/schema/api/core.v1.js";
import type { Pod } from "../../client/api.js";
import { CHANGES_ONLY } from "../../client/client.js";
import type { ControllerContext, RunningController } from "../../client/controller/types.js";
import { toRunningController } from "../../client/workqueue/work-queue.js";
import type { Folders } from "../folders/index.js";
import { CredentialStore } from "./credential-store.js";
import { type CertificateCallbacks, runPodCertificates } from "./pod-certificates.js";
import type { ProjectedPem, ProjectionEntry } from "./sources.js";
import { resolveTrustAnchors } from "./trust-bundles.js";

const NOT_ISSUED = "credential bundle is not issued yet";

export interface CertificateProjections extends RunningController {
  /** Returns a source's trust anchors, or its private key and certificate chain. Undefined for other sources. */
  resolve(pod: Pod, entry: ProjectionEntry): ProjectedPem | undefined;
}

/**
 * Starts providing the content of clusterTrustBundle and podCertificate sources. Returns undefined if both feature
 * gates are off.
 */
export function runCertificateProjections(
  ctx: ControllerContext,
  folders: Folders | undefined,
  callbacks: CertificateCallbacks,
): CertificateProjections | undefined {
  const { features } = ctx.release;
  if (!features.ClusterTrustBundleProjection && !features.PodCertificateRequest) return undefined;
  const store = new CredentialStore(folders);
  const bundles = ctx.informers.informer(CLUSTER_TRUST_BUNDLES);

  // Trust anchors are cached, because a source is resolved whenever a program reads from its volume.
  let anchorCache = new WeakMap<ClusterTrustBundleProjection, ProjectedPem>();
  // The namespaces of pods that cannot mount a volume until a missing ClusterTrustBundle is created.
  const waitingNamespaces = new Set<string>();
  const onBundleChange = (): void => {
    anchorCache = new WeakMap();
    for (const namespace of waitingNamespaces) callbacks.retryMounts(namespace);
    waitingNamespaces.clear();
  };

  return {
    resolve(pod, [id, { clusterTrustBundle, podCertificate }]) {
      const { namespace = "", uid = "" } = pod.metadata;
      if (podCertificate) {
        const { issued, error = NOT_ISSUED } = store.get(uid, id);
        return issued ? { pem: issued.bundle } : { error };
      }
      if (!clusterTrustBundle) return undefined;
      const resolved = anchorCache.get(clusterTrustBundle) ?? resolveTrustAnchors(clusterTrustBundle, bundles);
      anchorCache.set(clusterTrustBundle, resolved);
      if (resolved.error) waitingNamespaces.add(namespace);
      return resolved;
    },
    ...toRunningController(
      bundles.handle({ add: onBundleChange, update: onBundleChange, delete: onBundleChange }, CHANGES_ONLY),
      runPodCertificates(ctx, store, callbacks).stop,
    ),
  };
}
