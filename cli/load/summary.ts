import type { LoadSummary } from "../../testing/load/report.js";
import { dim } from "../print.js";

const formatDuration = (ms = 0): string => {
  if (ms < 10) return `${ms.toFixed(1)} ms`;
  return ms < 1000 ? `${Math.round(ms)} ms` : `${(ms / 1000).toFixed(1)} s`;
};

/** Formats the result of a run: a table of requests, a table of pods, and the errors. */
export function formatSummary({ seconds, requests, errors, pods }: LoadSummary): readonly string[] {
  const total = requests.reduce((sum, { count }) => sum + count, 0);
  const cells = (
    name: readonly string[],
    { count, p50Ms, p99Ms }: { count: number; p50Ms?: number; p99Ms?: number },
  ): string[] => [...name, String(count), formatDuration(p50Ms), formatDuration(p99Ms)];
  const podRows =
    pods && pods.scheduled.count + pods.waiting > 0
      ? [cells(["scheduled"], pods.scheduled), cells(["running"], pods.running)]
      : [];
  return [
    `${total} requests in ${seconds.toFixed(1)} s: ${Math.round(total / Math.max(seconds, 0.1))} per second`,
    "",
    ...formatTable([
      ["VERB", "RESOURCE", "COUNT", "P50", "P99", "ERRORS"],
      ...requests.map((row) => [...cells([row.verb, row.resource], row), String(row.errors)]),
    ]),
    ...(podRows.length > 0 ? ["", ...formatTable([["PODS", "COUNT", "P50", "P99"], ...podRows])] : []),
    ...(pods && pods.waiting > 0 ? [`${pods.waiting} pods are not running yet`] : []),
    ...(errors.length > 0
      ? ["", ...errors.map(({ reason, count, message }) => `${count} × ${reason}: ${message}`)]
      : []),
  ];
}

function formatTable(rows: readonly (readonly string[])[]): string[] {
  const widths = rows[0].map((_, i) => Math.max(...rows.map((row) => row[i].length)));
  return rows.map((row, i) => {
    const line = row
      .map((cell, j) => cell.padEnd(widths[j]))
      .join("   ")
      .trimEnd();
    return i === 0 ? dim(line) : line;
  });
}
