/** The objects that a call targets: one by name, or all of a kind that match a label selector. */
import type { Kind } from "../../../api/kinds/kind.js";
import { parseLabelSelector, type Selector, SelectorError } from "../../../api/kinds/labels.js";
import type { ApiObject } from "../../../api/kinds/object.js";
import { validateNamespaceSegment } from "../../../client/paths.js";
import { badRequest } from "../../../server/errors.js";
import type { NamespacedOptions, ObjectLike } from "../../arguments/object-types.js";
import { formatTarget, resolveKind, resolveTarget } from "../../arguments/targets.js";
import type { CallContext } from "./call-context.js";

/** A label or field selector: `{ app: "web" }`, or text such as `"app in (web, api),!old"`. */
export type SelectorInput = string | Readonly<Record<string, string>>;

export function selectorText(input: SelectorInput | undefined): string | undefined {
  if (typeof input !== "object" || input === null) return input;
  return Object.entries(input)
    .map(([key, value]) => `${key}=${value}`)
    .join(",");
}

export interface ObjectSelection {
  readonly kind: Kind;
  /** "" for cluster-scoped kinds. */
  readonly namespace: string;
  /** Undefined if the objects are selected by labels. */
  readonly name?: string;
  /** The selection as shown in messages, such as `pods with labels app=web in namespace shop`. */
  readonly description: string;
  /** Whether an object has the selected name or labels. The caller must check its kind and namespace. */
  selects(object: ApiObject): boolean;
}

function parseLabels(text: string): Selector {
  try {
    return parseLabelSelector(text);
  } catch (error) {
    throw error instanceof SelectorError ? badRequest(error.message) : error;
  }
}

export function resolveSelection(
  { kinds }: CallContext,
  input: string | ObjectLike,
  options: NamespacedOptions & { readonly labels?: SelectorInput },
): ObjectSelection {
  // A JavaScript caller may pass null for the labels.
  const text = selectorText(options.labels) ?? undefined;
  if (text === undefined) {
    const target = resolveTarget(kinds, input, options.namespace);
    return { ...target, description: formatTarget(target), selects: ({ metadata }) => metadata.name === target.name };
  }

  if (typeof input !== "string" || input.includes("/"))
    throw badRequest('a name cannot be combined with labels: pass a kind, such as "pods"');
  const kind = resolveKind(kinds, input);
  const namespace = kind.namespaced ? validateNamespaceSegment(options.namespace || "default") : "";
  const selector = parseLabels(text);
  const labelsSuffix = selector.isEmpty ? "" : ` with labels ${selector}`;
  const namespaceSuffix = namespace ? ` in namespace ${namespace}` : "";
  return {
    kind,
    namespace,
    description: `${kind.resource}${labelsSuffix}${namespaceSuffix}`,
    selects: ({ metadata }) => selector.matches(metadata.labels),
  };
}

/** Returns the objects that currently match the selection. Do not modify them: they belong to the informer cache. */
export function selectedObjects(
  { informers }: CallContext,
  { kind, namespace, name, selects }: ObjectSelection,
): ApiObject[] {
  const informer = informers.informer(kind);
  if (name === undefined) return informer.list(namespace).filter(selects);
  const object = informer.get(namespace, name);
  return object ? [object] : [];
}
