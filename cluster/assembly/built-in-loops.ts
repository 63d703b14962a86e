/** The loops of kube-apiserver that look after its own objects. They run even if all controllers are off. */

import type { Controller } from "../../client/controller/types.js";
import { createClient } from "../../client/index.js";
import { authenticationConfig, type PublishedAuthorities } from "../built-in-objects/loops/authentication-config.js";
import { identityLease, identityLeaseCollector } from "../built-in-objects/loops/identity-lease.js";
import { apiEndpointSlice, apiEndpoints, kubernetesService } from "../built-in-objects/loops/kubernetes-service.js";
import { LEGACY_TOKEN_TRACKING } from "../built-in-objects/loops/legacy-token-tracking.js";
import { createNodePortReporter } from "../built-in-objects/loops/node-ports.js";
import { createRestorer } from "../built-in-objects/loops/restorer.js";
import { SYSTEM_NAMESPACES } from "../built-in-objects/loops/system-namespaces.js";
import type { SharedClusterConfig } from "../plane/config.js";
import type { PlaneWith } from "../plane/types.js";

export const publishedAuthorities = (config: SharedClusterConfig): PublishedAuthorities => ({
  clientCas: () => config.clientCas().pem,
  hasClientCaFile: config.options.clientCaFile !== undefined,
  frontProxyCa: config.hasOwnCa ? config.credentials.certificates.ca.cert : "",
});

export function apiServerLoops({ config, api, listeners }: PlaneWith<"config" | "api" | "listeners">): Controller[] {
  const { serviceRanges } = config;
  const apiPort = listeners.apiServer?.port;
  if (apiPort === undefined) throw new Error("the API server must listen before its loops start");
  const restorer = createRestorer({
    // At the faster paces, pods start before the next round, and one that starts without the Service never learns its address.
    // Without pods, the gap stays, because a test that has deleted all Services may wait to see none.
    isImmediate: config.options.pace !== "real" && config.isComponentEnabled("kubelet"),
    listObjects: (ctx) => [
      ...SYSTEM_NAMESPACES,
      kubernetesService(serviceRanges.clusterIPs, apiPort),
      apiEndpoints(apiPort),
      apiEndpointSlice(apiPort, ctx.informers),
      authenticationConfig(publishedAuthorities(config)),
      LEGACY_TOKEN_TRACKING,
      identityLease(ctx.newUuid),
    ],
  });
  const renewalClient = createClient(api.server.services, "system:apiserver", "kube-apiserver", { isBootstrap: true });
  return [
    restorer,
    api.identityLease.controller(renewalClient),
    identityLeaseCollector,
    createNodePortReporter(serviceRanges.nodePorts),
  ];
}
