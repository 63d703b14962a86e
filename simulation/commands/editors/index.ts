/** Full-screen editors and pagers. Each export is a command of the same name. */
export { less, more } from "./less/index.js";
export { nano } from "./nano/index.js";
export { vi, vi as vim } from "./vi/index.js";
