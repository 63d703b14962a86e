/** Ends each line with a newline, and joins them. */
export const joinLines = (lines: readonly string[]): string => (lines.length > 0 ? `${lines.join("\n")}\n` : "");
