/** Quotes the words of the commands that mockube suggests on Windows, where it cannot know the user's shell. */

/** Escapes single quotes by doubling them, including the typographic ones (U+2018 to U+201B). */
export const powerShellQuote = (word: string): string => `'${word.replace(/['\u2018-\u201b]/g, "$&$&")}'`;

/** PowerShell splits `-a.b` and `-a:b`, and removes `--` when it calls a script, such as the mockube.ps1 of npm. */
const PARSED_AS_PARAMETER = /^-[^-].*[.:]|^--$/;

/**
 * Double quotes work in PowerShell, cmd.exe and POSIX shells alike. Only a word with a double quote, `$` or a backtick
 * gets PowerShell's own form. Before PowerShell 7.3, a program does not receive a word's double quotes, so avoid them.
 */
export function quoteForWindows(word: string): string {
  if (/^[\w:./=-]+$/.test(word) && !PARSED_AS_PARAMETER.test(word)) return word;
  return /["\u201c-\u201e$`]/.test(word) ? powerShellQuote(word) : `"${word}"`;
}
