import type { Expr } from "../ast.js";
import { type CelValue, Double, intOf, Uint } from "./values.js";

export function literalValue(e: Expr & { kind: "literal" }): CelValue {
  switch (e.type) {
    case "int":
      return intOf(e.value as bigint);
    case "uint":
      return new Uint(e.value as bigint);
    case "double":
      return new Double(e.value as number);
    case "bytes":
      return Buffer.from(e.value as string, "latin1");
    default:
      return e.value;
  }
}
