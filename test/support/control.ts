import { fromBinary, fromJson, toBinary, toJson } from "@bufbuild/protobuf";
import { Client, credentials, Metadata, type ServiceError } from "@grpc/grpc-js";
import { Control as ControlService } from "../../api/grpc/generated/mockube/v1/control_pb.js";
import { LOCALHOST_TLS } from "./grpc.js";
import type { Json } from "./http.js";

/** A client of the control API, generated from its .proto file like a user's, with messages as JSON. */
export class ControlClient {
  readonly #client: Client;
  readonly #metadata = new Metadata();
  constructor(address: string, ca: string, token: string) {
    this.#client = new Client(address, credentials.createSsl(Buffer.from(ca)), LOCALHOST_TLS);
    if (token) this.#metadata.set("authorization", `Bearer ${token}`);
  }
  #types(name: string) {
    const method = ControlService.methods.find((candidate) => candidate.name === name);
    if (!method) throw new Error(`no method ${name}`);
    const write = (fields: Json) => Buffer.from(toBinary(method.input, fromJson(method.input, fields)));
    const readMessage = (bytes: Buffer) => toJson(method.output, fromBinary(method.output, bytes)) as Json;
    return [`/${ControlService.typeName}/${name}`, write, readMessage] as const;
  }
  call(name: string, fields: Json = {}, deadline = Number.POSITIVE_INFINITY): Promise<Json> {
    return new Promise((resolve, reject) => {
      this.#client.makeUnaryRequest(
        ...this.#types(name),
        fields,
        this.#metadata,
        { deadline },
        (error: ServiceError | null, answer?: Json) => (error ? reject(error) : resolve(answer)),
      );
    });
  }
  stream(name: string, fields: Json = {}) {
    return this.#client.makeServerStreamRequest(...this.#types(name), fields, this.#metadata);
  }
  close(): void {
    this.#client.close();
  }
}
