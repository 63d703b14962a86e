/** Interprets the syntax tree of a mongosh script. */
import { isNotSimulatedError } from "../../../kernel/unsimulated.js";
import { isDocument } from "../values.js";
import { getMember, setMember } from "./members.js";
import { ScriptScope, UNKNOWN_VALUE } from "./scope.js";
import type { ScriptNode, ScriptStatement } from "./tree.js";
import {
  isTruthy,
  MAX_LENGTH,
  notSimulated,
  numberOf,
  OPERATORS,
  requireFunction,
  ScriptError,
  ScriptErrorObject,
  type ScriptValue,
  specialTypeOf,
  valueToString,
} from "./values.js";

/** The result of a `return` statement. */
interface ReturnedValue {
  readonly value: ScriptValue;
}

type StatementOfKind<Kind extends ScriptStatement["kind"]> = ScriptStatement & { readonly kind: Kind };

/** Receives the value of each expression statement. */
type ScriptValueListener = (value: ScriptValue) => void;

const CONSTRUCTORS = ["Date", "Error", "ISODate", "NumberInt", "NumberLong", "ObjectId"];
const MAX_CALL_DEPTH = 500;

function checkLength(value: ScriptValue): ScriptValue {
  if ((typeof value === "string" || Array.isArray(value)) && value.length > MAX_LENGTH)
    throw new ScriptError("RangeError", "Invalid length");
  return value;
}

/** Wraps the value of a `throw` statement. */
class ThrownValue extends ScriptError {
  constructor(readonly value: ScriptValue) {
    super("Uncaught", valueToString(isDocument(value) && "message" in value ? value.message : value));
  }
}

interface ScriptHost {
  /** Yields to the event loop during long loops. */
  turn(): Promise<void> | undefined;
  /** A script's `catch` must not hide that something was not simulated. */
  onCaughtRefusal(error: ScriptError): Promise<void>;
}

export class ScriptRunner {
  readonly globals = new ScriptScope("function");
  private callDepth = 0;

  constructor(
    private readonly builtIns: Readonly<Record<string, ScriptValue>>,
    private readonly host: ScriptHost,
  ) {
    for (const [name, value] of Object.entries(builtIns)) this.globals.declare("var", name, value);
  }

  /** Runs statements, and returns the value of the last expression. Throws ScriptError. */
  async run(statements: readonly ScriptStatement[]): Promise<ScriptValue> {
    let last: ScriptValue;
    const onValue = (value: ScriptValue): void => {
      last = value;
    };
    this.globals.hoistVariables(statements);
    await this.executeAll(statements, this.globals, onValue);
    return last;
  }

  private async executeAll(
    statements: readonly ScriptStatement[],
    scope: ScriptScope,
    onValue: ScriptValueListener,
  ): Promise<ReturnedValue | undefined> {
    // A function can be called above its declaration.
    for (const statement of statements) {
      if (statement.kind === "declare" && statement.keyword === "function") await this.execute(statement, scope);
    }
    for (const statement of statements) {
      const returned = await this.execute(statement, scope, onValue);
      if (returned) return returned;
    }
    return undefined;
  }

  /** Executes a statement. Returns a result only if a `return` was reached. */
  private async execute(
    statement: ScriptStatement,
    scope: ScriptScope,
    onValue: ScriptValueListener = () => {},
  ): Promise<ReturnedValue | undefined> {
    await this.host.turn();
    switch (statement.kind) {
      case "expression":
        onValue(await this.evaluate(statement.value, scope));
        return undefined;
      case "declare":
        return this.executeDeclaration(statement, scope);
      case "if": {
        const next = isTruthy(await this.evaluate(statement.test, scope)) ? statement.consequent : statement.alternate;
        return next && this.execute(next, scope, onValue);
      }
      case "while":
        return this.executeWhile(statement, scope, onValue);
      case "each":
        return this.executeForOf(statement, scope, onValue);
      case "block":
        return this.executeAll(statement.body, new ScriptScope("block", scope), onValue);
      case "return":
        return { value: await this.evaluate(statement.value, scope) };
      case "throw": {
        const value = await this.evaluate(statement.value, scope);
        throw value instanceof ScriptErrorObject ? value.error : new ThrownValue(value);
      }
      case "finally":
        return this.executeTryFinally(statement, scope, onValue);
      case "try":
        return this.executeTryCatch(statement, scope, onValue);
    }
  }

  private async executeDeclaration(
    { keyword, name, value }: StatementOfKind<"declare">,
    scope: ScriptScope,
  ): Promise<undefined> {
    if (!value && keyword === "var") return;
    try {
      scope.declare(keyword, name, value && (await this.evaluate(value, scope)));
    } catch (error) {
      // Piped input continues after an error, and must not go on with a wrong value.
      if (error instanceof ScriptError && isNotSimulatedError(error.message))
        scope.declare(keyword, name, UNKNOWN_VALUE);
      throw error;
    }
  }

  private async executeWhile(
    statement: StatementOfKind<"while">,
    scope: ScriptScope,
    onValue: ScriptValueListener,
  ): Promise<ReturnedValue | undefined> {
    let iteration = scope;
    while (isTruthy(await this.evaluate(statement.test, iteration))) {
      const returned = await this.execute(statement.body, iteration, onValue);
      if (returned) return returned;
      if (!statement.step) continue;
      // Each iteration of a `for` loop has its own `let` variables, which closures keep.
      iteration = iteration.copy();
      await this.evaluate(statement.step, iteration);
    }
    return undefined;
  }

