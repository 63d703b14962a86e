/** The protocol of SOCKS5 proxies. Sources: RFC 1928, RFC 1929; errors have the text of the client in Go's net/http. */
import type { Duplex } from "node:stream";
import { parseIPSloppy } from "../../api/machinery/ip.js";
import type { ProxyResponseReader } from "./reader.js";

interface Login {
  readonly name: string;
  readonly password: string;
}

const VERSION = 5;
/** The version of the username/password exchange. */
const LOGIN_VERSION = 1;
// The authentication methods.
const NO_LOGIN = 0;
const PASSWORD = 2;
const NO_ACCEPTABLE_METHODS = 0xff;
const CONNECT = 1;
// The address types.
const IPV4 = 1;
const DOMAIN_NAME = 3;
const IPV6 = 4;

const ADDRESS_BYTES: Readonly<Record<number, number>> = { [IPV4]: 4, [IPV6]: 16 };
const PORT_BYTES = 2;

/** The messages for reply codes 1 to 8. */
const REPLY_ERRORS = [
  "general SOCKS server failure",
  "connection not allowed by ruleset",
  "network unreachable",
  "host unreachable",
  "connection refused",
  "TTL expired",
  "command not supported",
  "address type not supported",
];

/** Asks a SOCKS5 proxy to connect to `host`, and waits until it has. The host name is looked up by the proxy. */
export async function socksHandshake(
  socket: Duplex,
  reader: ProxyResponseReader,
  { host, port }: { readonly host: string; readonly port: number },
  login?: Login,
): Promise<void> {
  // Agree on an authentication method.
  const methods = login ? [NO_LOGIN, PASSWORD] : [NO_LOGIN];
  socket.write(Buffer.from([VERSION, methods.length, ...methods]));
  const [version, method] = await reader.readBytes(2);
  checkVersion(version);
  if (method === NO_ACCEPTABLE_METHODS) throw new Error("no acceptable authentication methods");
  if (login && method === PASSWORD) await logIn(socket, reader, login);
  else if (method !== NO_LOGIN) throw new Error(`unsupported authentication method ${method}`);

  // Request the connection. The third byte is reserved, and the port is big-endian.
  socket.write(Buffer.from([VERSION, CONNECT, 0, ...addressBytes(host), port >> 8, port & 0xff]));
  const [replyVersion, status = 0, , addressType = 0] = await reader.readBytes(4);
  checkVersion(replyVersion);
  if (status !== 0) throw new Error(`unknown error ${REPLY_ERRORS[status - 1] ?? `unknown code: ${status}`}`);

  // Skip the rest of the reply: the proxy's bound address and port. A domain name starts with its length.
  const size = addressType === DOMAIN_NAME ? (await reader.readBytes(1))[0] : ADDRESS_BYTES[addressType];
  if (size === undefined) throw new Error(`unknown address type ${addressType}`);
  await reader.readBytes(size + PORT_BYTES);
}

function checkVersion(version: number | undefined): void {
  if (version !== VERSION) throw new Error(`unexpected protocol version ${version}`);
}

async function logIn(socket: Duplex, reader: ProxyResponseReader, { name, password }: Login): Promise<void> {
  const user = Buffer.from(name);
  const secret = Buffer.from(password);
  if (user.length > 255 || secret.length > 255) throw new Error("invalid username/password");
  socket.write(Buffer.from([LOGIN_VERSION, user.length, ...user, secret.length, ...secret]));
  const [version, status] = await reader.readBytes(2);
  if (version !== LOGIN_VERSION) throw new Error("invalid username/password version");
  if (status !== 0) throw new Error("username/password authentication failed");
}

function addressBytes(host: string): number[] {
  const ip = parseIPSloppy(host);
  // An IPv4 address occupies the last 4 of the 16 bytes.
  if (ip) return ip.is4 ? [IPV4, ...ip.bytes.slice(12)] : [IPV6, ...ip.bytes];
  const name = Buffer.from(host);
  if (name.length > 255) throw new Error("FQDN too long");
  return [DOMAIN_NAME, name.length, ...name];
}
