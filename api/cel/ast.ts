/**
 * The syntax tree of an expression, with macros expanded. Each node's `offset` is the position in the source text that
 * an error about the node reports. Source: cel-go common/ast.
 */

type LiteralType = "bool" | "bytes" | "double" | "int" | "null" | "string" | "uint";

interface MapEntry {
  readonly key: Expr;
  readonly value: Expr;
  readonly optional: boolean;
}

interface FieldEntry {
  readonly offset: number;
  readonly name: string;
  readonly value: Expr;
  readonly optional: boolean;
}

/** A node of the syntax tree. */
export type Expr =
  | {
      readonly kind: "literal";
      readonly offset: number;
      readonly type: LiteralType;
      readonly value: boolean | string | number | bigint | null;
    }
  | { readonly kind: "ident"; readonly offset: number; readonly name: string }
  | {
      readonly kind: "select";
      readonly offset: number;
      readonly operand: Expr;
      readonly field: string;
      /** Whether this is the presence test `has(a.b)`. */
      readonly testOnly: boolean;
      /** The field's spelling in the source text, if the name is escaped there. */
      readonly sourceName?: string;
    }
  | {
      readonly kind: "call";
      readonly offset: number;
      readonly name: string;
      readonly target?: Expr;
      readonly args: readonly Expr[];
    }
  | {
      readonly kind: "list";
      readonly offset: number;
      readonly elements: readonly Expr[];
      /** The indexes of the elements that are written as `?x`. */
      readonly optionalIndices: ReadonlySet<number>;
    }
  | { readonly kind: "map"; readonly offset: number; readonly entries: readonly MapEntry[] }
  | { readonly kind: "struct"; readonly offset: number; readonly name: string; readonly fields: readonly FieldEntry[] }
  | Comprehension
  /** Stands for a part that could not be parsed. */
  | { readonly kind: "error"; readonly offset: number };

/**
 * The loop that a macro such as `all` or `map` expands to. The accumulator starts as `init`, and is set to `step` for
 * each item of `range` while `condition` holds. The loop's value is `result`.
 */
export interface Comprehension {
  readonly kind: "comprehension";
  readonly offset: number;
  readonly range: Expr;
  readonly iterVar: string;
  /** The second loop variable. If present, it holds the value, and `iterVar` holds the index or key. */
  readonly iterVar2?: string;
  readonly accumulator: string;
  readonly init: Expr;
  readonly condition: Expr;
  readonly step: Expr;
  readonly result: Expr;
}

/** Operators and the names of their functions. Source: cel-go common/operators. */
export const OPERATORS: Readonly<Record<string, string>> = {
  "+": "_+_",
  "-": "_-_",
  "*": "_*_",
  "/": "_/_",
  "%": "_%_",
  "<": "_<_",
  "<=": "_<=_",
  ">": "_>_",
  ">=": "_>=_",
  "==": "_==_",
  "!=": "_!=_",
  in: "@in",
};

export function children(expr: Expr): readonly Expr[] {
  switch (expr.kind) {
    case "select":
      return [expr.operand];
    case "call":
      return expr.target ? [expr.target, ...expr.args] : expr.args;
    case "list":
      return expr.elements;
    case "map":
      return expr.entries.flatMap((entry) => [entry.key, entry.value]);
    case "struct":
      return expr.fields.map((field) => field.value);
    case "comprehension":
      return [expr.range, expr.init, expr.condition, expr.step, expr.result];
    default:
      return [];
  }
}
