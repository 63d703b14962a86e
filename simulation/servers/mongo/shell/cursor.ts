/** The cursor that `find()` returns. It runs its query at the first read, and returns each document once. */
import { isDocument, type MongoDocument } from "../values.js";
import { inspectValue } from "./inspect.js";
import { asDocument, checkReadPreference, ShellObject, type ShellServer } from "./object.js";
import { type MongoshFunction, notSimulated, requireFunction, type ScriptValue } from "./values.js";

const DISPLAY_BATCH_SIZE = 20;

export const batchOf = ({ cursor }: MongoDocument): readonly MongoDocument[] =>
  isDocument(cursor) && Array.isArray(cursor.firstBatch) ? cursor.firstBatch : [];

export class MongoshCursor extends ShellObject {
  protected readonly title = "cursor";
  private documents: readonly MongoDocument[] | undefined;
  private position = 0;
  private readonly transforms: MongoshFunction[] = [];

  constructor(
    private readonly server: ShellServer,
    private readonly db: string,
    private command: MongoDocument,
  ) {
    super();
  }

  private addOption(option: ScriptValue): this {
    if (this.documents) throw notSimulated("changing a cursor that has been read");
    this.command = { ...this.command, ...asDocument(option) };
    return this;
  }

  private async hasNext(): Promise<boolean> {
    this.documents ??= batchOf(await this.server.runCommand(this.db, this.command));
    return this.position < this.documents.length;
  }

  private async next(): Promise<ScriptValue> {
    let value: ScriptValue = this.documents?.[this.position++];
    for (const transform of this.transforms) value = await transform(value);
    // mongosh takes null for the end of the cursor.
    if (value === null && !this.server.isLegacy) throw notSimulated("mapping a document to null");
    return value;
  }

  private async take(limit = Number.POSITIVE_INFINITY): Promise<ScriptValue[]> {
    const values: ScriptValue[] = [];
    while (values.length < limit && (await this.hasNext())) values.push(await this.next());
    return values;
  }

  async displayValue(): Promise<string> {
    const values = await this.take(DISPLAY_BATCH_SIZE);
    if (values.length === 0) return "";
    return inspectValue(values) + ((await this.hasNext()) ? '\nType "it" for more' : "");
  }

  protected readonly methods: Readonly<Record<string, MongoshFunction>> = {
    limit: (limit) => this.addOption({ limit }),
    skip: (skip) => this.addOption({ skip }),
    sort: (sort) => this.addOption({ sort: asDocument(sort) }),
    pretty: () => this,
    readPref: (mode) => checkReadPreference(mode) ?? this,
    toArray: () => this.take(),
    count: async (appliesRange) => {
      const range = this.server.isLegacy && !appliesRange ? { skip: 0, limit: 0 } : {};
      return batchOf(await this.server.runCommand(this.db, { ...this.command, ...range })).length;
    },
    forEach: async (callback) => {
      const call = requireFunction(callback, "callback");
      while (await this.hasNext()) {
        if ((await call(await this.next())) === false && !this.server.isLegacy) break;
      }
      return undefined;
    },
    map: (callback) => {
      this.transforms.push(requireFunction(callback, "callback"));
      return this.server.isLegacy ? this.take() : this;
    },
  };
}
