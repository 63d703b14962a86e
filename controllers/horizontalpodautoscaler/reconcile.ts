/**
 * Reconciles an autoscaler: reads its target's scale, plans, and resizes the target. Source:
 * pkg/controller/podautoscaler/horizontal.go.
 */

import { groupOf, referenceNamesOf } from "../../api/kinds/kind.js";
import { parseLabelSelector, type Selector } from "../../api/kinds/labels.js";
import { METRICS_API_SERVICE_NAME } from "../../api/kinds/metrics/index.js";
import type { Features } from "../../api/kinds/releases/types.js";
import type { PodMetrics } from "../../api/kinds/schema/api/metrics.v1beta1.js";
import { semanticEqual } from "../../api/kinds/validation/equality.js";
import { API_SERVICES, keyOf, type Pod, splitKey, withGvk } from "../../client/api.js";
import type { Client, Informer, ScaleObject } from "../../client/client.js";
import type { Clock, EventRecorder } from "../../client/component/types.js";
import type { ReconcileResult } from "../../client/controller/types.js";
import { errorMessage, isConflict, isNotFound } from "../../client/errors.js";
import type { ServedResource, ServedResources } from "../runtime/served-resources.js";
import type { AdapterMetricsFetcher } from "./adapters.js";
import { notServedMessage } from "./custom-metrics.js";
import type { ScaleHistory } from "./history.js";
import {
  type Autoscaler,
  type AutoscalerPlan,
  type AutoscalerStatus,
  needsMetrics,
  plan,
  planAfterRescale,
  planWithoutScale,
  type ScaleTarget,
} from "./plan.js";

export const AUTOSCALERS = { group: "autoscaling", version: "v2", resource: "horizontalpodautoscalers" } as const;
const POD_METRICS = { group: "metrics.k8s.io", version: "v1beta1", resource: "pods" } as const;
const GVK = { apiVersion: "autoscaling/v2", kind: "HorizontalPodAutoscaler" };
/** The interval between syncs of an autoscaler (--horizontal-pod-autoscaler-sync-period). */
export const SYNC_MS = 15_000;
/** The number of attempts in client-go's retry.DefaultRetry. */
const MAX_RESIZE_ATTEMPTS = 5;

interface AutoscalerDeps {
  readonly features: Features;
  readonly client: Client;
  /** Queries the custom and external metrics APIs. */
  readonly fetchAdapterMetrics: AdapterMetricsFetcher;
  readonly autoscalers: Informer<Autoscaler>;
  readonly pods: Informer<Pod>;
  /** The resources that the API server serves, used to find the resource of a target's kind. */
  readonly served: ServedResources;
  readonly clock: Clock;
  readonly recorder: EventRecorder;
}

interface ResourceScale {
  readonly resource: ServedResource;
  readonly scale: ScaleObject;
}

interface AutoscalerReconciler {
  reconcile(key: string): Promise<ReconcileResult>;
  /** Drops the selector and scaling history that are remembered for an autoscaler. */
  forget(key: string): void;
  /** The keys of the autoscalers that may select a pod. */
  autoscalersForPod(pod: Pod): readonly string[];
  /** Returns the keys of the autoscalers in a namespace. */
  autoscalersInNamespace(namespace?: string): readonly string[];
}

/** Tries each served resource of the target's kind until one returns a scale. Throws the first error if none does. */
async function fetchScale({ client, served }: AutoscalerDeps, hpa: Autoscaler): Promise<ResourceScale> {
  const { apiVersion = "", kind, name } = hpa.spec.scaleTargetRef;
  const group = groupOf(apiVersion);
  const candidateResources = served
    .list()
    .filter((resource) => resource.group === group && referenceNamesOf(resource).includes(kind));
  if (candidateResources.length === 0)
    throw new Error(`no matches for kind ${JSON.stringify(kind)} in group ${JSON.stringify(group)}`);

  let firstError: unknown;
  for (const resource of candidateResources) {
    try {
      return { resource, scale: await client.resource(resource).getScale(hpa.metadata.namespace ?? "", name) };
    } catch (error) {
      firstError ??= error;
    }
  }
  throw firstError;
}

