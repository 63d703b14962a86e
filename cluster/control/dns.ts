import type { DnsResponder } from "../../dns/index.js";
import { badRequest } from "../../server/errors.js";
import type { ControlEndpoints } from "../../server/http/control.js";
import type { PlaneWith } from "../plane/types.js";
import { toLocalHost } from "./address.js";
import { runDnsQuery } from "./dns-query.js";

/** The routes that report the DNS settings and run DNS queries. */
export function dnsRoutes(
  plane: PlaneWith<"config" | "api" | "time" | "components" | "listeners" | "evidence">,
): ControlEndpoints {
  const requireDns = async (): Promise<DnsResponder> => {
    await plane.time.startupGate.wait();
    if (!plane.listeners.dns) throw badRequest("this cluster has no DNS");
    return plane.listeners.dns;
  };
  return {
    "GET dns/query": {
      namesCauses: "always",
      isOpenToPage: true,
      handle: async (query) => runDnsQuery(query, await requireDns(), plane),
    },
    "GET dns": {
      namesCauses: "never",
      async handle() {
        const { port, grpcPort } = await requireDns();
        return { address: toLocalHost(plane.config.host), port, grpcPort, domain: plane.config.clusterDomain };
      },
    },
  };
}
