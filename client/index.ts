export { ApiError, isAlreadyExists, isConflict, isInvalid, isNotFound } from "../server/errors.js";
export * from "./client.js";
export { createInformers } from "./in-process/informers.js";
export { createClient, userInfoFor } from "./in-process/pipeline-client.js";
