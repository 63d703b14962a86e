/** A Corefile directive, with its nested block if it has one. */
export interface CorefileDirective {
  /** The first word. */
  readonly name: string;
  readonly args: readonly string[];
  /** The 1-based line number. */
  readonly line: number;
  /** The nested directives between braces, or undefined if the directive has no braces. */
  readonly block: readonly CorefileDirective[] | undefined;
}

/** A Corefile server block, written as `zone zone … { directives }`. */
export interface ServerBlock {
  /** Zones in lower case without the trailing dot ("" is the root), in the order they are written. */
  readonly zones: readonly string[];
  readonly line: number;
  readonly directives: readonly CorefileDirective[];
  /**
   * Set for the root block of the default Corefile. A query that none of its plugins answers goes to a second root
   * block, or is refused if there is none. CoreDNS would answer SERVFAIL, and reject the second block.
   */
  readonly passesOn?: boolean;
}

/** A Corefile error with its location: `Corefile:3: unknown property 'podz'`. */
export class CorefileError extends Error {
  constructor(
    readonly line: number,
    /** The message without its location. */
    readonly reason: string,
    file = "Corefile",
  ) {
    super(`${file}:${line}: ${reason}`);
  }
}
