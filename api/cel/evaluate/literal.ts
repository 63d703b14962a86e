import type { Expr } from "../ast.js";
import { type CelValue, Double, intOf, Uint } from "./values.js";

export function literalValue(expr: Expr & { kind: "literal" }): CelValue {
  switch (expr.type) {
    case "int":
      return intOf(expr.value as bigint);
    case "uint":
      return new Uint(expr.value as bigint);
    case "double":
      return new Double(expr.value as number);
    case "bytes":
      return Buffer.from(expr.value as string, "latin1");
    default:
      return expr.value;
  }
}