/** Sets the target's replica count, retrying on conflicts. Returns the error message if that fails. */
async function resize(
  client: Client,
  { resource, scale }: ResourceScale,
  replicas: number,
): Promise<string | undefined> {
  const targetClient = client.resource(resource);
  const { namespace = "", name = "" } = scale.metadata;
  let latest = scale;
  for (let attempt = 1; ; attempt++) {
    try {
      await targetClient.updateScale(namespace, { ...latest, spec: { ...latest.spec, replicas } });
      return undefined;
    } catch (error) {
      if (!isConflict(error) || attempt >= MAX_RESIZE_ATTEMPTS) return errorMessage(error);
      latest = await targetClient.getScale(namespace, name).catch(() => latest);
    }
  }
}

async function writeStatus(
  { client, recorder }: AutoscalerDeps,
  hpa: Autoscaler,
  status: AutoscalerStatus,
): Promise<void> {
  if (semanticEqual(status, hpa.status ?? {})) return;
  const { namespace = "", name = "" } = hpa.metadata;
  try {
    await client
      .resource(AUTOSCALERS)
      .modify(namespace, name, (current) => ({ ...current, status }), { subresource: "status" });
  } catch (error) {
    if (!isNotFound(error)) recorder.event(withGvk(hpa, GVK), "Warning", "FailedUpdateStatus", errorMessage(error));
  }
}

/** Fetches the pods' resource usage. If that fails, returns the error message that client-go would give. */
async function fetchPodMetrics(
  client: Client,
  namespace: string,
  labelSelector: string,
): Promise<ScaleTarget["metrics"]> {
  try {
    return (await client.resource<PodMetrics>(POD_METRICS).list(namespace, { labelSelector })).items;
  } catch (error) {
    if (!isNotFound(error)) return errorMessage(error);
  }
  // The error message depends on whether an APIService is registered for the metrics API.
  const isRegistered = await client
    .resource(API_SERVICES)
    .get("", METRICS_API_SERVICE_NAME)
    .then(({ spec }) => Boolean(spec?.service))
    .catch(() => false);
  return isRegistered
    ? "the server is currently unable to handle the request (get pods.metrics.k8s.io)"
    : notServedMessage("pods.metrics.k8s.io");
}

