/** Printer columns of custom kinds. Source: apiextensions-apiserver pkg/registry/customresource/tableconvertor. */
import type { PrintContext, Printer, TableColumn } from "../../kind.js";
import { AGE_COLUMN, NAME_COLUMN, printer, translateTimestampSince } from "../../printing.js";
import type { CustomResourceColumnDefinition } from "../../schema/api/apiextensions.v1.js";
import { canonicalTime, TimeError } from "../../time.js";
import { canonicalJson } from "./go-text.js";
import { compileJsonPath, formatScalar } from "./jsonpath.js";
import { toInt64 } from "./openapi/numbers.js";

type TableCell = string | number | boolean | null;

/** The default column of a CRD without printer columns. Source: getColumnsForVersion. */
const AGE: CustomResourceColumnDefinition = {
  name: "Age",
  type: "date",
  description: AGE_COLUMN.description,
  jsonPath: ".metadata.creationTimestamp",
};

export function customPrinter(definitions: readonly CustomResourceColumnDefinition[] | undefined): Printer {
  const columns: TableColumn[] = [NAME_COLUMN];
  const cellFormatters: ((object: object, ctx: PrintContext) => TableCell)[] = [];
  const effectiveDefinitions = definitions?.length ? definitions : [AGE];
  for (const { name, type, format, priority, description, jsonPath: text } of effectiveDefinitions) {
    const findMatches = compileJsonPath(text);
    // An invalid JSONPath hides its column and all later columns.
    if (!findMatches) break;
    columns.push({
      name,
      type: type as TableColumn["type"],
      ...(format ? { format } : {}),
      ...(priority ? { priority } : {}),
      description: description || `Custom resource definition column (in JSONPath format): ${text}`,
    });
    cellFormatters.push((object, ctx) => {
      const [value] = findMatches(object);
      return value === undefined ? null : formatCell(value, type, ctx);
    });
  }
  return printer(columns, (object, ctx) => [
    object.metadata.name ?? "",
    ...cellFormatters.map((cell) => cell(object, ctx)),
  ]);
}

/**
 * Converts the first JSONPath match to a cell. String columns accept any value, while other columns require a matching
 * type.
 */
function formatCell(value: unknown, type: string, ctx: PrintContext): TableCell {
  if (type === "string")
    return typeof value === "object" && value !== null ? canonicalJson(value) : formatScalar(value);
  if (typeof value === "number" || typeof value === "bigint") {
    if (type === "integer") return Number(toInt64(value));
    return type === "number" ? Number(value) : null;
  }
  if (typeof value === "boolean") return type === "boolean" ? value : null;
  return type === "date" && typeof value === "string" ? formatAge(value, ctx) : null;
}

function formatAge(text: string, { now }: PrintContext): string {
  if (text === "" || text === "null") return "<unknown>";
  try {
    return translateTimestampSince(now, canonicalTime(text));
  } catch (error) {
    if (error instanceof TimeError) return "<invalid>";
    throw error;
  }
}
