import type { LoadSummary } from "../../../testing/load/report.js";
import { dim } from "../../output/print.js";
import { formatTable } from "../../output/table.js";

const formatDuration = (ms = 0): string => {
  if (ms < 10) return `${ms.toFixed(1)} ms`;
  return ms < 1000 ? `${Math.round(ms)} ms` : `${(ms / 1000).toFixed(1)} s`;
};

/** Formats the cells of the columns COUNT, P50 and P99. */
const latencyCells = ({ count, p50Ms, p99Ms }: { count: number; p50Ms?: number; p99Ms?: number }): string[] => [
  String(count),
  formatDuration(p50Ms),
  formatDuration(p99Ms),
];

function formatPodSection(pods: LoadSummary["pods"]): string[] {
  if (!pods || pods.scheduled.count + pods.waiting === 0) return [];
  const lines = formatWithHeader([
    ["PODS", "COUNT", "P50", "P99"],
    ["scheduled", ...latencyCells(pods.scheduled)],
    ["running", ...latencyCells(pods.running)],
  ]);
  if (pods.waiting > 0) lines.push(`${pods.waiting} pods are not running yet`);
  return ["", ...lines];
}

function formatErrorSection(errors: LoadSummary["errors"]): string[] {
  if (errors.length === 0) return [];
  return ["", ...errors.map(({ reason, count, message }) => `${count} × ${reason}: ${message}`)];
}

/** Formats the result of a run: a table of requests, a table of pods, and the errors. */
export function formatSummary({ seconds, requests, errors, pods }: LoadSummary): readonly string[] {
  const total = requests.reduce((sum, { count }) => sum + count, 0);
  return [
    `${total} requests in ${seconds.toFixed(1)} s: ${Math.round(total / Math.max(seconds, 0.1))} per second`,
    "",
    ...formatWithHeader([
      ["VERB", "RESOURCE", "COUNT", "P50", "P99", "ERRORS"],
      ...requests.map((row) => [row.verb, row.resource, ...latencyCells(row), String(row.errors)]),
    ]),
    ...formatPodSection(pods),
    ...formatErrorSection(errors),
  ];
}

const formatWithHeader = (rows: readonly (readonly string[])[]): string[] =>
  formatTable(rows).map((line, i) => (i === 0 ? dim(line) : line));
