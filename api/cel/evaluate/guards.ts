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

/** Whether a value has a type. Only the first element of a list or map is checked. */
function matchesType(type: CelType, value: CelValue): boolean {
  if (isAny(type)) return true;
  if (type.kind === "list")
    return Array.isArray(value) && (value.length === 0 || matchesType(type.params[0], value[0] as CelValue));
  if (type.kind === "map") {
    if (!isMap(value)) return false;
    for (const [key, item] of mapEntries(value))
      return matchesType(type.params[0], key) && matchesType(type.params[1], item);
    return true;
  }
  if (type.kind === "struct" && !(value instanceof SpecialValue)) return isMap(value);
  return typeName(value) === type.name;
}

/** Returns an error if no overload accepts the arguments. */
export function checkOverload({ name, overloads }: Callee, args: readonly CelValue[]): CelError | undefined {
  const isAccepted = overloads.some(
    (overload) => overload.args.length === args.length && overload.args.every((type, i) => matchesType(type, args[i])),
  );
  if (isAccepted) return undefined;
  return new CelError(`no such overload: ${name}(${args.map(typeName).join(", ")})`);
}
