/** Converts between quantities and numbers, so that sizes and requests can be compared and added. */
import { formatQuantity, quantityMilliValue } from "../../api/machinery/quantity.js";
import { unlessThrows } from "../../api/machinery/unless-throws.js";

/**
 * Converts a quantity to base units, such as bytes or cores, with a precision of 0.001. Returns 0 for a missing
 * quantity, and for a malformed one, which admission would have rejected.
 */
export function quantityToNumber(quantity: string | number | undefined | null): number {
  if (quantity === undefined || quantity === null || quantity === "") return 0;
  return unlessThrows(() => quantityMilliValue(quantity) / 1000) ?? 0;
}

/** Formats a number of bytes as a binary quantity, such as `2Gi`. */
export const bytesToQuantity = (bytes: number): string =>
  formatQuantity({ unscaled: BigInt(bytes), scale: 0, format: "BinarySI" });
