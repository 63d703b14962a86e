import { OutOfMemory } from "../../../errors.js";
import { unsimulatedOrUnknown } from "../../../kernel/unsimulated.js";
import { CommandError, refuse } from "../../../lib/command-line/options.js";
import { MAX_VALUE_LENGTH } from "../../../lib/io/bytes.js";
import { formatNumber, MAX_WIDTH, padNumber } from "../../../lib/text/format.js";
import { MAX_INT32 } from "./dialect.js";
import type { AwkMachine } from "./machine.js";
import { type AwkValue, isNumeric, toNumber } from "./values.js";

/** Matches `%[flags][width][.precision][length]type`. The length is ignored. */
const SPEC = /%'?([-+ #0]*)(\d+|\*)?(?:\.(\d+|\*)?)?[hlLqjzt]*([\s\S])/g;

/** A conversion such as `%-8.2f`, with any `*` replaced by its argument. */
interface AwkConversion {
  readonly flags: string;
  readonly width: number;
  readonly precision: number | undefined;
  readonly type: string;
}

function formatValue({ flags, width, precision, type }: AwkConversion, value: AwkValue, machine: AwkMachine): string {
  if (type === "s") return padNumber(machine.toText(value).slice(0, precision), width, flags.replaceAll("0", ""));
  const { isBusybox, isOldMawk } = machine.dialect;
  if (type === "c") {
    const isCode = value !== undefined && isNumeric(value);
    if (isBusybox && isCode && toNumber(value) > MAX_INT32) refuse(`this awk's overflow of %c above ${MAX_INT32}`);
    const char = isCode ? String.fromCharCode(toNumber(value) & 255) : (machine.toText(value)[0] ?? "\0");
    return padNumber(char, width, flags.replaceAll("0", ""));
  }
  if ((isBusybox || isOldMawk) && /[diouxX]/.test(type) && Math.abs(toNumber(value)) >= MAX_INT32 + 1)
    refuse(`this awk's overflow of %${type} above ${MAX_INT32}`);
  const precisionText = precision === undefined ? "" : `.${precision}`;
  return formatNumber(`%${flags}${width || ""}${precisionText}${type}`, toNumber(value));
}

/** Formats the arguments of `printf` or `sprintf`. Missing arguments count as empty. */
export function formatValues(machine: AwkMachine, values: readonly AwkValue[]): string {
  const format = machine.toText(values[0]);
  let argIndex = 1;
  let length = 0;
  const takeArgument = (): AwkValue => values[argIndex++];
  const resolveNumber = (part: string | undefined): number =>
    part === "*" ? Math.trunc(toNumber(takeArgument())) : Number(part ?? 0);

  return format.replace(
    SPEC,
    (match: string, flags: string, width: string | undefined, precision: string | undefined, type: string) => {
      if (type === "%") return "%";
      const fieldWidth = resolveNumber(width);
      const conversion: AwkConversion = {
        // A negative width means left alignment.
        flags: fieldWidth < 0 ? `${flags}-` : flags,
        width: Math.min(Math.abs(fieldWidth), MAX_WIDTH),
        precision: match.includes(".") ? resolveNumber(precision) : undefined,
        type,
      };
      if (!/[csdiouxXeEfFgG]/.test(type) || (machine.dialect.isBusybox && match.includes("*")))
        throw new CommandError(unsimulatedOrUnknown(`the format ${match}`));
      const text = formatValue(conversion, takeArgument(), machine);
      length += text.length;
      if (length > MAX_VALUE_LENGTH) throw new OutOfMemory();
      return text;
    },
  );
}
