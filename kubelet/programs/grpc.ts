/** The kubelet's client for gRPC's health protocol. Source: pkg/probe/grpc, grpc's health.proto. */
import { connect } from "node:http2";
import type { Duplex } from "node:stream";
import type { ProbeResult } from "./run-probe.js";

const HEALTH_CHECK_PATH = "/grpc.health.v1.Health/Check";
const STATES = ["UNKNOWN", "SERVING", "NOT_SERVING", "SERVICE_UNKNOWN"];
/** gRPC's status code for a method that the server does not implement. */
const UNIMPLEMENTED = 12;
/** The names of gRPC's status codes, as Go prints them. */
const CODES = [
  "OK",
  "Canceled",
  "Unknown",
  "InvalidArgument",
  "DeadlineExceeded",
  "NotFound",
  "AlreadyExists",
  "PermissionDenied",
  "ResourceExhausted",
  "FailedPrecondition",
  "Aborted",
  "OutOfRange",
  "Unimplemented",
  "Internal",
  "Unavailable",
  "DataLoss",
  "Unauthenticated",
];

/** Prepends the five-byte gRPC header, which holds the message length. */
function frameMessage(message: Uint8Array): Buffer {
  const frame = Buffer.alloc(5 + message.length);
  frame.writeUInt32BE(message.length, 1);
  frame.set(message, 5);
  return frame;
}

/**
 * Encodes a HealthCheckRequest: the tag 0x0a (field 1, a string), the length as a varint of at most two bytes, and the
 * service name.
 */
const encodeRequest = (service: string): Buffer => {
  const name = Buffer.from(service);
  const size = name.length < 128 ? [name.length] : [(name.length & 127) | 128, name.length >> 7];
  return frameMessage(name.length === 0 ? name : Buffer.concat([Buffer.from([0x0a, ...size]), name]));
};

/**
 * Decodes a HealthCheckResponse: the five-byte header, the tag 0x08 (field 1, a varint), and the status. Protobuf omits
 * the field if it is 0.
 */
const decodeStatus = (response: Buffer): string =>
  STATES[response.length > 6 && response[5] === 0x08 ? response[6] : 0] ?? "UNKNOWN";

/** Sends a health check for a service. Rejects if there is no response. */
export function checkHealth(
  connection: Duplex,
  service: string,
  userAgent: string,
  signal: AbortSignal,
): Promise<ProbeResult> {
  return new Promise((resolve, reject) => {
    const session = connect("http://pod", { createConnection: () => connection });
    const close = (): void => {
      session.destroy();
      connection.destroy();
    };
    const fail = (error: unknown): void => {
      close();
      reject(error);
    };
    session.on("error", fail);
    signal.addEventListener("abort", () => fail(new Error("late")), { once: true });
    const stream = session.request({
      ":method": "POST",
      ":path": HEALTH_CHECK_PATH,
      "content-type": "application/grpc",
      te: "trailers",
      "user-agent": userAgent,
    });
    const chunks: Buffer[] = [];
    let code = 0;
    let text = "";
    const readStatus = (headers: Record<string, unknown>): void => {
      code = Number(headers["grpc-status"] ?? code);
      text = String(headers["grpc-message"] ?? text);
    };
    stream.on("response", readStatus);
    stream.on("trailers", readStatus);
    stream.on("data", (chunk: Buffer) => chunks.push(chunk));
    stream.on("error", fail);
    stream.on("end", () => {
      close();
      const state = decodeStatus(Buffer.concat(chunks));
      if (code === UNIMPLEMENTED) {
        const output = `error: this server does not implement the grpc health protocol (grpc.health.v1.Health): ${text}`;
        resolve({ result: "failed", output });
      } else if (code !== 0) {
        resolve({
          result: "failed",
          output: `error: health rpc probe failed: rpc error: code = ${CODES[code] ?? `Code(${code})`} desc = ${text}`,
        });
      } else if (state === "SERVING") resolve({ result: "passed", output: "service healthy" });
      else resolve({ result: "failed", output: `service unhealthy (responded with "${state}")` });
    });
    stream.end(encodeRequest(service));
  });
}
