/** Counts the responses, errors and warnings of a run. */
import { Latencies } from "./latencies.js";
import type { PodTimes } from "./pod-times.js";

interface ResponseCounts {
  readonly verb: string;
  readonly resource: string;
  readonly latencies: Latencies;
  errors: number;
}

interface LoadFailure {
  count: number;
  /** The message of the first occurrence. */
  readonly message: string;
}

/** The maximum number of distinct warnings. Warnings can contain object names, so there could be one per object. */
const MAX_WARNINGS = 20;

export class LoadReport {
  private readonly countsByOperation = new Map<string, ResponseCounts>();
  private readonly failures = new Map<string, LoadFailure>();
  private readonly warnings = new Set<string>();
  requests = 0;
  errors = 0;

  /** `onWarning` is called once for each distinct warning. */
  constructor(private readonly onWarning?: (warning: string) => void) {}

  /** Reports a server warning, such as an unknown field, unless it was reported before. */
  recordWarning({ verb, resource }: { readonly verb: string; readonly resource: string }, text: string): void {
    const warning = `${verb} ${resource}: ${text}`;
    if (this.warnings.size > MAX_WARNINGS || this.warnings.has(warning)) return;
    this.warnings.add(warning);
    this.onWarning?.(this.warnings.size > MAX_WARNINGS ? "further warnings are not shown" : warning);
  }

  /** Records a response. `failure` has a reason, such as `409 AlreadyExists`, and a message. */
  recordResponse(
    { verb, resource }: { readonly verb: string; readonly resource: string },
    ms: number,
    failure?: readonly [reason: string, message: string],
  ): void {
    const key = `${verb} ${resource}`;
    const counts = this.countsByOperation.getOrInsertComputed(key, () => ({
      verb,
      resource,
      latencies: new Latencies(),
      errors: 0,
    }));
    counts.latencies.add(ms);
    this.requests++;
    if (!failure) return;
    counts.errors++;
    this.errors++;
    const [reason, message] = failure;
    const existing = this.failures.get(reason);
    if (existing) existing.count++;
    else this.failures.set(reason, { count: 1, message });
  }

  /** Returns the result, as `--json` prints it. */
  summary(seconds: number, pods?: PodTimes) {
    const times = (latencies: Latencies) => ({
      count: latencies.count,
      p50Ms: latencies.quantile(0.5),
      p99Ms: latencies.quantile(0.99),
    });
    return {
      seconds: Number(seconds.toFixed(2)),
      requests: [...this.countsByOperation.values()].map(({ verb, resource, latencies, errors }) => ({
        verb,
        resource,
        ...times(latencies),
        errors,
      })),
      errors: [...this.failures].map(([reason, { count, message }]) => ({ reason, count, message })),
      pods: pods && {
        scheduled: times(pods.createToSchedule),
        running: times(pods.createToRun),
        waiting: pods.pendingCount,
      },
    };
  }
}

export type LoadSummary = ReturnType<LoadReport["summary"]>;
