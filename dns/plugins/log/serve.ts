import { type DnsAnswer, RCODE, TYPE, typeOf } from "../../../api/dns-wire/records.js";
import { isInZone } from "../../corefile/zones.js";
import { type DnsPlugin, mapAnswer, type Print, preventCaching } from "../plugin.js";
import { formatLogLine } from "./format.js";

export type ResponseClass = "all" | "success" | "denial" | "error";

/**
 * A rule that selects queries to log: the name must be in `zone`, and the answer in one of `classes`. `zone` is lower
 * case, without the trailing dot.
 */
export interface DnsLogRule {
  readonly zone: string;
  readonly format: string;
  readonly classes: readonly ResponseClass[];
}

/**
 * Classifies an answer as a success, a denial (NXDOMAIN or NODATA) or an error. Source: CoreDNS plugin/pkg/response
 * Typify and Classify.
 */
export function classifyAnswer(
  { rcode, answers, authorities }: DnsAnswer,
  type: number,
): Exclude<ResponseClass, "all"> {
  if (type === TYPE.AXFR || type === TYPE.IXFR) return "error";
  if (rcode === RCODE.NXDOMAIN) return answers.length > 0 ? "error" : "denial";
  if (rcode !== RCODE.NOERROR) return "error";
  const isNoData = answers.length === 0 && authorities.some(({ data }) => typeOf(data) === TYPE.SOA);
  return isNoData ? "denial" : "success";
}

/**
 * Logs each query according to the first rule that matches its name. `now` returns the real time in milliseconds.
 * Source: CoreDNS plugin/log.
 */
export const log = (rules: readonly DnsLogRule[], print: Print, now: () => number): DnsPlugin => ({
  name: "log",
  serve(request, next) {
    const rule = rules.find(({ zone }) => isInZone(request.name, zone));
    if (!rule) return next(request);
    const started = now();
    return mapAnswer(next(request), (answer) => {
      const { classes, format } = rule;
      if (classes.includes("all") || classes.includes(classifyAnswer(answer, request.question.type)))
        print("info", formatLogLine(format, { request, answer, durationMs: now() - started }));
      // Bypass the response cache, so that every query is logged.
      return preventCaching(answer);
    });
  },
});
