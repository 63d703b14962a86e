/** Decodes and applies JSON patches. Source: RFC 6902, with the deviations and messages of evanphx/json-patch v4. */
import { isObject, jsonKind, sameJson } from "../../../api/kinds/go-fmt.js";
import { messageOrRethrow } from "../../../api/machinery/engine-errors.js";
import { cloneJson } from "../../../api/machinery/exact.js";
import { findFloatOverflow, nestsTooDeep } from "../../../api/machinery/json.js";
import { stringify } from "../../codec/encode.js";
import { parsePatchBody } from "../../codec/patch-body.js";
import { badRequest, customError } from "../../errors.js";
import { JsonDraft, type JsonSlot, type SlotUse } from "./json-draft.js";

/** Upstream's maximum number of operations in one patch (handlers.maxJSONPatchOperations). */
const MAX_OPERATIONS = 10_000;

/**
 * Upstream's limit on the bytes that one patch's `copy` operations add (server.Config.JSONPatchMaxCopyBytes). Each copy
 * can double the document, so a short patch could otherwise exhaust memory.
 */
const MAX_COPIED_BYTES = 3 * 1024 * 1024;

type RawJsonPatchOperation = Readonly<Record<string, unknown>>;

/**
 * A failed patch operation, with evanphx/json-patch's message. Clients get a generic 422 instead, unless the patch came
 * from a webhook.
 */
export class JsonPatchError extends Error {}
/** Thrown when a `test` operation finds an unexpected value. */
export class JsonPatchTestError extends JsonPatchError {}

/**
 * Options for decoding a patch. `fieldValidation=Ignore` skips the checks of Warn and Strict, and changes the error
 * messages.
 */
export interface PatchDecoding {
  readonly fieldValidation?: string;
}

/** The response to an operation that cannot be applied: NewGenericServerResponse(422). */
export const rejectedError = () =>
  customError(422, "Invalid", "the server rejected our request due to an error in our request", {});

/** Rejects a patch with a number that is too large for Go. */
export function checkNumbers(patch: unknown, prefix: string, targetType: string): void {
  const number = findFloatOverflow(patch);
  if (number !== undefined)
    throw badRequest(`${prefix}json: cannot unmarshal number ${number} into Go ${targetType} of type float64`);
}

/** Parses the patch if it is raw bytes, and otherwise returns it unchanged. `prefix` starts the error message. */
export function parsePatchIfRaw(patch: unknown, prefix: string): unknown {
  if (!(patch instanceof Uint8Array)) return patch;
  try {
    return parsePatchBody(patch);
  } catch (error) {
    throw badRequest(prefix + (patch.byteLength === 0 ? "unexpected end of JSON input" : messageOrRethrow(error)));
  }
}

const STRING_FIELDS = ["op", "path", "from"];
const KNOWN_FIELDS = new Set([...STRING_FIELDS, "value"]);

function checkFieldTypes(op: RawJsonPatchOperation, prefix: string): void {
  checkNumbers(op.value, prefix, "struct field jsonPatchOp.value");
  for (const name of STRING_FIELDS) {
    const value = op[name];
    if (value !== undefined && value !== null && typeof value !== "string") {
      throw badRequest(
        `${prefix}json: cannot unmarshal ${jsonKind(value)} into Go struct field jsonPatchOp.${name} of type string`,
      );
    }
  }
}

/**
 * Throws a 400 if the patch is not a list of operations with the right field types. The messages are Go's, and name Go
 * types: those of upstream's handler, or those of the json-patch library if field validation is off.
 */
function checkShape(patch: unknown, skipsValidation: boolean): void {
  const prefix = skipsValidation ? "" : "error decoding patch: ";
  const listType = skipsValidation ? "jsonpatch.Patch" : "[]handlers.jsonPatchOp";
  const itemType = skipsValidation ? "jsonpatch.Operation" : "handlers.jsonPatchOp";
  if (patch === null || patch === undefined) return;
  if (!Array.isArray(patch))
    throw badRequest(`${prefix}json: cannot unmarshal ${jsonKind(patch)} into Go value of type ${listType}`);
  for (const op of patch) {
    if (op === null) continue;
    if (!isObject(op))
      throw badRequest(`${prefix}json: cannot unmarshal ${jsonKind(op)} into Go value of type ${itemType}`);
    if (!skipsValidation) checkFieldTypes(op, prefix);
  }
}

