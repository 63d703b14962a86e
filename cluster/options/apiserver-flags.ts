import type { ServiceRanges } from "../../server/pipeline/resources/services.js";
import { FRONT_PROXY_USER } from "../identity/client-ca.js";
import type { AuthorizationMode } from "./index.js";

/** The flags of kube-apiserver that correspond to a cluster's options, for /flagz. `address` is `host:port`. */
export function apiServerFlags(
  address: string,
  authorization: AuthorizationMode,
  { clusterIPs, nodePorts }: ServiceRanges,
  issuers: readonly string[],
  clientCaFile: string | undefined,
): Readonly<Record<string, string>> {
  const colon = address.lastIndexOf(":");
  const host = address.slice(0, colon);
  const [low, high] = nodePorts;
  return {
    "advertise-address": host,
    "allow-privileged": "true",
    "authorization-mode": `[${authorization}]`,
    "bind-address": host,
    "enable-bootstrap-token-auth": "true",
    ...(clientCaFile === undefined ? {} : { "client-ca-file": clientCaFile }),
    "secure-port": address.slice(colon + 1),
    "service-account-issuer": `[${issuers.join(",")}]`,
    "service-cluster-ip-range": clusterIPs,
    "service-node-port-range": `${low}-${high}`,
  };
}

/**
 * The flags that tell extension API servers how to recognize this server's requests. `authenticationConfig` publishes the
 * same values.
 */
export const FRONT_PROXY_FLAGS: Readonly<Record<string, string>> = {
  "requestheader-allowed-names": `[${FRONT_PROXY_USER}]`,
  "requestheader-extra-headers-prefix": "[X-Remote-Extra-]",
  "requestheader-group-headers": "[X-Remote-Group]",
  "requestheader-username-headers": "[X-Remote-User]",
};
