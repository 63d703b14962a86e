import { countWork, STEPS_PER_ITEM } from "../../../../api/machinery/work.js";
import { OutOfMemory } from "../../../errors.js";
import { CommandError, refuse } from "../../../lib/command-line/options.js";
import { MAX_VALUE_LENGTH } from "../../../lib/io/bytes.js";
import { type Regex, withRegexLimit } from "../../../lib/regex/index.js";
import type { AwkDialect } from "./dialect.js";
import { type AwkValue, type AwkVariable, InputText, toNumber } from "./values.js";

/** A limit on field numbers, far above that of any real record. */
const MAX_FIELDS = 1_000_000;

/** The awks differ in whether `^` matches again after a separator. */
export const hasAnchor = (separator: string): boolean => /(?:^|[(|])\^/.test(separator);

/** Splits a string by FS, or by the third argument of `split`. */
export function splitFields(text: string, separator: string | Regex, dialect: AwkDialect): string[] {
  const { toRegex, isBusybox, isMawk } = dialect;
  // The default separator, a space, stands for any run of blanks and newlines.
  if (separator === " ") return text.match(/[^ \t\n]+/g) ?? [];
  if (text === "") return [];
  if (separator === "") return [...text];
  if (typeof separator === "string" && separator.length === 1) return text.split(separator);

  if (isBusybox && typeof separator === "string" && hasAnchor(separator)) refuse("^ in a field separator");
  const regex = typeof separator === "string" ? toRegex(separator) : separator;
  if (isMawk && regex.test("") && !regex.find(text)?.end && typeof separator !== "string")
    refuse("splitting at an empty match");
  const parts: string[] = [];
  let from = 0;
  withRegexLimit(() => {
    // Advance by at least one character after each match, because a match may be empty.
    for (let match = regex.find(text); match; match = regex.find(text, Math.max(match.end, match.start + 1))) {
      if (match.end === match.start) continue;
      parts.push(text.slice(from, match.start));
      from = match.end;
    }
  });
  parts.push(text.slice(from));
  return parts;
}

/**
 * The current record (`$0`) and its fields. Changing the record invalidates the fields, and vice versa. The invalid
 * side is recomputed when it is next read.
 */
export class RecordFields {
  private text = "";
  private fields: AwkValue[] | undefined = [];
  private isTextStale = false;
  /** A string that the program assigns to `$0` stays a string, even if it looks like a number. */
  private isString = false;
  /** The values that FS had when the record was set, and OFS when a field was last changed. */
  private fieldSeparator: AwkVariable["value"];
  private outputSeparator: AwkVariable["value"];

  constructor(
    private readonly variables: Readonly<Record<"FS" | "OFS" | "RS", AwkVariable>>,
    private readonly dialect: AwkDialect,
    private readonly toText: (value: AwkValue) => string,
  ) {}

  set(text: string): void {
    this.text = text;
    this.isString = false;
    this.fields = undefined;
    this.fieldSeparator = this.variables.FS.value;
    this.isTextStale = false;
  }

  recordText(): string {
    if (this.isTextStale) {
      countWork(this.count * STEPS_PER_ITEM);
      const texts = this.getFields().map(this.toText);
      this.text = texts.join(this.toText(this.outputSeparator as AwkValue));
      if (this.text.length > MAX_VALUE_LENGTH) throw new OutOfMemory();
      this.isTextStale = false;
    }
    return this.text;
  }

  get(index: number): AwkValue {
    if (index > 0) return this.getFields()[index - 1] ?? "";
    return this.isString ? this.recordText() : new InputText(this.recordText());
  }

  setField(index: number, value: AwkValue): void {
    if (index === 0) {
      this.set(this.toText(value));
      this.isString = typeof value === "string";
      return;
    }
    const fields = this.getFields();
    if (index > fields.length) this.resize(index);
    fields[index - 1] = value;
    this.isTextStale = true;
    this.outputSeparator = this.variables.OFS.value;
  }

  /** The number of fields (NF). */
  get count(): number {
    return this.getFields().length;
  }

  resize(count: number): void {
    if (!(count >= 0 && count <= MAX_FIELDS)) throw new CommandError("Access to negative field");
    const fields = this.getFields();
    countWork(count);
    while (fields.length < count) fields.push("");
    fields.length = count;
    this.isTextStale = true;
    this.outputSeparator = this.variables.OFS.value;
  }

  /** If RS is empty, records are paragraphs. Except in mawk, a newline then separates fields, in addition to FS. */
  private findSeparator(separator: string): string {
    const isParagraph = this.variables.RS.value === "" && separator !== " " && separator !== "\n";
    if (!isParagraph || this.dialect.isMawk) return separator;
    if (separator.length !== 1) refuse("this FS while RS is empty");
    return `[${separator.replace(/[\\^]/, "\\$&")}]|\n`;
  }

  private getFields(): AwkValue[] {
    if (!this.fields) {
      const separator = this.toText(this.fieldSeparator as AwkValue);
      const parts = splitFields(this.text, this.findSeparator(separator), this.dialect);
      countWork(parts.length * STEPS_PER_ITEM);
      this.fields = parts.map((part) => new InputText(part));
    }
    return this.fields;
  }
}

/** Converts a value to a field number. Throws CommandError if it is out of range. */
export function toFieldIndex(value: AwkValue, location: string): number {
  const index = Math.trunc(toNumber(value));
  if (!(index >= 0 && index <= MAX_FIELDS)) throw new CommandError(`${location}: Access to negative field`);
  return index;
}
