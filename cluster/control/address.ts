/** Maps a wildcard listen address to the loopback address that local clients can connect to. */
export const toLocalHost = (host: string): string => {
  if (host === "0.0.0.0") return "127.0.0.1";
  return host === "::" ? "::1" : host;
};

/** Joins a host and port, with brackets around an IPv6 address. */
export const formatHostPort = (host: string, port: number): string =>
  host.includes(":") ? `[${toLocalHost(host)}]:${port}` : `${toLocalHost(host)}:${port}`;
