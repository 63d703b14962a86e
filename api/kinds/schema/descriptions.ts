import { readFileSync } from "node:fs";

/**
 * The API's descriptions of its definitions, fields and query parameters, which `scripts/facts/descriptions` prints
 * from upstream's OpenAPI.
 */
export interface Descriptions {
  definition(name: string): string | undefined;
  field(name: string, field: string): string | undefined;
  /**
   * Returns the description of a query or path parameter. `options` is its options type, such as `ListOptions`, or
   * `request` if it has none.
   */
  parameter(options: string, name: string): string | undefined;
}

/** The file format, which stores each description once and refers to it by index. */
interface DescriptionsFile {
  readonly texts: readonly string[];
  /** For each definition, the index of its description (-1 if none) and the indexes of its fields' descriptions. */
  readonly definitions: Readonly<Record<string, readonly [number, Readonly<Record<string, number>>]>>;
  readonly parameters: Readonly<Record<string, Readonly<Record<string, number>>>>;
}

/** The build copies the file next to the bundle. It is not imported, because few commands read it. */
const FILE = "./descriptions.json";

let loaded: Descriptions | undefined;

/** Returns the descriptions, read on first use. Immutable, the same for every cluster. */
export function descriptions(): Descriptions {
  loaded ??= describe(JSON.parse(readFileSync(new URL(FILE, import.meta.url), "utf8")) as DescriptionsFile);
  return loaded;
}

function describe(file: DescriptionsFile): Descriptions {
  const textAt = (index: number | undefined): string | undefined =>
    index === undefined ? undefined : file.texts[index];
  return {
    definition: (name) => textAt(file.definitions[name]?.[0]),
    field: (name, field) => textAt(file.definitions[name]?.[1][field]),
    parameter: (options, name) => textAt(file.parameters[options]?.[name]),
  };
}
