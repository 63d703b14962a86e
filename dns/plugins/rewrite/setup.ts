import { rcodeNumber } from "../../../api/dns-wire/rcodes.js";
import { typeNumber } from "../../../api/dns-wire/types.js";
import { type CorefileDirective, CorefileError } from "../../corefile/directive.js";
import { blockProperties } from "../../corefile/read.js";
import type { PluginSetup } from "../plugin.js";
import { createReplacer, isMatchType } from "./match.js";
import { parseNameRule } from "./name.js";
import type { ResponseRule, RewriteRule } from "./rules.js";
import { rewrite } from "./serve.js";

const UNSUPPORTED: readonly string[] = ["class", "edns0", "cname"];
const MAX_TTL = 0xffffffff;
const UNBOUNDED_TTL = 2_147_483_647;
const MAX_RCODE = 23;

/**
 * Reads the arguments of a rule after its type. With `stop`, no later rule is tried once this one matches. Throws
 * CorefileError.
 */
type RuleReader = (stop: boolean, args: readonly string[], line: number) => RewriteRule;

const typeRule: RuleReader = (stop, args, line) => {
  if (args.length !== 2) throw new CorefileError(line, "type rules must have exactly two arguments");
  const [from, to] = args.map((name) => {
    const type = typeNumber(name);
    if (type === undefined) throw new CorefileError(line, `invalid type ${JSON.stringify(name.toUpperCase())}`);
    return type;
  });
  return { stop, rewrite: (question) => (question.type === from ? { type: to, responseRules: [] } : undefined) };
};

/** Parses a TTL or TTL range: `30`, `30-`, `-30`, `30-60`. */
function parseTtlRange(text: string, line: number): { readonly min: number; readonly max: number } {
  const [, single, lower, upper] = /^(?:(\d+)|(\d*)-(\d*))$/.exec(text) ?? [];
  const min = Number(single ?? (lower || 0));
  const max = Number(single ?? (upper || UNBOUNDED_TTL));
  const hasBound = single !== undefined || lower || upper;
  if (!hasBound || min > max || max > MAX_TTL) throw new CorefileError(line, `invalid TTL '${text}' for a ttl rule`);
  return { min, max };
}

/**
 * Creates the parser for a rule that changes only the answer. The syntax is `[MATCH] NAME`, followed by `argCount`
 * arguments.
 */
function answerRule(
  kind: string,
  argCount: number,
  parseResponseRule: (args: readonly string[], line: number) => ResponseRule,
): RuleReader {
  return (stop, args, line) => {
    const matchArgs = args.slice(0, -argCount);
    if (matchArgs.length === 0) throw new CorefileError(line, `too few (${args.length}) arguments for a ${kind} rule`);
    if (matchArgs.length > 2) throw new CorefileError(line, `many few arguments for a ${kind} rule`);

    const [matchType, name] = matchArgs.length === 2 ? matchArgs : ["exact", ...matchArgs];
    const match = matchType.toLowerCase();
    const responseRule = parseResponseRule(args.slice(-argCount), line);
    if (!isMatchType(match))
      throw new CorefileError(
        line,
        `${kind} rule supports only exact, prefix, suffix, substring, and regex name matching`,
      );

    // The replacer is only used to test whether a name matches, so its replacement is empty.
    const replace = createReplacer(match, name, "", line);
    return {
      stop,
      rewrite: (question) => (replace(question.name) === undefined ? undefined : { responseRules: [responseRule] }),
    };
  };
}

const parseRcode = (text: string, subject: string, line: number): number => {
  const rcode = /^\d+$/.test(text) && Number(text) <= MAX_RCODE ? Number(text) : rcodeNumber(text.toUpperCase());
  if (rcode === undefined) throw new CorefileError(line, `invalid ${subject} RCODE '${text}' for a rcode rule`);
  return rcode;
};

const RULES: Readonly<Record<string, RuleReader>> = {
  name: parseNameRule,
  type: typeRule,
  ttl: answerRule("ttl", 1, ([text], line) => ({ kind: "ttl", ...parseTtlRange(text, line) })),
  rcode: answerRule("rcode", 2, ([from, to], line) => ({
    kind: "rcode",
    from: parseRcode(from, "matching", line),
    to: parseRcode(to, "replacement", line),
  })),
  answer(_stop, _args, line) {
    throw new CorefileError(line, "response rewrites must begin with a name rule");
  },
};

/** Returns the words of a rule, which may be written on the directive's line or in a block. */
function ruleWords(directive: CorefileDirective): readonly string[] {
  if (directive.args.length >= 2) return directive.args;
  return [...directive.args, ...blockProperties(directive).flatMap((property) => [property.name, ...property.args])];
}

/**
 * Parses one `rewrite` directive. Throws CorefileError if it is invalid. Source: CoreDNS plugin/rewrite/rewrite.go
 * newRule.
 */
function parseRule(directive: CorefileDirective): RewriteRule {
  const { line } = directive;
  const args = ruleWords(directive);
  if (args.length === 0) throw new CorefileError(line, "no rule type specified for rewrite");

  // The syntax is `[stop|continue] TYPE ARGS...`.
  const mode = args[0].toLowerCase();
  const hasMode = mode === "stop" || mode === "continue";
  if (hasMode && args.length < 2) throw new CorefileError(line, `${mode} rule must begin with a rule type`);
  const [type, ...rest] = hasMode ? args.slice(1) : args;
  const stop = mode !== "continue";

  const kind = type.toLowerCase();
  if (Object.hasOwn(RULES, kind)) return RULES[kind](stop, rest, line);
  if (UNSUPPORTED.includes(kind))
    throw new CorefileError(line, `${kind} rules are not supported; name, type, ttl and rcode rules are`);
  throw new CorefileError(line, `invalid rule type ${JSON.stringify(args[0])}`);
}

export const setup: PluginSetup = (_directive, _context, directives) => rewrite(directives.map(parseRule));
