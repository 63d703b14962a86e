/** Exports the objects of a cluster as plain YAML files, and imports them. */

export { type ExportResult, type ExportOptions, exportTo } from "./export.js";
export { EXPORT_INDEX_FILE } from "./folder.js";
export { type ImportResult, type ImportOptions, importInto } from "./import.js";
export { type ManifestObject, readObjects, readPath } from "./read.js";
export { type JsonApiClient, createJsonApiClient } from "./api-client.js";
