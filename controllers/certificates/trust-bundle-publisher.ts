import { createHash } from "node:crypto";
import { CLUSTER_TRUST_BUNDLES } from "../../api/kinds/resources.js";
import type { ClusterTrustBundle } from "../../api/kinds/schema/api/certificates.v1.js";
import { trustBundlePrefix } from "../../api/kinds/validation/signer-name.js";
import { controllerClient } from "../../client/controller/context.js";
import type { Controller } from "../../client/controller/types.js";
import { ignoreErrors, isNotFound } from "../../client/errors.js";
import { createWorkQueue, toRunningController } from "../../client/workqueue/work-queue.js";

const NAME = "kube-apiserver-serving-clustertrustbundle-publisher";
const SIGNER = "kubernetes.io/kube-apiserver-serving";

export const isServingTrustBundle = ({ spec }: ClusterTrustBundle): boolean => spec?.signerName === SIGNER;

/**
 * Publishes the API server's CA as the only ClusterTrustBundle of its signer. Source:
 * pkg/controller/certificates/clustertrustbundlepublisher.
 */
export const createTrustBundlePublisher = (caCert: string): Controller => ({
  name: NAME,
  start(ctx) {
    const client = controllerClient(ctx.client, NAME).resource(CLUSTER_TRUST_BUNDLES);
    const bundles = ctx.informers.informer(CLUSTER_TRUST_BUNDLES);
    const name = trustBundlePrefix(SIGNER) + createHash("sha256").update(caCert).digest("hex").slice(0, 24);
    const spec = { signerName: SIGNER, trustBundle: caCert };
    const queue = createWorkQueue(ctx, {
      name: NAME,
      reconcile: async () => {
        const bundle = bundles.get("", name);
        if (!bundle) await client.create("", { metadata: { name }, spec });
        else if (bundle.spec.trustBundle !== caCert) await client.update("", { ...bundle, spec });

        // A bundle with another name was published for another CA certificate.
        for (const { metadata } of bundles.list().filter(isServingTrustBundle)) {
          if (metadata.name !== name) await client.delete("", metadata.name ?? "").catch(ignoreErrors(isNotFound));
        }
      },
    });
    const enqueue = (bundle: ClusterTrustBundle): void => {
      if (isServingTrustBundle(bundle)) queue.add(name);
    };
    queue.add(name);
    return toRunningController(bundles.handle({ add: enqueue, update: enqueue, delete: enqueue }), queue.stop);
  },
});
