/** Tells the diagnosis what has become of a proxy's request. */
import type { IncomingMessage } from "node:http";
import type { NetworkRefusal } from "../../../containers/contract/index.js";
import type { ProxyRequestFailure } from "../../../diagnosis/records/proxy-record.js";
import { ConnectError } from "../../../simulation/kernel/network/connect-error.js";
import type { ServiceBackend } from "./endpoints.js";

export const requestKey = ({ method, headers, url = "" }: IncomingMessage): string =>
  `${method} ${headers.host}${url.split("?", 1)[0]}`;

export const backendKey = ({ namespace, name, port }: ServiceBackend): string =>
  `${namespace}/${name}:${port?.name || port?.number}`;

/** `error` is that of the last endpoint that was tried, if the backend has any. */
export function connectionFailure(
  status: number,
  backend: ServiceBackend,
  error: Error | undefined,
): ProxyRequestFailure {
  const refusal: NetworkRefusal = error instanceof ConnectError ? error.refusal : { reason: "noEndpoint" };
  return { status, reason: "connection", backend, refusal };
}
