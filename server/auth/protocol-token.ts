import { isUtf8 } from "node:buffer";

const PREFIX = "base64url.bearer.authorization.k8s.io.";

interface ProtocolToken {
  readonly token: string;
  /** The other protocols; one of them is needed for the response. */
  readonly protocols: string;
}

/**
 * The bearer token that a browser's WebSocket sends as a protocol, because it cannot set headers. undefined: there is
 * none; "malformed": the request must be refused. Source: apiserver pkg/authentication/request/websocket.
 */
export function protocolToken(header: string | undefined): ProtocolToken | "malformed" | undefined {
  const protocols = (header ?? "").split(",").map((protocol) => protocol.trim());
  const tokenProtocols = protocols.filter((protocol) => protocol.startsWith(PREFIX));
  if (tokenProtocols.length === 0) return undefined;
  const others = protocols.filter((protocol) => !protocol.startsWith(PREFIX));
  const encoded = tokenProtocols[0].slice(PREFIX.length);
  if (tokenProtocols.length > 1 || !/^[\w-]*$/.test(encoded)) return "malformed";
  const bytes = Buffer.from(encoded, "base64url");
  if (!isUtf8(bytes)) return "malformed";
  if (bytes.length === 0) return undefined;
  return others.length === 0 ? "malformed" : { token: bytes.toString("utf8"), protocols: others.join(",") };
}
