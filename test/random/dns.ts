/** Compares the answers of the cluster's DNS server with the Services and EndpointSlices. */
import { Resolver } from "node:dns/promises";
import type { Json } from "../support/http.js";
import type { Instance } from "./simulation.js";
import { listAll, readyEndpoints } from "./state.js";
import { requireEqual } from "./violation.js";

/**
 * The addresses by name, without `.svc.cluster.local`. Source: the Kubernetes DNS specification, sections 2.3.1 and
 * 2.4.1.
 */
function expectedRecords(service: Json, endpoints: readonly Json[]): [string, string[]][] {
  const name = `${service.metadata.name}.${service.metadata.namespace}`;
  const { clusterIP } = service.spec;
  return [
    [name, clusterIP === "None" ? endpoints.flatMap(({ addresses }) => addresses) : [clusterIP]],
    // CoreDNS has these for every Service, although the specification requires them only for headless ones
    ...endpoints
      .filter(({ hostname }) => hostname)
      .map(({ hostname, addresses }): [string, string[]] => [`${hostname}.${name}`, addresses]),
  ];
}

async function lookUp(resolver: Resolver, name: string): Promise<string[]> {
  try {
    return await resolver.resolve4(`${name}.svc.cluster.local`);
  } catch (error) {
    if (["ENOTFOUND", "ENODATA"].includes((error as NodeJS.ErrnoException).code ?? "")) return [];
    throw error;
  }
}

export async function checkDns({ cluster, dnsNames }: Instance): Promise<void> {
  const slices = await listAll(cluster, "endpointslices", "discovery.k8s.io");
  const records = new Map(
    (await listAll(cluster, "services")).flatMap((service) =>
      expectedRecords(service, readyEndpoints(service, slices)),
    ),
  );
  for (const name of records.keys()) dnsNames.add(name);
  const resolver = new Resolver();
  resolver.setServers([`127.0.0.1:${cluster.dnsPort}`]);
  await Promise.all(
    [...dnsNames].map(async (name) =>
      requireEqual(
        "DNS agrees with the EndpointSlices",
        name,
        (await lookUp(resolver, name)).sort(),
        [...new Set(records.get(name))].sort(),
      ),
    ),
  );
}
