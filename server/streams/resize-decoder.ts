import type { TerminalSize } from "../transport/streaming-runtime.js";

/** No valid resize message is this long. */
const MAX_MESSAGE_LENGTH = 1024;
const MAX_DIMENSION = 65_535;

/** Reads a numeric field of a resize message, ignoring the case of its name. Returns 0 if the field is missing. */
function readDimension(message: string, name: "width" | "height"): number {
  const match = new RegExp(`"${name}"\\s*:\\s*(\\d+)`, "i").exec(message);
  return match ? Number(match[1]) : 0;
}

/**
 * Creates a decoder for a stream of terminal resize messages, such as `{"Width":80,"Height":24}`. Invalid messages are
 * skipped, as in containerd.
 */
export function createResizeDecoder(report: (size: TerminalSize) => void): (bytes: Uint8Array) => void {
  let text = "";
  return (bytes) => {
    text += Buffer.from(bytes).toString("latin1");
    for (let end = text.indexOf("}"); end >= 0; end = text.indexOf("}")) {
      const message = text.slice(0, end);
      const columns = readDimension(message, "width");
      const rows = readDimension(message, "height");
      text = text.slice(end + 1);
      if (columns > 0 && rows > 0 && columns <= MAX_DIMENSION && rows <= MAX_DIMENSION) report({ columns, rows });
    }
    if (text.length > MAX_MESSAGE_LENGTH) text = "";
  };
}
