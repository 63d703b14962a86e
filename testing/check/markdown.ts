/** Formats the reports of paths for a pull request. A stranger's text appears only in code blocks. Pure. */
import { shorten } from "../../api/machinery/shorten.js";
import { formatPathReport, formatSkipped, formatTotal, isPrinted, type ReportStyle, VERDICT_ORDER } from "./format.js";
import type { PathReport } from "./record.js";

/** GitHub accepts a comment of 65,536 characters. */
const MAX_LENGTH = 60_000;
/** This also bounds the length of a fence. */
const MAX_LINE_LENGTH = 2000;

/** Only a fence that is at least as long can close a block. Source: CommonMark. */
function toCodeBlock(lines: readonly string[]): string {
  const text = lines.join("\n");
  const longest = text.matchAll(/`+/g).reduce((length, [run]) => Math.max(length, run.length), 2);
  const fence = "`".repeat(longest + 1);
  return `${fence}text\n${text}\n${fence}`;
}

export function formatMarkdown(reports: readonly PathReport[], style: Omit<ReportStyle, "paint">): string {
  const parts = [`### ${formatTotal(reports, style)}`];
  const rankOf = ({ verdict }: PathReport): number => VERDICT_ORDER.indexOf(verdict);
  let room = MAX_LENGTH;
  const sorted = reports.filter(isPrinted).sort((a, b) => rankOf(a) - rankOf(b));
  const printed = new Map<string, string>();
  const texts = sorted.map((report) => formatPathReport(report, style, printed));
  for (const whole of [formatSkipped(reports, style), ...texts]) {
    const lines = whole.map((line) => shorten(line, MAX_LINE_LENGTH));
    const kept: string[] = [];
    for (const line of lines) {
      if (room < line.length) break;
      room -= line.length + 1;
      kept.push(line);
    }
    const block = toCodeBlock(kept);
    room -= block.length - kept.join("\n").length;
    if (kept.length > 0) parts.push(block);
    if (kept.length < lines.length) {
      parts.push("The report is too long to continue here. The command's output has all of it.");
      break;
    }
  }
  return `${parts.join("\n\n")}\n`;
}
