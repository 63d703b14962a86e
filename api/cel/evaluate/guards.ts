/**
 * Checks the arguments of functions. Source: cel-go common/types/types.go IsAssignableRuntimeType,
 * common/decls/decls.go.
 */

import type { Callee } from "../checker.js";
import type { CelType } from "../types.js";
import { isMap, mapEntries } from "./maps.js";
import { CelError, type CelValue, SpecialValue, typeName } from "./values.js";

const isAny = (type: CelType): boolean =>
  type.kind === "dyn" || type.kind === "any" || type.kind === "param" || type.kind === "error";

/**
 * Whether a type is fully known, so that its values need no type check at run time. Timestamps always need the check,
 * because `namespaceObject` holds strings in fields that are declared as timestamps.
 */
export const isConcreteType = (type: CelType): boolean =>
  !isAny(type) && type.kind !== "timestamp" && type.params.every(isConcreteType);

/** Returns values that stand for a collection's type parameters. As upstream, only the first member is judged. */
function sampleOf(value: CelValue): readonly CelValue[] {
  if (Array.isArray(value)) return value;
  const [firstEntry = []] = isMap(value) ? mapEntries(value) : [];
  return firstEntry;
}

function accepts(type: CelType, value: CelValue): boolean {
  if (isAny(type)) return true;
  const name = type.kind === "struct" && !(value instanceof SpecialValue) ? "map" : type.name;
  return typeName(value) === name && (type.params.every(isAny) || acceptsAll(type.params, sampleOf(value)));
}

const acceptsAll = (types: readonly CelType[], values: readonly CelValue[]): boolean =>
  types.every((type, i) => i >= values.length || accepts(type, values[i]));

/** Returns an error if no overload accepts the arguments. */
export function checkOverload({ name, overloads }: Callee, args: readonly CelValue[]): CelError | undefined {
  if (overloads.some((overload) => overload.args.length === args.length && acceptsAll(overload.args, args)))
    return undefined;
  return new CelError(`no such overload: ${name}(${args.map(typeName).join(", ")})`);
}
