/** Server reflection, with which tools such as grpcurl discover services. */
import { type DescFile, type DescService, type MessageInitShape, toBinary } from "@bufbuild/protobuf";
import {
  type DescriptorProto,
  type FileDescriptorProto,
  FileDescriptorProtoSchema,
  file_google_protobuf_duration,
  file_google_protobuf_timestamp,
} from "@bufbuild/protobuf/wkt";
import { status } from "@grpc/grpc-js";
import {
  ServerReflection,
  type ServerReflectionRequest,
  type ServerReflectionResponseSchema,
} from "./generated/grpc/reflection/v1/reflection_pb.js";
import { ServerReflection as AlphaReflection } from "./generated/grpc/reflection/v1alpha/reflection_pb.js";
import { type GrpcHandlers, type GrpcService, implementService } from "./service.js";

/** Older tools use v1alpha, whose messages are identical to those of v1. */
export const REFLECTION_SERVICES = [ServerReflection, AlphaReflection as DescService as typeof ServerReflection];

type ReflectionResult = MessageInitShape<typeof ServerReflectionResponseSchema>["messageResponse"];

const withImports = (file: DescFile): DescFile[] => [file, ...file.dependencies.flatMap(withImports)];

/** Lists the fully qualified names of everything that a .proto file declares. */
const symbolsInFile = (file: FileDescriptorProto): string[] => [
  ...file.messageType.flatMap((message) => symbolsInMessage(file.package, message)),
  ...file.enumType.map(({ name }) => `${file.package}.${name}`),
  ...file.service.flatMap((service) => {
    const serviceName = `${file.package}.${service.name}`;
    return [serviceName, ...service.method.map(({ name }) => `${serviceName}.${name}`)];
  }),
];

function symbolsInMessage(outer: string, { name, field, enumType, nestedType }: DescriptorProto): string[] {
  const fullName = `${outer}.${name}`;
  return [
    fullName,
    ...[...field, ...enumType].map((member) => `${fullName}.${member.name}`),
    ...nestedType.flatMap((nested) => symbolsInMessage(fullName, nested)),
  ];
}

const failure = (errorCode: number, errorMessage: string): ReflectionResult => ({
  case: "errorResponse",
  value: { errorCode, errorMessage },
});

const fileResponse = (file: FileDescriptorProto | undefined, description: string): ReflectionResult =>
  file
    ? { case: "fileDescriptorResponse", value: { fileDescriptorProto: [toBinary(FileDescriptorProtoSchema, file)] } }
    : failure(status.NOT_FOUND, `${description} not found`);

/** Creates the reflection services. `services` must list every service, including the reflection services. */
export function reflectionServices(services: readonly DescService[]): GrpcService[] {
  const names = services.map(({ typeName }) => typeName).sort();
  const files = [
    file_google_protobuf_duration,
    file_google_protobuf_timestamp,
    ...services.flatMap(({ file }) => withImports(file)),
  ].map(({ proto }) => proto);

  const respond = ({ messageRequest: request }: ServerReflectionRequest): ReflectionResult => {
    switch (request.case) {
      case "listServices":
        return { case: "listServicesResponse", value: { service: names.map((name) => ({ name })) } };
      case "fileByFilename": {
        const found = files.find(({ name }) => name === request.value);
        return fileResponse(found, `file "${request.value}"`);
      }
      case "fileContainingSymbol": {
        const found = files.find((file) => symbolsInFile(file).includes(request.value));
        return fileResponse(found, `symbol "${request.value}"`);
      }
      case undefined:
        return failure(status.INVALID_ARGUMENT, "no request");
      default:
        return failure(status.NOT_FOUND, "there are no extensions");
    }
  };

  const handlers: GrpcHandlers<typeof ServerReflection> = {
    serverReflectionInfo(call) {
      call.on("data", (request: ServerReflectionRequest) =>
        call.write({ validHost: request.host, originalRequest: request, messageResponse: respond(request) }),
      );
      call.on("end", () => call.end());
    },
  };
  return REFLECTION_SERVICES.map((service) => implementService(service, handlers));
}
