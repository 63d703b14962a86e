/**
 * The servers behind aggregated APIs: how to connect to them, and how the API server authenticates itself and its
 * users. Source: kube-aggregator BuildTransportConfig.
 */

import { canonicalHeaderName, toHeaderBytes } from "../../api/http/headers.js";
import type { APIServiceSpec } from "../../api/kinds/schema/api/apiregistration.v1.js";
import { publicMessage } from "../../api/machinery/engine-errors.js";
import type { StoreView } from "../../storage/store.js";
import type { KeyAndCert } from "../auth/certificate.js";
import type { UserInfo } from "../auth/user.js";
import { ProxyDialError, type ProxyTransport } from "../proxy/exchange.js";
import { escapeExtraKey, type ProxyHeaders } from "../proxy/headers.js";
import { dial } from "../webhooks/connections.js";
import { createServiceResolver, resolveService, type ServiceRouting } from "../webhooks/services.js";
import { TrustCache } from "../webhooks/trust.js";

export type BackendResolver = (spec: APIServiceSpec, user: UserInfo) => ProxyTransport;

/**
 * Sets the X-Remote-* headers that identify the user. Any client-supplied values must already have been removed.
 * Source: transport SetAuthProxyHeaders.
 */
function setAuthProxyHeaders(headers: ProxyHeaders, { name = "", uid, groups, extra = {} }: UserInfo): void {
  headers.set("X-Remote-User", [toHeaderBytes(name)]);
  if (uid) headers.set("X-Remote-Uid", [toHeaderBytes(uid)]);
  if (groups.length > 0) headers.set("X-Remote-Group", groups.map(toHeaderBytes));
  for (const [key, values] of Object.entries(extra))
    headers.set(canonicalHeaderName(`X-Remote-Extra-${escapeExtraKey(key)}`), values.map(toHeaderBytes));
}

/**
 * Creates a resolver for aggregated API backends. `identity` is the front-proxy client certificate. The resolver throws
 * upstream's error if a service has no endpoints, and WebhookConfigError for an invalid caBundle.
 */
export function createBackendResolver(
  store: StoreView,
  routing: ServiceRouting | undefined,
  identity?: () => KeyAndCert | undefined,
): BackendResolver {
  const find = createServiceResolver(store, routing);
  const trusts = new TrustCache(identity);
  return ({ service, caBundle, insecureSkipTLSVerify }, user) => {
    const { namespace = "", name = "", port = 443 } = service ?? {};
    const trust = trusts.forBundle(caBundle, insecureSkipTLSVerify);
    const { host } = resolveService(store, namespace, name, port);
    const hostPort = `${host.includes(":") ? `[${host}]` : host}:${port}`;
    return {
      host: hostPort,
      rejectsRedirects: true,
      async connect() {
        try {
          const socket = await dial({ ...find(namespace, name, port), name: `${name}.${namespace}.svc`, trust });
          // The socket needs an error listener even after the request has stopped waiting for it.
          return socket.on("error", () => socket.destroy());
        } catch (error) {
          throw new ProxyDialError(publicMessage(error));
        }
      },
      addHeaders(headers) {
        headers.set("Host", [hostPort]);
        setAuthProxyHeaders(headers, user);
      },
    };
  };
}
