/** Field ownership: managedFields on every write, and server-side apply. */
export { apply, type ServerSideApplyResult } from "./apply.js";
export { getMergeType } from "./from-schema.js";
export { validateManagedFields } from "./managed.js";
export { ignoreTimestamps, updateManagedFields, type WriteContext } from "./managers.js";
export { ApplyConfigurationError, mergeConfiguration } from "./merge-configuration.js";
export { defaultManager, validateFieldManager } from "./names.js";
export { fromScaleManagedFields, toScaleManagedFields } from "./scale.js";
