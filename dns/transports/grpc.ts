import { parseQuery } from "../../api/dns-wire/message.js";
import { RCODE } from "../../api/dns-wire/records.js";
import { MAX_MESSAGE_BYTES } from "../../api/dns-wire/write.js";
import { DnsService } from "../../api/grpc/generated/dns_pb.js";
import { type GrpcTls, listenGrpc, status } from "../../api/grpc/server.js";
import { type GrpcHandler, implementService } from "../../api/grpc/service.js";
import type { DnsExchange, DnsPeer } from "../server/exchange.js";
import type { DnsListener } from "./responder.js";

/** Parses a gRPC peer address, such as `ipv4:127.0.0.1:4711` or `[::1]:4711`. */
function parsePeer(text: string): DnsPeer {
  const [, address = "", port = "0"] = /^(?:ipv[46]:)?\[?(.*?)\]?:(\d+)$/.exec(text) ?? [];
  return { address, port: Number(port) };
}

/** Whether a message is refused before its question is read. Source: CoreDNS plugin/pkg/dnsutil UnpackRequest. */
function isRejected(bytes: Buffer): boolean {
  const incoming = parseQuery(bytes, "tcp");
  if (!incoming) return true;
  // For some invalid messages, `parseQuery` returns a ready-made error reply instead of a query.
  if (!("reply" in incoming) || !incoming.reply) return false;
  // The response code is the low four bits of the header's fourth byte.
  const rcode = incoming.reply[3] & 15;
  return rcode === RCODE.FORMERR || rcode === RCODE.NOTIMP;
}

/** Handles the `coredns.dns.DnsService/Query` RPC. Source: CoreDNS core/dnsserver/server_grpc.go. */
const query =
  (exchange: DnsExchange): GrpcHandler<typeof DnsService.method.query> =>
  async (call, callback) => {
    const bytes = Buffer.from(call.request.msg);
    if (bytes.length > MAX_MESSAGE_BYTES)
      return callback({ code: status.UNKNOWN, details: `dns message exceeds size limit: ${bytes.length}` });
    if (isRejected(bytes)) return callback({ code: status.UNKNOWN, details: "dns request rejected" });
    const msg = await exchange(bytes, "tcp", parsePeer(call.getPeer()));
    callback(null, { msg });
  };

interface GrpcDnsOptions {
  readonly host: string;
  /** The port to listen on, or 0 for any free port. */
  readonly port: number;
  /** The TLS settings, or undefined for plaintext. */
  readonly tls: GrpcTls | undefined;
  readonly exchange: DnsExchange;
  /** Whether the initial sync has finished. */
  readonly isServing: () => boolean;
}

/** Serves DNS over gRPC: CoreDNS's DnsService, health checks and reflection. Throws if the port is in use. */
export const listenGrpcDns = ({ exchange, ...rest }: GrpcDnsOptions): Promise<DnsListener> =>
  listenGrpc({ ...rest, services: [implementService(DnsService, { query: query(exchange) })] });
