import { type FieldSelector, FieldSelectorError, parseFieldSelector } from "../../../api/kinds/fields.js";
import type { Kind } from "../../../api/kinds/kind.js";
import { parseLabelSelector, type Selector, SelectorError } from "../../../api/kinds/labels.js";
import type { ApiObject } from "../../../api/kinds/object.js";
import { quote } from "../../../api/machinery/field.js";
import { badRequest } from "../../errors.js";

/** Which objects a list, a watch or a deletecollection selects. */
export interface Selection {
  /** True when all objects match: then stored bytes can be sent without parsing. */
  readonly matchesEverything: boolean;
  /** The only name that can match, if a selector requires one. */
  readonly name?: string;
  /** The canonical form of the request's shard selector, which a list repeats. */
  readonly shardSelector?: string;
  matches(object: ApiObject): boolean;
}

/** The objects of one collection that a selection includes. */
export interface SelectedCollection {
  readonly kind: Kind;
  /** "" for all namespaces. */
  readonly namespace: string;
  readonly selection: Selection;
}

export const EVERYTHING: Selection = { matchesEverything: true, matches: () => true };

/**
 * Parses label and field selectors. Throws a 400 for invalid syntax or an unsupported field. `name` restricts a watch
 * to one object.
 */
export function parseSelection(kind: Kind, labelSelector: string, fieldSelector: string, name = ""): Selection {
  const [labels, fields] = parseSelectors(labelSelector, fieldSelector);
  for (const { field } of fields.terms) if (!isSupported(kind, field)) throw badRequest(unsupportedText(kind, field));
  if (name && !fields.isEmpty && fields.exactValueOf("metadata.name") !== name)
    throw badRequest("fieldSelector metadata.name doesn't match requested name");
  if (labels.isEmpty && fields.isEmpty && !name) return EVERYTHING;
  return {
    matchesEverything: false,
    name: fields.exactValueOf("metadata.name"),
    matches: (object) =>
      (name === "" || object.metadata.name === name) &&
      fields.matches((field) => getFieldValue(kind, object, field)) &&
      labels.matches(object.metadata.labels ?? {}),
  };
}

/** Parses a label selector and a field selector. Throws a 400 for a syntax error. */
export function parseSelectors(labelSelector: string, fieldSelector: string): [Selector, FieldSelector] {
  try {
    return [parseLabelSelector(labelSelector), parseFieldSelector(fieldSelector)];
  } catch (error) {
    if (error instanceof SelectorError || error instanceof FieldSelectorError) throw badRequest(error.message);
    throw error;
  }
}

/**
 * Whether a field selector can use this field. Kinds that define selectable fields support metadata.namespace only if
 * they are namespaced.
 */
function isSupported(kind: Kind, field: string): boolean {
  if (field === "metadata.name") return true;
  const supportsNamespace = !kind.rejectsNamespaceSelector && (kind.namespaced || !kind.selectable);
  if (field === "metadata.namespace" && supportsNamespace) return true;
  return Object.hasOwn(kind.selectable ?? {}, field);
}

/**
 * Returns the error for an unsupported field. Kinds without selectable fields use the message of
 * runtime.DefaultMetaV1FieldSelectorConversion.
 */
const unsupportedText = (kind: Kind, field: string): string =>
  kind.selectable
    ? (kind.unselectable?.(field) ?? `field label not supported: ${field}`)
    : `${quote(field)} is not a known field selector: only "metadata.name", "metadata.namespace"`;

function getFieldValue(kind: Kind, object: ApiObject, field: string): string {
  if (field === "metadata.name") return object.metadata.name ?? "";
  if (field === "metadata.namespace") return object.metadata.namespace ?? "";
  return kind.selectable?.[field]?.(object) ?? "";
}
