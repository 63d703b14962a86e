/** The variables of a mongosh script. */
import { notSimulatedMessage } from "../../../kernel/unsimulated.js";
import type { DeclarationKeyword, ScriptStatement } from "./tree.js";
import { notSimulated, ScriptError, type ScriptValue } from "./values.js";

/** Globals of the real shells, which are reported as unsimulated rather than undefined. */
const REAL_GLOBALS = new Set(
  `sh sp help it cls load use show config connect version passwordPrompt disableTelemetry enableTelemetry isInteractive
  buildInfo bsonsize snippet assert cat hostname getHostName _getEnv printjsononeline process require module fs os path
  util crypto global globalThis __dirname __filename eval parseInt parseFloat isNaN isFinite encodeURIComponent
  decodeURIComponent atob btoa fetch setTimeout setInterval structuredClone NaN Infinity Math Array Boolean Map Set RegExp
  Promise BigInt Symbol Buffer Function Intl Reflect Proxy URL TypeError RangeError Uint8Array Mongo UUID MD5 BinData Binary
  HexData Timestamp NumberDecimal Decimal128 Long Int32 Double DBRef DBQuery Code MinKey MaxKey BSONRegExp`.split(
    /\s+/,
  ),
);

/** The value of a variable whose initializer was not simulated. */
export const UNKNOWN_VALUE: ScriptValue = {};

interface ScriptVariable {
  readonly value: ScriptValue;
  readonly isConstant?: boolean;
}

function nestedStatements(statement: ScriptStatement): readonly ScriptStatement[] {
  if (statement.kind === "if") return [statement.consequent, statement.alternate ?? []].flat();
  if (statement.kind === "try") return [statement.body, statement.catchBody];
  if (statement.kind === "finally") return [statement.body, statement.cleanup];
  return "body" in statement ? [statement.body].flat() : [];
}

export class ScriptScope {
  private readonly variables = new Map<string, ScriptVariable>();

  constructor(
    private readonly kind: "function" | "block",
    private readonly parent?: ScriptScope,
  ) {}

  private find(name: string): ScriptVariable | undefined {
    return this.variables.get(name) ?? this.parent?.find(name);
  }

  /** A `var` exists from the start of its function, even if its declaration never runs. */
  hoistVariables(statements: readonly ScriptStatement[]): void {
    for (const statement of statements) {
      if ("keyword" in statement && statement.keyword === "var" && !this.variables.has(statement.name))
        this.variables.set(statement.name, { value: undefined });
      this.hoistVariables(nestedStatements(statement));
    }
  }

  declare(keyword: DeclarationKeyword, name: string, value: ScriptValue): void {
    const isBlockScoped = keyword === "let" || keyword === "const";
    // mongosh turns top-level declarations into `var`, so that they can be typed again.
    const isConstant = keyword === "const" && this.parent !== undefined;
    if (isBlockScoped || this.kind === "function") this.variables.set(name, { value, isConstant });
    else if (this.variables.has(name))
      throw new ScriptError("SyntaxError", `Identifier '${name}' has already been declared.`);
    else this.parent?.declare(keyword, name, value);
  }

  /** Whether the real shell would know the name. */
  has(name: string): boolean {
    return this.find(name) !== undefined || REAL_GLOBALS.has(name);
  }

  read(name: string): ScriptValue {
    const variable = this.find(name);
    if (variable?.value === UNKNOWN_VALUE) throw notSimulated(`the value of ${name}`);
    if (variable) return variable.value;
    throw new ScriptError("ReferenceError", this.has(name) ? notSimulatedMessage(name) : `${name} is not defined`);
  }

  /** An undeclared name becomes a global variable. */
  assign(name: string, value: ScriptValue): void {
    const variable = this.variables.get(name);
    if (variable?.isConstant) throw new ScriptError("TypeError", "Assignment to constant variable.");
    if (variable || !this.parent) this.variables.set(name, { value });
    else this.parent.assign(name, value);
  }

  copy(): ScriptScope {
    const copy = new ScriptScope(this.kind, this.parent);
    for (const [name, variable] of this.variables) copy.variables.set(name, variable);
    return copy;
  }
}