/** Returns the strict decoding errors of a JSON patch. Duplicate fields are found separately, from the raw bytes. */
export function jsonPatchStrictErrors(patch: unknown): string[] {
  const result: string[] = [];
  if (!Array.isArray(patch)) return result;
  patch.forEach((op, i) => {
    if (!isObject(op)) return;
    for (const key of Object.keys(op)) {
      if (!KNOWN_FIELDS.has(key)) result.push(`json patch unknown field "[${i}].${key}"`);
    }
  });
  return result;
}

/**
 * Applies an RFC 6902 patch as evanphx/json-patch v4 does in kube-apiserver, and returns the patched document. `doc` is
 * not modified, and shares its unchanged parts with the result. Clients rely on three deviations from the RFC:
 * `replace` adds a missing map key, `copy` of a missing key copies null, and negative indexes count from the end.
 * Throws a 400 for an invalid patch, a 413 for too many operations, and a 422 if an operation fails.
 */
export function applyJsonPatch<T>(doc: T, patch: unknown, options: PatchDecoding = {}): T {
  const skipsValidation = options.fieldValidation === "Ignore";
  const ops = parsePatchIfRaw(patch, skipsValidation ? "" : "error decoding patch: ");
  checkShape(ops, skipsValidation);
  const list = (ops ?? []) as (Record<string, unknown> | null)[];
  if (list.length > MAX_OPERATIONS) {
    throw customError(
      413,
      "RequestEntityTooLarge",
      `Request entity too large: The allowed maximum operations in a JSON patch is ${MAX_OPERATIONS}, got ${list.length}`,
    );
  }
  try {
    return applyOperations(doc, list);
  } catch (error) {
    // Copying a value that is nested too deeply throws a RangeError, which also counts as a failed operation.
    if (error instanceof JsonPatchError || error instanceof RangeError) throw rejectedError();
    throw error;
  }
}

/** How an operation uses one of its pointers, and how it words each way in which the pointer can be wrong. */
interface PointerRule {
  readonly member: "path" | "from";
  readonly use: SlotUse;
  readonly isReadOnly?: true;
  /** Whether "" names the whole document. */
  readonly allowsRoot?: true;
  readonly absent: string;
  unreachable(pointer: string): string;
  unusable(failure: { pointer: string; token: string; reason: string }): string;
}

const MISSING = "missing value";
const NO_PATH = `operation missing path field: ${MISSING}`;
const NO_FROM = `operation, missing from field: ${MISSING}`;

const POINTER_RULES = {
  add: {
    member: "path",
    use: "insert",
    absent: MISSING,
    unreachable: (pointer) => `doc is missing path: "${pointer}"`,
    unusable: ({ pointer, reason }) => `error in add for path: '${pointer}': ${reason}`,
  },
  remove: {
    member: "path",
    use: "remove",
    absent: MISSING,
    unreachable: (pointer) => `doc is missing path: "${pointer}"`,
    unusable: ({ pointer, reason }) => `error in remove for path: '${pointer}': ${reason}`,
  },
  replace: {
    member: "path",
    use: "access",
    allowsRoot: true,
    absent: NO_PATH,
    unreachable: (pointer) => `doc is missing path: ${pointer}`,
    unusable: ({ pointer }) => `replace operation does not apply: doc is missing key: ${pointer}: ${MISSING}`,
  },
  test: {
    member: "path",
    use: "access",
    isReadOnly: true,
    allowsRoot: true,
    absent: NO_PATH,
    unreachable: (pointer) => `is missing path: ${pointer}`,
    unusable: ({ pointer, reason }) => `error in test for path: '${pointer}': ${reason}`,
  },
  moveFrom: {
    member: "from",
    use: "remove",
    absent: NO_FROM,
    unreachable: (pointer) => `doc is missing from path: ${pointer}`,
    unusable: ({ token, reason }) => `error in move for path: '${token}': ${reason}`,
  },
  moveTo: {
    member: "path",
    use: "insert",
    absent: NO_PATH,
    unreachable: (pointer) => `doc is missing destination path: ${pointer}`,
    unusable: ({ pointer, reason }) => `error in move for path: '${pointer}': ${reason}`,
  },
  copyFrom: {
    member: "from",
    use: "access",
    isReadOnly: true,
    absent: NO_FROM,
    unreachable: (pointer) => `doc is missing from path: ${pointer}`,
    unusable: ({ pointer, reason }) => `error in copy for from: '${pointer}': ${reason}`,
  },
  copyTo: {
    member: "path",
    use: "insert",
    absent: MISSING,
    unreachable: (pointer) => `doc is missing destination path: ${pointer}`,
    unusable: ({ reason }) => `error while adding value during copy: ${reason}`,
  },
} satisfies Record<string, PointerRule>;

