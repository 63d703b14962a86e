import type { Pausable } from "../../../../api/machinery/work.js";
import { isGnu } from "../../../files/users.js";
import type { Process, Program } from "../../../kernel/program.js";
import { runPausable } from "../../../kernel/scheduling/turns.js";
import { withErrorExitCode } from "../../../lib/command-line/complain.js";
import { CommandError, readOptions, refuse } from "../../../lib/command-line/options.js";
import { requireInput, toBytes } from "../../../lib/io/bytes.js";
import { readAll, readLine } from "../../../lib/io/streams.js";
import { ENTRY_OVERHEAD } from "../../../lib/process/memory.js";
import { COMPARISON_OPERATORS } from "../order.js";
import { MATH_LIBRARY } from "./functions.js";
import {
  calculate,
  compare,
  type Decimal,
  formatDecimal,
  fromInteger,
  parseDecimal,
  squareRoot,
  toNumber,
} from "./number.js";
import { type BcExpression, BcParser, type BcStatement } from "./parse.js";

type BcVariable = Extract<BcExpression, { kind: "name" }>;
/** How a statement ended: with a jump, with a function's return value, or normally (undefined). */
type BcJump = "break" | "continue" | "quit" | { readonly value: Decimal } | undefined;

const ZERO = fromInteger(0);
const MAX_CALL_DEPTH = 500;
const isTrue = (value: Decimal): boolean => value.digits !== 0n;

const sizeOf = ({ digits }: Decimal): number => ENTRY_OVERHEAD + (digits.toString(16).length >> 1);

class Bc {
  private readonly variables = new Map<string, Decimal>();
  private readonly functions = new Map<string, Extract<BcStatement, { kind: "define" }>>();
  private callDepth = 0;
  private column = 0;

  constructor(
    private readonly process: Process,
    private readonly hasLibrary: boolean,
  ) {
    if (hasLibrary) this.assign("scale", fromInteger(20));
  }

  /** Runs a program, and returns true if it executed `quit`. */
  async run(source: string): Promise<boolean> {
    const parser = new BcParser(source);
    for (let statement = parser.next(); statement; statement = parser.next()) {
      const jump = await this.execute(statement);
      if (jump === "quit") return true;
    }
    return false;
  }

  private readSetting(name: string, defaultValue: number): number {
    return toNumber(this.variables.get(name) ?? fromInteger(defaultValue));
  }

  private formatValue(value: Decimal): string {
    return formatDecimal(value, Math.min(16, Math.max(2, this.readSetting("obase", 10))));
  }

  /** Continues a long line after a backslash. BC_LINE_LENGTH counts it and the newline, and 0 means no limit. */
  private write(text: string, wraps = true): Promise<void> {
    const length = Number.parseInt(this.process.env.get("BC_LINE_LENGTH") ?? "70", 10) || Number.POSITIVE_INFINITY;
    const wrapped = text.replace(/./gs, (char) => {
      const breaks = wraps && char !== "\n" && this.column === (length < 3 ? 70 : length) - 2;
      if (breaks) this.column = 0;
      this.column = char === "\n" ? 0 : this.column + 1;
      return breaks ? `\\\n${char}` : char;
    });
    return this.process.stdout.write(toBytes(wrapped));
  }

  private async execute(node: BcStatement): Promise<BcJump> {
    await this.process.turn();
    switch (node.kind) {
      case "show":
        await this.show(node.operand);
        return undefined;
      case "print":
        // BusyBox wraps only numbers.
        for (const item of node.items)
          if (typeof item === "string") await this.write(item, isGnu(this.process.files));
          else await this.write(this.formatValue(await this.evaluate(item)));
        return undefined;
      case "block":
        return this.executeBlock(node.statements);
      case "if":
        if (isTrue(await this.evaluate(node.condition))) return this.execute(node.whenTrue);
        return node.whenFalse && this.execute(node.whenFalse);
      case "loop":
        return this.executeLoop(node);
      case "define":
        this.functions.set(node.name, node);
        return undefined;
      case "return":
        return { value: node.value ? await this.evaluate(node.value) : ZERO };
      default:
        return node.kind;
    }
  }

  /** Evaluates an expression statement, and prints its value unless it is an assignment. */
  private async show(expression: BcExpression): Promise<void> {
    const value = await this.evaluate(expression);
    if (expression.kind === "assign") return;
    this.assign("last", value);
    await this.write(`${this.formatValue(value)}\n`);
  }

  private async executeBlock(statements: readonly BcStatement[]): Promise<BcJump> {
    for (const statement of statements) {
      const jump = await this.execute(statement);
      if (jump) return jump;
    }
    return undefined;
  }

  private async executeLoop(node: Extract<BcStatement, { kind: "loop" }>): Promise<BcJump> {
    if (node.init) await this.evaluate(node.init);
    while (!node.condition || isTrue(await this.evaluate(node.condition))) {
      const jump = await this.execute(node.body);
      if (jump === "break") break;
      if (jump && jump !== "continue") return jump;
      if (node.step) await this.evaluate(node.step);
    }
    return undefined;
  }

  private async variableKey({ name, index }: BcVariable): Promise<string> {
    return index ? `${name}[${toNumber(await this.evaluate(index))}]` : name;
  }

  private async evaluate(node: BcExpression): Promise<Decimal> {
    const value = await this.evaluateNode(node);
    const turn = this.process.turn();
    if (turn) await turn;
    return value;
  }

