import { type CorefileDirective, CorefileError, type ServerBlock } from "../../corefile/directive.js";
import { expectArgs, parseDurationArg } from "../../corefile/read.js";
import type { PluginSetup } from "../plugin.js";

const MIN_INTERVAL_MS = 2000;
const MIN_JITTER_MS = 1000;
const DEFAULT_INTERVAL_MS = 30_000;

/**
 * Parses the interval at which the Corefile is checked for changes, in milliseconds. The jitter is validated but
 * ignored, because there is only one server.
 */
function parseInterval(directive: CorefileDirective): number {
  const { line } = directive;
  const [intervalText, jitterText] = expectArgs(directive, 0, 2);
  const interval = intervalText === undefined ? DEFAULT_INTERVAL_MS : parseDurationArg(intervalText, line);
  if (interval < MIN_INTERVAL_MS) throw new CorefileError(line, "interval value must be greater or equal to 2s");
  const jitterMs = jitterText === undefined ? 0 : parseDurationArg(jitterText, line);
  if (jitterMs !== 0 && jitterMs < MIN_JITTER_MS)
    throw new CorefileError(line, "jitter value must be 0 or greater or equal to 1s");
  return interval;
}

/** Returns the Corefile's reload interval, or undefined if it has no `reload` directive. */
export function reloadInterval(blocks: readonly ServerBlock[]): number | undefined {
  const directive = blocks.flatMap(({ directives }) => directives).find(({ name }) => name === "reload");
  return directive && parseInterval(directive);
}

/**
 * Validates `reload [INTERVAL] [JITTER]`. The interval applies only to a Corefile on disk. Changes to a Corefile in a
 * ConfigMap take effect immediately. Source: CoreDNS plugin/reload/setup.go.
 */
export const setup: PluginSetup = (directive) => {
  parseInterval(directive);
  return undefined;
};
