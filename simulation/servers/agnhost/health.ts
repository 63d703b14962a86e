/** Answers gRPC's health checks. Source: test/images/agnhost/grpc-health-checking. */
import type { ServerHttp2Stream } from "node:http2";
import { formatDuration } from "../../../api/kinds/time.js";
import { markLayered } from "../../kernel/network/virtual-network.js";
import type { Process } from "../../kernel/program.js";
import { reportServer } from "../../kernel/server-report.js";
import type { WebHandler } from "../../lib/net/http-server.js";
import { acceptConnections } from "../../lib/net/listener.js";
import { parseGoFlags } from "../go/flags.js";
import { writeKlog } from "../go/log.js";
import { createTextResponse, notFound } from "../go/web.js";
import type { AgnhostCommand } from "./servers.js";
import { serve } from "./serving.js";

const FLAGS = {
  port: 5000,
  "http-port": 8080,
  "delay-unhealthy-sec": -1,
  service: "",
  "tls-cert-file": "",
  "tls-private-key-file": "",
};
// Values of HealthCheckResponse.status.
const SERVING = 1;
const NOT_SERVING = 2;
// gRPC status codes.
const OK = 0;
const NOT_FOUND = 5;
const UNIMPLEMENTED = 12;
/** A gRPC message starts with a compression flag (1 byte) and its length (4 bytes). */
const PREFIX_BYTES = 5;
/** The protobuf tag of field 1 as a string: HealthCheckRequest.service. */
const SERVICE_TAG = 0x0a;
/** The protobuf tag of field 1 as a varint: HealthCheckResponse.status. */
const STATUS_TAG = 0x08;
/** Any further chunks of a request are ignored. */
const MAX_REQUEST_CHUNKS = 100;

/** Extracts the service name from a HealthCheckRequest. The name follows the prefix, a tag byte and a length byte. */
function parseServiceName(message: Buffer): string {
  if (message[PREFIX_BYTES] !== SERVICE_TAG) return "";
  const nameLength = message[PREFIX_BYTES + 1];
  const nameStart = PREFIX_BYTES + 2;
  return message.subarray(nameStart, nameStart + nameLength).toString();
}

function sendError(stream: ServerHttp2Stream, grpcCode: number, text: string): void {
  const trailers = { "grpc-status": String(grpcCode), "grpc-message": text };
  stream.respond({ ":status": 200, "content-type": "application/grpc", ...trailers }, { endStream: true });
}

function sendServingStatus(stream: ServerHttp2Stream, servingStatus: number): void {
  stream.on("wantTrailers", () => stream.sendTrailers({ "grpc-status": String(OK) }));
  stream.respond({ ":status": 200, "content-type": "application/grpc" }, { waitForTrailers: true });
  // The prefix of an uncompressed two-byte message, then the message.
  stream.end(Buffer.of(0, 0, 0, 0, 2, STATUS_TAG, servingStatus));
}

export const grpcHealthChecking: AgnhostCommand = async (process, args) => {
  const { flags } = parseGoFlags(args, FLAGS);
  if (flags["tls-cert-file"]) await reportServer(process, { ignored: ["--tls-cert-file"], responds: /tls/ });
  const startedAt = process.now();
  const delay = flags["delay-unhealthy-sec"];
  let isMarkedUnhealthy = false;
  const hasDelayPassed = (): boolean => delay >= 0 && process.now() - startedAt >= delay * 1000;
  const isUnhealthy = (): boolean => isMarkedUnhealthy || hasDelayPassed();

  const { createServer } = await process.awaitHost(import("node:http2"));
  const server = createServer();
  server.on("stream", (stream: ServerHttp2Stream, headers) => {
    const chunks: Buffer[] = [];
    stream.on("error", () => stream.destroy());
    stream.on("data", (chunk: Buffer) => {
      if (chunks.length < MAX_REQUEST_CHUNKS) chunks.push(chunk);
    });
    stream.on("end", () => {
      if (!headers["content-type"]?.startsWith("application/grpc"))
        stream.respond({ ":status": 415 }, { endStream: true });
      else if (headers[":path"] !== "/grpc.health.v1.Health/Check") sendError(stream, UNIMPLEMENTED, "unimplemented");
      else if (parseServiceName(Buffer.concat(chunks)) !== flags.service)
        sendError(stream, NOT_FOUND, "unknown service");
      else sendServingStatus(stream, isUnhealthy() ? NOT_SERVING : SERVING);
    });
  });
  const close = acceptConnections(
    process,
    flags.port,
    (connection) => void server.emit("connection", markLayered(connection)),
  );

  const setHealth = async (child: Process, { isFailing }: { readonly isFailing: boolean }) => {
    await writeKlog(child, isFailing ? "Mark as unhealthy" : "Mark as healthy");
    isMarkedUnhealthy = isFailing;
    return createTextResponse(formatDuration(child.now() - startedAt));
  };
  const handleHttpRequest: WebHandler = ({ path }, child) => {
    if (path === "/make-not-serving") return setHealth(child, { isFailing: true });
    return path === "/make-serving" ? setHealth(child, { isFailing: false }) : notFound();
  };

  try {
    await writeKlog(process, `Http server starting to listen on :${flags["http-port"]}`);
    await writeKlog(process, `gRPC server starting to listen on :${flags.port}`);
    return await serve(process, [[flags["http-port"], handleHttpRequest]]);
  } finally {
    close();
  }
};
