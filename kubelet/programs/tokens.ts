/**
 * The service account tokens in pods' volumes. A token is issued when a container reads it. Source:
 * pkg/kubelet/token/token_manager.go.
 */
import type { Pod } from "../../client/api.js";

/** Issues a token for a pod; undefined if the pod or its service account is gone. */
export type IssueToken = (pod: Pod, audience: string | undefined, seconds: number) => string | undefined;

interface PodTokens {
  /** Returns the same token until it must be renewed. */
  getToken: IssueToken;
  /** Drops the tokens of a deleted pod. */
  forget(uid: string): void;
}

/** A token is renewed after this fraction of its lifetime, or after a day if that comes first. */
const REFRESH_FRACTION = 0.8;
const MAX_AGE_MS = 24 * 3600_000;

export function createPodTokens(issue: IssueToken, now: () => number): PodTokens {
  const tokensByPod = new Map<string, Map<string, { readonly token: string; readonly issuedAt: number }>>();
  return {
    getToken(pod, audience = "", seconds) {
      const { uid = "" } = pod.metadata;
      const key = `${seconds}/${audience}`;
      const cached = tokensByPod.get(uid)?.get(key);
      const renewAfterMs = Math.min(seconds * 1000 * REFRESH_FRACTION, MAX_AGE_MS);
      if (cached && now() - cached.issuedAt <= renewAfterMs) return cached.token;

      const token = issue(pod, audience || undefined, seconds);
      if (token === undefined) return cached?.token;
      const podTokens = tokensByPod.get(uid) ?? new Map();
      podTokens.set(key, { token, issuedAt: now() });
      tokensByPod.set(uid, podTokens);
      return token;
    },
    forget: (uid) => void tokensByPod.delete(uid),
  };
}
