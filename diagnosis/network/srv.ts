/** Compares an SRV name, `_PORT._PROTOCOL.SERVICE`, with the ports of Services. */
import type { Service } from "../../api/kinds/schema/api/core.v1.js";
import { type Phrase, say } from "../../client/explanations/phrase.js";
import { formatList } from "../findings/finding.js";
import { selectorOf } from "../objects/services.js";

export interface SrvQuery {
  readonly port: string;
  readonly protocol: string;
}

/** `labels` are those before the Service's name, from right to left. */
export function parseSrvLabels([protocol = "", port = "", ...rest]: readonly string[]): SrvQuery | undefined {
  if (!/^_(?:tcp|udp|sctp)$/.test(protocol) || !/^_./.test(port) || rest.length > 0) return undefined;
  return { port: port.slice(1), protocol: protocol.slice(1).toUpperCase() };
}

export const hasSrvPort = ({ spec }: Service, query: SrvQuery): boolean =>
  (spec.ports ?? []).some(({ name, protocol = "TCP" }) => name === query.port && protocol === query.protocol);

/** An alias has the records of its target, and a headless Service without a selector has the ports of its endpoints. */
export const lacksSrvPort = (service: Service, query: SrvQuery): boolean =>
  service.spec.type !== "ExternalName" &&
  (service.spec.clusterIP !== "None" || selectorOf(service) !== undefined) &&
  !hasSrvPort(service, query);

export function describeNamedPorts({ spec }: Service): Phrase {
  const named = (spec.ports ?? []).flatMap(({ name, protocol = "TCP" }) => (name ? `${name} (${protocol})` : []));
  return say`its named ports are: ${formatList(named) || "<none>"}`;
}
