/**
 * Sends requests for metrics to the servers behind custom.metrics.k8s.io and external.metrics.k8s.io. Sources:
 * k8s.io/metrics pkg/client, pkg/controller/podautoscaler/metrics/client.go.
 */

import type { AggregatedApiRequest } from "../../api/kinds/apiregistration/request.js";
import { groupOf } from "../../api/kinds/kind.js";
import { labelSelectorAsSelector } from "../../api/kinds/labels.js";
import type {
  CrossVersionObjectReference,
  MetricIdentifier,
  MetricSpec,
} from "../../api/kinds/schema/api/autoscaling.v2.js";
import { quantityMilliValue } from "../../api/machinery/quantity.js";
import { API_SERVICES } from "../../client/api.js";
import type { Client } from "../../client/client.js";
import { errorMessage } from "../../client/errors.js";
import type { ServedResources } from "../runtime/served-resources.js";
import type { AdapterResponse, AdapterResponses, MetricReading } from "./proposal.js";

const CUSTOM_GROUP = "custom.metrics.k8s.io";
const EXTERNAL_GROUP = "external.metrics.k8s.io";
/** Versions that the client of custom metrics supports, the latest first. */
const CUSTOM_VERSIONS = ["v1beta2", "v1beta1"];
const EXTERNAL_VERSION = "v1beta1";
/** The default period over which a metric was measured. Source: metricServerDefaultMetricWindow. */
const WINDOW_SECONDS = 60;

/**
 * Sends a request to an aggregated API server. Resolves to the JSON text of the response, or rejects with the error
 * message that client-go would give.
 */
export type AggregatedApiFetcher = (request: AggregatedApiRequest) => Promise<string>;

interface MetricValue {
  readonly describedObject?: { readonly name?: string };
  readonly timestamp?: string;
  /** The period over which the metric was measured. Older API versions call this field `window`. */
  readonly windowSeconds?: number;
  readonly window?: number;
  readonly value: string;
}

const toMetricReading = ({
  describedObject,
  timestamp = "",
  windowSeconds,
  window,
  value,
}: MetricValue): MetricReading => ({
  name: describedObject?.name ?? "",
  value: quantityMilliValue(value),
  timestampMs: Date.parse(timestamp),
  windowMs: (windowSeconds ?? window ?? WINDOW_SECONDS) * 1000,
});

/**
 * Parses a response. The custom metrics client requires it to have a `kind`; the external metrics client does not.
 * Source: apimachinery pkg/runtime/serializer/json Decode.
 */
function parseMetricList(text: string, { requiresKind }: { requiresKind: boolean }): readonly MetricReading[] {
  const {
    kind,
    apiVersion,
    items = [],
  } = JSON.parse(text) as {
    readonly kind?: string;
    readonly apiVersion?: string;
    readonly items?: readonly MetricValue[];
  };
  if (requiresKind && !kind) throw new Error(`Object 'Kind' is missing in '${text}'`);
  if (requiresKind && !apiVersion) throw new Error(`Object 'apiVersion' is missing in '${text}'`);
  return items.map(toMetricReading);
}

interface AdaptersOptions {
  readonly client: Client;
  readonly served: ServedResources;
  readonly fetchAggregatedApi: AggregatedApiFetcher;
}

/** Fetches the current values of an autoscaler's metrics, given the selector of its pods. */
export type AdapterMetricsFetcher = (
  metrics: readonly MetricSpec[],
  namespace: string,
  selector: string,
) => Promise<AdapterResponses>;

/** Lists the registered versions of an API group, highest priority first, as discovery does. */
async function listGroupVersions(client: Client, group: string): Promise<readonly string[]> {
  const { items } = await client.resource(API_SERVICES).list("");
  const groupServices = items
    .filter(({ spec }) => spec?.group === group)
    .sort((a, b) => (b.spec?.versionPriority ?? 0) - (a.spec?.versionPriority ?? 0));
  return groupServices.map(({ spec }) => spec?.version as string);
}

/** The qualified resource name, such as `pods` or `ingresses.networking.k8s.io`. */
function resolveResourceName(served: ServedResources, { apiVersion = "", kind }: CrossVersionObjectReference): string {
  const group = groupOf(apiVersion);
  const found = served.list().find((resource) => resource.group === group && resource.kind === kind);
  const groupKind = group === "" ? kind : `${kind}.${group}`;
  if (!found)
    throw new Error(
      `unable to map kind ${groupKind} to resource: no matches for kind ${JSON.stringify(kind)} in group ${JSON.stringify(group)}`,
    );
  return group === "" ? found.resource : `${found.resource}.${group}`;
}

