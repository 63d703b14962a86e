/** Exports the objects of a cluster as plain YAML files, and imports them. */

export { EXPORT_INDEX_FILE } from "../../manifests/export-folder.js";
export { parseManifests, readManifestsAtPath } from "../../manifests/read.js";
export { createJsonApiClient } from "./api-client.js";
export { type ExportResult, exportTo } from "./export.js";
export { importInto } from "./import.js";
