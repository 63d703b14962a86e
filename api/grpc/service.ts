/** Connects the services that protoc-gen-es generates to the handlers of grpc-js. */
import {
  create,
  type DescMessage,
  type DescMethod,
  type DescService,
  fromBinary,
  type MessageInitShape,
  type MessageShape,
  toBinary,
} from "@bufbuild/protobuf";
import type {
  handleBidiStreamingCall,
  handleServerStreamingCall,
  handleUnaryCall,
  ServiceDefinition,
  UntypedServiceImplementation,
} from "@grpc/grpc-js";

type HandlerByKind<Input, Output> = {
  unary: handleUnaryCall<Input, Output>;
  server_streaming: handleServerStreamingCall<Input, Output>;
  client_streaming: never;
  bidi_streaming: handleBidiStreamingCall<Input, Output>;
};

/** The handler of one method. It may respond with plain objects instead of messages. */
export type GrpcHandler<M extends DescMethod> = HandlerByKind<
  MessageShape<M["input"]>,
  MessageInitShape<M["output"]>
>[M["methodKind"]];

export type GrpcHandlers<S extends DescService> = {
  readonly [Name in keyof S["method"]]: GrpcHandler<S["method"][Name]>;
};

export interface GrpcService {
  readonly descriptor: DescService;
  readonly handlers: UntypedServiceImplementation;
}

export const implementService = <S extends DescService>(
  descriptor: S,
  handlers: NoInfer<GrpcHandlers<S>>,
): GrpcService => ({
  descriptor,
  handlers,
});

const serializer = (type: DescMessage) => (message: MessageInitShape<DescMessage>) =>
  Buffer.from(toBinary(type, create(type, message)));
const deserializer = (type: DescMessage) => (bytes: Buffer) => fromBinary(type, bytes);

export const serviceDefinition = ({ typeName, methods }: DescService): ServiceDefinition =>
  Object.fromEntries(
    methods.map(({ name, localName, input, output, methodKind }) => [
      localName,
      {
        path: `/${typeName}/${name}`,
        requestStream: methodKind === "client_streaming" || methodKind === "bidi_streaming",
        responseStream: methodKind === "server_streaming" || methodKind === "bidi_streaming",
        requestSerialize: serializer(input),
        requestDeserialize: deserializer(input),
        responseSerialize: serializer(output),
        responseDeserialize: deserializer(output),
      },
    ]),
  );
