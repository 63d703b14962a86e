import { SYSTEM_PRIORITY_CLASSES } from "../../../api/kinds/scheduling/priorityclass/index.js";
import { forbidden } from "../../errors.js";
import type { ResourceHook } from "../contracts/resource-hooks.js";
import { groupResourceOf } from "../contracts/responses.js";

/** Forbids deleting the system PriorityClasses. Source: pkg/registry/scheduling/priorityclass/storage Delete. */
export const priorityClasses: ResourceHook = {
  beforeDelete({ kind, name }) {
    if (SYSTEM_PRIORITY_CLASSES.some((c) => c.name === name))
      throw forbidden(groupResourceOf(kind), name, "this is a system priority class and cannot be deleted");
  },
};
