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

export function readEnvFileValue(content: string, key: string): EnvFileValue {
  const lines = content.replace(/\n$/, "").split(/\r?\n/);
  const invalid = (line: number, cause: string): EnvFileValue => ({
    fault: `invalid environment variable format at line ${line}: ${cause}`,
  });
  for (let i = 0; i < lines.length; i++) {
    const line = lines[i].replace(/^[ \t]+/, "");
    if (line === "" || line.startsWith("#")) continue;
    const equals = line.indexOf("=");
    if (equals < 0) return invalid(i + 1, "missing '='");
    const name = line.slice(0, equals);
    if (name.trim() === "") return invalid(i + 1, "empty variable name");
    if (/[ \t]$/.test(name)) return invalid(i + 1, "whitespace before '=' is not allowed");
    let rest = line.slice(equals + 1);
    // Whitespace after `=` makes the value empty, as in a shell, which would read the rest of the line as a command.
    if (/^[ \t]/.test(rest)) {
      if (name === key) return { text: "" };
      continue;
    }
    if (!rest.startsWith("'")) return invalid(i + 1, "value must be enclosed in single quotes");
    rest = rest.slice(1);
    const startLine = i + 1;
    while (!rest.includes("'")) {
      if (++i === lines.length)
        return { fault: `invalid environment variable format starting at line ${startLine}: unclosed single quote` };
      rest += `\n${lines[i]}`;
    }
    const close = rest.indexOf("'");
    if (!/^[ \t]*(#|$)/.test(rest.slice(close + 1))) return invalid(i + 1, "unexpected content after closing quote");
    if (name === key) return { text: rest.slice(0, close) };
  }
  return { text: "" };
}
