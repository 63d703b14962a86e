/**
 * Compiles a checked syntax tree to closures, called steps, and gives each variable a slot in the frame. Source: cel-go
 * interpreter.
 */
import { type Comprehension, children, type Expr } from "../ast.js";
import type { Callee } from "../checker.js";
import { LIST_COST } from "../cost/runtime.js";
import { TYPE_NAMES } from "../declarations.js";
import type { CheckedExpression } from "../index.js";
import type { CelType } from "../types.js";
import { fieldStep, presenceTestStep } from "./attributes.js";
import { listNode, mapNode, messageNode } from "./collections.js";
import { conditionalNode, functionNode, LAZY_FORMS, ProgramError } from "./forms.js";
import { literalValue } from "./literal.js";
import { appendStep, type CelQuantifier, loopStep } from "./loops.js";
import { PlanNode } from "./node.js";
import type { CelStep } from "./step.js";
import { CelError, TypeValue } from "./values.js";

/** The nodes that read the local variables in scope. */
type PlannedLocals = ReadonlyMap<string, PlanNode>;

/** Reads a slot. If it is empty, `initialize` fills it first. */
function variableNode(slot: number, initialize: CelStep): PlanNode {
  return PlanNode.attribute((baseCost) => (frame) => {
    frame.cost += baseCost;
    const stored = frame.slots[slot];
    if (stored !== undefined) return stored;
    const value = initialize(frame);
    frame.slots[slot] = value;
    return value;
  });
}

/** Reads a slot that the caller or a loop has to fill. */
const suppliedVariableNode = (slot: number, name: string): PlanNode =>
  variableNode(slot, () => new CelError(`no such attribute(s): ${name}`));

function typeNode(name: string, type: CelType): PlanNode {
  // Kubernetes declares the two short names only to the type checker.
  if (!Object.hasOwn(TYPE_NAMES, name) || name === "duration" || name === "timestamp")
    throw new ProgramError(`reference to undefined type: ${name}`);
  return PlanNode.constant(new TypeValue(type.params[0]?.name ?? "type"));
}

function selectionNode({ field, sourceName, testOnly }: Expr & { kind: "select" }, operand: PlanNode): PlanNode {
  return PlanNode.attribute((baseCost) =>
    testOnly
      ? presenceTestStep(operand.asSelectionTarget(0), field)
      : fieldStep(operand.asSelectionTarget(baseCost), field, /* optional */ false, sourceName),
  );
}

const argumentsOf = (expr: Expr, name: string): readonly Expr[] | undefined =>
  expr.kind === "call" && expr.name === name ? expr.args : undefined;

export class Planner {
  /** The slots of the input variables, in the order in which they are compiled. */
  readonly variableSlots = new Map<string, number>();
  frameSize = 0;
  /** A macro can put a node into the tree twice. */
  private readonly compiled = new Map<Expr, PlanNode>();

  constructor(private readonly facts: CheckedExpression["typeInfo"]) {}

  plan(expr: Expr, locals: PlannedLocals): PlanNode {
    let node = this.compiled.get(expr);
    if (node) return node;

    const name = this.facts.resolvedNames.get(expr);
    if (name !== undefined) node = locals.get(name) ?? this.globalNode(name, this.facts.typeOf(expr));
    else if (expr.kind === "comprehension") node = this.loopNode(expr, locals);
    else {
      const operands: PlanNode[] = [];
      for (const operand of this.operandsOf(expr)) operands.push(this.plan(operand, locals));
      node = this.assemble(expr, operands);
    }
    this.compiled.set(expr, node);
    return node;
  }

  /** Returns a node's children, without the namespace of a function. */
  private operandsOf(expr: Expr): readonly Expr[] {
    return expr.kind === "call" && !this.facts.calls.get(expr)?.isMethod ? expr.args : children(expr);
  }

  private assemble(expr: Expr, operands: readonly PlanNode[]): PlanNode {
    switch (expr.kind) {
      case "literal":
        return PlanNode.constant(literalValue(expr));
      case "select":
        return selectionNode(expr, operands[0]);
      case "list":
        return listNode(operands.map((value, i) => ({ value, optional: expr.optionalIndices.has(i) })));
      case "map":
        return mapNode(
          expr.entries.map(({ optional }, i) => ({ key: operands[2 * i], value: operands[2 * i + 1], optional })),
        );
      case "struct":
        return messageNode(
          expr.name,
          expr.fields.map(({ name, optional }, i) => ({ key: PlanNode.constant(name), value: operands[i], optional })),
        );
      case "call": {
        const form = LAZY_FORMS.get(expr.name);
        if (form) return form(operands);
        const types = this.operandsOf(expr).map((operand) => this.facts.typeOf(operand));
        return functionNode(this.facts.calls.get(expr) as Callee, operands, types);
      }
      default:
        throw new Error(`a checked expression has an unresolved ${expr.kind} node`);
    }
  }

  private globalNode(name: string, type: CelType): PlanNode {
    if (type.kind === "type") return typeNode(name, type);
    const slot = this.variableSlots.getOrInsertComputed(name, () => this.frameSize++);
    return suppliedVariableNode(slot, name);
  }

  private loopNode(loop: Comprehension, outer: PlannedLocals): PlanNode {
    const range = this.plan(loop.range, outer).run;
    const init = this.plan(loop.init, outer);
    const accumulatorSlot = this.frameSize++;
    const withAccumulator = new Map(outer).set(loop.accumulator, variableNode(accumulatorSlot, init.run));
    const inBody = new Map(withAccumulator);
    const declareVariable = (name: string): number => {
      inBody.set(name, suppliedVariableNode(this.frameSize, name));
      return this.frameSize++;
    };
    const parts = {
      range,
      initialValue: init.constant,
      accumulatorSlot,
      variableSlot: declareVariable(loop.iterVar),
      secondVariableSlot: loop.iterVar2 === undefined ? undefined : declareVariable(loop.iterVar2),
      condition: this.plan(loop.condition, inBody).run,
      step: this.accumulationNode(loop.step, accumulatorSlot, inBody).run,
      result: this.plan(loop.result, withAccumulator).run,
    };
    return PlanNode.step(loopStep(parts, this.quantifierOf(loop, inBody)));
  }

  /**
   * Compiles a loop's step, and appends in place where it adds a list. That is safe because only macros write steps:
   * the sum is always `accumulator + [element]`, and no expression can name that accumulator.
   */
  private accumulationNode(step: Expr, slot: number, locals: PlannedLocals): PlanNode {
    const [filter, sum = step, unchanged] = argumentsOf(step, "_?_:_") ?? [];
    const addend = argumentsOf(sum, "_+_")?.[1];
    if (addend?.kind !== "list") return this.plan(step, locals);
    const element = this.plan(addend.elements[0], locals);
    const append = PlanNode.step(appendStep(slot, element.run, element.constant === undefined ? LIST_COST : 0));
    return filter ? conditionalNode([this.plan(filter, locals), append, this.plan(unchanged, locals)]) : append;
  }

  private quantifierOf({ iterVar2, condition, step }: Comprehension, locals: PlannedLocals): CelQuantifier | undefined {
    if (iterVar2 !== undefined || step.kind !== "call" || !argumentsOf(condition, "@not_strictly_false"))
      return undefined;
    return { predicate: this.plan(step.args[1], locals).run, shortCircuitOn: step.name === "_||_" };
  }
}
