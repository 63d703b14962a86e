/**
 * Shells and the kernel take a carriage return as part of a word, and then report a misleading error. `text` is the part
 * of the script in which that is certainly a mistake.
 */
export const describeCrlfScript = (name: string, text: string): string | undefined =>
  text.includes("\r\n") ? `${name} has CRLF line endings, so it cannot run: save it with LF` : undefined;
