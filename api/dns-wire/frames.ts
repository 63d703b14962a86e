/** Framing for DNS over TCP, which puts a two-byte length before each message. Source: RFC 1035, section 4.2.2. */

const LENGTH_PREFIX_BYTES = 2;

export function addLengthPrefix(message: Buffer): Buffer {
  const bytes = Buffer.allocUnsafe(LENGTH_PREFIX_BYTES + message.length);
  bytes.writeUInt16BE(message.length);
  message.copy(bytes, LENGTH_PREFIX_BYTES);
  return bytes;
}

/**
 * Creates a handler for a TCP connection's data. It buffers the chunks, and passes each complete DNS message to
 * `onMessage`.
 */
export function createFrameReader(onMessage: (message: Buffer) => void): (chunk: Buffer) => void {
  let buffered: Buffer = Buffer.alloc(0);
  return (chunk) => {
    buffered = buffered.length ? Buffer.concat([buffered, chunk]) : chunk;
    while (buffered.length >= LENGTH_PREFIX_BYTES) {
      const end = LENGTH_PREFIX_BYTES + buffered.readUInt16BE(0);
      if (buffered.length < end) return;
      const message = buffered.subarray(LENGTH_PREFIX_BYTES, end);
      buffered = buffered.subarray(end);
      onMessage(message);
    }
  };
}
