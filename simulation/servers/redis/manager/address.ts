import { ManagerError } from "./nodes.js";

const INVALID =
  "[ERR] Invalid arguments: you need to pass either a valid address (ie. 120.0.0.1:7000) or space separated IP and port (ie. 120.0.0.1 7000)\n";

/** Parses `10.244.1.2:6379`, or a host and port in separate arguments. */
export function parseAddress(args: readonly string[], errorMessage = INVALID): [host: string, port: number] {
  const [, host, port] = /^(.+)[: ](\d+)$/.exec(args.slice(0, 2).join(" ")) ?? [];
  if (host === undefined || Number(port) === 0) throw new ManagerError(errorMessage);
  return [host, Number(port)];
}
