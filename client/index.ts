export * from "./client.js";
export { bindClient } from "./bind.js";
export { createInformers } from "./informers.js";
export { createClient, userInfoFor } from "./pipeline-client.js";
export { ApiError, isAlreadyExists, isConflict, isInvalid, isNotFound } from "../server/errors.js";
