/** The paths of objects in the API. Pure. */
import { CONFIG_KINDS, parseSummaryKey } from "../history/summary.js";

const CORE_KINDS = ["Pod", "Node", "Service", "PersistentVolumeClaim", "PersistentVolume", "ReplicationController"];
const API_PREFIXES: ReadonlyMap<string, string> = new Map([
  ...[...CORE_KINDS, ...CONFIG_KINDS].map((kind) => [kind, "/api/v1"] as const),
  ...["StatefulSet", "Deployment", "ReplicaSet", "DaemonSet"].map((kind) => [kind, "/apis/apps/v1"] as const),
  ...["Job", "CronJob"].map((kind) => [kind, "/apis/batch/v1"] as const),
  ...["Ingress", "NetworkPolicy"].map((kind) => [kind, "/apis/networking.k8s.io/v1"] as const),
  ...["Gateway", "HTTPRoute"].map((kind) => [kind, "/apis/gateway.networking.k8s.io/v1"] as const),
]);

function pluralOf(kind: string): string {
  const singular = kind.toLowerCase();
  if (/[^aeiou]y$/.test(kind)) return `${singular.slice(0, -1)}ies`;
  return kind.endsWith("s") ? `${singular}es` : `${singular}s`;
}

/** Returns an object's API path, or undefined for a kind that the page does not load. */
export function apiPathOf(key: string): string | undefined {
  const { kind, namespace, name } = parseSummaryKey(key);
  const apiPrefix = API_PREFIXES.get(kind);
  if (!apiPrefix) return undefined;
  const scope = namespace ? `/namespaces/${encodeURIComponent(namespace)}` : "";
  return `${apiPrefix}${scope}/${pluralOf(kind)}/${encodeURIComponent(name)}`;
}

/** Returns the path of an object's explanation in the given language. */
export function whyPath(key: string, language: string): string {
  const { kind, namespace, name } = parseSummaryKey(key);
  const query = new URLSearchParams({
    // Istio has a kind Gateway too.
    object: `${kind === "Gateway" ? "gateways.gateway.networking.k8s.io" : kind.toLowerCase()}/${name}`,
    ...(namespace ? { namespace } : {}),
    language,
  });
  return `/mockube/why?${query}`;
}
