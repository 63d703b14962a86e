/** Resource quantities. Source: apiserver pkg/cel/library/quantity.go, pkg/cel/quantity.go. */

import type { Int64 } from "../../machinery/int64.js";
import {
  addQuantity,
  compareQuantity,
  formatQuantity,
  isQuantity,
  isZeroQuantity,
  negateQuantity,
  parseQuantity,
  type Quantity,
  QuantityError,
  scaledBigInt,
  signQuantity,
} from "../../machinery/quantity.js";
import { type CelLibrary, type CelValue, Double, fail, intOf, SpecialValue } from "../evaluate/values.js";

const INT64_LIMIT = 2n ** 63n;
const fitsInt64 = (value: bigint): boolean => value < INT64_LIMIT && value >= -INT64_LIMIT;

export class QuantityValue extends SpecialValue {
  readonly type = "kubernetes.Quantity";
  /** `isSum` marks an arithmetic result, which upstream cannot use as the right operand of a comparison. */
  constructor(
    readonly quantity: Quantity,
    private readonly isSum = false,
  ) {
    super();
  }
  equals(other: QuantityValue): boolean {
    return other.isSum ? fail("no such overload") : compareQuantity(this.quantity, other.quantity) === 0;
  }
  override toString(): string {
    return formatQuantity(this.quantity);
  }
}

function parse(text: string): QuantityValue {
  try {
    return new QuantityValue(parseQuantity(text));
  } catch (error) {
    if (error instanceof QuantityError) return fail(error.message);
    throw error;
  }
}

/** Returns the value as an integer, if Go stores it as one. Source: resource.Quantity AsInt64. */
function asInt64({ quantity }: QuantityValue): bigint | undefined {
  if (quantity.isArbitraryPrecision || quantity.scale < 0) return undefined;
  const value = scaledBigInt(quantity, 0);
  return fitsInt64(value) ? value : undefined;
}

/** If one operand is zero, returns the other one with its scale and format unchanged. */
function addUnlessZero(a: Quantity, b: Quantity): Quantity {
  if (isZeroQuantity(b)) return a;
  return isZeroQuantity(a) ? b : addQuantity(a, b);
}

/**
 * Adds two quantities. As in Go, the result uses arbitrary precision if either operand does, or if it overflows an
 * int64.
 */
function sum(a: Quantity, b: Quantity): QuantityValue {
  const total = addUnlessZero(a, b);
  const isBig = a.isArbitraryPrecision || b.isArbitraryPrecision || !fitsInt64(total.unscaled);
  return new QuantityValue(isBig ? { ...total, isArbitraryPrecision: true } : total, /* isSum */ true);
}

/** Negates a quantity, and keeps its `isArbitraryPrecision` flag, which marks arbitrary precision. */
const negative = (quantity: Quantity): Quantity =>
  quantity.isArbitraryPrecision
    ? { ...negateQuantity(quantity), isArbitraryPrecision: true }
    : negateQuantity(quantity);

const toQuantity = (other: QuantityValue | Int64): Quantity =>
  other instanceof QuantityValue ? other.quantity : { unscaled: BigInt(other), scale: 0, format: "DecimalExponent" };

export const compareQuantities = (a: QuantityValue, b: QuantityValue): number =>
  compareQuantity(a.quantity, b.quantity);

export const QUANTITY: CelLibrary = {
  add: (a: QuantityValue, b: QuantityValue | Int64): CelValue => sum(a.quantity, toQuantity(b)),
  asApproximateFloat: ({ quantity }: QuantityValue) =>
    new Double(Number(quantity.unscaled) * Number(`1e${quantity.scale}`)),
  asInteger: (value: QuantityValue) => intOf(asInt64(value) ?? fail("cannot convert value to integer")),
  isInteger: (value: QuantityValue) => asInt64(value) !== undefined,
  isQuantity,
  quantity: parse,
  sign: ({ quantity }: QuantityValue) => signQuantity(quantity),
  sub: (a: QuantityValue, b: QuantityValue | Int64): CelValue => sum(a.quantity, negative(toQuantity(b))),
};
