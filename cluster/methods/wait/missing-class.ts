/** Explains a wait that is blocked by a PersistentVolumeClaim without a StorageClass, as in the environment `eks`. */

import { PERSISTENT_VOLUME_CLAIMS, STORAGE_CLASSES } from "../../../api/kinds/resources.js";
import { isDefaultClass } from "../../../api/kinds/storage/storageclass/default-class.js";
import { inEnglish } from "../../../client/explanations/phrase.js";
import { addressedTo, USAGE } from "../../../client/explanations/usage.js";
import { needsDefaultClass } from "../../../controllers/volume/default-class.js";
import type { Reason } from "../../../diagnosis/why/types.js";
import type { ObjectTarget } from "../../arguments/targets.js";
import type { CallContext } from "../context/call-context.js";
import { explainIfExists } from "../context/reasons.js";

/** Yields the PersistentVolumeClaims that appear anywhere in a tree of reasons. */
function* blockingClaims(reasons: readonly Reason[]): Iterable<Reason["about"]> {
  for (const { about, below } of reasons) {
    if (about.kind === "PersistentVolumeClaim") yield about;
    yield* blockingClaims(below);
  }
}

/** Suggests a fix if the object is blocked by a claim without a StorageClass and there is no default class. */
export async function explainMissingClass(context: CallContext, target: ObjectTarget): Promise<string | undefined> {
  const { informers } = context;
  const classes = informers.informer(STORAGE_CLASSES).list();
  if (classes.some(isDefaultClass)) return undefined;
  const explanation = await explainIfExists(context, target).catch(() => undefined);
  const claims = informers.informer(PERSISTENT_VOLUME_CLAIMS);
  for (const claim of blockingClaims(explanation?.reasons ?? [])) {
    const stored = claims.get(claim.namespace ?? "", claim.name);
    if (!stored || !needsDefaultClass(stored, classes)) continue;
    const [suggestedClass] = classes;
    const environment = addressedTo(context.caller, inEnglish)(USAGE.kindEnvironment());
    return (
      `claim ${claim.name} specifies no StorageClass, and this cluster has no default. Use an environment that has one: ${environment}` +
      (suggestedClass ? `. Or set storageClassName: ${suggestedClass.metadata.name}` : "")
    );
  }
  return undefined;
}
