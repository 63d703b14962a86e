/**
 * Solves the unknown types of an expression, such as the element type of `[]`, from the places where two types have to
 * be compatible. Source: cel-go checker.
 */
import { type CelType, DYN, isDyn, isSameType, paramType, type TypeKind } from "./types.js";

const NULLABLE_KINDS: ReadonlySet<TypeKind> = new Set(["null", "opaque", "struct", "duration", "timestamp"]);

const isUnknown = (type: CelType): boolean => type.kind === "param";
export const fitsEverything = (type: CelType): boolean => isDyn(type) || type.kind === "error";

/** Whether two types have the same outer form, and parameters that are related in pairs. All types of types agree. */
function agree(a: CelType, b: CelType, areRelated: (a: CelType, b: CelType) => boolean): boolean {
  if (a.kind !== b.kind) return false;
  if (a.kind === "type") return true;
  return (
    a.name === b.name &&
    a.params.length === b.params.length &&
    a.params.every((param, i) => areRelated(param, b.params[i]))
  );
}

const covers = (a: CelType, b: CelType): boolean => isDyn(a) || isUnknown(a) || agree(a, b, covers);
const wider = (a: CelType, b: CelType): CelType => (covers(a, b) ? a : b);

export function replaceUnknowns(type: CelType, replace: (unknown: CelType) => CelType): CelType {
  if (isUnknown(type)) return replace(type);
  if (type.params.length === 0) return type;
  return { ...type, params: type.params.map((param) => replaceUnknowns(param, replace)) };
}

export class UnknownTypes {
  private count = 0;
  private readonly solutions = new Map<string, CelType>();
  /** The solutions of the attempt in progress, which are kept only if all of it succeeds. */
  private readonly draft = new Map<string, CelType>();

  /** Creates an unknown. Its number shows in error messages. */
  create(): CelType {
    return paramType(`_var${this.count++}`);
  }

  /** Fills in what is solved so far, and `unsolved`, if given, for the other unknowns. */
  resolve(type: CelType, unsolved?: CelType): CelType {
    return replaceUnknowns(type, (unknown) => {
      const solution = this.solutionOf(unknown);
      return solution ? this.resolve(solution, unsolved) : (unsolved ?? unknown);
    });
  }

  /** Tries to make the types compatible in pairs. A failure solves nothing. */
  fitAll(left: readonly CelType[], right: readonly CelType[]): boolean {
    const isFit = left.length === right.length && left.every((type, i) => this.relate(type, right[i]));
    if (this.draft.size === 0) return isFit;
    if (isFit) for (const [name, solution] of this.draft) this.solutions.set(name, solution);
    this.draft.clear();
    return isFit;
  }

  fit(left: CelType, right: CelType): boolean {
    return this.fitAll([left], [right]);
  }

  /** Returns the type of a collection's members after one more. */
  combine(soFar: CelType | undefined, next: CelType): CelType {
    if (!soFar) return next;
    return this.fit(soFar, next) ? wider(soFar, next) : DYN;
  }

  private solutionOf({ name }: CelType): CelType | undefined {
    return this.draft.get(name) ?? this.solutions.get(name);
  }

  private readonly relate = (left: CelType, right: CelType): boolean => {
    if (isUnknown(right)) {
      const leadsToRight = isUnknown(left) && !this.solutionOf(right) && this.mentions(left, right);
      if (!leadsToRight) return this.constrain(right, left);
    }
    if (isUnknown(left)) return this.constrain(left, right);
    if (fitsEverything(left) || fitsEverything(right)) return true;
    if (left.kind === "null" || right.kind === "null")
      return NULLABLE_KINDS.has(left.kind) && NULLABLE_KINDS.has(right.kind);
    return agree(left, right, this.relate);
  };

  /** Solves an unknown as a type, or widens its solution to include that type. No solution may be circular. */
  private constrain(unknown: CelType, type: CelType): boolean {
    const known = this.solutionOf(unknown);
    if (isSameType(type, unknown) || (known && isSameType(type, known))) return true;
    if (known && !this.relate(type, known)) return false;
    const proposal = known ? wider(type, known) : type;
    if (this.mentions(proposal, unknown)) return known !== undefined;
    this.draft.set(unknown.name, proposal);
    return true;
  }

  private mentions(type: CelType, unknown: CelType): boolean {
    const reachable = new Set([type]);
    for (const part of reachable) {
      if (isSameType(part, unknown)) return true;
      const solution = isUnknown(part) && this.solutionOf(part);
      for (const inner of solution ? [solution] : part.params) reachable.add(inner);
    }
    return false;
  }
}
