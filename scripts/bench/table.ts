import type { UpstreamRatio } from "./compare/compare.js";
import type { DnsLoadComparison, DnsperfReport } from "./compare/dnsperf.js";
import type { BenchReport, Figure } from "./types.js";

const DIGITS = new Intl.NumberFormat("en-US", { maximumFractionDigits: 0 });
const FINE = new Intl.NumberFormat("en-US", { maximumFractionDigits: 1 });

const show = (value: number | null | undefined, unit: string): string =>
  value === null || value === undefined ? "-" : `${(value < 100 ? FINE : DIGITS).format(value)} ${unit}`;

/** Aligns rows in columns; the first and the last column are left-aligned. */
function columns(all: readonly (readonly string[])[]): string[] {
  const widths = all[0].map((_, column) => Math.max(...all.map((row) => row[column].length)));
  return all.map((row) =>
    row
      .map((cell, i) => (i === 0 || i === row.length - 1 ? cell.padEnd(widths[i]) : cell.padStart(widths[i])))
      .join("  ")
      .trimEnd(),
  );
}

/** The report as a text table, one line for each figure. */
export function table(report: BenchReport): string {
  const rows = report.figures.map((figure) => [
    figure.name,
    show(figure.value, figure.unit),
    latency(figure),
    cpu(figure),
    show(figure.ceiling, figure.unit),
    figure.note ?? shareOfBaseline(figure),
  ]);
  const all = [["", "measured", "latency p50 / p99", "server CPU", "ceiling", ""], ...rows];
  const lines = columns(all);
  return [
    `${report.target}; Node ${report.node}, ${report.cpus} CPUs, ${report.settings.workers} requests in flight`,
    "",
    ...lines,
  ].join("\n");
}

/** The comparison of mockube with the real control plane as a text table. */
export function comparisonTable(ratios: readonly UpstreamRatio[]): string {
  const bothTimes = (pair: readonly number[] = []): string =>
    pair.map((ms) => `${ms.toFixed(ms < 1 ? 3 : 1)} ms`).join(" / ");
  const rows = ratios.map(({ name, unit, mockube, upstream, times, range, cpuMs, clientCpuMs, connections }) => [
    name,
    show(mockube, unit),
    show(upstream, unit),
    `${times.toFixed(1)}×${range ? ` (${range.map((limit) => limit.toFixed(1)).join(" to ")})` : ""}`,
    bothTimes(cpuMs),
    bothTimes(clientCpuMs),
    connections?.join(" / ") ?? "",
  ]);
  const head = ["", "mockube", "real", "better", "server CPU each", "client CPU each", "connections"];
  return columns([head, ...rows]).join("\n");
}

/** The comparison of mockube's DNS with CoreDNS under load as a text table. */
export function loadTable(figures: readonly DnsLoadComparison[]): string {
  const both = (format: (report: DnsperfReport) => string, { mockube, coredns }: DnsLoadComparison): string =>
    `${format(mockube)} / ${format(coredns)}`;
  const rows = figures.map((figure) => [
    figure.name,
    both(({ perSecond }) => DIGITS.format(perSecond), figure),
    `${(figure.mockube.perSecond / figure.coredns.perSecond).toFixed(2)}×`,
    both(({ lost }) => DIGITS.format(lost), figure),
    both(({ full }) => full.p99.toFixed(2), figure),
    both(({ steady }) => steady.p99.toFixed(2), figure),
    `${DIGITS.format(figure.steadyRate)}/s`,
  ]);
  const head = [
    "mockube / CoreDNS",
    "answers a second",
    "times",
    "lost",
    "p99 at full load, ms",
    "p99 at a steady rate, ms",
    "of",
  ];
  return columns([head, ...rows]).join("\n");
}

const shareOfBaseline = ({ value, baseline, unit }: Figure): string =>
  value && baseline ? `${DIGITS.format((100 * value) / baseline)} % of the baseline's ${show(baseline, unit)}` : "";

const latency = ({ latency: l }: Figure): string => (l ? `${l.p50.toFixed(1)} / ${l.p99.toFixed(1)} ms` : "");

const cpu = ({ cpuMs, unit }: Figure): string =>
  cpuMs === undefined ? "" : `${cpuMs.toFixed(cpuMs < 10 ? 3 : 0)} ms${unit === "/s" ? " each" : ""}`;
