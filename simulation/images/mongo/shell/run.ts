/** Interprets the syntax tree of a mongosh script. */
import { notSimulatedMessage } from "../../../kernel/unsimulated.js";
import { isDocument } from "../values.js";
import type { ScriptNode, ScriptStatement } from "./tree.js";
import {
  getMember,
  isTruthy,
  MAX_LENGTH,
  numberOf,
  OPERATORS,
  requireFunction,
  ScriptError,
  ScriptObject,
  type ScriptValue,
  valueToString,
} from "./values.js";

/** The result of a `return` statement. */
interface ReturnedValue {
  readonly value: ScriptValue;
}

/**
 * Variables by name. An inner scope is a copy of the map, and values are boxed so that assignments reach all copies.
 */
type Scope = Map<string, { value: ScriptValue }>;

type StatementOfKind<Kind extends ScriptStatement["kind"]> = ScriptStatement & { readonly kind: Kind };

/** Receives the value of each expression statement. */
type ScriptValueListener = (value: ScriptValue) => void;

const MAX_CALL_DEPTH = 500;

function checkLength(value: ScriptValue): ScriptValue {
  if ((typeof value === "string" || Array.isArray(value)) && value.length > MAX_LENGTH)
    throw new ScriptError("RangeError", "Invalid length");
  return value;
}

/** Wraps the value of a `throw` statement. */
function toThrownError(value: ScriptValue): ScriptError {
  const message = isDocument(value) && "message" in value ? value.message : value;
  return new ScriptError("Uncaught", valueToString(message), isDocument(value) ? value : {});
}

export class ScriptRunner {
  private readonly globals: Scope;
  private callDepth = 0;

  /** `turn` yields to the event loop during long loops. */
  constructor(
    globals: Readonly<Record<string, ScriptValue>>,
    private readonly turn: () => Promise<void> | undefined,
  ) {
    this.globals = new Map(Object.entries(globals).map(([name, value]) => [name, { value }]));
  }

  /** Runs statements, and returns the value of the last expression. Throws ScriptError. */
  async run(statements: readonly ScriptStatement[]): Promise<ScriptValue> {
    let last: ScriptValue;
    const onValue = (value: ScriptValue): void => {
      last = value;
    };
    for (const statement of statements) {
      const returned = await this.execute(statement, this.globals, onValue);
      if (returned) break;
    }
    return last;
  }

  /** Executes a statement. Returns a result only if a `return` was reached. */
  private async execute(
    statement: ScriptStatement,
    scope: Scope,
    onValue: ScriptValueListener = () => {},
  ): Promise<ReturnedValue | undefined> {
    await this.turn();
    switch (statement.kind) {
      case "expression":
        onValue(await this.evaluate(statement.value, scope));
        return undefined;
      case "declare":
        scope.set(statement.name, { value: await this.evaluate(statement.value, scope) });
        return undefined;
      case "if": {
        const next = isTruthy(await this.evaluate(statement.test, scope)) ? statement.consequent : statement.alternate;
        return next && this.execute(next, scope, onValue);
      }
      case "while":
        return this.executeWhile(statement, scope, onValue);
      case "each":
        return this.executeForOf(statement, scope, onValue);
      case "block":
        for (const inner of statement.body) {
          const returned = await this.execute(inner, scope, onValue);
          if (returned) return returned;
        }
        return undefined;
      case "return":
        return { value: await this.evaluate(statement.value, scope) };
      case "throw":
        throw toThrownError(await this.evaluate(statement.value, scope));
      case "finally":
        return this.executeTryFinally(statement, scope, onValue);
      case "try":
        return this.executeTryCatch(statement, scope, onValue);
    }
  }

  private async executeWhile(
    statement: StatementOfKind<"while">,
    scope: Scope,
    onValue: ScriptValueListener,
  ): Promise<ReturnedValue | undefined> {
    while (isTruthy(await this.evaluate(statement.test, scope))) {
      const returned = await this.execute(statement.body, scope, onValue);
      if (returned) return returned;
      if (statement.step) await this.evaluate(statement.step, scope);
    }
    return undefined;
  }

  private async executeForOf(
    statement: StatementOfKind<"each">,
    scope: Scope,
    onValue: ScriptValueListener,
  ): Promise<ReturnedValue | undefined> {
    const list = await this.evaluate(statement.list, scope);
    if (!Array.isArray(list)) throw new ScriptError("TypeError", "the value after 'of' is not iterable");
    for (const value of list as readonly ScriptValue[]) {
      const returned = await this.execute(statement.body, new Map(scope).set(statement.name, { value }), onValue);
      if (returned) return returned;
    }
    return undefined;
  }

  private async executeTryFinally(
    statement: StatementOfKind<"finally">,
    scope: Scope,
    onValue: ScriptValueListener,
  ): Promise<ReturnedValue | undefined> {
    const outcome = await this.execute(statement.body, scope, onValue).catch((error: unknown) => {
      // Other errors, such as the one from `quit()`, end the process without any cleanup.
      if (!(error instanceof ScriptError)) throw error;
      return error;
    });
    // A `return` in the `finally` block replaces the body's result or error.
    const result = (await this.execute(statement.cleanup, scope, onValue)) ?? outcome;
    if (result instanceof ScriptError) throw result;
    return result;
  }

