import type { Expr } from "./ast.js";

const MOST = 200;
const LONGEST = 1000;

/**
 * The syntax trees of recently parsed expressions. Definitions often repeat a rule: in each version, and for each part
 * with the same fields.
 * Trees are never modified.
 */
export class Trees {
  private readonly trees = new Map<string, Expr>();

  get(text: string): Expr | undefined {
    return this.trees.get(text);
  }

  /** Only for expressions without findings. */
  keep(text: string, tree: Expr): void {
    if (text.length > LONGEST) return;
    if (this.trees.size >= MOST) this.trees.delete(this.trees.keys().next().value as string);
    this.trees.set(text, tree);
  }
}
