/** The protocol between the page and the server of its terminal. */
export const SOCKET_PROTOCOL = "mockube";

/** The most input that may wait for a terminal. The server refuses more with an empty binary message. */
export const MAX_INPUT_BYTES = 1024 * 1024;

/** A message from the page to the terminal server. `read` acknowledges the number of output characters displayed. */
export type TerminalMessage =
  { readonly keys: string } | { readonly columns: number; readonly rows: number } | { readonly read: number };

/** Why a machine has no terminals: its Node uses musl, or node-pty does not load. */
export type TerminalProblem = "musl" | "noPackage";
