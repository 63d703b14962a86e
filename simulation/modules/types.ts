/** The public types for user-supplied programs. */
import type { Duplex } from "node:stream";
import type { Process } from "../kernel/program.js";

/** Gives a program access to its process and to the cluster's network. */
export interface ProgramContext {
  /** The program's simulated process. */
  readonly process: Process;
  /**
   * Aborted when the container stops. Use it to cancel work that does not go through `process`, such as your own
   * timers.
   */
  readonly signal: AbortSignal;
  /** Opens a TCP connection to a pod or Service, by name or IP address. Rejects if the connection fails. */
  connect(host: string, port: number): Promise<Duplex>;
  /** Like the global `fetch`, but from inside the pod. It does not follow redirects. */
  fetch(url: string | URL, init?: RequestInit): Promise<Response>;
}

/**
 * A container's main program. It returns the exit code, 0 by default. If it throws, the exit code is 1 and the stack
 * trace goes to the container's log. SIGTERM ends the program unless it has set a handler with `process.on`.
 */
// biome-ignore lint/suspicious/noConfusingVoidType: a program may return nothing
export type PodProgram = (process: Process, pod: ProgramContext) => number | void | Promise<number | void>;

/** A program that serves HTTP. */
export interface WebProgram {
  /** The port to listen on. Default: every port of the pod that has no other listener. */
  readonly port?: number;
  /** Handles a request. If it throws, the response is a 500 and the stack trace goes to the container's log. */
  fetch(request: Request, pod: ProgramContext): Response | Promise<Response>;
}

/**
 * Programs by image name. A suffix of the name is enough: `shop` also matches `example.com/shop:2`.
 *
 * @example
 * import { startCluster } from "mockube";
 *
 * const cluster = await startCluster({
 *   programs: {
 *     shop: { fetch: () => new Response("hello") },
 *     migrate: (process) => process.stdout.write("done\n"),
 *   },
 * });
 */
export type Programs = Readonly<Record<string, PodProgram | WebProgram>>;
