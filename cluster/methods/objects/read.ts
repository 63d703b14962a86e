import { apiVersionOf, type Kind } from "../../../api/kinds/kind.js";
import type { ApiObject } from "../../../api/kinds/object.js";
import { cloneJson } from "../../../api/machinery/exact.js";
import { BOOLEAN_RULE, NAMESPACE_RULES, SELECTOR_RULE } from "../../arguments/common-options.js";
import type {
  AnyObject,
  NamespacedOptions,
  ObjectForKind,
  ObjectForName,
  ObjectLike,
} from "../../arguments/object-types.js";
import { type OptionRule, validateCallOptions } from "../../arguments/rules.js";
import { resolveKind, resolveTarget } from "../../arguments/targets.js";
import type { CallContext } from "../context/call-context.js";
import { rethrowWithHint } from "../context/reasons.js";
import { selectorText } from "../context/selection.js";

/**
 * The type of `cluster.get`. Results are plain JSON. If you pass an object of `@kubernetes/client-node`, the result has
 * its type, but the timestamps that this type declares as `Date`s are strings. Pass a name to get an exact type.
 */
export interface Get {
  <const Name extends string>(object: Name, options?: NamespacedOptions): Promise<ObjectForName<Name>>;
  <T extends ObjectLike>(object: T, options?: NamespacedOptions): Promise<T>;
  <T extends object>(object: string, options?: NamespacedOptions): Promise<T>;
}

/** The options of `cluster.list`. */
export interface ListOptions extends NamespacedOptions {
  /** Lists objects in all namespaces, like `kubectl get -A`. */
  readonly allNamespaces?: boolean;
  /** A label selector: `{ app: "web" }` or `"app in (web, api),!old"`. */
  readonly labels?: string | Readonly<Record<string, string>>;
  /** A field selector, such as `"status.phase=Running"`. */
  readonly fields?: string | Readonly<Record<string, string>>;
}

/** The type of `cluster.list`. */
export interface ListCall {
  <const Word extends string>(kind: Word, options?: ListOptions): Promise<ObjectForKind<Word>[]>;
  <T extends object>(kind: string, options?: ListOptions): Promise<T[]>;
}

const withTypeMeta = (kind: Kind, object: ApiObject): AnyObject =>
  ({ ...object, apiVersion: apiVersionOf(kind), kind: kind.kind }) as AnyObject;

/** Copies a shared object so that a test can modify it, and sets its `apiVersion` and `kind`. */
export const copyWithTypeMeta = (kind: Kind, object: ApiObject): AnyObject => cloneJson(withTypeMeta(kind, object));

export const createGetCall =
  (context: CallContext): Get =>
  async (reference: string | ObjectLike, options?: NamespacedOptions): Promise<AnyObject> => {
    validateCallOptions("get", options, NAMESPACE_RULES);
    const target = resolveTarget(context.kinds, reference, options?.namespace);
    const { kind, namespace, name } = target;
    try {
      return copyWithTypeMeta(kind, await context.client.resource(kind).get(namespace, name));
    } catch (error) {
      return rethrowWithHint(context, target, error);
    }
  };

const LIST_OPTION_RULES: Readonly<Record<keyof ListOptions, OptionRule>> = {
  ...NAMESPACE_RULES,
  allNamespaces: BOOLEAN_RULE,
  labels: SELECTOR_RULE,
  fields: SELECTOR_RULE,
};

export const createListCall =
  ({ kinds, client, onlySerializes }: CallContext): ListCall =>
  async (kindName: string, options: ListOptions = {}): Promise<AnyObject[]> => {
    validateCallOptions("list", options, LIST_OPTION_RULES);
    const { namespace = "default", allNamespaces = false, labels, fields } = options;

    // The name may be a category, such as `all`, which stands for several kinds.
    const kindsInCategory = kinds.stored.filter(({ categories = [] }) => categories.includes(kindName.toLowerCase()));
    const kindsToList = kindsInCategory.length > 0 ? kindsInCategory : [resolveKind(kinds, kindName)];

    const toResult = onlySerializes ? withTypeMeta : copyWithTypeMeta;
    const found: AnyObject[] = [];
    for (const kind of kindsToList) {
      const selection = { labelSelector: selectorText(labels), fieldSelector: selectorText(fields) };
      const { items } = await client.resource(kind).list(kind.namespaced && !allNamespaces ? namespace : "", selection);
      for (const item of items) found.push(toResult(kind, item));
    }
    return found;
  };