/** Creates the reconciler. It requeues every autoscaler after the sync period, even after an error. */
export function createReconcile(deps: AutoscalerDeps): AutoscalerReconciler {
  const { features, client, fetchAdapterMetrics, autoscalers, pods, clock, recorder } = deps;
  /** The last seen selector of each autoscaler's target, used to detect autoscalers that control the same pods. */
  const selectors = new Map<string, Selector>();
  /** As upstream, scaling history is kept only in memory, so a restart begins from the current replica count. */
  const histories = new Map<string, ScaleHistory>();

  const selectPods = (namespace: string, selector: Selector): Pod[] =>
    pods.list(namespace).filter((pod) => selector.matches(pod.metadata.labels ?? {}));

  /**
   * Stores the autoscaler's selector in `selectors`. Returns a fault if the selector is invalid, or if another
   * autoscaler selects the same pods.
   */
  function registerSelector(hpa: Autoscaler, text: string): ScaleTarget["selectorFault"] {
    let selector: Selector;
    try {
      selector = parseLabelSelector(text);
    } catch (error) {
      return {
        reason: "InvalidSelector",
        message: `couldn't convert selector into a corresponding internal selector object: ${errorMessage(error)}`,
      };
    }
    const { namespace = "" } = hpa.metadata;
    selectors.set(keyOf(hpa), selector);

    const namespaceSelectors = [...selectors].filter(([key]) => key.startsWith(`${namespace}/`));
    if (namespaceSelectors.length < 2) return undefined;
    const selectedPods = selectPods(namespace, selector);
    const overlapping = namespaceSelectors
      .filter(([, other]) => selectedPods.some((pod) => other.matches(pod.metadata.labels ?? {})))
      .map(([key]) => key);
    if (overlapping.length < 2) return undefined;

    const owners = features.HPARewordedErrors
      ? `more than one HPA (e.g. [${overlapping.slice(0, 2).join(" ")}])`
      : `multiple HPAs: [${overlapping.join(" ")}]`;
    return {
      reason: "AmbiguousSelector",
      message: `pods by selector ${text} are controlled by ${owners}`,
    };
  }

  const autoscalersInNamespace = (namespace?: string): readonly string[] =>
    [...selectors.keys()].filter((key) => splitKey(key).namespace === namespace);

  /** Collects what the plan needs to know about the target, including its metrics. Also registers its selector. */
  async function observeTarget(hpa: Autoscaler, scale: ScaleObject): Promise<ScaleTarget> {
    const selector: string = scale.status?.selector ?? "";
    const { namespace = "" } = hpa.metadata;
    const selectorFault = selector === "" ? undefined : registerSelector(hpa, selector);
    const targetState = { features, replicas: scale.spec?.replicas ?? 0, selector, selectorFault };

    const metricSpecs = needsMetrics(hpa, targetState) ? (hpa.spec.metrics ?? []) : [];
    const needsPodMetrics = metricSpecs.some(({ resource, containerResource }) => resource ?? containerResource);
    const metrics = needsPodMetrics ? await fetchPodMetrics(client, namespace, selector) : [];
    const adapterResponses = await fetchAdapterMetrics(metricSpecs, namespace, selector);

    const running = scale.status?.replicas ?? 0;
    const parsedSelector = selectors.get(keyOf(hpa));
    const selectedPods = parsedSelector ? selectPods(namespace, parsedSelector) : [];
    return { ...targetState, metrics, answers: adapterResponses, running, pods: selectedPods };
  }

  /**
   * Fetches the target's scale and metrics, and resizes the target if needed. Returns the status, Events and history
   * for the caller to record.
   */
  async function syncTarget(hpa: Autoscaler): Promise<AutoscalerPlan> {
    let target: ResourceScale;
    try {
      target = await fetchScale(deps, hpa);
    } catch (error) {
      return planWithoutScale(hpa, errorMessage(error), clock.now());
    }

    const observedTarget = await observeTarget(hpa, target.scale);
    let result = plan(hpa, observedTarget, clock.now(), histories.get(keyOf(hpa)));
    if (result.rescale) {
      const resizeError = await resize(client, target, result.rescale.replicas);
      result = planAfterRescale(hpa, result, resizeError, clock.now(), features);
    }
    if (!features.HPAGeneration) return result;
    return { ...result, status: { observedGeneration: hpa.metadata.generation ?? 0, ...result.status } };
  }

  return {
    async reconcile(key) {
      const { namespace, name } = splitKey(key);
      const hpa = autoscalers.get(namespace, name);
      if (!hpa) return undefined;
      const { status, events, history, mayChangeLater } = await syncTarget(hpa);
      if (history) histories.set(key, history);
      await writeStatus(deps, hpa, status);
      for (const { type, reason, message } of events) recorder.event(withGvk(hpa, GVK), type, reason, message);
      // If the next sync may decide differently, "scheduled" lets a fast-forwarding clock advance to it.
      return { requeueAfterMs: SYNC_MS, periodic: mayChangeLater ? "scheduled" : "periodic" };
    },
    forget(key) {
      selectors.delete(key);
      histories.delete(key);
    },
    autoscalersForPod: ({ metadata: { namespace, labels = {} } }) =>
      autoscalersInNamespace(namespace).filter((key) => selectors.get(key)?.matches(labels)),
    autoscalersInNamespace,
  };
}
