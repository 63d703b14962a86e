/** Decides which requests the page answers: only those of its own pages, under a name that belongs to it. */
import type { IncomingMessage } from "node:http";
import { isIP } from "node:net";
import os from "node:os";
import { isUnspecifiedAddress } from "../../cluster/identity/certificate-names.js";

/** The host name without its port, as browsers write it. */
const hostnameOf = (host: string): string =>
  URL.canParse(`http://${host}`) ? new URL(`http://${host}`).hostname.replace(/\.$/, "") : "";

/**
 * Whether a browser may use this name for a page that listens at `host`. Another site can point its own name at this
 * machine (DNS rebinding), but not an IP address. A page that is open to other machines accepts the names by which they
 * reach it.
 */
export function isAllowedHost(host: string, header = ""): boolean {
  const name = hostnameOf(header);
  const own = ["localhost", host.toLowerCase(), os.hostname().toLowerCase()];
  return (
    isUnspecifiedAddress(host) ||
    own.includes(name) ||
    name.endsWith(".localhost") ||
    isIP(name.replace(/^\[(.*)\]$/, "$1")) !== 0
  );
}

/**
 * Whether a page of another site sent the request. The browser would hide the answer from it, but the request itself
 * could change something.
 */
export const isCrossOrigin = ({ headers: { origin, host } }: IncomingMessage): boolean =>
  origin !== undefined && origin !== `http://${host}`;
