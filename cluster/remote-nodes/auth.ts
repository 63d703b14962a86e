/**
 * Kubelet authentication and authorization. As in a real kubelet, client certificates are verified against the
 * cluster's CA, and token and access reviews are delegated to the API server. Sources: cmd/kubelet/app/auth.go
 * BuildAuth, pkg/controlplane/controller/clusterauthenticationtrust.
 */

import { CONFIG_MAPS } from "../../api/kinds/resources.js";
import type { TokenReview } from "../../api/kinds/schema/api/authentication.v1.js";
import type { SubjectAccessReview } from "../../api/kinds/schema/api/authorization.v1.js";
import type { Client } from "../../client/client.js";
import type { Clock, Logger, Timer } from "../../client/component/types.js";
import { hasServerStatus } from "../../client/remote/index.js";
import { describeError } from "../../host/user-error.js";
import {
  type Authenticator,
  createAuthenticator,
  DEFAULT_AUDIENCES,
  InvalidCredentialsError,
  type TokenAuthenticator,
} from "../../server/auth/authenticator.js";
import type { ResourceAttributes } from "../../server/auth/authorizer.js";
import { clientCertificateAuthenticator, readAuthorities } from "../../server/auth/client-certificates.js";
import type { UserInfo } from "../../server/auth/user.js";
import type { ClientCaBundle } from "../../server/transport/tls.js";
import type { KubeletServerOptions } from "../network/kubelet-server.js";
import { TtlCache } from "./ttl-cache.js";

const v1Resource = (group: string, resource: string) => ({ group, version: "v1", resource });
const TOKEN_REVIEWS = v1Resource("authentication.k8s.io", "tokenreviews");
const ACCESS_REVIEWS = v1Resource("authorization.k8s.io", "subjectaccessreviews");

/**
 * The defaults of a kubelet: authentication.webhook.cacheTTL, authorization.webhook.cacheAuthorizedTTL and
 * cacheUnauthorizedTTL.
 */
const TOKEN_TTL_MS = 120_000;
const AUTHORIZED_TTL_MS = 300_000;
const UNAUTHORIZED_TTL_MS = 30_000;

/** How often the certificate authorities are read again. */
const CLIENT_CA_REFRESH_MS = 60_000;
const NO_CLIENT_CAS: ClientCaBundle = { certificates: [], pem: "" };

interface KubeletAuth extends Pick<KubeletServerOptions, "authenticator" | "authorizer"> {
  /** Returns the trusted client CAs. The same object is returned until the CAs change. */
  clientCas(): ClientCaBundle;
  stop(): void;
}

/** Authenticates tokens with TokenReviews. */
function webhookTokenAuthenticator(client: Client, now: () => number): TokenAuthenticator {
  const cache = new TtlCache<UserInfo | undefined>(now);
  const sendReview = async (token: string): Promise<UserInfo | undefined> => {
    const body = { apiVersion: "authentication.k8s.io/v1", kind: "TokenReview", metadata: {}, spec: { token } };
    const { status } = await client.resource<TokenReview>(TOKEN_REVIEWS).create("", body);
    if (!status?.authenticated) return undefined;
    const { username = "", uid, groups = [], extra } = status.user ?? {};
    return { name: username, uid, groups, extra };
  };
  return async (token, audiences) => {
    const user = await cache.getOrLoad(token, () => sendReview(token), TOKEN_TTL_MS);
    if (!user) throw new InvalidCredentialsError("the API server rejected the token");
    return { user, audiences };
  };
}

/** Authorizes requests with SubjectAccessReviews. */
function webhookAuthorizer(client: Client, now: () => number): KubeletServerOptions["authorizer"] {
  const cache = new TtlCache<{ readonly allowed: boolean }>(now);
  return {
    authorize({ user, ...resourceAttributes }: ResourceAttributes) {
      const extra =
        user.extra && Object.fromEntries(Object.entries(user.extra).map(([key, values]) => [key, [...values]]));
      const spec = { user: user.name, uid: user.uid, groups: [...user.groups], extra, resourceAttributes };
      const sendReview = async (): Promise<{ readonly allowed: boolean }> => {
        const body = { apiVersion: "authorization.k8s.io/v1", kind: "SubjectAccessReview", metadata: {}, spec };
        const { status } = await client.resource<SubjectAccessReview>(ACCESS_REVIEWS).create("", body);
        return { allowed: status?.allowed === true };
      };
      return cache.getOrLoad(JSON.stringify(spec), sendReview, ({ allowed }) =>
        allowed ? AUTHORIZED_TTL_MS : UNAUTHORIZED_TTL_MS,
      );
    },
  };
}

/** Fetches the client CAs that the API server publishes, or "" if there are none. Throws if the request fails. */
async function fetchClientCas(client: Client): Promise<string> {
  const { data } = await client.resource(CONFIG_MAPS).get("kube-system", "extension-apiserver-authentication");
  return data?.["client-ca-file"] ?? "";
}

export async function createKubeletAuth(client: Client, clock: Clock, log: Logger): Promise<KubeletAuth> {
  const now = (): number => clock.now();
  let currentPem = "";
  let clientCas = NO_CLIENT_CAS;
  const refresh = async (): Promise<void> => {
    let pem: string | undefined;
    try {
      pem = await fetchClientCas(client);
      if (pem === currentPem) return;
      clientCas = pem === "" ? NO_CLIENT_CAS : readAuthorities(pem);
      currentPem = pem;
    } catch (error) {
      // Log network errors only at debug level, because outage.ts reports them once for all requests.
      const isNetworkError = pem === undefined && !hasServerStatus(error);
      const level = isNetworkError ? "debug" : "warn";
      log[level]({ error: describeError(error) }, "cannot update the client CAs");
    }
  };
  await refresh();

  let timer: Timer;
  let isStopped = false;
  const scheduleRefresh = (): void => {
    if (isStopped) return;
    timer = clock.setTimeout(() => void refresh().then(scheduleRefresh), CLIENT_CA_REFRESH_MS, "periodic");
  };
  scheduleRefresh();

  const authenticator: Authenticator = createAuthenticator({
    audiences: DEFAULT_AUDIENCES,
    requestAuthenticators: [clientCertificateAuthenticator(() => clientCas, now)],
    tokenAuthenticators: [webhookTokenAuthenticator(client, now)],
    onFailure: (reason) => log.warn({ error: reason }, "a kubelet failed to authenticate a client"),
  });
  return {
    authenticator,
    authorizer: webhookAuthorizer(client, now),
    clientCas: () => clientCas,
    stop() {
      isStopped = true;
      clock.clearTimeout(timer);
    },
  };
}
