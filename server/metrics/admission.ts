/** Metrics of admission. Source: apiserver pkg/admission/metrics. */

import { Histogram, type MetricFamily, type MetricLabels } from "../../api/kinds/prometheus.js";
import { BoundedMap } from "../../api/machinery/bounded-map.js";
import type { AdmissionStep } from "../pipeline/admission/chain.js";
import type { WebhookAccessor } from "../pipeline/admission/webhooks/accessors.js";
import type { WebhookOutcome } from "../pipeline/admission/webhooks/call.js";
import type { AdmissionPlugin } from "../pipeline/contracts/admission.js";

const BUCKETS = [0.005, 0.025, 0.1, 0.5, 1, 2.5];
const WEBHOOK_BUCKETS = [...BUCKETS, 10, 25];
/** Users choose the names of webhooks, so the number of series needs a limit. */
const MAX_SERIES = 2000;
/**
 * Clamps a webhook's rejection code to 400-600, for use as a metric label. Sources: webhookerrors.ToStatusErr,
 * ObserveWebhook.
 */
const rejectionCode = (code = 0): number => Math.min(Math.max(code, 400), 600);
/** The code for a webhook that does not answer. Source: callHook. */
const CALL_FAILED_CODE = 503;

/** Metric values by label set. The oldest series is evicted when there are too many. */
class LabelledValues<T> {
  private readonly all = new BoundedMap<string, { readonly labels: MetricLabels; value: T }>(MAX_SERIES);

  constructor(private readonly createValue: () => T) {}

  /** Gets or creates a series. `labels` is called only for a new key. */
  get(key: string, labels: () => MetricLabels): { value: T } {
    let series = this.all.get(key);
    if (!series) {
      series = { labels: labels(), value: this.createValue() };
      this.all.set(key, series);
    }
    return series;
  }

  get samples(): readonly { readonly labels: MetricLabels; readonly value: T }[] {
    return [...this.all.values()];
  }
}

const zero = (): number => 0;

/**
 * Only one in this many runs of an admission step is timed, because reading the clock takes longer than most plugins.
 * The other runs report the last measured durations.
 */
const SAMPLE_INTERVAL = 32;

/** The metrics of one admission step (admit or validate) for one operation, such as CREATE. */
interface AdmissionStepMetrics {
  runCount: number;
  /** The durations of each plugin, for the requests that the plugin allowed. */
  plugins: readonly Histogram[];
  /** The last measured duration of each plugin. */
  seconds: readonly number[];
  /** The durations of the whole step, for the requests that were allowed. */
  readonly all: Histogram;
}

export class AdmissionMetrics {
  private readonly metricsByStep: Readonly<Record<AdmissionStep, Map<string, AdmissionStepMetrics>>> = {
    admit: new Map(),
    validate: new Map(),
  };
  private readonly steps = new LabelledValues(() => new Histogram(BUCKETS));
  private readonly plugins = new LabelledValues(() => new Histogram(BUCKETS));
  private readonly webhooks = new LabelledValues(() => new Histogram(WEBHOOK_BUCKETS));
  private readonly requests = new LabelledValues(zero);
  private readonly rejections = new LabelledValues(zero);
  private readonly failOpen = new LabelledValues(zero);

  /** Counts a run of a step, and returns whether this run should be timed. */
  beginStep(step: AdmissionStep, operation: string): boolean {
    return this.metricsFor(step, operation).runCount++ % SAMPLE_INTERVAL === 0;
  }

  /**
   * Records the durations of a step's plugins. `timestamps` is given only for a timed run. It has the time at which the
   * step began, followed by the time at which each plugin finished, in milliseconds.
   */
  endStep(
    step: AdmissionStep,
    operation: string,
    plugins: readonly AdmissionPlugin[],
    rejectedIndex: number | undefined,
    timestamps?: readonly number[],
  ): void {
    const metrics = this.metricsFor(step, operation);
    if (metrics.plugins.length === 0)
      metrics.plugins = plugins.map(({ name }) =>
        this.pluginHistogram({ name, type: step, operation, rejected: "false" }),
      );
    if (timestamps) metrics.seconds = plugins.map((_, i) => (timestamps[i + 1] - timestamps[i]) / 1000);

    let sum = 0;
    const passedPluginCount = rejectedIndex ?? plugins.length;
    for (let i = 0; i < passedPluginCount; i++) {
      const seconds = metrics.seconds[i] ?? 0;
      metrics.plugins[i]?.observe(seconds);
      sum += seconds;
    }
    if (rejectedIndex === undefined) {
      metrics.all.observe(sum);
      return;
    }

    const labels = { type: step, operation, rejected: "true" };
    const name = plugins[rejectedIndex]?.name ?? "";
    this.pluginHistogram({ name, ...labels }).observe(metrics.seconds[rejectedIndex] ?? 0);
    this.steps.get(`${step} ${operation} true`, () => labels).value.observe(sum);
  }

