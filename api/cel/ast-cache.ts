import type { Expr } from "./ast.js";

const MAX_ENTRIES = 200;
const MAX_EXPRESSION_LENGTH = 1000;

/**
 * The syntax trees of recently parsed expressions. Definitions often repeat a rule: in each version, and for each part
 * with the same fields.
 * Trees are never modified.
 */
export class AstCache {
  private readonly trees = new Map<string, Expr>();

  get(text: string): Expr | undefined {
    return this.trees.get(text);
  }

  /** Only for expressions without errors. */
  set(text: string, tree: Expr): void {
    if (text.length > MAX_EXPRESSION_LENGTH) return;
    if (this.trees.size >= MAX_ENTRIES) this.trees.delete(this.trees.keys().next().value as string);
    this.trees.set(text, tree);
  }
}