  private async executeTryCatch(
    statement: StatementOfKind<"try">,
    scope: Scope,
    onValue: ScriptValueListener,
  ): Promise<ReturnedValue | undefined> {
    try {
      return await this.execute(statement.body, scope, onValue);
    } catch (error) {
      if (!(error instanceof ScriptError)) throw error;
      if (statement.name !== undefined)
        scope.set(statement.name, { value: { message: error.message, ...error.properties } });
      return this.execute(statement.catchBody, scope, onValue);
    }
  }

  private readVariable(name: string, scope: Scope): ScriptValue {
    const variable = scope.get(name) ?? this.globals.get(name);
    if (variable) return variable.value;
    const message = REAL_GLOBALS.test(name) ? notSimulatedMessage(name) : `${name} is not defined`;
    throw new ScriptError("ReferenceError", message);
  }

  private evaluateAll = async (nodes: readonly ScriptNode[], scope: Scope): Promise<ScriptValue[]> => {
    const values: ScriptValue[] = [];
    for (const node of nodes) values.push(await this.evaluate(node, scope));
    return values;
  };

  private async evaluate(node: ScriptNode, scope: Scope): Promise<ScriptValue> {
    switch (node.kind) {
      case "value":
        return node.value;
      case "name":
        return this.readVariable(node.name, scope);
      case "list":
        return this.evaluateAll(node.items, scope);
      case "object": {
        const values = await this.evaluateAll(
          node.entries.map(([, value]) => value),
          scope,
        );
        return Object.fromEntries(node.entries.map(([name], i) => [name, values[i]]));
      }
      case "member": {
        const object = await this.evaluate(node.operand, scope);
        if (node.isOptional && (object === null || object === undefined)) return undefined;
        return getMember(object, valueToString(await this.evaluate(node.name, scope)));
      }
      case "call": {
        const callee = await this.evaluate(node.callee, scope);
        const call = requireFunction(callee, describeCallee(node.callee));
        const args = await this.evaluateAll(node.args, scope);
        return checkLength(await call(...args));
      }
      case "not":
        return !isTruthy(await this.evaluate(node.of, scope));
      case "minus":
        return -numberOf(await this.evaluate(node.of, scope));
      case "typeof": {
        const isUndeclared = node.of.kind === "name" && !scope.has(node.of.name) && !this.globals.has(node.of.name);
        return isUndeclared ? "undefined" : typeof (await this.evaluate(node.of, scope));
      }
      case "binary":
        return this.evaluateBinary(node, scope);
      case "choice":
        return this.evaluate(isTruthy(await this.evaluate(node.test, scope)) ? node.consequent : node.alternate, scope);
      case "assign":
        return this.assign(node.target, await this.evaluate(node.value, scope), scope);
      case "postfix": {
        const previous = numberOf(await this.evaluate(node.target, scope));
        await this.assign(node.target, OPERATORS[node.operator](previous, 1), scope);
        return previous;
      }
      case "function":
        return async (...args) => {
          const inner: Scope = new Map([
            ...scope,
            ...node.params.map((name, i) => [name, { value: args[i] }] as const),
          ]);
          if (this.callDepth >= MAX_CALL_DEPTH) throw new ScriptError("RangeError", "Maximum call stack size exceeded");
          this.callDepth++;
          const returned = await this.execute(node.body, inner).finally(() => this.callDepth--);
          return returned?.value;
        };
    }
  }

  private async evaluateBinary(
    { operator, left, right }: ScriptNode & { readonly kind: "binary" },
    scope: Scope,
  ): Promise<ScriptValue> {
    const first = await this.evaluate(left, scope);
    if (operator === "&&") return isTruthy(first) ? this.evaluate(right, scope) : first;
    if (operator === "||") return isTruthy(first) ? first : this.evaluate(right, scope);
    if (operator === "??") return first ?? this.evaluate(right, scope);
    return checkLength(OPERATORS[operator](first, await this.evaluate(right, scope)));
  }

  private async assign(target: ScriptNode, value: ScriptValue, scope: Scope): Promise<ScriptValue> {
    if (target.kind === "member") {
      const object = await this.evaluate(target.operand, scope);
      if (typeof object !== "object" || object === null || object instanceof ScriptObject)
        throw new ScriptError("TypeError", "Cannot set properties of this value");
      // Use defineProperty, because assigning to `__proto__` would change the object's prototype.
      Object.defineProperty(object, valueToString(await this.evaluate(target.name, scope)), {
        value,
        writable: true,
        enumerable: true,
        configurable: true,
      });
    } else if (target.kind === "name") {
      const variable = scope.get(target.name) ?? this.globals.get(target.name);
      if (variable) variable.value = value;
      else this.globals.set(target.name, { value });
    }
    return value;
  }
}

/** Globals of the real mongosh, which are reported as unsimulated rather than undefined. */
const REAL_GLOBALS =
  /^(?:sh|help|it|cls|load|use|show|config|connect|process|require|version|passwordPrompt|parseInt|parseFloat|Mongo|Math|Array|Boolean|Map|Set|RegExp|Promise|UUID|BinData|Timestamp|NumberDecimal|Decimal128|Long|Int32|Double)$/;

/** Formats an expression such as `db.users.fnd` for an error message. */
function describeCallee(node: ScriptNode): string {
  if (node.kind === "name") return node.name;
  if (node.kind === "member")
    return `${describeCallee(node.operand)}.${node.name.kind === "value" ? String(node.name.value) : "?"}`;
  return "(intermediate value)";
}
