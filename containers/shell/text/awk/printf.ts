import { formatNumber, MAX_WIDTH, padded } from "../format.js";
import { type AwkValue, toNumber } from "./values.js";

/** Matches `%[flags][width][.precision][length]type`. The length is ignored. */
const SPEC = /%([-+ #0]*)(\d+|\*)?(?:\.(\d+|\*)?)?[hlLqjzt]*([\s\S])/g;

/** Formats the arguments of `printf` or `sprintf`. Missing arguments count as empty. */
export function formatValues(format: string, values: readonly AwkValue[], text: (value: AwkValue) => string): string {
  let argIndex = 0;
  return format.replace(
    SPEC,
    (match: string, flags: string, width: string | undefined, precision: string | undefined, type: string) => {
      if (type === "%") return "%";
      const hasPrecision = match.includes(".");
      const resolveNumber = (part: string | undefined): number =>
        part === "*" ? Math.trunc(toNumber(values[argIndex++])) : Number(part ?? 0);
      const fieldWidth = resolveNumber(width);
      const decimals = resolveNumber(precision);
      const effectiveFlags = fieldWidth < 0 ? `${flags}-` : flags;
      const size = Math.min(Math.abs(fieldWidth), MAX_WIDTH);
      if (type === "c" || type === "s") {
        const value = values[argIndex++];
        let fullText: string;
        if (type === "c")
          fullText = typeof value === "number" ? String.fromCharCode(value & 255) : text(value).slice(0, 1);
        else fullText = text(value);
        return padded(
          hasPrecision && type === "s" ? fullText.slice(0, decimals) : fullText,
          size,
          effectiveFlags.replaceAll("0", ""),
        );
      }
      if (!/[diouxXeEfFgG]/.test(type)) return match;
      return formatNumber(
        `%${effectiveFlags}${size || ""}${hasPrecision ? `.${decimals}` : ""}${type}`,
        toNumber(values[argIndex++]),
      );
    },
  );
}
