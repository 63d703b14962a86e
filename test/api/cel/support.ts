import { isMap, mapEntries } from "../../../api/cel/evaluate/maps.js";
import { Optional } from "../../../api/cel/evaluate/optional.js";
import { compileProgram } from "../../../api/cel/evaluate/program.js";
import type { CelResult } from "../../../api/cel/evaluate/step.js";
import { durationText, goNumber } from "../../../api/cel/evaluate/text.js";
import { timestampText } from "../../../api/cel/evaluate/time.js";
import { CelDuration, type CelValue, Double, Timestamp, TypeValue, Uint } from "../../../api/cel/evaluate/values.js";
import type { CelEnvironment } from "../../../api/cel/index.js";

/** Formats a value so that its type is visible: `1`, `1u`, `1d`, `"1"`, `b[49]`, `[1]`, `{"a": 1}`. */
function show(value: CelValue): string {
  if (typeof value === "string") return JSON.stringify(value);
  if (typeof value !== "object" || value === null) return String(value);
  if (Array.isArray(value)) return `[${Array.from(value, show).join(", ")}]`;
  if (value instanceof Uint8Array) return `b[${[...value].join(" ")}]`;
  if (value instanceof Uint) return `${value.value}u`;
  if (value instanceof Double) return `${goNumber(value.value)}d`;
  if (value instanceof Timestamp) return timestampText(value);
  if (value instanceof CelDuration) return durationText(value);
  if (value instanceof TypeValue) return value.name;
  if (value instanceof Optional) return value.content === undefined ? "none" : `optional(${show(value.content)})`;
  return isMap(value)
    ? `{${Array.from(mapEntries(value), ([key, each]) => `${show(key)}: ${show(each)}`).join(", ")}}`
    : String(value);
}

/** Evaluates an expression. Returns its value, or `! ` and the error, together with its cost. */
export function evaluate(
  env: CelEnvironment,
  expression: string,
  variables: Readonly<Record<string, CelResult>> = {},
  limit?: number,
): [answer: string, cost: number] {
  const compiled = env.compile(expression);
  if ("error" in compiled) return [`! ${compiled.error}`, 0];
  const program = compileProgram(compiled);
  if ("error" in program) return [`! ${program.error}`, 0];
  const outcome = program.run(variables, limit);
  return ["error" in outcome ? `! ${outcome.error}` : show(outcome.value), outcome.cost];
}
