import { type CorefileDirective, CorefileError } from "../../corefile/directive.js";
import { blockProperties, expectArgs, parseDurationArg, requireOnce } from "../../corefile/read.js";
import { compileGoRegexp } from "../../corefile/regexp.js";
import type { PluginSetup } from "../plugin.js";
import { type Consolidation, type DnsLogLevel, errors, type ScheduleFlush } from "./serve.js";

const LEVELS: readonly string[] = ["warning", "error", "info", "debug"] satisfies DnsLogLevel[];
const MAX_PATTERN_LENGTH = 10_000;

/** Parses `consolidate DURATION REGEXP [LEVEL] [show_first]`. */
function parseConsolidation(property: CorefileDirective): Consolidation {
  const { line } = property;
  const [duration, patternText, ...options] = expectArgs(property, 2, 4);
  const ms = parseDurationArg(duration, line);
  if (patternText.length > MAX_PATTERN_LENGTH)
    throw new CorefileError(line, `regex pattern too long: ${patternText.length} > ${MAX_PATTERN_LENGTH}`);

  let level: DnsLogLevel | undefined;
  let showFirst = false;
  for (const option of options) {
    if (LEVELS.includes(option)) {
      if (level !== undefined) throw new CorefileError(line, "multiple log levels specified in consolidate");
      if (showFirst) throw new CorefileError(line, "log level must come before show_first in consolidate");
      level = option as DnsLogLevel;
    } else if (option === "show_first") showFirst = true;
    else throw new CorefileError(line, `unknown option in consolidate: ${option}`);
  }

  return {
    pattern: compileGoRegexp(patternText, line),
    patternText,
    period: { ms, text: duration },
    level: level ?? "error",
    showFirst,
  };
}

const scheduleFlush: ScheduleFlush = (run, ms) => {
  const timer = setTimeout(run, ms);
  timer.unref();
  return () => {
    clearTimeout(timer);
    run();
  };
};

/**
 * Sets up the `errors [stdout] { stacktrace; consolidate … }` directive. `stacktrace` is accepted but has no effect.
 * Source: CoreDNS plugin/errors/setup.go.
 */
export const setup: PluginSetup = (directive, { print }, directives) => {
  requireOnce(directives);
  const [file = "stdout"] = expectArgs(directive, 0, 1);
  if (file !== "stdout") throw new CorefileError(directive.line, `invalid log file: ${file}`);
  const consolidations = blockProperties(directive).flatMap((property) => {
    if (property.name === "stacktrace") return [];
    if (property.name === "consolidate") return [parseConsolidation(property)];
    throw new CorefileError(
      property.line,
      `Syntax error: Unexpected token '${property.name}', expecting 'Unknown field ${property.name}'`,
    );
  });
  return errors(consolidations, print, scheduleFlush);
};
