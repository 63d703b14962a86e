import { type CorefileDirective, CorefileError } from "../../corefile/directive.js";
import { blockProperties, requiredArgs } from "../../corefile/read.js";
import { normalizeZone } from "../../corefile/zones.js";
import type { PluginSetup } from "../plugin.js";
import { COMBINED_LOG_FORMAT, COMMON_LOG_FORMAT } from "./format.js";
import { type DnsLogRule, log, type ResponseClass } from "./serve.js";

const CLASSES: readonly string[] = ["all", "success", "denial", "error"] satisfies ResponseClass[];

function parseClasses(property: CorefileDirective): ResponseClass[] {
  if (property.name !== "class") throw new CorefileError(property.line, `unknown property '${property.name}'`);
  return requiredArgs(property).map((name) => {
    if (!CLASSES.includes(name)) throw new CorefileError(property.line, `invalid Class: ${name}`);
    return name as ResponseClass;
  });
}

/** Parses `log [NAMES...] [FORMAT] { class CLASSES... }`. Source: CoreDNS plugin/log/setup.go. */
function parseRules(directive: CorefileDirective): DnsLogRule[] {
  const { args } = directive;
  const last = args.at(-1) ?? "";
  // The last argument is a format if it contains a placeholder. A lone argument is always treated as a name.
  const hasFormat = args.length > 1 && last.includes("{");
  const format = hasFormat
    ? last.replaceAll("{common}", COMMON_LOG_FORMAT).replaceAll("{combined}", COMBINED_LOG_FORMAT)
    : COMMON_LOG_FORMAT;
  const names = hasFormat ? args.slice(0, -1) : args;
  const classes = blockProperties(directive).flatMap(parseClasses);
  return (names.length > 0 ? names : ["."]).map((name) => ({
    zone: normalizeZone(name),
    format,
    classes: classes.length > 0 ? classes : ["all"],
  }));
}

export const setup: PluginSetup = (_directive, { print }, directives) =>
  log(directives.flatMap(parseRules), print, () => performance.now());
