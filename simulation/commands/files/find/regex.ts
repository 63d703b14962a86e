import { toBinaryString } from "../../../lib/io/bytes.js";
import { Regex } from "../../../lib/regex/index.js";

/**
 * Translates an Emacs regex (GNU find's default) to POSIX extended syntax. It unescapes `\(`, `\|` and `\)`, and
 * escapes bare parentheses, braces and `|`. Bracket expressions, other escapes, `+` and `?` stay unchanged.
 */
const emacsToExtended = (emacs: string): string =>
  emacs.replace(/\[\^?\]?[^\]]*\]|\\[(|)]|\\.|[(|){}]/gs, (part) => {
    const isEmacsOperator = /^\\[(|)]$/.test(part);
    if (isEmacsOperator) return part[1];
    const isBareCharacter = part.length === 1;
    return isBareCharacter ? `\\${part}` : part;
  });

interface RegexOptions {
  readonly ignoreCase: boolean;
  /** `-regextype`; undefined for the default. */
  readonly type: string | undefined;
  readonly isGnu: boolean;
}

/** Compiles an expression into a predicate that must match the entire path. Throws RegexError. */
export function compilePathRegex(source: string, { ignoreCase, type, isGnu }: RegexOptions): (path: string) => boolean {
  const isEmacs = isGnu && (type === undefined || type === "emacs" || type === "findutils-default");
  const regex = new Regex(isEmacs ? emacsToExtended(toBinaryString(source)) : toBinaryString(source), {
    extended: isEmacs || /extended|egrep|awk/.test(type ?? ""),
    ignoreCase,
    matchWhole: "text",
  });
  return (path) => regex.test(toBinaryString(path));
}
