import type { StorageClass } from "../../api/kinds/schema/api/storage.v1.js";
import { DEFAULT_CLASS_ANNOTATION, isDefaultClass } from "../../api/kinds/storage/storageclass/default-class.js";
import type { PersistentVolumeClaim } from "../../client/api.js";
import { kubectl } from "../../client/explanations/commands.js";
import { say } from "../../client/explanations/phrase.js";
import { claimClass } from "../../controllers/volume/api.js";
import { needsDefaultClass } from "../../controllers/volume/default-class.js";
import type { CheckContext } from "../context.js";
import { describeDamage, findStored, type Restoration, refOfBuiltIn, restore, restoreWith } from "./objects.js";

/** Explains a pending claim that names a deleted class of the environment, or that lacks the environment's default. */
export function explainDamagedClass(
  context: CheckContext,
  claim: PersistentVolumeClaim,
  classes: readonly StorageClass[],
): Restoration | undefined {
  const needsDefault = needsDefaultClass(claim, classes);
  const builtIn = context
    .builtInObjects()
    .filter(({ kind }) => kind === "StorageClass")
    .find((object) => (needsDefault ? isDefaultClass(object) : object.metadata.name === claimClass(claim)));
  if (!builtIn) return undefined;
  const exists = findStored(context, builtIn) !== undefined;
  if (exists && !needsDefault) return undefined;
  const annotate = kubectl("annotate", refOfBuiltIn(builtIn), "--overwrite", `${DEFAULT_CLASS_ANNOTATION}=true`);
  const step = exists ? restoreWith(builtIn, annotate) : restore(context, builtIn);
  return { facts: [describeDamage(context, builtIn), say`with that class, the claim gets an empty volume`], fix: step };
}
