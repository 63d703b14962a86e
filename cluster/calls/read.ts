import { apiVersionOf, type Kind } from "../../api/kinds/kind.js";
import type { KubeObject } from "../../api/kinds/object.js";
import { cloneJson } from "../../api/machinery/exact.js";
import { ApiError, isNotFound } from "../../client/index.js";
import { type OptionRule, validateCallOptions } from "../options/rules.js";
import type { CallContext } from "./context.js";
import { BOOLEAN_RULE, NAMESPACE_RULES, SELECTOR_RULE } from "./options.js";
import { notFoundHint } from "./reasons.js";
import { resolveKind, resolveTarget } from "./targets.js";
import type { AnyObject, NamespacedOptions, ObjectForKind, ObjectForName, ObjectLike } from "./types.js";

export interface Get {
  /**
   * The object, as a copy that the test may change: `get("statefulset/db")`. Throws an ApiError with code 404 if it
   * does not exist.
   */
  <const Name extends string>(object: Name, options?: NamespacedOptions): Promise<ObjectForName<Name>>;
  /** The current state of the object. */
  <T extends ObjectLike>(object: T, options?: NamespacedOptions): Promise<T>;
  /** The same for custom kinds. */
  <T extends object>(object: string, options?: NamespacedOptions): Promise<T>;
}

export interface ListOptions extends NamespacedOptions {
  /** All namespaces, as `kubectl get -A`. */
  readonly allNamespaces?: boolean;
  /** `{ app: "web" }`, or a selector: `app in (web, api),!old`. */
  readonly labels?: string | Readonly<Record<string, string>>;
  /** A field selector: `status.phase=Running`. */
  readonly fields?: string | Readonly<Record<string, string>>;
}

export interface ListCall {
  /**
   * Objects of a kind, sorted by name, as copies that the test may change: `list("pods", { labels: { app: "web" } })`.
   * A category such as `all` works, too.
   */
  <const Word extends string>(kind: Word, options?: ListOptions): Promise<ObjectForKind<Word>[]>;
  /** The same for custom kinds. */
  <T extends object>(kind: string, options?: ListOptions): Promise<T[]>;
}

/** A copy, because tests may change what they get, and the original is shared. */
export const copyWithTypeMeta = (kind: Kind, object: KubeObject): AnyObject =>
  cloneJson({ ...object, apiVersion: apiVersionOf(kind), kind: kind.kind }) as AnyObject;

export const createGetCall = (parts: CallContext): Get =>
  (async (text: string | ObjectLike, options?: NamespacedOptions): Promise<AnyObject> => {
    validateCallOptions("get", options, NAMESPACE_RULES);
    const target = resolveTarget(parts.kinds, text, options?.namespace);
    const { kind, namespace, name } = target;
    try {
      return copyWithTypeMeta(kind, await parts.client.resource(kind).get(namespace, name));
    } catch (error) {
      if (!isNotFound(error)) throw error;
      const { status, headers } = error as ApiError;
      throw new ApiError({ ...status, message: `${status.message}. ${notFoundHint(parts, target)}` }, headers);
    }
  }) as Get;

const LIST: Readonly<Record<keyof ListOptions, OptionRule>> = {
  ...NAMESPACE_RULES,
  allNamespaces: BOOLEAN_RULE,
  labels: SELECTOR_RULE,
  fields: SELECTOR_RULE,
};

const selector = (given: ListOptions["labels"]): string | undefined =>
  typeof given === "object"
    ? Object.entries(given)
        .map(([key, value]) => `${key}=${value}`)
        .join(",")
    : given;

export const createListCall = ({ kinds, client }: CallContext): ListCall =>
  (async (word: string, options: ListOptions = {}): Promise<AnyObject[]> => {
    validateCallOptions("list", options, LIST);
    const { namespace = "default", allNamespaces = false, labels, fields } = options;
    const category = kinds.stored.filter(({ categories = [] }) => categories.includes(word.toLowerCase()));
    const found: AnyObject[] = [];
    for (const kind of category.length > 0 ? category : [resolveKind(kinds, word)]) {
      const selection = { labelSelector: selector(labels), fieldSelector: selector(fields) };
      const { items } = await client.resource(kind).list(kind.namespaced && !allNamespaces ? namespace : "", selection);
      for (const item of items) found.push(copyWithTypeMeta(kind, item));
    }
    return found;
  }) as ListCall;