/** Resolves a pointer to a usable place, or throws. `onReached` runs before the pointer's last token is checked. */
function resolvePointer(
  draft: JsonDraft,
  operation: RawJsonPatchOperation,
  rule: PointerRule,
  onReached?: () => void,
): JsonSlot {
  const { op, [rule.member]: pointer } = operation;
  if (typeof pointer !== "string")
    throw new JsonPatchError(`${op} operation failed to decode ${rule.member}: ${rule.absent}`);
  if (pointer === "" && rule.allowsRoot) return draft.root;
  const slot = draft.locate(pointer, rule.use, rule.isReadOnly === true);
  if (!slot) throw new JsonPatchError(`${op} operation does not apply: ${rule.unreachable(pointer)}: ${MISSING}`);
  onReached?.();
  const reason = slot.problem();
  if (reason !== undefined) throw new JsonPatchError(rule.unusable({ pointer, token: slot.token, reason }));
  return slot;
}

function perform(draft: JsonDraft, operation: RawJsonPatchOperation, chargeCopy: (value: unknown) => void): void {
  const { op, path, value = null } = operation;
  const at = (rule: keyof typeof POINTER_RULES, onReached?: () => void): JsonSlot =>
    resolvePointer(draft, operation, POINTER_RULES[rule], onReached);
  switch (op) {
    case "add":
      at("add").write(value);
      break;
    case "remove":
      at("remove").take();
      break;
    case "replace":
      if (path === "" && (value === null || typeof value !== "object"))
        throw new JsonPatchError("replace operation value must be object or array: %!w(<nil>)");
      at("replace").write(value);
      break;
    case "test":
      if (!sameJson(at("test").read(), value))
        throw new JsonPatchTestError(`testing value ${path} failed: test failed`);
      break;
    case "move": {
      const moved = at("moveFrom").take();
      at("moveTo").write(moved);
      break;
    }
    case "copy": {
      const original = at("copyFrom").read();
      at("copyTo", () => chargeCopy(original)).write(cloneJson(original));
      break;
    }
    default:
      throw new JsonPatchError(`Unexpected kind: ${typeof op === "string" ? op : "unknown"}`);
  }
}

/** Applies operations that are already validated. Throws JsonPatchError. */
export function applyOperations<T>(doc: T, operations: readonly (RawJsonPatchOperation | null)[]): T {
  let copiedBytes = 0;
  const chargeCopy = (value: unknown): void => {
    copiedBytes += stringify(value).length;
    if (copiedBytes <= MAX_COPIED_BYTES) return;
    throw new JsonPatchError(
      `Unable to complete the copy, the accumulated size increase of copy is ${copiedBytes}, exceeding the limit ${MAX_COPIED_BYTES}`,
    );
  };

  const draft = new JsonDraft(doc);
  for (const operation of operations) perform(draft, operation ?? {}, chargeCopy);
  const result = draft.root.read();
  if (nestsTooDeep(result)) throw new JsonPatchError("exceeded max depth");
  return result as T;
}
