/** Sends a WebSocket client's frames back. Programs may not use the `ws` package, which can open host sockets. */
import { createHash } from "node:crypto";
import { type Duplex, pipeline } from "node:stream";

/** Source: RFC 6455, sections 1.3 and 5.2. */
const HANDSHAKE_GUID = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";
const [CLOSE, PING, PONG] = [0x88, 0x89, 0x8a];
const MASK_BIT = 0x80;
const MASK_BYTES = 4;
/** These two values of the length field announce a longer one. */
const EXTENDED_LENGTH_BYTES: Readonly<Record<number, number>> = { 126: 2, 127: 8 };
const MAX_FRAME_BYTES = 2 ** 20;

/** Returns the first frame without its mask, or undefined if it is incomplete. */
function unmaskFrame(bytes: Buffer): Buffer | undefined {
  const shortLength = bytes[1] & ~MASK_BIT;
  const maskStart = 2 + (EXTENDED_LENGTH_BYTES[shortLength] ?? 0);
  const payloadStart = maskStart + MASK_BYTES;
  if (bytes.length < payloadStart) return undefined;
  const extended = bytes.subarray(2, maskStart);
  const length = extended.length > 0 ? extended.reduce((sum, byte) => sum * 256 + byte) : shortLength;
  if (!(bytes[1] & MASK_BIT) || length > MAX_FRAME_BYTES) throw new Error("the frame is unmasked or too large");
  if (bytes.length < payloadStart + length) return undefined;
  const payload = bytes
    .subarray(payloadStart, payloadStart + length)
    .map((byte, i) => byte ^ bytes[maskStart + (i % MASK_BYTES)]);
  return Buffer.concat([Buffer.of(bytes[0], shortLength), extended, payload]);
}

async function* echoFrames(connection: Duplex, head: Buffer): AsyncIterable<Buffer> {
  let pending = head;
  for await (const chunk of connection.iterator({ destroyOnReturn: false })) {
    pending = Buffer.concat([pending, chunk]);
    for (let frame = unmaskFrame(pending); frame; frame = unmaskFrame(pending)) {
      pending = pending.subarray(frame.length + MASK_BYTES);
      if (frame[0] === PONG) continue;
      if (frame[0] === PING) frame[0] = PONG;
      yield frame;
      if (frame[0] === CLOSE) return;
    }
  }
}

/** `key` is the request's Sec-WebSocket-Key, and `head` is what the client has sent after the request. */
export function echoWebSocket(connection: Duplex, key: string, head: Buffer): void {
  const accept = createHash("sha1").update(key).update(HANDSHAKE_GUID).digest("base64");
  const headers = `Upgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Accept: ${accept}\r\n`;
  connection.write(`HTTP/1.1 101 Switching Protocols\r\n${headers}\r\n`);
  // An error has destroyed the connection. Otherwise it closes once the client's end has been read.
  pipeline(echoFrames(connection, head), connection, () => connection.resume());
}
