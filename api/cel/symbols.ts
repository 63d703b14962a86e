/** Looks up the global names of an environment: variables, types and functions. Source: cel-go checker. */

import { type Overload, overloadsOf, PATCH_FUNCTIONS, SIGNATURES, TYPE_NAMES } from "./declarations.js";
import type { MacroSet } from "./macros.js";
import { suggestSymbols } from "./suggestions.js";
import { type CelType, simpleType, typeType } from "./types.js";

export function globalType(env: Declarations, name: string): CelType | undefined {
  if (env.variables.has(name)) return env.variables.get(name);
  if (env.types(name)) return typeType(simpleType(name));
  return Object.hasOwn(TYPE_NAMES, name) ? TYPE_NAMES[name] : undefined;
}

function isAvailable(env: Declarations, functionName: string): boolean {
  if (functionName === "includes") return env.isCelRevised !== false;
  return env.hasPatches || !PATCH_FUNCTIONS.has(functionName);
}

export const availableOverloads = (env: Declarations, name: string): readonly Overload[] | undefined =>
  isAvailable(env, name) ? overloadsOf(name) : undefined;

export function undeclaredMessage(env: Declarations, name: string): string {
  const message = `undeclared reference to '${name}'`;
  if (!env.isCelRevised) return `${message} (in container '')`;
  const functions = [...SIGNATURES.keys()].filter((candidate) => isAvailable(env, candidate));
  const macros = Array.from(env.macros?.keys() ?? [], (key) => key.split("/")[0]);
  return message + suggestSymbols(name, [...env.variables.keys(), ...functions, "list", "map", "null_type", ...macros]);
}

/** The variables and types that expressions may use. */
export interface Declarations {
  readonly variables: ReadonlyMap<string, CelType>;
  readonly types: TypeProvider;
  /** Whether expressions may call the functions in `PATCH_FUNCTIONS`, such as `jsonpatch.escapeKey`. */
  readonly hasPatches: boolean;
  /**
   * Whether the release has RevisedCEL: the function `includes`, and suggestions for undeclared names. Undefined for a
   * stored expression, which may call every function.
   */
  readonly isCelRevised?: boolean | undefined;
  readonly macros?: MacroSet;
}

/** Looks up the fields of a message type. Returns undefined for an unknown type. */
export type TypeProvider = (name: string) => { readonly field: (name: string) => CelType | undefined } | undefined;
