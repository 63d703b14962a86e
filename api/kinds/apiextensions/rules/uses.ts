/** Finds the fields that rules read, so that an object's other fields need not be converted to CEL values. */
import { children, type Expr } from "../../../cel/ast.js";

/** The parts of a value that rules read: either the entire value or specific fields. */
export interface FieldUsage {
  readonly isEntire: boolean;
  readonly fields: ReadonlyMap<string, FieldUsage>;
}

export const ENTIRE_VALUE: FieldUsage = { isEntire: true, fields: new Map() };

class FieldUses implements FieldUsage {
  isEntire = false;
  readonly fields = new Map<string, FieldUses>();
  getOrAddField(name: string): FieldUses {
    const existing = this.fields.get(name);
    if (existing) return existing;
    const child = new FieldUses();
    this.fields.set(name, child);
    return child;
  }
}

/** Collects the fields that the expressions read from `variables`, which all have the same type. */
export function collectFieldUses(trees: readonly Expr[], variables: readonly string[]): FieldUsage {
  const root = new FieldUses();
  /** Resolves a chain of field selections to its node in the usage tree. */
  const resolveUsage = (expr: Expr): FieldUses | undefined => {
    if (expr.kind === "ident") return variables.includes(expr.name) ? root : undefined;
    return expr.kind === "select" ? resolveUsage(expr.operand)?.getOrAddField(expr.field) : undefined;
  };

  const seen = new Set<Expr>();
  const stack = [...trees];
  for (let expr = stack.pop(); expr; expr = stack.pop()) {
    if (seen.has(expr)) continue;
    seen.add(expr);
    const usage = resolveUsage(expr);
    // A chain such as `self.a.b` reads all of `b`. Any other expression is searched for such chains.
    if (usage) usage.isEntire = true;
    else stack.push(...children(expr));
  }
  return root;
}
