/** Gives the options their defaults, once. Those that depend on the state folder are resolved in `plane/config.ts`. */

import { DEFAULT_PROGRAM_MEMORY } from "./heap-limits.js";
import type { ClusterOptions } from "./index.js";

const DEFAULTS = {
  port: 0,
  dnsPort: 0,
  dns: {},
  clock: "real",
  pace: "instant",
  images: "known",
  run: [],
  // A third more than the 150,000 pods that Kubernetes supports.
  maxPods: 200_000,
  programMemory: DEFAULT_PROGRAM_MEMORY,
  shortestStopMs: 0,
  shutdownSeconds: 90,
  authorization: "RBAC",
  anonymousAuth: true,
  gatewayClasses: [],
} as const satisfies ClusterOptions;

type DefaultedOption = keyof typeof DEFAULTS;

/** The options that a running cluster sees. An option that is still optional turns something on. */
export type ResolvedOptions = ClusterOptions & Required<Pick<ClusterOptions, DefaultedOption>>;

export function withDefaults(options: ClusterOptions): ResolvedOptions {
  const names = Object.keys(DEFAULTS) as DefaultedOption[];
  const values = Object.fromEntries(names.map((name) => [name, options[name] ?? DEFAULTS[name]]));
  // Otherwise anyone could do anything. As in kube-apiserver, this overrides even an explicit `true`. Source:
  // pkg/kubeapiserver/options/authentication.go ApplyAuthorization.
  if (values.authorization === "AlwaysAllow") values.anonymousAuth = false;
  return { ...options, ...values } as ResolvedOptions;
}

/**
 * The limit for the manifests of one request. The clusters of a class share a process, so they keep the limit of an
 * ordinary request.
 */
export const maxManifestBytes = ({ outside }: ClusterOptions): number | undefined =>
  outside === false ? undefined : 64 * 1024 * 1024;
