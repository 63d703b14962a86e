/** Field ownership: managedFields on every write, and server-side apply. */
export { type ServerSideApplyResult, type ApplyContext, apply } from "./apply.js";
export { mergeConfiguration, ApplyConfigurationError as Unfit } from "./merge-configuration.js";
export { validateManagedFields } from "./managed.js";
export { ignoreTimestamps, type UpdateContext, updateManagedFields, type WriteContext } from "./managers.js";
export { defaultManager, validateFieldManager } from "./names.js";
export { getMergeType } from "./from-schema.js";
export { fromScaleManagedFields, type ReplicasPaths, toScaleManagedFields } from "./scale.js";
export type { MergeType as Type } from "./types.js";
