import { MultilineError } from "../api/kinds/text.js";
import { homeFolder } from "./local-machine.js";
import { mockubeHome } from "./named-clusters.js";
import { explainListenCode } from "./ports/host-ports.js";

/** An error that the user can fix, shown without a stack trace. `code` is the process's exit code. */
export class UserError extends MultilineError {
  constructor(
    message: string | readonly string[],
    readonly code = 1,
  ) {
    super([message].flat());
  }
}

/** Puts context, such as a file name, before the first line of an error. */
export function prefixError(context: string, error: Error): UserError {
  const [first, ...laterLines] = error instanceof MultilineError ? error.lines : [error.message];
  return new UserError([`${context}: ${first}`, ...laterLines]);
}

interface NodeErrorFields {
  readonly code?: string;
  readonly syscall?: string;
  readonly port?: number;
  readonly address?: string;
  readonly path?: string;
  readonly hostname?: string;
  /** The flag that has named the port, if mockube has added that. */
  readonly flag?: string;
}

function describeListenError({ code, port, address, hostname, flag }: NodeErrorFields): string | undefined {
  if (code === "EADDRINUSE" && flag)
    return `port ${port} on ${address} is in use; choose another with ${flag} (0 picks a free port)`;
  if (code === "EADDRINUSE")
    return `port ${port} on ${address} is in use; choose others with --port for the API, --dns-port for DNS and --page-port for the web UI (0 picks a free port), or change the flag that names it, such as --publish-gateway`;
  if (code === "EACCES" && port !== undefined && process.platform === "win32")
    return `cannot listen on port ${port}: ${explainListenCode(code)}, so choose another`;
  if (code === "EACCES" && port !== undefined)
    return `not allowed to listen on port ${port}; ${port > 0 && port <= 1023 ? "choose one above 1023" : "the system may have reserved it, so choose another"}`;
  if (code === "EADDRNOTAVAIL") return `${address} is not an address of this machine`;
  if (hostname !== undefined)
    return `cannot resolve host "${hostname}" (${code}); specify an address to listen on, such as --host 127.0.0.1`;
  return undefined;
}

const homeRemedy = (path: string): string =>
  path === homeFolder() || path.startsWith(mockubeHome())
    ? ". mockube keeps its files in ~/.mockube, so HOME must name a writable folder"
    : "";

function describeFileError({ code, path }: NodeErrorFields): string | undefined {
  if (code === "ENOENT" && path !== undefined) return `there is no ${path}`;
  if (code === "EISDIR" && path !== undefined) return `${path} is a folder`;
  if (path !== undefined && (code === "EACCES" || code === "EPERM" || code === "EROFS"))
    return `cannot write ${path}: ${code === "EROFS" ? "read-only file system" : "permission denied"}${homeRemedy(path)}`;
  if (code === "ENOTDIR" || code === "EEXIST") return `${path} is not a folder`;
  if (code === "ENOSPC") return "no space left on the device";
  return undefined;
}

/** Returns the message to show for any error. Node's system errors are reworded, with advice where there is some. */
export function describeError(error: unknown): string {
  if (error instanceof UserError) return error.message;
  const fields = error as NodeErrorFields;
  return describeListenError(fields) ?? describeFileError(fields) ?? (error as Error)?.message ?? String(error);
}
