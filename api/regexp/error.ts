/** The error of regular expressions, in Go's format. */

/** Thrown for a pattern that regexp.Compile rejects, or that would block the process for too long. */
export class RegExpError extends Error {
  override name = "RegExpError";
  constructor(reason: string, part?: string) {
    super(part === undefined ? reason : `error parsing regexp: ${reason}: \`${part}\``);
  }
}
