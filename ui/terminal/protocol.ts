/** The protocol between the page and the server of its terminal. */
export const SOCKET_PROTOCOL = "mockube";

/** A message from the page to the terminal server. `read` acknowledges the number of output characters displayed. */
export type TerminalMessage =
  { readonly keys: string } | { readonly columns: number; readonly rows: number } | { readonly read: number };
