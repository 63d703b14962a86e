/**
 * Lets the handlers of a gRPC service take and return JSON, which is converted to and from protobuf messages. In
 * protobuf's JSON format, times and durations are strings.
 */
import { once } from "node:events";
import { type DescMethod, type DescService, fromJson, type JsonValue, type Message, toJson } from "@bufbuild/protobuf";
import {
  type handleServerStreamingCall,
  type handleUnaryCall,
  Metadata,
  type ServerUnaryCall,
  type StatusObject,
  type UntypedHandleCall,
} from "@grpc/grpc-js";
import type { GrpcService } from "./service.js";

export type GrpcJson = JsonValue;
export type GrpcFields = Readonly<Record<string, GrpcJson>>;

/** The client of a call. */
interface GrpcCaller {
  readonly headers: Readonly<Record<string, string | Buffer>>;
  /** The client's address, without its port. */
  readonly address: string;
  /** The deadline of the call in milliseconds since the epoch; infinite if it has none. */
  readonly deadline: number;
  /** Aborted when the client has ended the call. */
  readonly cancelSignal: AbortSignal;
}

/** Handles a call. A streaming method returns an async iterable of responses. */
export type JsonMethod = (fields: GrpcFields, caller: GrpcCaller) => Promise<GrpcJson | AsyncIterable<GrpcJson>>;

type GrpcErrorStatus = Pick<StatusObject, "code" | "details">;

const isStream = (response: GrpcJson | AsyncIterable<GrpcJson>): response is AsyncIterable<GrpcJson> =>
  typeof response === "object" && response !== null && Symbol.asyncIterator in response;

function describeCaller(
  call: Pick<ServerUnaryCall<Message, Message>, "metadata" | "getPeer" | "getDeadline" | "on" | "cancelled">,
): GrpcCaller {
  const controller = new AbortController();
  if (call.cancelled) controller.abort();
  call.on("cancelled", () => controller.abort());
  return {
    headers: call.metadata.getMap(),
    address: call.getPeer().replace(/:\d+$/, ""),
    deadline: Number(call.getDeadline()),
    cancelSignal: controller.signal,
  };
}

function createHandler(
  { input, output, methodKind }: DescMethod,
  run: JsonMethod,
  toStatus: (error: unknown) => GrpcErrorStatus,
): UntypedHandleCall {
  const invoke = (call: Parameters<typeof describeCaller>[0] & { readonly request: Message }) =>
    run(toJson(input, call.request) as GrpcFields, describeCaller(call));
  const toMessage = (json: GrpcJson): Message => fromJson(output, json, { ignoreUnknownFields: true });

  const handleUnary: handleUnaryCall<Message, Message> = (call, callback) =>
    void invoke(call)
      .then((response) => toMessage(response as GrpcJson))
      .then(
        (response) => callback(null, response),
        (error: unknown) => callback(toStatus(error)),
      );

  const handleStreaming: handleServerStreamingCall<Message, Message> = async (call) => {
    try {
      const responses = await invoke(call);
      // Send the headers now, so that the client knows the stream has started.
      call.sendMetadata(new Metadata());
      if (isStream(responses)) {
        for await (const response of responses) {
          const canWriteMore = call.write(toMessage(response));
          if (!canWriteMore) await once(call, "drain");
        }
      }
      call.end();
    } catch (error) {
      // A client that has ended the call gets no error.
      if (!call.cancelled) call.emit("error", toStatus(error));
    }
  };

  return methodKind === "server_streaming" ? handleStreaming : handleUnary;
}

/** Implements a service with one function per method. `toStatus` converts a thrown error to a gRPC status. */
export function jsonService(
  descriptor: DescService,
  methods: Readonly<Record<string, JsonMethod>>,
  toStatus: (error: unknown) => GrpcErrorStatus,
): GrpcService {
  const handlers = descriptor.methods.map((method): [string, UntypedHandleCall] => [
    method.localName,
    createHandler(method, methods[method.name], toStatus),
  ]);
  return { descriptor, handlers: Object.fromEntries(handlers) };
}
