/** The properties and methods of a script's arrays, strings and objects. */
import { notSimulatedMessage } from "../../../kernel/unsimulated.js";
import { isDocument, specialText } from "../values.js";
import {
  isTruthy,
  joinValues,
  limitArguments,
  MAX_LENGTH,
  type MongoshFunction,
  notSimulated,
  numberOf,
  requireFunction,
  ScriptError,
  ScriptObject,
  type ScriptValue,
  specialTypeOf,
  valueToString,
} from "./values.js";

type MongoshMethods = Readonly<Record<string, MongoshFunction>>;

const optionalNumber = (value: ScriptValue): number | undefined => (value === undefined ? undefined : numberOf(value));

/** Calls a script's callback for each item, and returns the results up to the first for which `isLast` is true. */
async function callForEach(
  list: readonly ScriptValue[],
  callback: ScriptValue,
  isLast?: (result: ScriptValue) => boolean,
): Promise<ScriptValue[]> {
  const call = requireFunction(callback, "callback");
  const results: ScriptValue[] = [];
  // Items that the callback appends are not visited.
  for (let i = 0, { length } = list; i < length; i++) {
    results.push(await call(list[i], i, list));
    if (isLast?.(results[i])) break;
  }
  return results;
}

/** Array methods. They are asynchronous, because a callback may query the server. */
const listMethods = (list: ScriptValue[]): MongoshMethods => ({
  map: (callback) => callForEach(list, callback),
  forEach: async (callback) => void (await callForEach(list, callback)),
  async filter(callback) {
    const results = await callForEach(list, callback);
    return list.filter((_, i) => results[i]);
  },
  find: async (callback) => list[(await callForEach(list, callback, isTruthy)).findIndex(isTruthy)],
  some: async (callback) => (await callForEach(list, callback, isTruthy)).some(isTruthy),
  every: async (callback) => (await callForEach(list, callback, (result) => !result)).every(isTruthy),
  includes: (item, from) => list.includes(item, optionalNumber(from)),
  indexOf: (item, from) => list.indexOf(item, optionalNumber(from)),
  join: (separator) => joinValues(list, separator === undefined ? "," : valueToString(separator)),
  slice: (from, to) => list.slice(optionalNumber(from), optionalNumber(to)),
  concat: (...items) => list.concat(...items),
  push: (...items) => {
    if (list.length + items.length > MAX_LENGTH) throw new ScriptError("RangeError", "Invalid length");
    return list.push(...items);
  },
});

const textMethods = (text: string): MongoshMethods => ({
  split: (separator, limit) => text.split(valueToString(separator), optionalNumber(limit)),
  includes: (part, from) => text.includes(valueToString(part), optionalNumber(from)),
  startsWith: (part, from) => text.startsWith(valueToString(part), optionalNumber(from)),
  endsWith: (part, end) => text.endsWith(valueToString(part), optionalNumber(end)),
  indexOf: (part, from) => text.indexOf(valueToString(part), optionalNumber(from)),
  replace(part, other) {
    const replacement = valueToString(other);
    if (/\$[&`']/.test(replacement)) throw notSimulated("a pattern in a replacement string");
    return text.replace(valueToString(part), replacement);
  },
  slice: (from, to) => text.slice(optionalNumber(from), optionalNumber(to)),
  trim: () => text.trim(),
  toLowerCase: () => text.toLowerCase(),
  toUpperCase: () => text.toUpperCase(),
});

function methodsOf(value: ScriptValue): MongoshMethods {
  if (typeof value === "string") return textMethods(value);
  if (Array.isArray(value)) return listMethods(value);
  if (specialTypeOf(value) !== "$date") return {};
  return { toISOString: () => specialText(value), getTime: () => numberOf(value) };
}

/** Fields of the real server's status reports that the simulated reports leave out. */
const OMITTED_FIELD =
  /^(?:\$clusterTime|operationTime|topologyVersion|connectionId|election(?:Id|\w+Metrics)|lastWrite|optimes|optime(?:Durable|Written)\w*|last\w+WallTime|lastStableRecoveryTimestamp|lastHeartbeat(?:Recv)?|pingMs|sizeOnDisk|totalSize(?:Mb)?)$/;

/** Whether the real value may have a property that the simulated value lacks. */
function isUnsimulatedProperty(value: ScriptValue, name: string): boolean {
  if (typeof value === "function" || specialTypeOf(value) || name in Object(value)) return true;
  if (!isDocument(value)) return false;
  if (value.note === notSimulatedMessage("the rest")) return true;
  const isReport = ["ok", "stateStr", "empty"].some((field) => field in value);
  return isReport && OMITTED_FIELD.test(name);
}

/** Evaluates `object.name` in a script. */
export function getMember(object: ScriptValue, name: string): ScriptValue {
  if (object === null || object === undefined)
    throw new ScriptError("TypeError", `Cannot read properties of ${String(object)} (reading '${name}')`);
  if (object instanceof ScriptObject) return object.get(name);
  const isOpaque = typeof object === "function" || specialTypeOf(object) !== undefined;
  if (!isOpaque && Object.hasOwn(Object(object), name)) return Object(object)[name];
  const methods = methodsOf(object);
  if (Object.hasOwn(methods, name)) return methods[name];
  if (name === "toString") return limitArguments(name, () => valueToString(object));
  if (isUnsimulatedProperty(object, name)) throw notSimulated(`the property '${name}'`);
  return undefined;
}

/** Evaluates `object.name = value` in a script. */
export function setMember(object: ScriptValue, name: string, value: ScriptValue): void {
  if (object === null || object === undefined)
    throw new ScriptError("TypeError", `Cannot set properties of ${String(object)} (setting '${name}')`);
  const isSupported = Array.isArray(object)
    ? /^\d+$/.test(name) && Number(name) < MAX_LENGTH
    : typeof object === "object" && !(object instanceof ScriptObject) && !specialTypeOf(object);
  if (!isSupported || specialTypeOf({ [name]: value }))
    throw notSimulated(`setting the property '${name}' of this value`);
  // Use defineProperty, because assigning to `__proto__` would change the object's prototype.
  Object.defineProperty(object, name, { value, writable: true, enumerable: true, configurable: true });
}
