export * from "./client.js";
export { bindClient } from "./detached.js";
export { createInformers } from "./informers.js";
export { createClient, userInfoFor } from "./pipelineclient.js";
export { ApiError, isAlreadyExists, isConflict, isForbidden, isInvalid, isNamespaceTerminating, isNotFound } from "../server/errors.js";
