interface GlobDialect {
  /** Whether the glob matches a plain text, in which `*` and `?` also match a slash, instead of a path. */
  readonly matchesSlash?: boolean;
  /** Whether `**` matches any number of folders. */
  readonly hasGlobstar?: boolean;
  /** Whether bracket expressions and backslash escapes keep their meaning. */
  readonly hasBrackets?: boolean;
}

/**
 * Translates a glob to a regular expression without anchors. The shell's patterns are not translated, because they must
 * match in linear time (simulation/lib/glob/pattern.ts).
 */
export function globSource(glob: string, { matchesSlash, hasGlobstar, hasBrackets }: GlobDialect = {}): string {
  const character = matchesSlash ? "." : "[^/]";
  const translations: Readonly<Record<string, string>> = {
    "*": `${character}*`,
    "?": character,
    ...(hasGlobstar && { "**/": "(?:.*/)?", "**": ".*" }),
    ...(hasBrackets && { "[": "[", "]": "]", "\\": "\\" }),
  };
  const special = hasGlobstar ? /\*\*\/?|[*?.+^${}()|[\]\\]/g : /[*?.+^${}()|[\]\\]/g;
  const source = glob.replace(special, (part) => translations[part] ?? `\\${part}`);
  return hasBrackets ? source.replaceAll("[!", "[^") : source;
}
