import { connect } from "node:net";
import { pipeline } from "node:stream";
import { ENDPOINT_SLICES } from "../../client/api.js";
import type { Informers } from "../../client/client.js";
import type { InProcessListener } from "../network/pod-network.js";

/** The endpoints of the `kubernetes` Service, through which pods reach the API server. */
export interface ApiEndpoints {
  readonly addresses: readonly string[];
  readonly port: number;
}

export function apiEndpoints(informers: Informers): ApiEndpoints | undefined {
  const slice = informers.informer(ENDPOINT_SLICES).get("default", "kubernetes");
  const port = slice?.ports?.[0]?.port;
  if (port === undefined) return undefined;
  const listedAddresses = (slice?.endpoints ?? []).flatMap(({ addresses }) => addresses ?? []);
  return { port, addresses: listedAddresses.flatMap((address) => address ?? []) };
}

/** Forwards pods' connections to the remote API server at `url`, the only external host that they can reach. */
export function createApiServerProxy(informers: Informers, url: string): InProcessListener | undefined {
  const endpoints = apiEndpoints(informers);
  if (!endpoints) return undefined;
  const { hostname, port, protocol } = new URL(url);
  const hostWithoutBrackets = hostname.replace(/^\[|\]$/g, "");
  const defaultPort = protocol === "https:" ? 443 : 80;
  const target = { host: hostWithoutBrackets, port: Number(port) || defaultPort };
  return {
    port: endpoints.port,
    addresses: () => endpoints.addresses,
    // Copy data in both directions. When either connection closes or fails, `pipeline` closes the other.
    accept: (connection) => void pipeline(connection, connect(target), connection, () => {}),
  };
}
