import { readFileSync } from "node:fs";
import path from "node:path";
import { create, fromBinary, toBinary } from "@bufbuild/protobuf";
import { Client, credentials, type ServiceError } from "@grpc/grpc-js";
import { file_etcd_api_etcdserverpb_rpc as rpc } from "../../api/grpc/generated/etcd/api/etcdserverpb/rpc_pb.js";
import type { Cluster } from "../../cluster/index.js";
import { LOCALHOST_TLS } from "./grpc.js";
import type { Json } from "./http.js";

/** A client of etcd's API, with messages in protobuf's types: bytes, and numbers as bigint. */
export class EtcdClient {
  readonly #client: Client;
  constructor({ etcd }: Cluster) {
    const read = (name: string): Buffer => readFileSync(path.join(etcd?.folder ?? "", name));
    this.#client = new Client(
      `127.0.0.1:${etcd?.port}`,
      credentials.createSsl(read("ca.crt"), read("client.key"), read("client.crt")),
      LOCALHOST_TLS,
    );
  }
  #types(method: string) {
    const [service, name] = method.split("/");
    const found = rpc.services
      .find((candidate) => candidate.name === service)
      ?.methods.find((candidate) => candidate.name === name);
    if (!found) throw new Error(`no method ${method}`);
    const write = (fields: object) => Buffer.from(toBinary(found.input, create(found.input, fields as never)));
    return [`/etcdserverpb.${method}`, write, (bytes: Buffer) => fromBinary(found.output, bytes) as Json] as const;
  }
  call(method: string, fields: object = {}): Promise<Json> {
    return new Promise((resolve, reject) => {
      this.#client.makeUnaryRequest(...this.#types(method), fields, (error: ServiceError | null, answer?: Json) =>
        error ? reject(error) : resolve(answer),
      );
    });
  }
  /** All messages of a streaming method. */
  async all(method: string): Promise<Json[]> {
    const answers: Json[] = [];
    for await (const answer of this.#client.makeServerStreamRequest(...this.#types(method), {})) answers.push(answer);
    return answers;
  }
  openStream(method: string) {
    return this.#client.makeBidiStreamRequest(...this.#types(method));
  }
  close(): void {
    this.#client.close();
  }
}

export const bytes = (text: string): Buffer => Buffer.from(text);
/** The range of all keys with this prefix. */
export const prefixRange = (prefix: string) => ({
  key: bytes(prefix),
  rangeEnd: Buffer.concat([bytes(prefix.slice(0, -1)), Buffer.from([prefix.charCodeAt(prefix.length - 1) + 1])]),
});
