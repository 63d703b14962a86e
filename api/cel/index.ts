/**
 * Compiles CEL as Kubernetes does: parses an expression, checks its types and validates its literals. Error messages
 * match cel-go. See `evaluate/program.ts` for evaluation and `cost/estimate.ts` for cost estimates. Source: apiserver
 * pkg/cel/environment (base.go, for new expressions of 1.36), pkg/admission/plugin/cel/compile.go.
 */
import type { Expr } from "./ast.js";
import { AstCache } from "./ast-cache.js";
import { Checker } from "./checker.js";
import { parseType } from "./declarations.js";
import { BIND_MACRO, MACROS, type MacroSet } from "./macros.js";
import { parse } from "./parser.js";
import { CelSource } from "./source.js";
import type { Declarations, TypeProvider } from "./symbols.js";
import { type CelType, typeText } from "./types.js";
import { validateLiterals } from "./validators.js";

export { type CelType as Type, typeText } from "./types.js";

/**
 * Variables and message types, written as CEL writes types: `{ object: "dyn" }`,
 * `{ "x.Device": { driver: "string" } }`.
 */
interface EnvironmentOptions {
  readonly variables: Readonly<Record<string, string>>;
  /** Message types by name. Use `dynamicTypes` if the names are not known in advance. */
  readonly types?: Readonly<Record<string, Readonly<Record<string, string>>>>;
  readonly dynamicTypes?: TypeProvider;
  /** Whether `jsonpatch.escapeKey` is available. */
  readonly hasPatches?: boolean;
  /** Whether `cel.bind` is available. */
  readonly hasBindMacro?: boolean;
}

/** A successfully checked expression, with its type, syntax tree and per-node type information. */
export interface CheckedExpression {
  readonly type: CelType;
  readonly tree: Expr;
  readonly typeInfo: Pick<Checker, "typeOf" | "resolvedNames" | "calls">;
}

/** The checked expression, or the error text that upstream prints after `compilation failed: `. */
type Compiled = CheckedExpression | { readonly error: string };

/** The parser's settings: Kubernetes' macros, with or without `cel.bind`. */
interface CelSyntax {
  readonly macros: MacroSet;
  readonly trees: AstCache;
}
const PLAIN: CelSyntax = { macros: MACROS, trees: new AstCache() };
const BINDING: CelSyntax = { macros: new Map([...MACROS, ...BIND_MACRO]), trees: new AstCache() };

/** Parses the types of variables, or of a message's fields. */
const parseTypes = (typeByName: Readonly<Record<string, string>>): Map<string, CelType> =>
  new Map(Object.entries(typeByName).map(([name, type]) => [name, parseType(type)]));

/** The environment in which expressions are compiled. It is cheap to make. */
export class CelEnvironment {
  private readonly declarations: Declarations;
  private readonly syntax: CelSyntax;

  constructor(options: EnvironmentOptions) {
    const declaredTypes = new Map(
      Object.entries(options.types ?? {}).map(([name, fields]) => [name, parseTypes(fields)]),
    );
    this.declarations = {
      variables: parseTypes(options.variables),
      types: (name) => {
        const fields = declaredTypes.get(name);
        if (!fields) return options.dynamicTypes?.(name);
        // A field whose name is a reserved word is declared in escaped form, such as `__namespace__`.
        return { field: (field) => fields.get(field) ?? fields.get(`__${field}__`) };
      },
      hasPatches: options.hasPatches ?? false,
    };
    this.syntax = options.hasBindMacro ? BINDING : PLAIN;
  }

  /** Compiles an expression, which may have any type. See `Declarations.isCelRevised`. */
  compile(expression: string, isCelRevised?: boolean): Compiled {
    try {
      return this.compileText(expression, isCelRevised);
    } catch (error) {
      // Chains of thousands of operators overflow the JavaScript stack, unlike Go's growable stack.
      if (!(error instanceof RangeError)) throw error;
      return { error: "ERROR: <input>:-1:0: expression is too deep" };
    }
  }

  private compileText(expression: string, isCelRevised: boolean | undefined): Compiled {
    // `source` collects the errors of all phases, and its `toString` formats them.
    const source = new CelSource(expression);
    const { macros, trees } = this.syntax;
    const cached = trees.get(expression);
    const tree = cached ?? parse(source, macros);
    if (source.hasErrors) return { error: source.toString() };
    if (!cached) trees.set(expression, tree);

    const checker = new Checker({ ...this.declarations, isCelRevised, macros }, source);
    const type = checker.run(tree);
    if (!source.hasErrors) validateLiterals(tree, checker, source);
    return source.hasErrors ? { error: source.toString() } : { type, tree, typeInfo: checker };
  }
}

/** Returns upstream's error message if the type is not in `wanted`. An empty `wanted` accepts any type. */
export function typeError(found: CelType, wanted: readonly string[]): string | undefined {
  const type = typeText(found);
  if (wanted.length === 0 || wanted.includes(type)) return undefined;
  return wanted.length === 1
    ? `must evaluate to ${wanted[0]} but got ${type}`
    : `must evaluate to one of [${wanted.join(" ")}] but got ${type}`;
}
