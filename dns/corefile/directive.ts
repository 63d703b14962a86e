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
