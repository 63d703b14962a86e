import { serializeJson } from "./exact.js";

/** Characters that Go's JSON encoder escapes but JSON.stringify does not. */
const ESCAPED: Readonly<Record<string, string>> = {
  "<": "\\u003c",
  ">": "\\u003e",
  "&": "\\u0026",
  "\u2028": "\\u2028",
  "\u2029": "\\u2029",
};

/**
 * Applies Go's extra escapes to JSON. The affected characters occur only inside strings, so a global replace is safe.
 */
export const escapeGoJson = (text: string): string =>
  /[<>&\u2028\u2029]/.test(text) ? text.replace(/[<>&\u2028\u2029]/g, (c) => ESCAPED[c]) : text;

/** Serializes a value like Go's json.Marshal, or like MarshalIndent if `indent` is set. */
export function goJson(value: unknown, indent?: string): string {
  const text = escapeGoJson(serializeJson(value).text);
  return indent === undefined ? text : indentJson(text, indent);
}

function findClosingQuote(json: string, openingQuote: number): number {
  let i = openingQuote + 1;
  while (json[i] !== '"') i += json[i] === "\\" ? 2 : 1;
  return i;
}

/** Indents compact JSON, by one `unit` per level. Source: encoding/json Indent. */
export function indentJson(json: string, unit = "  "): string {
  const result: string[] = [];
  let depth = 0;
  let copiedUpTo = 0;
  /** Copies the pending text up to `offset`, then starts a new indented line. */
  const breakLineAt = (offset: number): void => {
    result.push(json.slice(copiedUpTo, offset), "\n", unit.repeat(depth));
    copiedUpTo = offset;
  };
  /** Copies the pending text up to `offset`, then writes `replacement` instead of the character there. */
  const replaceCharAt = (offset: number, replacement: string): void => {
    result.push(json.slice(copiedUpTo, offset), replacement);
    copiedUpTo = offset + 1;
  };

  for (let i = 0; i < json.length; i++) {
    switch (json[i]) {
      case '"':
        i = findClosingQuote(json, i);
        break;
      case "{":
      case "[":
        // An empty object or array stays on one line.
        if (json[i + 1] === "}" || json[i + 1] === "]") i++;
        else {
          depth++;
          breakLineAt(i + 1);
        }
        break;
      case "}":
      case "]":
        depth--;
        breakLineAt(i);
        break;
      case ",":
        breakLineAt(i + 1);
        break;
      case ":":
        replaceCharAt(i, ": ");
        break;
      case " ":
        // Stored JSON contains a space as a marker if it needs lossless parsing. Leave that marker out.
        replaceCharAt(i, "");
        break;
    }
  }
  result.push(json.slice(copiedUpTo));
  return result.join("");
}

/** Formats a float like Go's `%v`. Exponent notation is used if the magnitude is below 1e-04 or at least 1e+06. */
export function goFloat(value: number): string {
  if (value === 0) return Object.is(value, -0) ? "-0" : "0";
  const [digits, exponent] = value.toExponential().split("e") as [string, string];
  const power = Number(exponent);
  if (power >= -4 && power < 6) return String(value);
  return `${digits}e${power < 0 ? "-" : "+"}${String(Math.abs(power)).padStart(2, "0")}`;
}
