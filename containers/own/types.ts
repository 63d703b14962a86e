/** The types of a user's own programs. They are part of the library. */
import type { Duplex } from "node:stream";
import type { Process } from "../program.js";

/** The cluster's network for a program, besides `process.machine.network`. */
export interface ProgramContext {
  readonly process: Process;
  /**
   * Aborted when the container ends. The program must then stop all work outside of `process`, such as its own timers.
   */
  readonly signal: AbortSignal;
  /** Connects to a port of a pod or service, by name or address. Throws when that fails. */
  connect(host: string, port: number): Promise<Duplex>;
  /** The standard `fetch`, from within the pod. It follows no redirects. */
  fetch(url: string | URL, init?: RequestInit): Promise<Response>;
}

/**
 * The main program of a container. Returns the exit code, 0 by default. After an error, the exit code is 1 and the
 * stack trace is in the log. TERM ends the program, unless it has a handler from `process.on`.
 */
// biome-ignore lint/suspicious/noConfusingVoidType: a function that returns nothing is one of these
export type PodProgram = (process: Process, pod: ProgramContext) => number | void | Promise<number | void>;

/** A program that answers HTTP. An error in `fetch` gives a 500, with its stack trace in the container's log. */
export interface WebProgram {
  /** When absent, all ports of the pod without another listener. */
  readonly port?: number;
  fetch(request: Request, pod: ProgramContext): Response | Promise<Response>;
}

/** By the names of images. The end of a name is enough: `shop` also matches `example.com/shop:2`. */
export type Programs = Readonly<Record<string, PodProgram | WebProgram>>;
