/** Exports the objects of a cluster as plain YAML files, and imports them. */

export { createJsonApiClient, type JsonApiClient } from "./api-client.js";
export { type ExportOptions, type ExportResult, exportTo } from "./export.js";
export { EXPORT_INDEX_FILE } from "./folder.js";
export { type ImportOptions, type ImportResult, importInto } from "./import.js";
export { type ManifestObject, readObjects, readPath } from "./read.js";
