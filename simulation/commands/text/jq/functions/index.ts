import { COLLECTION_FUNCTIONS } from "./collections.js";
import type { JqFunctions } from "./function.js";
import { MATCHING_FUNCTIONS } from "./matching.js";
import { STREAM_FUNCTIONS } from "./streams.js";
import { TREE_FUNCTIONS } from "./trees.js";

export const FUNCTIONS: JqFunctions = {
  ...STREAM_FUNCTIONS,
  ...COLLECTION_FUNCTIONS,
  ...TREE_FUNCTIONS,
  ...MATCHING_FUNCTIONS,
};
