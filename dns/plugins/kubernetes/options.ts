import { type AnswerOptions, DEFAULT_OPTIONS } from "./answer.js";
import type { ZoneLabels } from "./zone.js";

/** The settings of a `kubernetes` directive. */
export interface KubernetesOptions extends AnswerOptions {
  /** Whether endpoints without a hostname are named after their pod (`endpoint_pod_names`). */
  readonly usesEndpointPodNames: boolean;
  /** The namespaces to expose. An empty set exposes all of them. */
  readonly namespaces: ReadonlySet<string>;
  /** Selects the visible services, slices and pods. */
  readonly labels: ((labels: ZoneLabels) => boolean) | undefined;
  /** Selects the visible namespaces (`namespace_labels`). */
  readonly namespaceLabels: ((labels: ZoneLabels) => boolean) | undefined;
  /** Whether all endpoints are hidden (`noendpoints`). */
  readonly noEndpoints: boolean;
  /** Whether ClusterIP Services without ready endpoints are hidden (`ignore empty_service`). */
  readonly ignoresEmptyServices: boolean;
  /** In these zones, a query for an unknown name is passed to the next plugin. The root zone "" covers all names. */
  readonly fallthrough: readonly string[];
}

/** CoreDNS's defaults for `kubernetes ZONES` without a block; the caller adds the zones. */
export const DIRECTIVE_DEFAULTS: KubernetesOptions = {
  ...DEFAULT_OPTIONS,
  pods: "disabled",
  usesEndpointPodNames: false,
  namespaces: new Set(),
  labels: undefined,
  namespaceLabels: undefined,
  noEndpoints: false,
  ignoresEmptyServices: false,
  fallthrough: [],
};
