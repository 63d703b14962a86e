import { type BenchApi, type BenchDocument, byLine } from "./api.js";
import { BenchConnection } from "./connection.js";

/** The content of ConfigMaps by name. */
export type ConfigMapContents = Map<string, string>;

/** Follows a collection of ConfigMaps like an informer, and checks that the counter always goes up by one. */
export class ConfigMapFollower {
  readonly known: ConfigMapContents = new Map();
  #version: string;
  #count = 0;
  #connection: BenchConnection | undefined;
  #isStopped = false;
  error: string | undefined;

  /** `list`: the path of the collection with a selector. */
  constructor(
    readonly api: BenchApi,
    readonly list: string,
    version: string,
  ) {
    this.#version = version;
  }

  /** Runs until it is stopped or finds an error. */
  async follow(): Promise<void> {
    while (!this.#isStopped && !this.error) {
      try {
        this.#connection = await BenchConnection.open(this.api.access);
        const onChunk = byLine((line) => this.#onEvent(JSON.parse(line)));
        // servers end a watch after some time, and the next one continues at the same revision
        await this.#connection.request(
          "GET",
          `${this.list}&watch=1&resourceVersion=${this.#version}`,
          undefined,
          undefined,
          onChunk,
        );
      } catch (error) {
        if (!this.#isStopped) this.error ??= `a watch was cut off: ${(error as Error).message}`;
      }
      this.#connection?.close();
    }
  }
  stop(): void {
    this.#isStopped = true;
    this.#connection?.close();
  }

  #onEvent({ type, object }: { readonly type: string; readonly object: BenchDocument }): void {
    if (type === "ERROR") {
      this.error ??= `a watch ended with ${object.message}`;
      return;
    }
    const { name, resourceVersion } = object.metadata;
    this.#version = resourceVersion;
    if (type === "DELETED") this.known.delete(name);
    else this.known.set(name, object.data.b);
    if (name === "counter" && Number(object.data.b) !== ++this.#count)
      this.error ??= `a watch showed the counter at ${object.data.b} instead of ${this.#count}`;
  }
}
