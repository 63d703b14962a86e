import { ERRNO_MESSAGES, type Errno } from "../containers/contract/index.js";

/**
 * The error of a failed system call. Its message is only the errno text; commands add their name and the path. It has
 * no stack trace, because these errors are frequent and traces are slow.
 */
export class SystemError extends Error {
  /**
   * `reason` is appended to the message. Pass it if the call fails only because of a limitation of the host, and would
   * work on a real node.
   */
  constructor(
    readonly code: Errno,
    reason?: string,
  ) {
    const { stackTraceLimit } = Error;
    Error.stackTraceLimit = 0;
    super(reason === undefined ? ERRNO_MESSAGES[code] : `${ERRNO_MESSAGES[code]} (${reason})`);
    Error.stackTraceLimit = stackTraceLimit;
  }
}

/** A file system's refusal to exceed its own capacity. The same request would fit with `excess` fewer bytes. */
export class CapacityError extends SystemError {
  constructor(readonly excess: number) {
    super("ENOSPC");
  }
}

/** The file that had no room for a write. */
export interface FullFile {
  /** The absolute path. */
  readonly target: string;
  /** The size of its file system in bytes. Undefined if the write was within that, and the host or mockube lacked room. */
  readonly capacity: number | undefined;
  /** Whether a real node would have no room either. A file system in memory may have a size that mockube has set. */
  readonly isCertain: boolean;
}

/** An open file has no room for a write. A command must not report this as an error of its input. */
export class WriteError extends SystemError {
  /** `path` is as the program gave it, and undefined for an inherited descriptor, such as standard output. */
  constructor(
    readonly file: FullFile,
    readonly path?: string,
  ) {
    super("ENOSPC");
  }
}

/** Whether an error comes from a command's output, and so is no reason to go on with the next input. */
export const isOutputError = (error: SystemError): boolean => error.code === "EPIPE" || error instanceof WriteError;

/** Thrown when a container cannot be created, because of a mount or its working directory. */
export class FileSystemSetUpError extends SystemError {
  constructor(
    code: Errno,
    readonly step: "mount" | "mkdir" | "chdir",
    /** The path in the container. */
    readonly place: string,
  ) {
    super(code);
  }
}

export function withSetUpError<T>(step: FileSystemSetUpError["step"], path: string, run: () => T): T {
  return tryCall(run, ({ code }) => {
    throw new FileSystemSetUpError(code, step, path);
  });
}

/**
 * Thrown when a program needs a single value that exceeds mockube's size limit. If it is not caught, the container is
 * OOM-killed.
 */
export class OutOfMemory extends Error {
  constructor() {
    super("out of memory");
  }
}

/** Thrown to stop a program whose process has ended. A `catch` block must always rethrow this error. */
export class ProcessEnded extends Error {
  constructor() {
    super("the process has ended");
  }
}

/** Returns the result of `action`, or if a system call fails, that of `onError`. */
export function tryCall<T, F = undefined>(action: () => T, onError?: (error: SystemError) => F): T | F {
  try {
    return action();
  } catch (error) {
    if (error instanceof SystemError) return onError?.(error) as F;
    throw error;
  }
}

/** Like `tryCall`, but for only one error code. */
export const unlessFailsWith = <T>(code: SystemError["code"], action: () => T): T | undefined =>
  tryCall(action, (error) => {
    if (error.code !== code) throw error;
    return undefined;
  });
