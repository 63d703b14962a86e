/** Parses directive arguments for plugins. Error messages match Caddy's (caddyfile/dispenser.go). */
import { parseDuration } from "../../api/kinds/time.js";
import { type CorefileDirective, CorefileError } from "./directive.js";

/** The error for too many or too few arguments. */
export const argError = ({ name, args, line }: CorefileDirective): CorefileError =>
  new CorefileError(line, `Wrong argument count or unexpected line ending after '${args.at(-1) ?? name}'`);

export const unknownProperty = ({ name, line }: CorefileDirective): CorefileError =>
  new CorefileError(line, `unknown property '${name}'`);

/** Throws if a block has the directive more than once. */
export function requireOnce(occurrences: readonly CorefileDirective[]): void {
  if (occurrences.length > 1)
    throw new CorefileError(occurrences[1].line, "this plugin can only be used once per Server Block");
}

/** Returns a directive's arguments. Throws unless there are between `min` and `max`. */
export function expectArgs(directive: CorefileDirective, min: number, max = min): readonly string[] {
  const { args } = directive;
  if (args.length < min || args.length > max) throw argError(directive);
  return args;
}

/** Returns a directive's arguments. Throws if there are none. */
export const requiredArgs = (directive: CorefileDirective): readonly string[] =>
  expectArgs(directive, 1, Number.POSITIVE_INFINITY);

/** Reads a boolean property, which takes no arguments. */
export function parseFlag(property: CorefileDirective): true {
  expectArgs(property, 0);
  return true;
}

/** Runs `read`. Any error that it throws becomes a CorefileError with this line number, unless it already is one. */
export function withErrorLine<T>(line: number, read: () => T): T {
  try {
    return read();
  } catch (error) {
    throw error instanceof CorefileError ? error : new CorefileError(line, (error as Error).message);
  }
}

/** Parses a Go duration into milliseconds. `errorPrefix` returns a prefix for the error message. */
export const parseDurationArg = (text: string, line: number, errorPrefix?: (text: string) => string): number =>
  withErrorLine(line, () => {
    try {
      return parseDuration(text);
    } catch (error) {
      throw errorPrefix ? new Error(errorPrefix(text) + (error as Error).message) : error;
    }
  });

/** Parses an integer like Go's strconv.Atoi. */
export function parseIntArg(text: string, line: number): number {
  const isInteger = /^[+-]?\d+$/.test(text);
  if (isInteger && Number.isSafeInteger(Number(text))) return Number(text);
  const problem = isInteger ? "value out of range" : "invalid syntax";
  throw new CorefileError(line, `strconv.Atoi: parsing ${JSON.stringify(text)}: ${problem}`);
}

export const blockProperties = (directive: CorefileDirective): readonly CorefileDirective[] => directive.block ?? [];

/** Maps property names to parsers. Each parser receives the current options and returns the fields to change. */
export type PropertyReaders<T> = Readonly<Record<string, (property: CorefileDirective, before: T) => Partial<T>>>;

/** Applies the properties in a directive's block to `defaults`. Throws if a property has no entry in `readers`. */
export function parseProperties<T>(
  directive: CorefileDirective,
  defaults: T,
  readers: PropertyReaders<T>,
  createUnknownError = unknownProperty,
): T {
  let options = defaults;
  for (const property of blockProperties(directive)) {
    if (!Object.hasOwn(readers, property.name)) throw createUnknownError(property);
    options = { ...options, ...readers[property.name](property, options) };
  }
  return options;
}
