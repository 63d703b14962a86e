/** Looks up the global names of an environment: variables, types and functions. Source: cel-go checker. */
import type { Declarations } from "./checker.js";
import { type Overload, overloadsOf, PATCH_FUNCTIONS, SIGNATURES, TYPE_NAMES } from "./declarations.js";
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
