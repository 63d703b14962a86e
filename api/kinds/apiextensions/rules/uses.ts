/** The fields that a rule uses, so that the other fields of an object need not be converted to CEL values. */
import { children, type Expr } from "../../../cel/ast.js";

/** The parts of a value that rules read: either the entire value or specific fields. */
export interface Use {
  readonly whole: boolean;
  readonly fields: ReadonlyMap<string, Use>;
}

export const WHOLE: Use = { whole: true, fields: new Map() };

class FieldUses implements Use {
  whole = false;
  readonly fields = new Map<string, FieldUses>();
  at(name: string): FieldUses {
    const known = this.fields.get(name);
    if (known) return known;
    const child = new FieldUses();
    this.fields.set(name, child);
    return child;
  }
}

/** Collects the fields that the expressions read from `variables`, which all have the same type. */
export function collectFieldUses(trees: readonly Expr[], variables: readonly string[]): Use {
  const root = new FieldUses();
  /** Resolves a chain of field selections to its node in the usage tree. */
  const useOf = (expr: Expr): FieldUses | undefined => {
    if (expr.kind === "ident") return variables.includes(expr.name) ? root : undefined;
    return expr.kind === "select" ? useOf(expr.operand)?.at(expr.field) : undefined;
  };
  const seen = new Set<Expr>();
  const stack = [...trees];
  for (let expr = stack.pop(); expr; expr = stack.pop()) {
    if (seen.has(expr)) continue;
    seen.add(expr);
    const use = useOf(expr);
    if (use) use.whole = true;
    else stack.push(...children(expr));
  }
  return root;
}
