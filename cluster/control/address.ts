/** The address of a listener for clients on the same machine. */
export const toLocalHost = (host: string): string => (host === "0.0.0.0" ? "127.0.0.1" : host === "::" ? "::1" : host);

/** `127.0.0.1:10053`, `[::1]:10053`. */
export const formatHostPort = (host: string, port: number): string =>
  host.includes(":") ? `[${toLocalHost(host)}]:${port}` : `${toLocalHost(host)}:${port}`;
