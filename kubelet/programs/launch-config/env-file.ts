/**
 * Parses the `NAME='value'` files with which one container provides environment variables to others in its pod. Source:
 * pkg/kubelet/util/env ParseEnv.
 */

export interface EnvFileValue {
  /** The variable's value, or "" if the file does not define it. */
  readonly text?: string;
  /** The syntax error, if one occurs before the variable is found. */
  readonly fault?: string;
}

/** A value and the number of the line on which it ends, or else a syntax error. */
type ParsedEnvValue = { readonly text: string; readonly lastLine: number } | { readonly fault: string };

const invalid = (line: number, cause: string): { readonly fault: string } => ({
  fault: `invalid environment variable format at line ${line}: ${cause}`,
});

/** Parses the text after `=` on the line `startLine`, counted from 1. A quoted value may continue on later lines. */
function parseValue(text: string, lines: readonly string[], startLine: number): ParsedEnvValue {
  // Whitespace after `=` makes the value empty, as in a shell, which would read the rest of the line as a command.
  if (/^[ \t]/.test(text)) return { text: "", lastLine: startLine };
  if (!text.startsWith("'")) return invalid(startLine, "value must be enclosed in single quotes");

  let rest = text.slice(1);
  let lastLine = startLine;
  while (!rest.includes("'")) {
    if (lastLine === lines.length)
      return { fault: `invalid environment variable format starting at line ${startLine}: unclosed single quote` };
    lastLine++;
    rest += `\n${lines[lastLine - 1]}`;
  }

  // Only a comment may follow the closing quote.
  const close = rest.indexOf("'");
  if (!/^[ \t]*(#|$)/.test(rest.slice(close + 1))) return invalid(lastLine, "unexpected content after closing quote");
  return { text: rest.slice(0, close), lastLine };
}

export function readEnvFileValue(content: string, key: string): EnvFileValue {
  const lines = content.replace(/\n$/, "").split(/\r?\n/);
  for (let lineNumber = 1; lineNumber <= lines.length; lineNumber++) {
    const line = lines[lineNumber - 1].replace(/^[ \t]+/, "");
    if (line === "" || line.startsWith("#")) continue;

    const equals = line.indexOf("=");
    if (equals < 0) return invalid(lineNumber, "missing '='");
    const name = line.slice(0, equals);
    if (name.trim() === "") return invalid(lineNumber, "empty variable name");
    if (/[ \t]$/.test(name)) return invalid(lineNumber, "whitespace before '=' is not allowed");

    const value = parseValue(line.slice(equals + 1), lines, lineNumber);
    if ("fault" in value) return value;
    if (name === key) return { text: value.text };
    lineNumber = value.lastLine;
  }
  return { text: "" };
}
