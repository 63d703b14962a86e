/**
 * Turns a syntax tree into steps. `next` is the step that follows a node, and `isBackward` is set within a lookbehind,
 * which reads from right to left. Source: ECMA-262, 22.2.2.
 */
import { countMatchSteps } from "../limit.js";
import type { BacktrackingNode } from "./parse.js";
import type { BacktrackingStep } from "./search.js";

type BacktrackingNodeOf<Kind> = BacktrackingNode & { readonly kind: Kind };

export const acceptMatch: BacktrackingStep = () => true;

/** The cost of a call of JavaScript's engine, which may have to compile a character class first. */
const ENGINE_CALL_STEPS = 20;

function createCharacterTest(source: string, flags: string): (code: number) => boolean {
  const expression = new RegExp(source, flags);
  const latin1Results: (boolean | undefined)[] = [];
  return (code) => {
    if (Number.isNaN(code)) return false;
    const known = latin1Results[code];
    if (known !== undefined) return known;
    countMatchSteps(ENGINE_CALL_STEPS);
    const isMatch = expression.test(String.fromCodePoint(code));
    if (code <= 0xff) latin1Results[code] = isMatch;
    return isMatch;
  };
}

function compileAnchor(source: string, flags: string, next: BacktrackingStep): BacktrackingStep {
  const expression = new RegExp(source, `${flags}y`);
  return ({ text, position }) => {
    expression.lastIndex = position;
    return expression.test(text) && next;
  };
}

export class BacktrackingCompiler {
  registerCount: number;
  private readonly characterTests = new Map<string, (code: number) => boolean>();

  constructor(private readonly groupNames: readonly (string | undefined)[]) {
    this.registerCount = 2 * groupNames.length;
  }

  compile(node: BacktrackingNode, next: BacktrackingStep, isBackward: boolean): BacktrackingStep {
    switch (node.kind) {
      case "character": {
        const matches = this.characterTest(node);
        return (search) => matches(search.read(isBackward)) && next;
      }
      case "anchor":
        return compileAnchor(node.source, node.flags, next);
      case "sequence": {
        const lastToFirst = isBackward ? node.nodes : node.nodes.toReversed();
        return lastToFirst.reduce((after, child) => this.compile(child, after, isBackward), next);
      }
      case "choice":
        return node.nodes
          .map((child) => this.compile(child, next, isBackward))
          .reduceRight((fallback, preferred) => (search) => search.branch(preferred, fallback));
      case "capture":
        return this.compileCapture(node, next, isBackward);
      case "reference":
        return this.compileReference(node, next, isBackward);
      case "lookaround":
        return this.compileLookaround(node, next);
      case "repeat":
        return this.compileCharacterRun(node, next, isBackward) ?? this.compileLoop(node, next, isBackward);
    }
  }

  private characterTest({ source, flags }: { source: string; flags: string }): (code: number) => boolean {
    const key = `${flags}/${source}`;
    return this.characterTests.getOrInsertComputed(key, () => createCharacterTest(source, flags));
  }

  private compileCapture(
    { group, body }: BacktrackingNodeOf<"capture">,
    next: BacktrackingStep,
    isBackward: boolean,
  ): BacktrackingStep {
    const entry = this.registerCount++;
    const close: BacktrackingStep = (search) => {
      const registers = search.editRegisters();
      registers[2 * group] = Math.min(registers[entry], search.position);
      registers[2 * group + 1] = Math.max(registers[entry], search.position);
      return next;
    };
    const first = this.compile(body, close, isBackward);
    return (search) => {
      search.editRegisters()[entry] = search.position;
      return first;
    };
  }

  private compileReference(
    { group, flags }: BacktrackingNodeOf<"reference">,
    next: BacktrackingStep,
    isBackward: boolean,
  ): BacktrackingStep {
    const equalPair = new RegExp(String.raw`^([^])\1$`, flags);
    const isEqualIgnoringCase = (wanted: string, found: string): boolean => {
      const characters = [...found];
      return [...wanted].every((char, i) => char === characters[i] || equalPair.test(char + characters[i]));
    };
    return (search) => {
      const { text, position, registers } = search;
      const number =
        typeof group === "number"
          ? group
          : this.groupNames.findIndex((name, i) => name === group && registers[2 * i] >= 0);
      // A group that has not matched counts as empty.
      const wanted = number < 0 ? "" : text.slice(registers[2 * number], registers[2 * number + 1]);
      countMatchSteps(wanted.length + this.groupNames.length);
      search.position += isBackward ? -wanted.length : wanted.length;
      const found = text.substring(position, search.position);
      if (found.length !== wanted.length) return false;
      return (found === wanted || (equalPair.ignoreCase && isEqualIgnoringCase(wanted, found))) && next;
    };
  }

  private compileLookaround(
    { body, isBehind, isNegated }: BacktrackingNodeOf<"lookaround">,
    next: BacktrackingStep,
  ): BacktrackingStep {
    const first = this.compile(body, acceptMatch, isBehind);
    return (search) => {
      const { position, registers } = search;
      if (search.run(first) === isNegated) return false;
      search.position = position;
      if (isNegated) search.registers = registers;
      return next;
    };
  }

  /** Compiles a greedy repeat of one character, such as `.*`, which needs only one choice point for any length. */
  private compileCharacterRun(
    { body, min, max, isGreedy }: BacktrackingNodeOf<"repeat">,
    next: BacktrackingStep,
    isBackward: boolean,
  ): BacktrackingStep | undefined {
    if (body.kind !== "character" || !isGreedy) return undefined;
    const matches = this.characterTest(body);
    return (search) => {
      let count = 0;
      let end = search.position;
      for (; count < max && matches(search.read(isBackward)); count++) end = search.position;
      search.position = end;
      countMatchSteps(count);
      if (count <= min) return count === min && next;

      const giveBack: BacktrackingStep = () => {
        search.read(!isBackward);
        count--;
        return count > min ? search.branch(next, giveBack) : next;
      };
      return search.branch(next, giveBack);
    };
  }

  private compileLoop(
    { body, min, max, isGreedy, groups }: BacktrackingNodeOf<"repeat">,
    next: BacktrackingStep,
    isBackward: boolean,
  ): BacktrackingStep {
    const counter = this.registerCount++;
    const entry = this.registerCount++;
    const decide: BacktrackingStep = (search) => {
      const count = search.registers[counter];
      // An optional iteration must not be empty.
      if (count > min && search.position === search.registers[entry]) return false;
      if (count < min) return iterate;
      if (count === max) return next;
      return isGreedy ? search.branch(iterate, next) : search.branch(next, iterate);
    };
    const first = this.compile(body, decide, isBackward);
    const iterate: BacktrackingStep = (search) => {
      const registers = search.editRegisters();
      for (let i = 2 * groups[0]; i < 2 * groups[1]; i++) registers[i] = -1;
      registers[counter]++;
      registers[entry] = search.position;
      return first;
    };
    return (search) => {
      search.editRegisters()[counter] = 0;
      return decide;
    };
  }
}
