/** Starting a cluster can take longer than Vitest's default hook timeout. */
const START_TIMEOUT_MS = 30_000;

/** Vitest has no public way for a library to read the configuration while it registers a hook. */
interface VitestGlobals {
  readonly __vitest_worker__?: { readonly config?: { readonly hookTimeout?: number } };
}

/** The timeout of a hook that starts and prepares a cluster: never less than the user's `hookTimeout`, where 0 is none. */
export function setupTimeoutMs(): number {
  const configured = (globalThis as VitestGlobals).__vitest_worker__?.config?.hookTimeout ?? START_TIMEOUT_MS;
  return configured === 0 ? 0 : Math.max(configured, START_TIMEOUT_MS);
}
