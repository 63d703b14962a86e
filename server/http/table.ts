import type { Kind, Printer, TableColumn } from "../../api/kinds/kind.js";
import type { ApiObject, ObjectMeta } from "../../api/kinds/object.js";
import { DEFAULT_PRINTER } from "../../api/kinds/printing.js";
import { withSortedKeys } from "../../api/machinery/sorted-keys.js";

/** How much of its object each Table row includes. */
export type IncludeObject = "None" | "Metadata" | "Object";

export interface TableOptions {
  readonly now: number;
  readonly includeObject: IncludeObject;
  /** meta.k8s.io version: v1 or v1beta1. */
  readonly version: string;
  /** Omits the column definitions, which a watch sends only in its first event. */
  readonly withoutColumns?: boolean;
  /** Whether the objects are a list, rather than a single object or a watch event. */
  readonly isList?: boolean;
}

const toColumnDefinition = (column: TableColumn): object => ({
  name: column.name,
  type: column.type,
  format: column.format ?? "",
  description: column.description ?? "",
  priority: column.priority ?? 0,
});

/**
 * Builds a metav1.Table for objects of one kind. `listMeta` is the list's metadata, or `{ resourceVersion }` for a
 * single object. Source: rest.TableConvertor and handlers.asTable.
 */
export function toTable(kind: Kind, objects: readonly ApiObject[], listMeta: object, options: TableOptions): object {
  const printer: Printer = kind.printer ?? DEFAULT_PRINTER;
  const { compareRows } = printer;
  const rows = (compareRows ? [...objects].sort(compareRows) : objects).map((object) => {
    const row = printer.row(object, { now: options.now, list: options.isList ? objects : undefined });
    const conditions = (row as { conditions?: readonly object[] }).conditions;
    return {
      cells: row.cells,
      ...(conditions?.length ? { conditions } : {}),
      object: rowObject(kind, object, options),
    };
  });
  return {
    kind: "Table",
    apiVersion: `meta.k8s.io/${options.version}`,
    metadata: listMeta,
    columnDefinitions: options.withoutColumns ? null : printer.columns.map(toColumnDefinition),
    rows,
  };
}

function rowObject(kind: Kind, object: ApiObject, options: TableOptions): object | null {
  if (options.includeObject === "None") return null;
  if (options.includeObject === "Metadata") return toPartialObjectMetadata(kind, object, options.version);
  return kind.schema.builtIn ? object : withSortedKeys(object);
}

/** Converts an object to a metav1.PartialObjectMetadata, leaving out the kind's hidden annotations. */
export const toPartialObjectMetadata = (kind: Kind, { metadata }: ApiObject, version: string): object => ({
  kind: "PartialObjectMetadata",
  apiVersion: `meta.k8s.io/${version}`,
  metadata: kind.hiddenAnnotations?.some((key) => metadata.annotations?.[key] !== undefined)
    ? withoutAnnotations(metadata, kind.hiddenAnnotations)
    : metadata,
});

function withoutAnnotations({ annotations, ...metadata }: ObjectMeta, hidden: readonly string[]): ObjectMeta {
  const visible = Object.entries(annotations ?? {}).filter(([key]) => !hidden.includes(key));
  return visible.length > 0 ? { ...metadata, annotations: Object.fromEntries(visible) } : metadata;
}
