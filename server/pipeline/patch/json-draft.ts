/**
 * Edits a JSON document by JSON pointers without modifying the original. Source: RFC 6901, with the deviations and
 * messages of evanphx/json-patch v4.
 */
import { setOwnProperty } from "../../../api/machinery/exact.js";
import { quote } from "../../../api/machinery/field.js";
import { getOwnValue } from "../../codec/specials.js";

type DraftContainer = unknown[] | Record<string, unknown>;

/** What an operation is going to do at a place, which decides whether something must be there. */
export type SlotUse = "access" | "remove" | "insert";

const isContainer = (value: unknown): value is DraftContainer => typeof value === "object" && value !== null;

/** A place in a map or list. Ask for its `problem` before using it. */
export class JsonSlot {
  constructor(
    private readonly parent: DraftContainer,
    readonly token: string,
    private readonly use: SlotUse,
  ) {}

  /** Returns the reason why the place cannot be used, if any. */
  problem(): string | undefined {
    const { parent, token, use } = this;
    if (!Array.isArray(parent)) {
      const isMissing = use === "remove" && getOwnValue(parent, token) === undefined;
      return isMissing ? `Unable to remove nonexistent key: ${token}: missing value` : undefined;
    }
    if (use === "insert" && token === "-") return undefined;
    const malformed = integerProblem(token);
    if (malformed) return use === "insert" ? `value was not a proper array index: '${token}': ${malformed}` : malformed;
    const index = this.indexIn(parent);
    if (index >= 0 && index < this.placesIn(parent)) return undefined;
    return `Unable to access invalid index: ${Number(token)}: invalid index referenced`;
  }

  read(): unknown {
    const { parent } = this;
    return (Array.isArray(parent) ? parent[this.indexIn(parent)] : getOwnValue(parent, this.token)) ?? null;
  }

  write(value: unknown): void {
    const { parent } = this;
    if (!Array.isArray(parent)) setOwnProperty(parent, this.token, value);
    else if (this.use === "insert") parent.splice(this.indexIn(parent), 0, value);
    else parent[this.indexIn(parent)] = value;
  }

  /** Removes the value, and returns it. */
  take(): unknown {
    const { parent } = this;
    const value = this.read();
    if (Array.isArray(parent)) parent.splice(this.indexIn(parent), 1);
    else delete parent[this.token];
    return value;
  }

  private placesIn(list: readonly unknown[]): number {
    return this.use === "insert" ? list.length + 1 : list.length;
  }

  private indexIn(list: readonly unknown[]): number {
    const index = this.token === "-" ? -1 : Number(this.token);
    return index < 0 ? index + this.placesIn(list) : index;
  }
}

function integerProblem(token: string): string | undefined {
  const isInteger = /^[+-]?\d+$/.test(token);
  if (isInteger && Math.abs(Number(token)) < 2 ** 63) return undefined;
  return `strconv.Atoi: parsing ${quote(token)}: ${isInteger ? "value out of range" : "invalid syntax"}`;
}

/** A document that copies each container once, before the first write to it. */
export class JsonDraft {
  private readonly copies = new Set<DraftContainer>();
  /** Holds the document, so that it has a slot like every other value. */
  readonly root: JsonSlot;

  constructor(document: unknown) {
    this.root = new JsonSlot({ document }, "document", "access");
  }

  /** Finds the place that a pointer names inside the document. Returns undefined if its container does not exist. */
  locate(pointer: string, use: SlotUse, isReadOnly: boolean): JsonSlot | undefined {
    const tokens = pointer.split("/").slice(1);
    if (tokens.length === 0) return undefined;
    let slot = this.root;
    for (const [index, escaped] of tokens.entries()) {
      const value = slot.problem() === undefined ? slot.read() : undefined;
      if (!isContainer(value)) return undefined;
      const parent = isReadOnly ? value : this.makeWritable(slot, value);
      const token = escaped.replaceAll("~1", "/").replaceAll("~0", "~");
      slot = new JsonSlot(parent, token, index === tokens.length - 1 ? use : "access");
    }
    return slot;
  }

  private makeWritable(slot: JsonSlot, container: DraftContainer): DraftContainer {
    if (this.copies.has(container)) return container;
    const copy = Array.isArray(container) ? container.slice() : { ...container };
    this.copies.add(copy);
    slot.write(copy);
    return copy;
  }
}
