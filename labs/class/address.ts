/** Where a class listens, and how learners reach it. */

import { isIP } from "node:net";
import os from "node:os";
import { isLoopbackHost } from "../../api/machinery/addresses.js";
import { isUnspecifiedAddress } from "../../cluster/identity/certificate-names.js";
import { UserError } from "../../host/user-error.js";

export interface ClassAddress {
  /** An address of this machine, or a wildcard address. */
  readonly bindAddress: string;
  /** The host in links and kubeconfigs. */
  readonly host: string;
}

/** Lists this machine's external IPv4 addresses. */
export const externalAddresses = (): readonly string[] =>
  Object.values(os.networkInterfaces()).flatMap((all = []) =>
    all.filter(({ internal, family }) => !internal && family === "IPv4").map(({ address }) => address),
  );

/** Whether the class's host is a loopback address, so that its links work only on this machine. */
export const isLocal = ({ host }: ClassAddress): boolean => isLoopbackHost(host);

/** Whether a link leads other machines to the class's pages, although they cannot reach its clusters. */
export const isOnlyProxied = (address: ClassAddress, link: string | undefined): boolean =>
  isLocal(address) && link !== undefined && !isLoopbackHost(new URL(link).hostname.replace(/^\[(.*)\]$/, "$1"));

/** Determines the listen address for a host. Throws UserError for a wildcard address, which browsers cannot open. */
export function resolveClassAddress(host: string, localAddresses = externalAddresses()): ClassAddress {
  if (isUnspecifiedAddress(host)) {
    const suggestion = localAddresses.length > 0 ? `: --host ${localAddresses.join(", or --host ")}` : "";
    throw new UserError(`the links need an address at which learners can reach this machine${suggestion}`);
  }
  if (isLoopbackHost(host) || localAddresses.includes(host)) return { host, bindAddress: host };
  // For a host name or a forwarded address, the local interface is unknown, so listen on all of them.
  return { host, bindAddress: isIP(host) === 6 ? "::" : "0.0.0.0" };
}
