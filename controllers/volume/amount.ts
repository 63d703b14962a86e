/** Quantities as numbers, to compare and add sizes and requests. */
import { formatQuantity, quantityMilliValue } from "../../api/machinery/quantity.js";

/**
 * The quantity's value in units (bytes, cores), to a thousandth; 0 when absent. Admission refuses malformed quantities.
 */
export function amount(quantity: string | number | undefined | null): number {
  if (quantity === undefined || quantity === null || quantity === "") return 0;
  try {
    return quantityMilliValue(quantity) / 1000;
  } catch {
    return 0;
  }
}

/** Formats a number of bytes as a binary quantity, such as `2Gi`. */
export const quantityOf = (bytes: number): string =>
  formatQuantity({ unscaled: BigInt(bytes), scale: 0, format: "BinarySI" });
