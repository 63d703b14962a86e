/** Adds up the answers of a run, and shows them. */
import { dim } from "../../cli/print.js";
import { Latencies } from "./latencies.js";
import type { PodTimes } from "./pod-times.js";

interface AnswerCounts {
  readonly verb: string;
  readonly resource: string;
  readonly latencies: Latencies;
  errors: number;
}

interface LoadFailure {
  count: number;
  /** The message of the first one. */
  readonly message: string;
}

/** Warnings that contain the name of an object would otherwise never end. */
const MAX_WARNINGS = 20;

export class LoadReport {
  private readonly all = new Map<string, AnswerCounts>();
  private readonly failures = new Map<string, LoadFailure>();
  private readonly warnings = new Set<string>();
  requests = 0;
  errors = 0;

  /** `onWarning` is called once for each distinct warning. */
  constructor(private readonly onWarning?: (warning: string) => void) {}

  /** The server has warned of something in a request, such as an unknown field. */
  warned({ verb, resource }: { readonly verb: string; readonly resource: string }, text: string): void {
    const warning = `${verb} ${resource}: ${text}`;
    if (this.warnings.size > MAX_WARNINGS || this.warnings.has(warning)) return;
    this.warnings.add(warning);
    this.onWarning?.(this.warnings.size > MAX_WARNINGS ? "further warnings are not shown" : warning);
  }

  /** `failure`: its reason, such as `409 AlreadyExists`, and its message. */
  answered({ verb, resource }: { readonly verb: string; readonly resource: string }, ms: number, failure?: readonly [reason: string, message: string]): void {
    const key = `${verb} ${resource}`;
    const counts = this.all.get(key) ?? { verb, resource, latencies: new Latencies(), errors: 0 };
    this.all.set(key, counts);
    counts.latencies.add(ms);
    this.requests++;
    if (!failure) return;
    counts.errors++;
    this.errors++;
    const [reason, message] = failure;
    const known = this.failures.get(reason);
    if (known) known.count++;
    else this.failures.set(reason, { count: 1, message });
  }

  /** The result for programs. */
  summary(seconds: number, pods?: PodTimes) {
    const times = (latencies: Latencies) => ({ count: latencies.count, p50Ms: latencies.quantile(0.5), p99Ms: latencies.quantile(0.99) });
    return {
      seconds: Number(seconds.toFixed(2)),
      requests: [...this.all.values()].map(({ verb, resource, latencies, errors }) => ({ verb, resource, ...times(latencies), errors })),
      errors: [...this.failures].map(([reason, { count, message }]) => ({ reason, count, message })),
      pods: pods && { scheduled: times(pods.scheduled), running: times(pods.running), waiting: pods.waiting },
    };
  }
}

export type LoadSummary = ReturnType<LoadReport["summary"]>;

const duration = (ms = 0): string => (ms < 10 ? `${ms.toFixed(1)} ms` : ms < 1000 ? `${Math.round(ms)} ms` : `${(ms / 1000).toFixed(1)} s`);

/** Lines for people: a table of the requests, one of the pods, and the errors. */
export function formatSummary({ seconds, requests, errors, pods }: LoadSummary): readonly string[] {
  const total = requests.reduce((sum, { count }) => sum + count, 0);
  const cells = (name: readonly string[], { count, p50Ms, p99Ms }: { count: number; p50Ms?: number; p99Ms?: number }): string[] => [
    ...name,
    String(count),
    duration(p50Ms),
    duration(p99Ms),
  ];
  const podRows = pods && pods.scheduled.count + pods.waiting > 0 ? [cells(["scheduled"], pods.scheduled), cells(["running"], pods.running)] : [];
  return [
    `${total} requests in ${seconds.toFixed(1)} s: ${Math.round(total / Math.max(seconds, 0.1))} per second`,
    "",
    ...table([["VERB", "RESOURCE", "COUNT", "P50", "P99", "ERRORS"], ...requests.map((row) => [...cells([row.verb, row.resource], row), String(row.errors)])]),
    ...(podRows.length > 0 ? ["", ...table([["PODS", "COUNT", "P50", "P99"], ...podRows])] : []),
    ...(pods && pods.waiting > 0 ? [`${pods.waiting} pods do not run yet`] : []),
    ...(errors.length > 0 ? ["", ...errors.map(({ reason, count, message }) => `${count} × ${reason}: ${message}`)] : []),
  ];
}

function table(rows: readonly (readonly string[])[]): string[] {
  const widths = rows[0].map((_, i) => Math.max(...rows.map((row) => row[i].length)));
  return rows.map((row, i) => {
    const line = row
      .map((cell, j) => cell.padEnd(widths[j]))
      .join("   ")
      .trimEnd();
    return i === 0 ? dim(line) : line;
  });
}
