import { countWork, isYieldDue, type Pausable, STEPS_PER_ITEM } from "../../../api/machinery/work.js";
import { OutOfMemory } from "../../errors.js";
import { MAX_VALUE_LENGTH } from "./bytes.js";

const PARTS_PER_JOIN = 1024;
const CHUNK_LENGTH = 16_384;

/** Builds a text of limited length from many parts. With `+=`, V8 would keep an object of 32 bytes for each part. */
export class TextBuilder {
  private parts: string[] = [];
  length: number;

  constructor(private joined = "") {
    this.length = joined.length;
  }

  add(part: string): void {
    countWork(STEPS_PER_ITEM + part.length);
    this.length += part.length;
    if (this.length > MAX_VALUE_LENGTH) throw new OutOfMemory();
    if (this.length < PARTS_PER_JOIN) this.joined += part;
    else if (this.parts.push(part) === PARTS_PER_JOIN) this.joinParts();
  }

  toString(): string {
    if (this.parts.length > 0) this.joinParts();
    return this.joined;
  }

  private joinParts(): void {
    this.joined += this.parts.join("");
    this.parts = [];
  }
}

/** Converts a text in chunks of whole code points, with pauses between them. */
export function* convertInChunks(text: string, convert: (chunk: string) => string): Pausable<string> {
  const result = new TextBuilder();
  for (let start = 0; start < text.length;) {
    const splitsPair = (text.codePointAt(start + CHUNK_LENGTH - 1) ?? 0) > 0xffff;
    const end = start + CHUNK_LENGTH + Number(splitsPair);
    result.add(convert(text.slice(start, end)));
    start = end;
    if (isYieldDue()) yield;
  }
  return result.toString();
}
