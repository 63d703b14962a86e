/** Metrics in the text format of Prometheus. Source: prometheus/common expfmt text_create.go. */
import { goFloat } from "./go-fmt.js";

export class Histogram {
  readonly #counts: number[];
  #sum = 0;
  #count = 0;

  constructor(readonly bounds: readonly number[]) {
    this.#counts = new Array<number>(bounds.length).fill(0);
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
    const more = labels && `${labels},`;
    const all = labels && `{${labels}}`;
    let below = 0;
    const buckets = this.bounds.map((bound, i) => {
      below += this.#counts[i];
      return `${name}_bucket{${more}le="${goFloat(bound)}"} ${goFloat(below)}`;
    });
    return [
      ...buckets,
      `${name}_bucket{${more}le="+Inf"} ${goFloat(this.#count)}`,
      `${name}_sum${all} ${goFloat(this.#sum)}`,
      `${name}_count${all} ${goFloat(this.#count)}`,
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
const escaped = (text: string): string => text.replace(/[\\"\n]/g, (sign) => ESCAPES[sign] ?? sign);

/** Formats labels in the same order as the Prometheus client library. */
export const labelText = (labels: MetricLabels): string =>
  Object.entries(labels)
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([key, text]) => `${key}="${escaped(text)}"`)
    .join(",");

function linesOf(name: string, { labels = {}, value, time }: MetricSample): string[] {
  const written = labelText(labels);
  if (value instanceof Histogram) return value.lines(name, written);
  return [`${name}${written && `{${written}}`} ${goFloat(value)}${time === undefined ? "" : ` ${time}`}`];
}

/** Formats metric families in name order, omitting families without samples. */
export const formatMetrics = (families: readonly MetricFamily[]): string =>
  families
    .filter(({ samples }) => samples.length > 0)
    .sort((a, b) => (a.name < b.name ? -1 : 1))
    .flatMap(({ name, help, type, samples }) => [
      `# HELP ${name} ${help}`,
      `# TYPE ${name} ${type}`,
      ...samples.flatMap((sample) => linesOf(name, sample)),
    ])
    .map((line) => `${line}\n`)
    .join("");
