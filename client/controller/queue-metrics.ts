/** The metrics of work queues, with upstream's names. Source: component-base metrics/prometheus/workqueue. */
import { formatMetrics, Histogram, type MetricFamily } from "../../api/kinds/prometheus.js";

/** The histogram buckets, matching upstream's ExponentialBuckets(10e-9, 10, 10). */
const BUCKETS = [1e-8, 1e-7, 1e-6, 1e-5, 1e-4, 1e-3, 0.01, 0.1, 1, 10];

/** The metrics shared by all queues with the same name. */
interface QueueMetrics {
  adds: number;
  retries: number;
  depth: number;
  /** How long keys waited in the queue, in seconds. */
  readonly queueDuration: Histogram;
  /** How long keys took to process, in seconds. */
  readonly workDuration: Histogram;
}

export class WorkQueueMetrics {
  private readonly queues = new Map<string, QueueMetrics>();

  forQueue(name: string): QueueMetrics {
    const metrics = this.queues.get(name) ?? {
      adds: 0,
      retries: 0,
      depth: 0,
      queueDuration: new Histogram(BUCKETS),
      workDuration: new Histogram(BUCKETS),
    };
    this.queues.set(name, metrics);
    return metrics;
  }

  /** Names the queues that have waiting or running keys. */
  busyQueues(): string[] {
    return [...this.queues].flatMap(([name, { depth, queueDuration, workDuration }]) =>
      depth > 0 || queueDuration.count > workDuration.count ? [name] : [],
    );
  }

  /** Formats the metrics of all queues in the text format of Prometheus. */
  text(): string {
    const family = (
      name: string,
      type: MetricFamily["type"],
      help: string,
      forQueue: (metrics: QueueMetrics) => number | Histogram,
    ): MetricFamily => ({
      name: `workqueue_${name}`,
      type,
      help: `[ALPHA] ${help}`,
      samples: [...this.queues].map(([queue, metrics]) => ({ labels: { name: queue }, value: forQueue(metrics) })),
    });
    return formatMetrics([
      family("adds_total", "counter", "Total number of adds handled by workqueue", ({ adds }) => adds),
      family("retries_total", "counter", "Total number of retries handled by workqueue", ({ retries }) => retries),
      family("depth", "gauge", "Current depth of workqueue", ({ depth }) => depth),
      family(
        "queue_duration_seconds",
        "histogram",
        "How long in seconds an item stays in workqueue before being requested.",
        ({ queueDuration }) => queueDuration,
      ),
      family(
        "work_duration_seconds",
        "histogram",
        "How long in seconds processing an item from workqueue takes.",
        ({ workDuration }) => workDuration,
      ),
    ]);
  }
}
