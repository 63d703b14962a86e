import { typeName } from "../../../api/dns-wire/types.js";
import { tryWithWorkLimit, WorkLimitError } from "../../../api/machinery/work.js";
import type { LimitedRegExp } from "../../../api/regexp/backtracking/index.js";
import { type DnsPlugin, mapAnswer, type Print, preventCaching } from "../plugin.js";

/** A `consolidate` rule. Errors that match its pattern are counted and logged as one line per period. */
export interface Consolidation {
  readonly pattern: Pick<LimitedRegExp, "test">;
  readonly patternText: string;
  readonly period: { readonly ms: number; readonly text: string };
  readonly level: DnsLogLevel;
  /** Whether the first error of each period is logged immediately. */
  readonly showFirst: boolean;
}

export type DnsLogLevel = "warning" | "error" | "info" | "debug";

/** Schedules `run` after `ms` of real time. Returns a function that cancels the timer and calls `run` immediately. */
export type ScheduleFlush = (run: () => void, ms: number) => () => void;

/** Logs failed queries. Source: CoreDNS plugin/errors. */
export function errors(consolidations: readonly Consolidation[], print: Print, schedule: ScheduleFlush): DnsPlugin {
  const counts = consolidations.map(() => 0);
  const pendingFlushes = new Map<number, () => void>();

  /** Ends a rule's period, and logs how many errors it had. */
  const flush = (ruleIndex: number): void => {
    const count = counts[ruleIndex];
    counts[ruleIndex] = 0;
    pendingFlushes.delete(ruleIndex);
    const { level, patternText, period, showFirst } = consolidations[ruleIndex];
    if (count > 1 || !showFirst)
      print(level, `plugin/errors: ${count} errors like '${patternText}' occurred in last ${period.text}`);
  };

  /**
   * Counts an error for a `consolidate` rule. The first error starts the rule's period, and is the only one that may be
   * logged.
   */
  const consolidate = (ruleIndex: number, line: string): void => {
    counts[ruleIndex]++;
    if (counts[ruleIndex] > 1) return;
    const { period, showFirst, level } = consolidations[ruleIndex];
    const flushNow = schedule(() => flush(ruleIndex), period.ms);
    pendingFlushes.set(ruleIndex, flushNow);
    if (showFirst) print(level, line);
  };

  return {
    name: "errors",
    serve: (request, next) =>
      mapAnswer(next(request), (answer) => {
        const { error, rcode } = answer;
        if (error === undefined || answer.isErrorHandled) return answer;

        const line = `plugin/errors: ${rcode} ${request.name}. ${typeName(request.question.type)}: ${error}`;
        const ruleIndex = tryWithWorkLimit("query", () =>
          consolidations.findIndex(({ pattern }) => pattern.test(error)),
        );
        if (ruleIndex instanceof WorkLimitError) print("error", `${line} (not consolidated: ${ruleIndex.message})`);
        else if (ruleIndex < 0) print("error", line);
        else consolidate(ruleIndex, line);

        // Bypass the response cache, so that every failure is logged.
        return preventCaching(answer);
      }),
    async stop() {
      for (const flushNow of pendingFlushes.values()) flushNow();
    },
  };
}
