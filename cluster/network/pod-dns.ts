/** Provides DNS servers for pods that run CoreDNS with their own Corefile. */

import { CorefileError } from "../../dns/corefile/directive.js";
import type { DnsResponder } from "../../dns/index.js";
import type { PodDnsOptions, PodDnsServer } from "../../dns/pod-server.js";
import type { ContainersOptions } from "../../simulation/runtime/index.js";
import { serveDnsOverTcp } from "./pod-network.js";

/**
 * Returns a function that creates a pod's DNS server. `responder` provides the cluster DNS, or undefined if DNS is
 * disabled.
 */
export function createPodDnsFactory(
  responder: () => Pick<DnsResponder, "createPodServer"> | undefined,
): NonNullable<ContainersOptions["serveNames"]> {
  /**
   * Creates a pod's DNS server. Returns an error message if the Corefile is invalid, and undefined if DNS is disabled.
   */
  const createServer = async (options: PodDnsOptions): Promise<PodDnsServer | string | undefined> => {
    try {
      return await responder()?.createPodServer(options);
    } catch (error) {
      if (error instanceof CorefileError) return error.message;
      throw error;
    }
  };
  return async ({ print, ...options }) => {
    const server = await createServer({
      ...options,
      print: (level, line) => print(`[${level.toUpperCase()}] ${line}`),
    });
    if (!server || typeof server === "string") return server;
    const { exchange, pages } = server;
    return {
      pages,
      answer: async (message, from) =>
        exchange(Buffer.from(message), from.address.includes(":") ? "udp6" : "udp4", from),
      accept: (connection) =>
        serveDnsOverTcp(connection, async (message) =>
          exchange(Buffer.from(message), "tcp", { address: "127.0.0.1", port: 0 }),
        ),
    };
  };
}
