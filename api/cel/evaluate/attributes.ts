/** Evaluates field selections and index operations. Source: cel-go interpreter/attributes.go. */
import { isMap, mapGet } from "./maps.js";
import { Optional } from "./optional.js";
import { type CelResult, type CelStep, isCelError } from "./step.js";
import { goText, goType } from "./text.js";
import { CelError, type CelValue, Double, typeName, Uint } from "./values.js";

/** Converts an index of any numeric type to an integer. */
function toIndex(index: CelValue): number | bigint | CelError {
  if (typeof index === "number" || typeof index === "bigint") return index;
  if (index instanceof Uint) return index.value;
  if (!(index instanceof Double)) return new CelError(`unsupported index type '${typeName(index)}' in list`);
  return Number.isInteger(index.value) ? index.value : new CelError(`unsupported index value ${goText(index)} in list`);
}

/** Returns an error if the key's type cannot index a list or map. */
export function keyTypeError(key: CelValue): CelError | undefined {
  if (typeof key !== "object" || key instanceof Uint || key instanceof Double) return undefined;
  return new CelError(`invalid qualifier type: ${goType(key)}`);
}

/** Looks up a list index or map key. Returns undefined if it is absent. */
function find(target: CelValue, key: CelValue): CelResult | undefined {
  if (Array.isArray(target)) {
    const index = toIndex(key);
    return index instanceof CelError ? index : target[Number(index)];
  }
  return isMap(target) ? mapGet(target, key) : undefined;
}

const missingKeyError = (target: CelValue, key: CelValue): CelError =>
  new CelError(`${Array.isArray(target) ? "index out of bounds" : "no such key"}: ${goText(key)}`);

/** Selects a field or an element. A selection from an optional value is optional too. */
function qualify(frame: { cost: number }, target: CelResult, key: CelResult, optional: boolean): CelResult {
  if (isCelError(target)) return target;
  const inner = target instanceof Optional ? target.content : target;
  if (inner === undefined) return Optional.none;
  const found = isCelError(key) ? key : (keyTypeError(key) ?? find(inner, key));

  const isOptional = optional || target instanceof Optional;
  if (!isOptional) {
    frame.cost++;
    return found === undefined ? missingKeyError(inner, key as CelValue) : found;
  }

  // An optional selection is charged only if it finds a value.
  if (found === undefined) return Optional.none;
  if (isCelError(found)) return found;
  frame.cost++;
  return Optional.of(found);
}

const OBJECT_PROTOTYPE = Object.prototype;

/** Compiles a constant field selection, such as `a.b`, `a["b"]` or `a.?b`. `sourceName` is the name shown in errors. */
export function fieldStep(root: CelStep, name: string, optional: boolean, sourceName = name): CelStep {
  // The fast path below would mistake an inherited name, such as `constructor`, for a field.
  if (optional || name in OBJECT_PROTOTYPE) return (frame) => qualify(frame, root(frame), name, optional);
  const error = new CelError(`no such key: ${sourceName}`);
  return (frame) => {
    const target = root(frame);
    // The target is nearly always a plain object from JSON.parse, which takes the fast path.
    const isPlainObject =
      typeof target === "object" && target !== null && Object.getPrototypeOf(target) === OBJECT_PROTOTYPE;
    if (!isPlainObject) return qualify(frame, target, name, optional);
    frame.cost++;
    const value = (target as Record<string, CelValue>)[name];
    return value === undefined ? error : value;
  };
}

/** Compiles an index operation with a computed key. */
export function indexStep(root: CelStep, index: CelStep, optional: boolean): CelStep {
  return (frame) => {
    const target = root(frame);
    return isCelError(target) || target === Optional.none ? target : qualify(frame, target, index(frame), optional);
  };
}

/** Compiles a presence test, such as `has(a.b)`. */
export function presenceTestStep(root: CelStep, name: string): CelStep {
  return (frame) => {
    const target = root(frame);
    if (isCelError(target)) return target;
    const inner = target instanceof Optional ? target.content : target;
    if (inner === undefined) return false;

    const found = find(inner, name);
    // A test on an optional value is charged only if it finds the field.
    if (!(target instanceof Optional) || found !== undefined) frame.cost++;
    if (found === undefined) return false;
    return isCelError(found) ? found : true;
  };
}
