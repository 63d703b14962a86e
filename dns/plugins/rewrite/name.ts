import { CorefileError } from "../../corefile/directive.js";
import {
  byPattern,
  bySuffix,
  byZone,
  createReplacer,
  isMatchType,
  type NameReplacer,
  parsePattern,
  toFqdn,
} from "./match.js";
import type { ResponseRule, RewriteRule } from "./rules.js";

interface AnswerRewrites {
  /** Set by `answer auto`, which restores the originally queried name in the answer. */
  readonly auto: boolean;
  readonly responseRules: readonly ResponseRule[];
}

/** Parses `name FROM TO` or `value FROM TO`. `match` is the name rule's match type, which errors mention. */
function parseResponseRule(match: string, kind: string, [from, to]: readonly string[], line: number): ResponseRule {
  if (kind !== "name" && kind !== "value")
    throw new CorefileError(line, `invalid type ${JSON.stringify(kind)} for answer rule for ${match} rule`);
  if (to === undefined) throw new CorefileError(line, `${kind} answer rule for ${match} rule: 2 arguments required`);
  return { kind, replace: byPattern(parsePattern(from, to, line), toFqdn(to)) };
}

/**
 * Parses the options `answer auto`, `answer name FROM TO` and `answer value FROM TO`. Source: CoreDNS
 * plugin/rewrite/name.go parseAnswerRules.
 */
function parseAnswerRules(match: string, args: readonly string[], line: number): AnswerRewrites {
  if (args.length < 2) throw new CorefileError(line, `invalid arguments for ${match} rule`);
  if (args[0] !== "answer")
    throw new CorefileError(line, `exceeded the number of arguments for a non-answer rule argument for ${match} rule`);

  const responseRules: ResponseRule[] = [];
  let auto = false;
  const remaining = [...args];
  while (remaining.length > 0) {
    // The word `answer` is optional after the first option.
    if (remaining[0] === "answer") remaining.shift();
    const kind = remaining.shift();
    if (kind === undefined) throw new CorefileError(line, `type missing for answer rule for ${match} rule`);
    if (kind === "auto") {
      auto = true;
    } else {
      const operands = remaining.splice(0, 2);
      responseRules.push(parseResponseRule(match, kind, operands, line));
    }
  }

  if (auto && responseRules.some(({ kind }) => kind === "name"))
    throw new CorefileError(line, "auto name answer rule cannot be combined with explicit name anwer rules");
  return { auto, responseRules };
}

const nameAndValueRules = (replace: NameReplacer): ResponseRule[] => [
  { kind: "name", replace },
  { kind: "value", replace },
];

/**
 * Parses a name rule of the form `[MATCH] FROM TO [answer …]`. If `stop` is true, later rules are skipped once this
 * rule matches. Throws CorefileError. Source: CoreDNS plugin/rewrite/name.go newNameRule.
 */
export function parseNameRule(stop: boolean, args: readonly string[], line: number): RewriteRule {
  if (args.length < 2) throw new CorefileError(line, "too few arguments for a name rule");
  const [match, from, to] = args.length === 2 ? ["exact", ...args] : [args[0].toLowerCase(), args[1], args[2]];
  if (args[3] === "metadata") throw new CorefileError(line, "metadata is not supported");
  const answers = args.length > 3 ? parseAnswerRules(match, args.slice(3), line) : { auto: false, responseRules: [] };
  if (!isMatchType(match)) {
    throw new CorefileError(
      line,
      `name rule supports only exact, prefix, suffix, substring, and regex name matching, received: ${match}`,
    );
  }

  const replace = createReplacer(match, from, to, line);
  // An exact match always restores the original name in the answer. With `answer auto`, a suffix match restores it with
  // the inverse rule, which does not depend on the query.
  const inverseSuffixRules =
    match === "suffix" && answers.auto ? nameAndValueRules(bySuffix(toFqdn(to), toFqdn(from))) : [];
  const restoresName = match === "exact" || (answers.auto && match !== "suffix");
  return {
    stop,
    rewrite(question) {
      const name = replace(question.name);
      if (name === undefined) return undefined;
      const restoreRules = restoresName ? nameAndValueRules(byZone(name, question.name)) : inverseSuffixRules;
      return { name, responseRules: [...restoreRules, ...answers.responseRules] };
    },
  };
}