/** The objects that a custom metric describes: one named object, or those that match a selector. */
interface CustomMetricTarget {
  readonly namespace: string;
  readonly resource: string;
  /** The name of the object, or `*` if there is a selector. */
  readonly name: string;
  readonly labelSelector?: string;
}

async function fetchCustomMetric(
  fetchAggregatedApi: AggregatedApiFetcher,
  version: string,
  metric: MetricIdentifier,
  { namespace, resource, name, labelSelector }: CustomMetricTarget,
): Promise<readonly MetricReading[]> {
  // The metrics of a namespace itself have a different path from those of the objects in it.
  const isNamespace = resource === "namespaces";
  const subpath = isNamespace ? `metrics/${metric.name}` : `${resource}/${name}/${metric.name}`;
  const metricLabelSelector = String(labelSelectorAsSelector(metric.selector));
  const description = isNamespace ? `metrics.${CUSTOM_GROUP} ${metric.name}` : `${resource}.${CUSTOM_GROUP} ${name}`;
  const text = await fetchAggregatedApi({
    group: CUSTOM_GROUP,
    version,
    resourceDescription: description,
    path: `namespaces/${namespace}/${subpath}`,
    query: { ...(labelSelector ? { labelSelector } : {}), ...(metricLabelSelector ? { metricLabelSelector } : {}) },
  });

  const readings = parseMetricList(text, { requiresKind: true });
  if (labelSelector === undefined && readings.length !== 1)
    throw new Error(`the custom metrics API server returned ${readings.length} results when we asked for exactly one`);
  return readings;
}

async function fetchExternalMetric(
  fetchAggregatedApi: AggregatedApiFetcher,
  { name, selector }: MetricIdentifier,
  namespace: string,
): Promise<readonly MetricReading[]> {
  const labelSelector = String(labelSelectorAsSelector(selector));
  const description = `${name}.${EXTERNAL_GROUP}`;
  const text = await fetchAggregatedApi({
    group: EXTERNAL_GROUP,
    version: EXTERNAL_VERSION,
    path: `namespaces/${namespace}/${name}`,
    query: labelSelector ? { labelSelector } : {},
    resourceDescription: description,
  });
  return parseMetricList(text, { requiresKind: false });
}

export function createAdapterMetricsFetcher({
  client,
  served,
  fetchAggregatedApi,
}: AdaptersOptions): AdapterMetricsFetcher {
  return async (metrics, namespace, selector) => {
    const hasCustomMetrics = metrics.some(({ pods, object }) => pods || object);
    const customApiVersions = hasCustomMetrics ? await listGroupVersions(client, CUSTOM_GROUP) : [];
    const supportedVersion = customApiVersions.find((version) => CUSTOM_VERSIONS.includes(version));

    /** Returns undefined for a metric that needs no adapter, or if no custom metrics API is registered. */
    const fetchMetric = ({ pods, object, external }: MetricSpec): Promise<readonly MetricReading[]> | undefined => {
      if (external) return fetchExternalMetric(fetchAggregatedApi, external.metric, namespace);
      if (customApiVersions.length === 0 || !(pods ?? object)) return undefined;
      if (!supportedVersion) throw new Error("no known available metric versions found");
      if (pods) {
        const selectedPods = { namespace, resource: "pods", name: "*", labelSelector: selector };
        return fetchCustomMetric(fetchAggregatedApi, supportedVersion, pods.metric, selectedPods);
      }
      const { describedObject, metric } = object as NonNullable<MetricSpec["object"]>;
      const target = { namespace, resource: resolveResourceName(served, describedObject), name: describedObject.name };
      return fetchCustomMetric(fetchAggregatedApi, supportedVersion, metric, target);
    };

    const responses = new Map<MetricSpec, AdapterResponse>();
    const storeResponse = async (spec: MetricSpec): Promise<void> => {
      try {
        const readings = await fetchMetric(spec);
        if (readings) responses.set(spec, readings);
      } catch (error) {
        responses.set(spec, errorMessage(error));
      }
    };
    await Promise.all(metrics.map(storeResponse));
    return responses;
  };
}
