/** Finds the characters that break YAML which was copied from a web page, or written in an editor that inserts tabs. */

interface Mistake {
  readonly pattern: RegExp;
  repair(line: string): string;
  readonly description: string;
}

const MISTAKES: readonly Mistake[] = [
  {
    pattern: /^\s*```/,
    repair: () => "",
    description: "is a Markdown code fence (```). Remove it",
  },
  {
    pattern: /^ *(?:- *)?\t/,
    repair: (line) => line.replaceAll("\t", "  "),
    description: "is indented with a tab. Indent with spaces",
  },
  {
    pattern: /^[ -]*(?:[^\s:-][^\s:]*:)?\u00a0/,
    repair: (line) => line.replaceAll("\u00a0", " "),
    description: "has a non-breaking space (U+00A0). Replace it with an ordinary space",
  },
];

const mistakeIn = (line: string): Mistake | undefined => MISTAKES.find(({ pattern }) => pattern.test(line));

/**
 * Describes the mistake that has caused a parser's error. A block scalar may contain any of these characters, so a line
 * is only blamed if the error changes without them. `findError` parses a text.
 */
export async function describePastingMistake(
  text: string,
  error: string,
  findError: (text: string) => Promise<string | undefined>,
): Promise<string | undefined> {
  const lines = text.split("\n");
  const errorLine = Number(/line (\d+):/.exec(error)?.[1] ?? 1);
  let nearest: { readonly line: number; readonly mistake: Mistake } | undefined;
  const repaired = lines.map((content, index) => {
    const mistake = mistakeIn(content);
    if (!mistake) return content;
    const line = index + 1;
    if (!nearest || Math.abs(line - errorLine) < Math.abs(nearest.line - errorLine)) nearest = { line, mistake };
    return mistake.repair(content);
  });
  if (!nearest || (await findError(repaired.join("\n"))) === error) return undefined;
  return `line ${nearest.line} ${nearest.mistake.description}`;
}
