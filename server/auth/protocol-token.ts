import { isUtf8 } from "node:buffer";

const PREFIX = "base64url.bearer.authorization.k8s.io.";

interface ProtocolToken {
  readonly token: string;
  /** The remaining subprotocols, from which the server must select one. */
  readonly protocols: string;
}

/**
 * Extracts a bearer token from the WebSocket subprotocols, which browsers use because they cannot set headers. Returns
 * undefined if there is no token, or "malformed" if the request must be rejected. Source: apiserver
 * pkg/authentication/request/websocket.
 */
export function protocolToken(header: string | undefined): ProtocolToken | "malformed" | undefined {
  const protocols = (header ?? "").split(",").map((protocol) => protocol.trim());
  const tokenProtocols = protocols.filter((protocol) => protocol.startsWith(PREFIX));
  if (tokenProtocols.length === 0) return undefined;
  if (tokenProtocols.length > 1) return "malformed";

  const encoded = tokenProtocols[0].slice(PREFIX.length);
  const isBase64Url = /^[\w-]*$/.test(encoded);
  if (!isBase64Url) return "malformed";
  const bytes = Buffer.from(encoded, "base64url");
  if (!isUtf8(bytes)) return "malformed";
  if (bytes.length === 0) return undefined;

  const otherProtocols = protocols.filter((protocol) => !protocol.startsWith(PREFIX));
  if (otherProtocols.length === 0) return "malformed";
  return { token: bytes.toString("utf8"), protocols: otherProtocols.join(",") };
}
