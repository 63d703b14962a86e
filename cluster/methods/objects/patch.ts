import { badRequest } from "../../../server/errors.js";
import { NAMESPACE_RULES } from "../../arguments/common-options.js";
import type { AnyObject, NamespacedOptions, ObjectForName, ObjectLike } from "../../arguments/object-types.js";
import { toPlainJson } from "../../arguments/plain-json.js";
import { formatOptionValue, type OptionRule, oneOf, text, validateCallOptions } from "../../arguments/rules.js";
import { formatTarget, type ObjectTarget, resolveTarget } from "../../arguments/targets.js";
import type { CallContext } from "../context/call-context.js";
import { rethrowWithHint } from "../context/reasons.js";
import { copyWithTypeMeta } from "./read.js";

/** The options of `cluster.patch`. */
export interface PatchCallOptions extends NamespacedOptions {
  /**
   * The patch type, as in `kubectl patch --type`. Default: `"json"` for an array, `"merge"` for a custom resource, and
   * `"strategic"` otherwise.
   */
  readonly type?: "strategic" | "merge" | "json";
  /** The subresource to patch, such as `"status"`. */
  readonly subresource?: string;
}

/** The type of `cluster.patch`. */
export interface PatchCall {
  <const Name extends string>(object: Name, patch: object, options?: PatchCallOptions): Promise<ObjectForName<Name>>;
  <T extends ObjectLike>(object: T, patch: object, options?: PatchCallOptions): Promise<T>;
  <T extends object>(object: string, patch: object, options?: PatchCallOptions): Promise<T>;
}

/** The type of `cluster.scale`. */
export interface ScaleCall {
  <const Name extends string>(
    object: Name,
    replicas: number,
    options?: NamespacedOptions,
  ): Promise<ObjectForName<Name>>;
  <T extends ObjectLike>(object: T, replicas: number, options?: NamespacedOptions): Promise<T>;
  <T extends object>(object: string, replicas: number, options?: NamespacedOptions): Promise<T>;
}

const MEDIA_TYPES = {
  strategic: "application/strategic-merge-patch+json",
  merge: "application/merge-patch+json",
  json: "application/json-patch+json",
} as const;

const RULES: Readonly<Record<keyof PatchCallOptions, OptionRule>> = {
  ...NAMESPACE_RULES,
  type: oneOf(Object.keys(MEDIA_TYPES)),
  subresource: { ...text, expected: 'a subresource, such as "status"' },
};

function defaultPatchType({ kind }: ObjectTarget, patch: object): keyof typeof MEDIA_TYPES {
  if (Array.isArray(patch)) return "json";
  return kind.schema.builtIn ? "strategic" : "merge";
}

export const createPatchCall =
  (context: CallContext): PatchCall =>
  async (reference: string | ObjectLike, patch: object, options: PatchCallOptions = {}): Promise<AnyObject> => {
    validateCallOptions("patch", options, RULES);
    if (typeof patch !== "object" || patch === null)
      throw new TypeError(
        `patch takes an object, or an array of JSON Patch operations, not ${formatOptionValue(patch)}`,
      );

    const target = resolveTarget(context.kinds, reference, options.namespace);
    const { kind, namespace, name } = target;
    const type = options.type ?? defaultPatchType(target, patch);
    const subresource = options.subresource ?? undefined;
    const client = context.client.resource(kind);
    const patched = await client
      .patch(namespace, name, MEDIA_TYPES[type], toPlainJson(patch), { subresource, fieldValidation: "Strict" })
      .catch((error) => rethrowWithHint(context, target, error));

    // Patching the scale subresource returns a Scale, so the object itself must be read separately.
    return copyWithTypeMeta(kind, subresource === "scale" ? await client.get(namespace, name) : patched);
  };

export const createScaleCall = (context: CallContext): ScaleCall =>
  (async (reference: string | ObjectLike, replicas: number, options: NamespacedOptions = {}): Promise<object> => {
    validateCallOptions("scale", options, NAMESPACE_RULES);
    if (!Number.isInteger(replicas) || replicas < 0)
      throw new TypeError(`scale takes a number of replicas, not ${formatOptionValue(replicas)}`);
    const target = resolveTarget(context.kinds, reference, options.namespace);
    if (!target.kind.scale) throw badRequest(`${formatTarget(target)} cannot be scaled: it has no scale subresource`);
    const patch = createPatchCall(context);
    return patch(reference as string, { spec: { replicas } }, { ...options, type: "merge", subresource: "scale" });
  }) as ScaleCall;
