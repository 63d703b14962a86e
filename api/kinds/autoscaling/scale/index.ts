/**
 * Scale of autoscaling/v1: the body of every `/scale`; not a resource of its own. Source: pkg/printers/internalversion
 * printScale.
 */

import { builtInKind } from "../../builtin.js";
import type { Kind } from "../../kind.js";
import { AGE_COLUMN, age, column, NAME_COLUMN, printer } from "../../printing.js";

const { format: _, ...NAME } = NAME_COLUMN;

export const scale: Kind = {
  ...builtInKind("autoscaling/v1", "Scale"),
  namespaced: true,
  printer: printer(
    [
      NAME,
      column("Desired", "integer", "replicas is the desired number of instances for the scaled object."),
      column("Available", "integer", "replicas is the actual number of observed instances of the scaled object."),
      AGE_COLUMN,
    ],
    (o, ctx) => [o.metadata.name ?? "", o.spec?.replicas ?? 0, o.status?.replicas ?? 0, age(o, ctx)],
  ),
};
