/** Quotes a container's output in a finding, because `mockube exec` deletes the cluster before the user can read it. */

import { escapeControlCharacters } from "../../api/kinds/text.js";
import { shorten } from "../../api/machinery/shorten.js";
import { PODS, type Pod } from "../../client/api.js";
import { type NamedObject, type Phrase, say } from "../../client/explanations/phrase.js";
import { containerStatusesOf } from "../../client/helpers/pod-util.js";
import { maskSecrets } from "../containers/secret-masking.js";
import type { CheckContext } from "../context.js";
import { causeIdOf } from "../findings/cause-id.js";
import type { FailedContainer, Finding, RawFinding } from "../findings/finding.js";
import { translateFix } from "../findings/fix-steps.js";
import { foldLines } from "../findings/folding.js";
import type { PhraseTranslator } from "../findings/sentence.js";
import { passGate } from "../storage/gate.js";

const SEARCHED_LINES = 200;
const QUOTED_LINES = 5;
/** mockube sees little else of a real program, and real servers log many lines between an error and their exit. */
const REAL_QUOTED_LINES = 20;
const REAL_RUNNING_LINES = 10;
const GAP = "…";
const MAX_LINE_LENGTH = 300;
const MAX_REAL_LINE_LENGTH = 600;

/** A line with a severity, such as `ERROR:` or `[emerg]`, or with the wording of a system error. */
const ERROR_LINE =
  /\b(?:error|fatal|panic|emerg|crit|exception)\b|\b(?:cannot|can't|could not|unable to|failed|denied|refused|not found|no such|timed out|bad address|not permitted|not supported|read-only)\b/i;

/** The severities of servers' logs. A healthy server's log has lines that only `ERROR_LINE` matches. */
const SERVER_ERROR_LINE = /\[(?:\w+:)?(?:error|crit|emerg)\]|\b(?:ERROR|FATAL|PANIC)\b|"s":"[EF]"/;

/** The line with an uncaught error's message, which its stack and properties can push far from the end of a log. */
const EXCEPTION_LINE =
  /^(?:\[\d+×[^\]]*\] )?\[?(?:[\w.$]*(?:Error|Exception)\b|error:|panic:|Caused by:|thread .* panicked)/;

export const isErrorLine = (line: string): boolean => ERROR_LINE.test(line) || SERVER_ERROR_LINE.test(line);

/**
 * Returns the last run of lines that report an error, and the lines that continue it, or else the last lines. A line
 * that is repeated is quoted once. If the last error is repeated, a program is retrying, and only its last attempt counts.
 */
export function selectLines(text: string): string[] {
  const logged = text.split("\n").map((line) => line.trimEnd());
  const lastError = logged.findLastIndex((line) => ERROR_LINE.test(line));
  const all = logged.slice(lastError > 0 ? logged.lastIndexOf(logged[lastError], lastError - 1) + 1 : 0);
  const lines = distinctLines(all.join("\n"));
  const last = lines.findLastIndex((line) => ERROR_LINE.test(line));
  if (last < 0) return lines.slice(-QUOTED_LINES);
  let first = last;
  while (first > 0 && last - first < QUOTED_LINES - 1 && ERROR_LINE.test(lines[first - 1])) first--;
  return lines.slice(first, first + QUOTED_LINES);
}

/** Leaves out empty lines, and keeps the last of equal ones. */
function distinctLines(text: string): string[] {
  const all = text.split("\n").map((line) => line.trimEnd());
  return all.filter((line, i) => line !== "" && all.lastIndexOf(line) === i);
}

/**
 * Returns the last `count` lines, after the first few errors and the last exception that precede them. An ellipsis marks
 * each gap.
 */
export function selectEnd(text: string, count: number, errorLine = ERROR_LINE): string[] {
  const lines = distinctLines(text);
  const errors = lines.filter((line) => errorLine.test(line)).slice(0, QUOTED_LINES);
  const kept = [...errors, lines.findLast((line) => EXCEPTION_LINE.test(line))];
  const selected = lines.map((line, i) => (i >= lines.length - count || kept.includes(line) ? line : GAP));
  return selected.filter((line, i) => line !== selected[i - 1]);
}

/** A program may have gone on after its last error, so its last line is quoted too. */
function withLastLine(selected: readonly string[], text: string): string[] {
  const lines = distinctLines(text);
  const rest = lines.slice(lines.indexOf(selected.at(-1) ?? "") + 1);
  return [...selected, ...(rest.length > 2 ? [GAP, ...rest.slice(-1)] : rest)];
}

/** Puts the output of a probe or hook on one line. If that would be too long, selects its errors. */
export function quoteOutput({ informers }: CheckContext, pod: Pod, output: string): string {
  const text = maskSecrets(informers, pod, output);
  const quoted = text.length > MAX_LINE_LENGTH ? selectLines(text).join(" ") : text;
  return shorten(quoted.replace(/\s+/g, " ").trim(), MAX_LINE_LENGTH);
}

// biome-ignore lint/suspicious/noControlCharactersInRegex: loggers write these codes even to a pipe
const COLOUR_CODE = /\x1b\[[\d;]*m/g;

/** Returns the end of the log, masked. */
export function readLog(
  context: CheckContext,
  pod: Pod,
  { container, isPrevious = false, isNewOnly }: FailedContainer,
): string {
  const { restartCount = 0 } = containerStatusesOf(pod).find(({ name }) => name === container) ?? {};
  const attempt = { uid: pod.metadata.uid ?? "", container, restartCount: restartCount - Number(isPrevious) };
  const atStart = context.refusals(attempt.uid, attempt.container).at(-1)?.config;
  const log = context.logTail(attempt, SEARCHED_LINES, isNewOnly).replace(COLOUR_CODE, "");
  return maskSecrets(context.informers, pod, log, atStart);
}

export function quoteLog(context: CheckContext, pod: Pod, failed: FailedContainer): string[] {
  const text = readLog(context, pod, failed);
  const { uid = "" } = pod.metadata;
  if (context.realRunOf(uid, failed.container) || context.externalProgramOf(uid, failed.container)) {
    const lines = failed.isOfServer
      ? selectEnd(foldLines(text), REAL_RUNNING_LINES, SERVER_ERROR_LINE)
      : selectEnd(foldLines(text), REAL_QUOTED_LINES);
    return lines.map((line) => shorten(line, MAX_REAL_LINE_LENGTH));
  }
  const quote = (lines: readonly string[]): string[] => lines.map((line) => shorten(line, MAX_LINE_LENGTH));
  const folded = foldLines(text, { countsIdentical: false });
  if (failed.wasKilled) return quote(selectEnd(folded, QUOTED_LINES, SERVER_ERROR_LINE));
  if (!failed.isOfServer) return quote(withLastLine(selectLines(folded), folded));
  const error = text.split("\n").findLast((line) => SERVER_ERROR_LINE.test(line));
  return quote(error ? [error] : []);
}

/**
 * Translates a cause and its facts into the lines of a message, and adds a container's log. Admits that the cause is
 * unknown if only an empty log could tell.
 */
export function addLog(
  context: CheckContext,
  { namespace = "" }: NamedObject,
  lines: readonly Phrase[],
  failed: FailedContainer | undefined,
  translate: PhraseTranslator,
): Pick<Finding, "message" | "log"> {
  const pod = failed && !failed.log ? context.informers.informer(PODS).get(namespace, failed.pod) : undefined;
  const log = pod && failed ? quoteLog(context, pod, failed) : (failed?.log ?? []);
  const unknown =
    failed?.isOnlyEvidence && log.length === 0 ? [say`the cause is unknown, because it logged nothing`] : [];
  const texts = [lines[0], ...unknown, ...lines.slice(1)].map((line) => escapeControlCharacters(translate(line)));
  return { message: [...new Set(texts)].join("\n"), ...(log.length > 0 ? { log } : {}) };
}

/** Translates a finding, and adds the log of its container. */
export function completeFinding(
  context: CheckContext,
  raw: RawFinding,
  translate: PhraseTranslator,
  withLog = true,
): Finding {
  const { severity, code, object, field = "", isMismatch, causedBy, skippedIn, isRealImage, facts = [] } = raw;
  const lines = [raw.message, ...facts];
  // A fix says what to change. Without a fix, the reader has to decide which side is wrong.
  const side = isMismatch && field && !raw.fix ? [say`field to compare: ${field}`] : [];
  const failed = withLog ? raw.failedContainer : undefined;
  const causeId = raw.causeId ?? causeIdOf([field, ...lines]);
  const gated = raw.fix && passGate(context, object, raw.fix);
  const { message, log } = addLog(context, object, [...lines, ...(gated?.facts ?? []), ...side], failed, translate);
  return {
    severity,
    code,
    object,
    field: isMismatch ? "" : field,
    message,
    ...translateFix(gated?.fix ?? say`no fix is known`, translate),
    hasFix: raw.fix !== undefined,
    // A report must not fold findings whose fixes concern different volumes.
    causeId: gated?.facts.length ? causeIdOf([causeId, ...gated.facts]) : causeId,
    ...(skippedIn && { skippedIn }),
    ...(isRealImage && { isRealImage }),
    ...(raw.isAboutFiles && { isAboutFiles: true }),
    ...(causedBy && { causedBy }),
    ...(log && { log }),
  };
}