  private async executeForOf(
    statement: StatementOfKind<"each">,
    scope: ScriptScope,
    onValue: ScriptValueListener,
  ): Promise<ReturnedValue | undefined> {
    const list = await this.evaluate(statement.list, scope);
    if (!Array.isArray(list)) throw notSimulated("a loop over a value that is not an array");
    for (const value of list as readonly ScriptValue[]) {
      const iteration = new ScriptScope("block", scope);
      iteration.declare(statement.keyword, statement.name, value);
      const returned = await this.execute(statement.body, iteration, onValue);
      if (returned) return returned;
    }
    return undefined;
  }

  private async executeTryFinally(
    statement: StatementOfKind<"finally">,
    scope: ScriptScope,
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
    scope: ScriptScope,
    onValue: ScriptValueListener,
  ): Promise<ReturnedValue | undefined> {
    try {
      return await this.execute(statement.body, scope, onValue);
    } catch (error) {
      if (!(error instanceof ScriptError)) throw error;
      if (isNotSimulatedError(error.message)) await this.host.onCaughtRefusal(error);
      const inner = new ScriptScope("block", scope);
      if (statement.name !== undefined)
        inner.declare("let", statement.name, error instanceof ThrownValue ? error.value : new ScriptErrorObject(error));
      return this.execute(statement.catchBody, inner, onValue);
    }
  }

  private evaluateAll = async (nodes: readonly ScriptNode[], scope: ScriptScope): Promise<ScriptValue[]> => {
    const values: ScriptValue[] = [];
    for (const node of nodes) values.push(await this.evaluate(node, scope));
    return values;
  };

  private async evaluate(node: ScriptNode, scope: ScriptScope): Promise<ScriptValue> {
    switch (node.kind) {
      case "value":
        return node.value;
      case "name":
        return scope.read(node.name);
      case "list":
        return this.evaluateAll(node.items, scope);
      case "object": {
        const values = await this.evaluateAll(
          node.entries.map(([, value]) => value),
          scope,
        );
        const object = Object.fromEntries(node.entries.map(([name], i) => [name, values[i]]));
        // mockube would mistake such an object for a date or an ObjectId.
        if (specialTypeOf(object)) throw notSimulated(`the field name ${specialTypeOf(object)}`);
        return object;
      }
      case "member": {
        const object = await this.evaluate(node.operand, scope);
        if (node.isOptional && (object === null || object === undefined)) return undefined;
        return getMember(object, valueToString(await this.evaluate(node.name, scope)));
      }
      case "call":
        return this.evaluateCall(node, scope);
      case "not":
        return !isTruthy(await this.evaluate(node.of, scope));
      case "minus":
        return -numberOf(await this.evaluate(node.of, scope));
      case "typeof": {
        const isUndeclared = node.of.kind === "name" && !scope.has(node.of.name);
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
          const inner = new ScriptScope("function", scope);
          inner.hoistVariables([node.body]);
          for (const [i, name] of node.params.entries()) inner.declare("var", name, args[i]);
          if (this.callDepth >= MAX_CALL_DEPTH) throw new ScriptError("RangeError", "Maximum call stack size exceeded");
          this.callDepth++;
          const returned = await this.execute(node.body, inner).finally(() => this.callDepth--);
          return returned?.value;
        };
    }
  }

  private async evaluateCall(node: ScriptNode & { readonly kind: "call" }, scope: ScriptScope): Promise<ScriptValue> {
    const callee = await this.evaluate(node.callee, scope);
    const call = requireFunction(callee, describeCallee(node.callee));
    const args = await this.evaluateAll(node.args, scope);
    // Without `new`, `Date` returns the current time as a string. The other constructors do not need `new`.
    if (call === this.builtIns.Date && !node.isNew) return valueToString(await call());
    if (node.isNew && !CONSTRUCTORS.some((name) => call === this.builtIns[name]))
      throw notSimulated(`new ${describeCallee(node.callee)}()`);
    return checkLength(await call(...args));
  }

  private async evaluateBinary(
    { operator, left, right }: ScriptNode & { readonly kind: "binary" },
    scope: ScriptScope,
  ): Promise<ScriptValue> {
    const first = await this.evaluate(left, scope);
    if (operator === "&&") return isTruthy(first) ? this.evaluate(right, scope) : first;
    if (operator === "||") return isTruthy(first) ? first : this.evaluate(right, scope);
    if (operator === "??") return first ?? this.evaluate(right, scope);
    return checkLength(OPERATORS[operator](first, await this.evaluate(right, scope)));
  }

  private async assign(target: ScriptNode, value: ScriptValue, scope: ScriptScope): Promise<ScriptValue> {
    if (target.kind === "member") {
      const object = await this.evaluate(target.operand, scope);
      setMember(object, valueToString(await this.evaluate(target.name, scope)), value);
    } else if (target.kind === "name") scope.assign(target.name, value);
    return value;
  }
}

/** Formats an expression such as `db.users.fnd` for an error message. */
function describeCallee(node: ScriptNode): string {
  if (node.kind === "name") return node.name;
  if (node.kind === "member")
    return `${describeCallee(node.operand)}.${node.name.kind === "value" ? String(node.name.value) : "?"}`;
  return "(intermediate value)";
}
