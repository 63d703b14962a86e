/**
 * Helpers for all printers: columns, ages and label text. Sources: pkg/printers/internalversion, apimachinery
 * pkg/util/duration, cli-runtime table conventions.
 */
import type { PrintContext, Printer, TableColumn } from "./kind.js";
import type { ApiObject } from "./object.js";
import type { PodSpec } from "./schema/api/core.v1.js";

/** Column descriptions match upstream's wording, because every Table response includes them. */
const NAME_TEXT =
  "Name must be unique within a namespace. Is required when creating resources, although some resources may allow a client to request the generation of an appropriate name automatically. Name is primarily intended for creation idempotence and configuration definition. Cannot be updated. More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names#names";
const CREATED_TEXT =
  "CreationTimestamp is a timestamp representing the server time when this object was created. It is not guaranteed to be set in happens-before order across separate operations. Clients may not set this value. It is represented in RFC3339 form and is in UTC.\n\nPopulated by the system. Read-only. Null for lists. More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#metadata";

export const NAME_COLUMN: TableColumn = { name: "Name", type: "string", format: "name", description: NAME_TEXT };
export const AGE_COLUMN: TableColumn = { name: "Age", type: "string", description: CREATED_TEXT };
/** The second column of kinds without a printer of their own (rest.DefaultTableConvertor). */
export const CREATED_AT_COLUMN: TableColumn = { name: "Created At", type: "date", description: CREATED_TEXT };
export const CONTAINERS_COLUMN: TableColumn = {
  name: "Containers",
  type: "string",
  priority: 1,
  description: "Names of each container in the template.",
};
export const IMAGES_COLUMN: TableColumn = {
  name: "Images",
  type: "string",
  priority: 1,
  description: "Images referenced by each container in the template.",
};

/** Defines a column. A `wide` column appears only with `-o wide`. */
export const column = (name: string, type: TableColumn["type"], description: string, wide = false): TableColumn => ({
  name,
  type,
  description,
  ...(wide ? { priority: 1 } : {}),
});

const SECONDS = { s: 1, m: 60, h: 3600, d: 86_400, y: 365 * 86_400 } as const;

/** The units in which durations are shown. Longer ones are in years. */
const DURATION_STYLES: readonly { below: number; unit: keyof typeof SECONDS; detail?: keyof typeof SECONDS }[] = [
  { below: 2 * SECONDS.m, unit: "s" },
  { below: 10 * SECONDS.m, unit: "m", detail: "s" },
  { below: 3 * SECONDS.h, unit: "m" },
  { below: 8 * SECONDS.h, unit: "h", detail: "m" },
  { below: 2 * SECONDS.d, unit: "h" },
  { below: 8 * SECONDS.d, unit: "d", detail: "h" },
  { below: 2 * SECONDS.y, unit: "d" },
  { below: 8 * SECONDS.y, unit: "y", detail: "d" },
];

/**
 * Formats a duration with two or three significant figures, such as `5m30s` or `12d`. Source: duration.HumanDuration.
 */
export function humanDuration(ms: number): string {
  if (ms <= -2000) return "<invalid>";
  const seconds = Math.max(0, Math.trunc(ms / 1000));
  const { unit, detail } = DURATION_STYLES.find(({ below }) => seconds < below) ?? { unit: "y" as const };
  const text = `${Math.trunc(seconds / SECONDS[unit])}${unit}`;
  const remainder = detail ? Math.trunc((seconds % SECONDS[unit]) / SECONDS[detail]) : 0;
  return remainder === 0 ? text : `${text}${remainder}${detail}`;
}

/**
 * Formats the age of a timestamp, or returns `<unknown>` if it is missing. `now` is in milliseconds since the epoch.
 */
export function translateTimestampSince(now: number, timestamp: string | null | undefined): string {
  return timestamp ? humanDuration(now - Date.parse(timestamp)) : "<unknown>";
}

export const age = (object: ApiObject, ctx: PrintContext): string =>
  translateTimestampSince(ctx.now, object.metadata.creationTimestamp);

/** Formats labels as sorted pairs, such as `a=1,b=2`, or as `<none>`. Source: labels.FormatLabels. */
export function formatLabels(labels: Readonly<Record<string, string>> | null | undefined): string {
  const pairs = Object.entries(labels ?? {}).map(([key, value]) => `${key}=${value}`);
  return pairs.length > 0 ? pairs.sort().join(",") : "<none>";
}

/** Returns the names and images of a pod spec's containers, comma-joined, for the wide columns. */
export function containerCells(spec: PodSpec | undefined): [string, string] {
  const containers = spec?.containers ?? [];
  return [
    containers.map((container) => container.name ?? "").join(","),
    containers.map((container) => container.image ?? "").join(","),
  ];
}

type CellsOf<T> = (object: T, ctx: PrintContext) => (string | number | boolean | null)[];

/** Creates a printer from columns and a function for the cells. */
export const printer = <T extends ApiObject>(columns: readonly TableColumn[], cells: CellsOf<T>): Printer<T> => ({
  columns,
  row: (object, ctx) => ({ cells: cells(object, ctx) }),
});

/** Creates a printer whose first column is the name. `cells` returns the cells of all columns except name and age. */
export const objectPrinter = <T extends ApiObject>(columns: readonly TableColumn[], cells: CellsOf<T>): Printer<T> =>
  printer([NAME_COLUMN, ...columns], (object, ctx) => {
    const customCells = cells(object, ctx).values();
    return [
      object.metadata.name ?? "",
      ...columns.map((item) => (item === AGE_COLUMN ? age(object, ctx) : (customCells.next().value ?? null))),
    ];
  });

/** Prints only the Name and Created At columns. It is used for kinds that have no printer of their own upstream. */
export const DEFAULT_PRINTER: Printer = printer([NAME_COLUMN, CREATED_AT_COLUMN], (object) => [
  object.metadata.name ?? "",
  object.metadata.creationTimestamp ?? "0001-01-01T00:00:00Z",
]);
