/** Parses what `nft monitor trace` prints for the `report_` chains of `table.ts`. nft has no JSON output for traces. */
import type { NetworkAddress, TransportProtocol } from "../../../containers/contract/index.js";
import type { Outcome } from "./table.js";

export interface PacketReport {
  /** `relay` is a SYN or a datagram for mockube. The other kinds tell what the kernel has done with a connection. */
  readonly kind: "relay" | Outcome;
  readonly protocol: TransportProtocol;
  readonly client: NetworkAddress;
  /** For an outcome, this is the endpoint, and `mark` identifies the frontend that was dialled. */
  readonly server: NetworkAddress;
  readonly mark: number;
}

const PACKET =
  /^trace id (\w+) ip mockube report_(\w+) packet: .*ip saddr (\S+) ip daddr (\S+) .*\b(tcp|udp) sport (\d+) \5 dport (\d+)/;
const POLICY = /^trace id (\w+) ip mockube \w+ policy /;
const MARK = /\bmark (\w+)/;
/** Lines of different packets can alternate, and the kernel drops some when mockube is behind. */
const MAX_INCOMPLETE = 256;

function toReport([
  ,
  ,
  kind,
  sourceAddress,
  destinationAddress,
  protocol,
  sourcePort,
  destinationPort,
]: string[]): PacketReport {
  const source = { address: sourceAddress, port: Number(sourcePort) };
  const destination = { address: destinationAddress, port: Number(destinationPort) };
  const isReply = kind === "accepted" || kind === "closed";
  return {
    kind: kind as PacketReport["kind"],
    protocol: protocol === "tcp" ? "TCP" : "UDP",
    client: isReply ? destination : source,
    server: isReply ? source : destination,
    mark: 0,
  };
}

/** Returns a function that takes each line, and returns the report which that line completes. */
export function createReportParser(): (line: string) => PacketReport | undefined {
  const incomplete = new Map<string | undefined, PacketReport>();
  return (line) => {
    const packet = PACKET.exec(line);
    if (packet) {
      const report = toReport(packet);
      if (report.kind === "relay") return report;
      if (incomplete.size === MAX_INCOMPLETE) incomplete.clear();
      incomplete.set(packet[1], report);
      return undefined;
    }
    const id = POLICY.exec(line)?.[1];
    const report = incomplete.get(id);
    incomplete.delete(id);
    return report && { ...report, mark: Number(MARK.exec(line)?.[1] ?? 0) };
  };
}
