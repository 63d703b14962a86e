/** Field ownership: managedFields on every write, and server-side apply. */
export { type ApplyContext, apply, type ServerSideApplyResult } from "./apply.js";
export { getMergeType } from "./from-schema.js";
export { validateManagedFields } from "./managed.js";
export { ignoreTimestamps, type UpdateContext, updateManagedFields, type WriteContext } from "./managers.js";
export { ApplyConfigurationError as Unfit, mergeConfiguration } from "./merge-configuration.js";
export { defaultManager, validateFieldManager } from "./names.js";
export { fromScaleManagedFields, type ReplicasPaths, toScaleManagedFields } from "./scale.js";
export type { MergeType as Type } from "./types.js";
