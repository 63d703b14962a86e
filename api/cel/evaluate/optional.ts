import { type CelValue, fail, SpecialValue } from "./values.js";

/** A value that may be missing. Source: cel-go common/types/optional.go. */
export class Optional extends SpecialValue {
  static readonly none = new Optional(undefined);
  readonly type = "optional_type";
  private constructor(readonly content: CelValue | undefined) {
    super();
  }
  static of(value: CelValue): Optional {
    return new Optional(value);
  }
  get value(): CelValue {
    return this.content === undefined ? fail("optional.none() dereference") : this.content;
  }
  /** Compares by identity. The wrapped values are compared by `equals` in equality.ts. */
  equals(other: Optional): boolean {
    return this === other;
  }
}
