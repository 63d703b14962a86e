import { readFileSync } from "node:fs";
import type { Release } from "../releases/types.js";
import type { StructFact } from "./types.js";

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
  /** Returns a struct if this version defines its fields differently from `facts.json`. */
  struct?(name: string): StructFact | undefined;
  /** Every group version in kube-apiserver's scheme, including those that it does not serve. */
  readonly groupVersions: readonly (readonly [group: string, version: string])[];
}

/** The file format, which stores each description once and refers to it by index. */
interface DescriptionsFile {
  readonly texts: readonly string[];
  readonly versions: Readonly<Record<string, VersionDescriptions>>;
}

interface VersionDescriptions extends Pick<Descriptions, "groupVersions"> {
  readonly structs: Readonly<Record<string, StructFact>>;
  /** For each definition, the index of its description (-1 if none) and the indexes of its fields' descriptions. */
  readonly definitions: Readonly<Record<string, readonly [own: number, fields: Readonly<Record<string, number>>]>>;
  readonly parameters: Readonly<Record<string, Readonly<Record<string, number>>>>;
}

/** The build copies the file next to the bundle. It is not imported, because few commands read it. */
const FILE = "./descriptions.json";

let file: DescriptionsFile | undefined;

/** Returns a release's descriptions. The file is read on first use, and shared by all clusters. */
export function loadDescriptions({ compiledVersion }: Release): Descriptions {
  file ??= JSON.parse(readFileSync(new URL(FILE, import.meta.url), "utf8")) as DescriptionsFile;
  const { texts } = file;
  const { definitions, parameters, structs, groupVersions } = file.versions[compiledVersion];
  return {
    definition: (name) => texts[definitions[name]?.[0]],
    field: (name, field) => texts[definitions[name]?.[1][field]],
    parameter: (options, name) => texts[parameters[options]?.[name]],
    struct: (name) => structs[name],
    groupVersions,
  };
}
