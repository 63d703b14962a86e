/** Serves the control API over gRPC, as proto/mockube/v1/control.proto describes it. */
import type { IncomingHttpHeaders } from "node:http";
import type { Socket } from "node:net";
import { addAbortSignal, Readable } from "node:stream";
import { create } from "@bufbuild/protobuf";
import { SourceCodeInfoSchema } from "@bufbuild/protobuf/wkt";
import { CONTROL_COMMENTS } from "../../../api/grpc/generated/control-comments.js";
import { Control } from "../../../api/grpc/generated/mockube/v1/control_pb.js";
import { type GrpcFields, type GrpcJson, type JsonMethod, jsonService } from "../../../api/grpc/json.js";
import { createGrpcInjector } from "../../../api/grpc/server.js";
import { maxManifestBytes } from "../../options/defaults.js";
import type { PlaneWith } from "../../plane/types.js";
import { runAuthorized } from "./authorize.js";
import { toGrpcError } from "./errors.js";
import { CONTROL_METHODS, type ControlMethod, toRequestMessage } from "./methods.js";

// Attach the .proto file's comments, so that gRPC reflection returns the API documentation.
Control.file.proto.sourceCodeInfo = create(SourceCodeInfoSchema, { location: CONTROL_COMMENTS });

/**
 * A wait times out this long before the gRPC deadline, so that the client receives the wait's explanation instead of a
 * deadline error.
 */
const BEFORE_DEADLINE_MS = 100;

/** Converts the fields of a gRPC message to query parameters, except for the field that holds the request body. */
function toQueryParameters({ queryParamNames = {}, bodyField }: ControlMethod, fields: GrpcFields): URLSearchParams {
  const query = new URLSearchParams();
  for (const [name, value] of Object.entries(fields)) {
    if (name === bodyField) continue;
    const parameter = queryParamNames[name] ?? name;
    for (const item of [value].flat()) query.append(parameter, String(item));
  }
  return query;
}

/** Converts audit log lines to gRPC messages. */
async function* streamRequestMessages(lines: Readable): AsyncGenerator<GrpcJson> {
  let partialLine = "";
  for await (const chunk of lines.setEncoding("utf8")) {
    const completeLines = (partialLine + chunk).split("\n");
    partialLine = completeLines.pop() ?? "";
    for (const line of completeLines) yield toRequestMessage(JSON.parse(line));
  }
}

const createMethodHandler =
  (plane: PlaneWith<"api" | "listeners">, method: ControlMethod): JsonMethod =>
  async (fields, { headers, address, deadline, cancelSignal }) => {
    const { route, bodyField = "", toGrpcResponse: toResponse = (result) => result } = method;
    const query = toQueryParameters(method, fields);
    // A wait without its own timeout takes one from the gRPC deadline.
    if (route.startsWith("POST wait") && !query.has("within") && Number.isFinite(deadline))
      query.set("within", `${Math.max(deadline - Date.now() - BEFORE_DEADLINE_MS, 0)}ms`);

    const request = { route, query, headers: headers as IncomingHttpHeaders, address };
    const body = Buffer.from(String(fields[bodyField] ?? ""));
    const result = await runAuthorized(plane.api, request, () =>
      plane.listeners.controlRoutes()[route].handle(query, body, { signal: cancelSignal }),
    );
    return result instanceof Readable
      ? streamRequestMessages(addAbortSignal(cancelSignal, result))
      : toResponse(result);
  };

/** Creates the gRPC server of the control API. `isServing` reports whether the cluster is ready. */
export function createControlGrpcServer(
  plane: PlaneWith<"config" | "api" | "listeners">,
  isServing: () => boolean,
): { accept(socket: Socket): void; stop(): void } {
  const methods = Object.fromEntries(
    Object.entries(CONTROL_METHODS).map(([name, method]) => [name, createMethodHandler(plane, method)]),
  );
  return createGrpcInjector({
    services: [jsonService(Control, methods, toGrpcError)],
    isServing,
    tls: plane.config.tls,
    maxRequestBytes: maxManifestBytes(plane.config.options),
  });
}