  private assign(key: string, value: Decimal): void {
    const previous = this.variables.get(key);
    this.process.allocate(sizeOf(value) - (previous ? sizeOf(previous) : 0));
    this.variables.set(key, value);
  }

  private async evaluateNode(node: BcExpression): Promise<Decimal> {
    const scale = this.readSetting("scale", 0);
    switch (node.kind) {
      case "number":
        return parseDecimal(node.text, this.readSetting("ibase", 10));
      case "name":
        // Unset variables are 0, except that `ibase` and `obase` are 10.
        return this.variables.get(await this.variableKey(node)) ?? fromInteger(/^[io]base$/.test(node.name) ? 10 : 0);
      case "assign": {
        const key = await this.variableKey(node.target);
        const right = await this.evaluate(node.value);
        const value =
          node.operator === "=" ? right : calculate(node.operator[0], this.variables.get(key) ?? ZERO, right, scale);
        this.assign(key, value);
        return value;
      }
      case "step": {
        const key = await this.variableKey(node.target);
        const before = this.variables.get(key) ?? ZERO;
        const after = calculate("+", before, fromInteger(node.delta), scale);
        this.assign(key, after);
        return node.isPrefix ? after : before;
      }
      case "unary": {
        const value = await this.evaluate(node.operand);
        return node.operator === "-" ? { ...value, digits: -value.digits } : fromInteger(isTrue(value) ? 0 : 1);
      }
      case "binary":
        return this.applyBinaryOperator(
          node.operator,
          await this.evaluate(node.left),
          await this.evaluate(node.right),
          scale,
        );
      case "call":
        return this.call(node.name, await this.evaluateAll(node.args), scale);
    }
  }

  private async evaluateAll(nodes: readonly BcExpression[]): Promise<Decimal[]> {
    const values: Decimal[] = [];
    for (const node of nodes) values.push(await this.evaluate(node));
    return values;
  }

  private applyBinaryOperator(operator: string, left: Decimal, right: Decimal, scale: number): Decimal {
    if (/^[-+*/%^]$/.test(operator)) return calculate(operator, left, right, scale);
    if (operator === "&&") return fromInteger(isTrue(left) && isTrue(right) ? 1 : 0);
    if (operator === "||") return fromInteger(isTrue(left) || isTrue(right) ? 1 : 0);
    return fromInteger(COMPARISON_OPERATORS[operator](compare(left, right)) ? 1 : 0);
  }

  private *callBuiltin(name: string, [first = ZERO]: readonly Decimal[], scale: number): Pausable<Decimal> {
    // GNU returns the root of 1 without decimal places.
    if (name === "sqrt" && isGnu(this.process.files) && compare(first, fromInteger(1)) === 0) return fromInteger(1);
    if (name === "sqrt") return yield* squareRoot(first, scale);
    if (name === "length" && !isTrue(first) && first.scale > 1) refuse("the length of a zero with decimal places");
    if (name === "length") return fromInteger(String(first.digits).replace("-", "").length);
    if (name === "scale") return fromInteger(first.scale);
    if (this.hasLibrary && Object.hasOwn(MATH_LIBRARY, name)) return yield* MATH_LIBRARY[name](first, scale);
    if (name === "read" || (this.hasLibrary && ["c", "j", "s"].includes(name))) refuse(`the function ${name}`);
    throw new CommandError("undefined function");
  }

  private async call(name: string, args: readonly Decimal[], scale: number): Promise<Decimal> {
    const callee = this.functions.get(name);
    if (!callee) return runPausable(this.process, this.callBuiltin(name, args, scale));
    if (callee.parameters.length !== args.length) throw new CommandError("mismatched parameters");
    if (++this.callDepth > MAX_CALL_DEPTH) throw new CommandError("too many calls within calls");

    // Parameters and locals share one map with the global variables. Save the values that they hide, and restore them
    // after the call.
    const locals = [...callee.parameters, ...callee.locals];
    const savedValues = locals.map((local) => this.variables.get(local));
    for (const [i, local] of locals.entries()) this.assign(local, args[i] ?? ZERO);
    const jump = await this.execute(callee.body);
    for (const [i, local] of locals.entries()) this.assign(local, savedValues[i] ?? ZERO);
    this.callDepth--;
    return typeof jump === "object" ? jump.value : ZERO;
  }
}

/** Matches a line whose statement may go on in the next one. */
const MAY_CONTINUE = /[{"\\]|\/\*|\b(?:define|for|if|while)\b/;

export const bc: Program = withErrorExitCode(1, async (process) => {
  const options = readOptions(process.args, "q,quiet l,mathlib swi");
  const interpreter = new Bc(process, options.has("l"));
  for (const path of options.operands) {
    const source = await readAll(process, requireInput(process, path));
    const hasQuit = await interpreter.run(source.toString("latin1"));
    if (hasQuit) return 0;
  }
  for (let line = await readLine(process, process.stdin); line; line = await readLine(process, process.stdin)) {
    const source = line.toString("latin1");
    // Only the parser knows where such a statement ends, so it gets the rest of the input at once.
    const rest = MAY_CONTINUE.test(source) ? (await readAll(process, process.stdin)).toString("latin1") : "";
    const hasQuit = await interpreter.run(source + rest);
    if (hasQuit) break;
  }
  return 0;
});
