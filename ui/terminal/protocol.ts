/** The protocol between the page and the server of its terminal. */
export const SOCKET_PROTOCOL = "mockube";

/**
 * The messages from the page; the server answers with the shell's output. `read`: the number of characters that were
 * shown.
 */
export type TerminalMessage =
  | { readonly keys: string }
  | { readonly columns: number; readonly rows: number }
  | { readonly read: number };
