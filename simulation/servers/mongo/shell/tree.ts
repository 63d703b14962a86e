/** The syntax tree for the subset of JavaScript that mongosh scripts can use. */
export type ScriptNode =
  | { readonly kind: "value"; readonly value: string | number | boolean | null | undefined }
  | { readonly kind: "name"; readonly name: string }
  | { readonly kind: "list"; readonly items: readonly ScriptNode[] }
  | { readonly kind: "object"; readonly entries: readonly (readonly [name: string, value: ScriptNode])[] }
  /** A property access: `of.name` or `of[name]`. With `isOptional`, it is `of?.name`. */
  | { readonly kind: "member"; readonly operand: ScriptNode; readonly name: ScriptNode; readonly isOptional?: boolean }
  | {
      readonly kind: "call";
      readonly isNew: boolean;
      readonly callee: ScriptNode;
      readonly args: readonly ScriptNode[];
    }
  | { readonly kind: "not" | "minus" | "typeof"; readonly of: ScriptNode }
  | { readonly kind: "binary"; readonly operator: string; readonly left: ScriptNode; readonly right: ScriptNode }
  /** `test ? yes : no`. */
  | {
      readonly kind: "choice";
      readonly test: ScriptNode;
      readonly consequent: ScriptNode;
      readonly alternate: ScriptNode;
    }
  | { readonly kind: "assign"; readonly target: ScriptNode; readonly value: ScriptNode }
  /** `x++` or `x--`. */
  | { readonly kind: "postfix"; readonly operator: string; readonly target: ScriptNode }
  /** A function, whose parameters are `params`. */
  | { readonly kind: "function"; readonly params: readonly string[]; readonly body: ScriptStatement };

export type DeclarationKeyword = "var" | "let" | "const" | "function";

export type ScriptStatement =
  | { readonly kind: "expression"; readonly value: ScriptNode }
  | {
      readonly kind: "declare";
      readonly keyword: DeclarationKeyword;
      readonly name: string;
      readonly value?: ScriptNode;
    }
  | {
      readonly kind: "if";
      readonly test: ScriptNode;
      readonly consequent: ScriptStatement;
      readonly alternate?: ScriptStatement;
    }
  /** A `while` loop or a C-style `for` loop, whose `step` expression runs after each iteration. */
  | { readonly kind: "while"; readonly test: ScriptNode; readonly body: ScriptStatement; readonly step?: ScriptNode }
  /** `for (const name of list) body`. */
  | {
      readonly kind: "each";
      readonly keyword: DeclarationKeyword;
      readonly name: string;
      readonly list: ScriptNode;
      readonly body: ScriptStatement;
    }
  | { readonly kind: "block"; readonly body: readonly ScriptStatement[] }
  /** `try { body } catch (name) { otherwise }`. */
  | {
      readonly kind: "try";
      readonly body: ScriptStatement;
      readonly name?: string;
      readonly catchBody: ScriptStatement;
    }
  | { readonly kind: "finally"; readonly body: ScriptStatement; readonly cleanup: ScriptStatement }
  | { readonly kind: "return" | "throw"; readonly value: ScriptNode };
