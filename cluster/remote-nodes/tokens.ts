/**
 * Requests the service account tokens of pods from a remote API server, and renews them before they expire. Source:
 * pkg/kubelet/token/token_manager.go.
 */

import type { TokenRequest } from "../../api/kinds/schema/api/authentication.v1.js";
import { type Pod, SERVICE_ACCOUNTS } from "../../client/api.js";
import type { Client } from "../../client/client.js";
import type { Clock, Logger, Timer } from "../../client/component/types.js";
import { hasServerStatus, isRejectedByServer } from "../../client/remote/index.js";
import { describeError } from "../../host/user-error.js";
import type { IssueToken } from "../../kubelet/launch-config/tokens.js";

interface RemoteTokensOptions {
  readonly client: Client;
  readonly clock: Clock;
  readonly log: Logger;
  /** Whether the pod still runs in this process. The tokens of other pods are dropped instead of renewed. */
  isRunning(pod: Pod): boolean;
}

interface RemoteTokens {
  /** Returns the cached token. If there is none yet, starts a request and returns undefined. */
  readonly issue: IssueToken;
  /** Resolves when the requests for the pod's missing or overdue tokens have ended, whatever the result. */
  prepare(pod: Pod): Promise<void>;
  /**
   * Requests the pod's missing or overdue tokens, and returns true if the API server has already issued or refused each
   * token. Otherwise returns false, and calls `wake` once the first pending token is issued or refused.
   */
  ensureTokens(pod: Pod, wake: () => void): boolean;
  stop(): void;
}

/** The default of expirationSeconds. */
const DEFAULT_EXPIRATION_SECONDS = 3600;
/** A token is renewed after this fraction of its lifetime, or after MAX_RENEW_MS if that is sooner. */
const RENEW_AT_FRACTION = 0.8;
const MAX_RENEW_MS = 24 * 3600_000;
/** The retry delay. Also the minimum renewal delay, because clock skew can make a new token look expired. */
const RETRY_MS = 10_000;

interface CachedToken {
  readonly key: string;
  readonly pod: Pod;
  readonly audience: string | undefined;
  /** The requested lifetime. */
  readonly seconds: number;
  token?: string;
  /** Whether the API server has issued or refused the token. */
  isSettled?: boolean;
  /** The latest request got an error from the API server. */
  isFailing?: boolean;
  /** When the token is due for renewal. Infinite while a request is in flight. */
  renewAt: number;
  timer?: Timer;
  /** The latest request that `getOrRequestToken` started. `prepare` waits for this promise. */
  awaited?: Promise<void>;
  /** The callback that was passed to `ensureTokens`. It is called once, when `isSettled` becomes true. */
  wake?: (() => void) | undefined;
}

async function requestToken(
  client: Client,
  clock: Clock,
  { pod: { metadata, spec }, audience, seconds }: CachedToken,
): Promise<{ token: string; lifetimeMs: number }> {
  const { namespace = "", name = "", uid = "" } = metadata;
  const boundObjectRef = { apiVersion: "v1", kind: "Pod", name, uid };
  const body: TokenRequest = {
    apiVersion: "authentication.k8s.io/v1",
    kind: "TokenRequest",
    metadata: {},
    spec: { audiences: audience ? [audience] : [], expirationSeconds: seconds, boundObjectRef },
  };
  const { status }: Partial<TokenRequest> = await client
    .resource(SERVICE_ACCOUNTS)
    .createSubresource(namespace, spec.serviceAccountName || "default", "token", body);

  // The server can grant a shorter lifetime than was requested (--service-account-max-token-expiration).
  const requestedMs = seconds * 1000;
  const grantedMs = Date.parse(status?.expirationTimestamp ?? "") - clock.now();
  // If the response has no expiry time, `grantedMs` is NaN and the requested lifetime is used.
  return { token: String(status?.token ?? ""), lifetimeMs: grantedMs < requestedMs ? grantedMs : requestedMs };
}

function recordFailedRequest(entry: CachedToken, error: unknown, log: Logger): void {
  const { pod } = entry;
  // Warn only about the first of consecutive errors from the API server. Network errors need no warning here,
  // because they are reported separately as an outage.
  const level = hasServerStatus(error) && !entry.isFailing ? "warn" : "debug";
  log[level](
    { pod: `${pod.metadata.namespace}/${pod.metadata.name}`, error: describeError(error) },
    "cannot get a token for a pod",
  );
  entry.isFailing = hasServerStatus(error);
  entry.isSettled ||= isRejectedByServer(error);
}

export function createRemoteTokens({ client, clock, log, isRunning }: RemoteTokensOptions): RemoteTokens {
  const cache = new Map<string, CachedToken>();

  const renewOrDrop = (entry: CachedToken): void => {
    if (isRunning(entry.pod)) void renew(entry);
    else cache.delete(entry.key);
  };

  /** Requests a token, and schedules its next renewal or a retry. */
  const renew = async (entry: CachedToken): Promise<void> => {
    clock.clearTimeout(entry.timer);
    entry.renewAt = Number.POSITIVE_INFINITY;
    let waitMs = RETRY_MS;
    try {
      const { token, lifetimeMs } = await requestToken(client, clock, entry);
      Object.assign(entry, { token, isSettled: true, isFailing: false });
      waitMs = Math.max(Math.min(lifetimeMs * RENEW_AT_FRACTION, MAX_RENEW_MS), RETRY_MS);
    } catch (error) {
      recordFailedRequest(entry, error, log);
    }

    // The cache may have been cleared while the request was in flight.
    if (!cache.has(entry.key)) return;
    entry.renewAt = clock.now() + waitMs;
    entry.timer = clock.setTimeout(() => renewOrDrop(entry), waitMs, "periodic");
    if (!entry.isSettled) return;
    entry.wake?.();
    entry.wake = undefined;
  };

  const getOrRequestToken = (pod: Pod, audience: string | undefined, seconds: number): CachedToken => {
    const key = `${pod.metadata.uid}/${seconds}/${audience ?? ""}`;
    const entry = cache.getOrInsertComputed(key, () => ({ key, pod, audience, seconds, renewAt: 0 }));
    // A request is due if the entry is new, or if its renewal timer is late because the machine was asleep.
    if (clock.now() > entry.renewAt) entry.awaited = renew(entry);
    return entry;
  };

  const getOrRequestPodTokens = (pod: Pod): CachedToken[] =>
    (pod.spec.volumes ?? [])
      .flatMap(({ projected }) => projected?.sources ?? [])
      .flatMap(({ serviceAccountToken }) => serviceAccountToken ?? [])
      .map(({ audience, expirationSeconds }) =>
        getOrRequestToken(pod, audience || undefined, expirationSeconds ?? DEFAULT_EXPIRATION_SECONDS),
      );

  return {
    issue: (pod, audience, seconds) => getOrRequestToken(pod, audience, seconds).token,
    async prepare(pod) {
      await Promise.all(getOrRequestPodTokens(pod).map(({ awaited }) => awaited));
    },
    ensureTokens(pod, wake) {
      const pending = getOrRequestPodTokens(pod).find(({ isSettled }) => !isSettled);
      if (pending) pending.wake = wake;
      return !pending;
    },
    stop() {
      for (const { timer } of cache.values()) clock.clearTimeout(timer);
      cache.clear();
    },
  };
}
