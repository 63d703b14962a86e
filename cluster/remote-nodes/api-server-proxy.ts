import { connect } from "node:net";
import { pipeline } from "node:stream";
import type { EndpointSlice } from "../../api/kinds/schema/api/discovery.v1.js";
import { ENDPOINT_SLICES } from "../../client/api.js";
import type { Informers } from "../../client/client.js";
import type { InProcessListener } from "../network/pod-network.js";

/** The Service `kubernetes` as the cluster knows it: where pods reach the API server. */
export interface ApiEndpoints {
  readonly addresses: readonly string[];
  readonly port: number;
}

export function apiEndpoints(informers: Informers): ApiEndpoints | undefined {
  const slice = informers.informer<EndpointSlice>(ENDPOINT_SLICES).get("default", "kubernetes");
  const port = slice?.ports?.[0]?.port;
  return port === undefined
    ? undefined
    : {
        port,
        addresses: (slice?.endpoints ?? []).flatMap(({ addresses }) =>
          (addresses ?? []).flatMap((address) => address ?? []),
        ),
      };
}

/**
 * Leads the pods' connections to the API server there, which is the only place outside of this process that they reach.
 * `url`: its address in the kubeconfig.
 */
export function createApiServerProxy(informers: Informers, url: string): InProcessListener | undefined {
  const endpoints = apiEndpoints(informers);
  if (!endpoints) return undefined;
  const { hostname, port, protocol } = new URL(url);
  const target = { host: hostname.replace(/^\[|\]$/g, ""), port: Number(port) || (protocol === "https:" ? 443 : 80) };
  return {
    port: endpoints.port,
    addresses: () => endpoints.addresses,
    // the ends of both connections follow each other, also after an error
    enter: (connection) => void pipeline(connection, connect(target), connection, () => {}),
  };
}
