import { LinesError } from "../api/kinds/text.js";
import { StorageError } from "../storage/errors.js";

/** A mistake of the user, told in one line or in several separate ones. */
export class CliError extends LinesError {
  constructor(
    message: string | readonly string[],
    readonly code = 1,
  ) {
    super([message].flat());
  }
}

/** An error of another part, after words that say what it is about. */
export function about(what: string, error: Error): CliError {
  const [first, ...more] = error instanceof LinesError ? error.lines : [error.message];
  return new CliError([`${what}: ${first}`, ...more]);
}

interface CliSystemError {
  readonly code?: string;
  readonly syscall?: string;
  readonly port?: number;
  readonly address?: string;
  readonly path?: string;
  readonly hostname?: string;
}

/** One clear line for any error that stopped a command. */
export function explain(error: unknown): string {
  if (error instanceof CliError || error instanceof StorageError) return error.message;
  const { code, port, address, path, hostname } = error as CliSystemError;
  if (code === "EADDRINUSE")
    return `port ${port} on ${address} is in use; choose others with --port for the API, --dns-port for DNS and --page-port for the page (0 takes any free one)`;
  if (code === "EACCES" && port !== undefined) return `not allowed to listen on port ${port}; choose one above 1023`;
  if (code === "EADDRNOTAVAIL") return `${address} is not an address of this machine`;
  if (hostname !== undefined) return `this machine knows no host "${hostname}" (${code}); say where to listen as an address, such as --host 127.0.0.1`;
  if (code === "ENOENT" && path !== undefined) return `there is no ${path}`;
  if (code === "EISDIR" && path !== undefined) return `${path} is a folder`;
  if (path !== undefined && (code === "EACCES" || code === "EPERM" || code === "EROFS"))
    return `cannot write ${path}: ${code === "EROFS" ? "read-only file system" : "permission denied"}`;
  if (code === "ENOTDIR" || code === "EEXIST") return `${path} is not a folder`;
  if (code === "ENOSPC") return "no space left on the device";
  return (error as Error)?.message ?? String(error);
}
