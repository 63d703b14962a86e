/** Hides JavaScript engine errors from clients. Their messages describe our code rather than the request. */

/** The classes of errors that the engine and Node's argument checks throw. */
export const ENGINE_ERRORS = [TypeError, RangeError, SyntaxError, ReferenceError, URIError, EvalError] as const;

export const isEngineError = (error: unknown): boolean => ENGINE_ERRORS.some((type) => error instanceof type);

/** Returns an error's message. Some of our errors do not extend `Error`, to avoid the cost of a stack trace. */
const messageOf = (error: unknown): string => (error as Partial<Error> | undefined)?.message ?? String(error);

const HIDDEN = "unexpected error in mockube";

/**
 * Returns an error's message for a client. If the error or its cause is a JavaScript engine error, the engine's text is
 * replaced by a generic one.
 */
export function publicMessage(error: unknown): string {
  if (isEngineError(error)) return HIDDEN;
  const cause = error instanceof Error ? error.cause : undefined;
  return isEngineError(cause) ? messageOf(error).replace(messageOf(cause), HIDDEN) : messageOf(error);
}

/**
 * Returns the message of an error about bad input. JavaScript engine errors indicate bugs, so they are rethrown to be
 * logged and answered with 500.
 */
export function messageOrRethrow(error: unknown): string {
  if (isEngineError(error)) throw error;
  return messageOf(error);
}

/** Like `publicMessage`, for a call that gives a user's value to Node. Node's own checks, which have a code, describe it. */
export const describeRefusedValue = (error: unknown): string =>
  (error as NodeJS.ErrnoException | undefined)?.code ? messageOf(error) : publicMessage(error);
