/** Metrics in the text format of Prometheus. Source: prometheus/common expfmt text_create.go. */

import { byEntryKey } from "../machinery/compare.js";
import { goFloat } from "../machinery/go-json.js";

export class Histogram {
  /** The number of observations in each bucket. Unlike in the output, these counts are not cumulative. */
  readonly #counts: number[];
  #sum = 0;
  #count = 0;

  /** `bounds` are the buckets' inclusive upper limits, in ascending order. */
  constructor(readonly bounds: readonly number[]) {
    this.#counts = new Array<number>(bounds.length).fill(0);
  }

  get count(): number {
    return this.#count;
  }

  observe(value: number): void {
    this.#sum += value;
    this.#count++;
    for (let i = 0; i < this.bounds.length; i++) {
      if (value > this.bounds[i]) continue;
      this.#counts[i]++;
      return;
    }
  }

  /** Formats the histogram's samples. `labels` holds the formatted labels, without braces. */
  lines(name: string, labels: string): string[] {
    const labelPrefix = labels && `${labels},`;
    const labelBlock = labels && `{${labels}}`;
    let cumulative = 0;
    const buckets = this.bounds.map((bound, i) => {
      cumulative += this.#counts[i];
      return `${name}_bucket{${labelPrefix}le="${goFloat(bound)}"} ${goFloat(cumulative)}`;
    });
    return [
      ...buckets,
      `${name}_bucket{${labelPrefix}le="+Inf"} ${goFloat(this.#count)}`,
      `${name}_sum${labelBlock} ${goFloat(this.#sum)}`,
      `${name}_count${labelBlock} ${goFloat(this.#count)}`,
    ];
  }
}

export type MetricLabels = Readonly<Record<string, string>>;

export interface MetricSample {
  readonly labels?: MetricLabels;
  readonly value: number | Histogram;
  /** The sample's timestamp in milliseconds. */
  readonly time?: number;
}

export interface MetricFamily {
  readonly name: string;
  readonly help: string;
  readonly type: "counter" | "gauge" | "histogram";
  readonly samples: readonly MetricSample[];
}

const ESCAPES: Readonly<Record<string, string>> = { "\\": "\\\\", '"': '\\"', "\n": "\\n" };
const escapeLabelValue = (text: string): string => text.replace(/[\\"\n]/g, (char) => ESCAPES[char] ?? char);

/** Formats labels in the same order as the Prometheus client library. */
export const labelText = (labels: MetricLabels): string =>
  Object.entries(labels)
    .sort(byEntryKey)
    .map(([key, text]) => `${key}="${escapeLabelValue(text)}"`)
    .join(",");

function formatSample(name: string, { labels = {}, value, time }: MetricSample): string[] {
  const formattedLabels = labelText(labels);
  if (value instanceof Histogram) return value.lines(name, formattedLabels);
  const labelBlock = formattedLabels && `{${formattedLabels}}`;
  const timeSuffix = time === undefined ? "" : ` ${time}`;
  return [`${name}${labelBlock} ${goFloat(value)}${timeSuffix}`];
}

/** Formats metric families in name order, omitting families without samples. */
export const formatMetrics = (families: readonly MetricFamily[]): string =>
  families
    .filter(({ samples }) => samples.length > 0)
    .sort((a, b) => (a.name < b.name ? -1 : 1))
    .flatMap(({ name, help, type, samples }) => [
      `# HELP ${name} ${help}`,
      `# TYPE ${name} ${type}`,
      ...samples.flatMap((sample) => formatSample(name, sample)),
    ])
    .map((line) => `${line}\n`)
    .join("");

export const gauge = (name: string, help: string, samples: readonly MetricSample[]): MetricFamily => ({
  name,
  help,
  type: "gauge",
  samples,
});
export const counter = (name: string, help: string, samples: readonly MetricSample[]): MetricFamily => ({
  name,
  help,
  type: "counter",
  samples,
});
