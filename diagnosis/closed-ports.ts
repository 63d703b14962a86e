/**
 * Finds Services whose pods do not listen on the target port. This requires connecting to the pods, because the running
 * programs, not the pod specs, determine which ports are open.
 */

import type { EndpointSlice } from "../api/kinds/schema/api/discovery.v1.js";
import { ENDPOINT_SLICES } from "../client/api.js";
import type { ControllerDecision, NamedObject } from "../client/component/journal.js";
import { say } from "../client/component/phrase.js";
import type { Informers } from "../client/index.js";
import type { StreamingRuntime } from "../server/streams/pods.js";

const SERVICE_NAME_LABEL = "kubernetes.io/service-name";

/** The maximum number of endpoints that are tried for each port. */
const MAX_PROBED_ENDPOINTS = 3;

type ConnectToPort = StreamingRuntime["connect"];

const isConnectionRefused = (connect: ConnectToPort, address: string, port: number): Promise<boolean> =>
  connect(address, port).then(
    (connection) => {
      connection.destroy();
      return false;
    },
    // Only a refusal proves that the port is closed. After any other error, the pod may be listening but unreachable.
    ({ code }: NodeJS.ErrnoException) => code === "ECONNREFUSED",
  );

/** Selects the ready endpoints to probe. Returns a map from IP address to pod name for each TCP port. */
function selectProbeTargets(slices: readonly EndpointSlice[]): Map<number, Map<string, string>> {
  const endpointsByPort = new Map<number, Map<string, string>>();
  for (const slice of slices) {
    const readyEndpoints = (slice.endpoints ?? []).filter(({ conditions }) => conditions?.ready !== false);
    for (const port of tcpPorts(slice)) {
      for (const { addresses, targetRef } of readyEndpoints) {
        const address = addresses?.[0] ?? "";
        const podsByAddress = endpointsByPort.get(port) ?? new Map<string, string>();
        if (podsByAddress.size < MAX_PROBED_ENDPOINTS) podsByAddress.set(address, targetRef?.name ?? address);
        endpointsByPort.set(port, podsByAddress);
      }
    }
  }
  return endpointsByPort;
}

const tcpPorts = ({ ports }: EndpointSlice): number[] =>
  (ports ?? []).flatMap(({ port, protocol = "TCP" }) => (port !== undefined && protocol === "TCP" ? [port] : []));

async function findRefusingPods(
  connect: ConnectToPort,
  port: number,
  podsByAddress: ReadonlyMap<string, string>,
): Promise<string[]> {
  const probeResults = await Promise.all(
    [...podsByAddress].map(async ([address, pod]) =>
      (await isConnectionRefused(connect, address, port)) ? [pod] : [],
    ),
  );
  return probeResults.flat();
}

/** Probes a Service's endpoints, and returns a `mockube why` reason for each port that refuses connections. */
export async function explainClosedPorts(
  informers: Informers,
  connect: ConnectToPort,
  about: NamedObject,
): Promise<ControllerDecision[]> {
  const { namespace = "", name } = about;
  const slices = informers
    .informer<EndpointSlice>(ENDPOINT_SLICES)
    .list(namespace)
    .filter(({ metadata }) => metadata.labels?.[SERVICE_NAME_LABEL] === name);

  const endpointsByPort = selectProbeTargets(slices);
  const decisions = [...endpointsByPort].map(async ([port, podsByAddress]): Promise<ControllerDecision[]> => {
    const refusingPods = await findRefusingPods(connect, port, podsByAddress);
    if (refusingPods.length === 0) return [];
    return [
      {
        by: "kube-proxy",
        reconciledObject: about,
        about,
        state: say`targets port ${port}, which is closed`,
        because: say`nothing is listening on it in ${refusingPods.join(", ")}`,
        rule: "targetPort",
        unblocks: say`its targetPort is a port that its pods listen on`,
        fix: say`set targetPort to a port that its pods listen on`,
      },
    ];
  });
  return (await Promise.all(decisions)).flat();
}
