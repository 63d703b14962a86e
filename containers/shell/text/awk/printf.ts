import { formatNumber, MAX_WIDTH, padded } from "../format.js";
import { type AwkValue, toNumber } from "./values.js";

const SPEC = /%([-+ #0]*)(\d+|\*)?(?:\.(\d+|\*)?)?[hlLqjzt]*([\s\S])/g;

/** `printf` and `sprintf`. Missing values count as empty. */
export function formatValues(format: string, values: readonly AwkValue[], text: (value: AwkValue) => string): string {
  let at = 0;
  return format.replace(
    SPEC,
    (all: string, flags: string, width: string | undefined, precision: string | undefined, type: string) => {
      if (type === "%") return "%";
      const hasPoint = all.includes(".");
      const take = (part: string | undefined): number =>
        part === "*" ? Math.trunc(toNumber(values[at++])) : Number(part ?? 0);
      const [wide, places] = [take(width), take(precision)];
      const marks = wide < 0 ? `${flags}-` : flags;
      const size = Math.min(Math.abs(wide), MAX_WIDTH);
      if (type === "c" || type === "s") {
        const value = values[at++];
        const whole =
          type === "c"
            ? typeof value === "number"
              ? String.fromCharCode(value & 255)
              : text(value).slice(0, 1)
            : text(value);
        return padded(hasPoint && type === "s" ? whole.slice(0, places) : whole, size, marks.replaceAll("0", ""));
      }
      if (!/[diouxXeEfFgG]/.test(type)) return all;
      return formatNumber(`%${marks}${size || ""}${hasPoint ? `.${places}` : ""}${type}`, toNumber(values[at++]));
    },
  );
}