  private pluginHistogram(labels: MetricLabels): Histogram {
    return this.plugins.get(Object.values(labels).join(" "), () => labels).value;
  }

  private metricsFor(type: AdmissionStep, operation: string): AdmissionStepMetrics {
    let metrics = this.metricsByStep[type].get(operation);
    if (!metrics) {
      const all = this.steps.get(`${type} ${operation} false`, () => ({ type, operation, rejected: "false" })).value;
      metrics = { runCount: 0, plugins: [], seconds: [], all };
      this.metricsByStep[type].set(operation, metrics);
    }
    return metrics;
  }

  /** Counts the result of a call to a webhook. */
  webhook(
    { name, isOptional }: Pick<WebhookAccessor, "name" | "isOptional">,
    mutating: boolean,
    operation: string,
    outcome: WebhookOutcome,
    ms: number,
  ): void {
    const type = mutating ? "admit" : "validating";
    const hasResponded = "verdict" in outcome;
    const rejected = hasResponded ? !outcome.verdict.allowed : !isOptional;
    let code: number;
    if (hasResponded) code = outcome.verdict.allowed ? 200 : rejectionCode(outcome.verdict.result?.code);
    else code = CALL_FAILED_CODE;

    const labels = { name, type, operation };
    const key = `${name} ${type} ${operation}`;
    const durations = this.webhooks.get(`${key} ${rejected}`, () => ({ ...labels, rejected: String(rejected) }));
    durations.value.observe(ms / 1000);
    const requestCounter = this.requests.get(`${key} ${code} ${rejected}`, () => ({
      ...labels,
      code: String(code),
      rejected: String(rejected),
    }));
    requestCounter.value++;

    if (rejected) {
      const error = hasResponded ? "no_error" : "calling_webhook_error";
      const rejectionCounter = this.rejections.get(`${key} ${error} ${code}`, () => ({
        ...labels,
        error_type: error,
        rejection_code: String(code),
      }));
      rejectionCounter.value++;
    } else if (!hasResponded) {
      const failOpenCounter = this.failOpen.get(`${name} ${type}`, () => ({ name, type }));
      failOpenCounter.value++;
    }
  }

  families(): readonly MetricFamily[] {
    const family = (
      name: string,
      type: MetricFamily["type"],
      help: string,
      { samples }: LabelledValues<Histogram> | LabelledValues<number>,
    ): MetricFamily => ({
      name: `apiserver_admission_${name}`,
      help,
      type,
      samples,
    });
    return [
      family(
        "step_admission_duration_seconds",
        "histogram",
        "[STABLE] Admission sub-step latency histogram in seconds, broken out for each operation and API resource and step type (validate or admit).",
        this.steps,
      ),
      family(
        "controller_admission_duration_seconds",
        "histogram",
        "[STABLE] Admission controller latency histogram in seconds, identified by name and broken out for each operation and API resource and type (validate or admit).",
        this.plugins,
      ),
      family(
        "webhook_admission_duration_seconds",
        "histogram",
        "[STABLE] Admission webhook latency histogram in seconds, identified by name and broken out for each operation and API resource and type (validate or admit).",
        this.webhooks,
      ),
      family(
        "webhook_request_total",
        "counter",
        "[ALPHA] Admission webhook request total, identified by name and broken out for each admission type (validating or admit) and operation.",
        this.requests,
      ),
      family(
        "webhook_rejection_count",
        "counter",
        "[ALPHA] Admission webhook rejection count, identified by name and broken out for each admission type (validating or admit) and operation.",
        this.rejections,
      ),
      family(
        "webhook_fail_open_count",
        "counter",
        "[ALPHA] Admission webhook fail open count, identified by name and broken out for each admission type (validating or admit).",
        this.failOpen,
      ),
    ];
  }
}
