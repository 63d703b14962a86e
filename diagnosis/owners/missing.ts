/** Rewords a step that creates an object which Helm or a kustomization has made, or may make. */
import { advise, type Fix, type FixWrite, type NamedObject, say } from "../../client/explanations/phrase.js";
import type { CheckContext } from "../context.js";
import { formatObject } from "../findings/finding.js";
import { ifSo } from "../findings/fix-steps.js";
import { hasGeneratedName, withoutContentHash } from "../objects/generated-names.js";
import { findObject as findInRevision, wasUninstalled } from "../objects/helm-records.js";
import { listGenerated } from "../references/names.js";
import { changeIn, type FormerOwner, findFormerOwner, findOwnerOf, helmOwner, type ObjectOwner } from "./find.js";

/** Helm refuses to take over an object that it has not created. */
function adviseOnRelease(ref: NamedObject, { latest, holder }: FormerOwner, owner: ObjectOwner): Fix {
  const object = `${ref.kind} ${ref.name}`;
  if (wasUninstalled(latest)) return advise`install ${owner.name} again, whose revision ${holder.number} had ${object}`;
  if (holder !== latest)
    return advise`bring ${object} back in ${owner.source}, which last had it in revision ${holder.number}, and ${owner.apply}`;
  // Helm may delete a hook again as soon as it has run.
  if (findInRevision(latest, ref)?.events) return changeIn(owner, ref);
  return advise`${owner.apply}, because ${owner.name} contains ${object}`;
}

/** An object that is made by hand would get none of the generator's later edits. */
function adviseOnGenerator(context: CheckContext, ref: NamedObject, user: NamedObject | undefined): Fix | undefined {
  const generated = listGenerated(context, ref).at(0) ?? (hasGeneratedName(ref) ? ref : undefined);
  if (!generated || !user) return undefined;
  const name = withoutContentHash(generated.name);
  return advise`let kustomize add the hash: refer to ${ref.kind} ${name} by its generator's name, give the generator and ${formatObject(user)} the same namespace in one kustomization, and apply that again`;
}

/** Returns the step that takes the place of a creation, if the object has an owner that creates it. */
export function adviseOnCreator(context: CheckContext, { object, neededBy }: FixWrite): Fix | undefined {
  const former = findFormerOwner(context.informers, object);
  if (!former) return adviseOnGenerator(context, object, neededBy);
  const isOfUser = neededBy && findInRevision(former.latest, neededBy);
  // The user's marks tell whether Flux runs the release.
  const owner = isOfUser ? findOwnerOf(context, neededBy)?.owner : undefined;
  return adviseOnRelease(object, former, owner ?? helmOwner(former.latest.release));
}

/** A chart may expect such an object to exist, or make it only with some value. Nothing in the cluster says which. */
export function unlessOwnerCreates(context: CheckContext, { neededBy }: FixWrite, step: Fix): Fix {
  const owner = neededBy && findOwnerOf(context, neededBy)?.owner;
  return owner ? ifSo(say`unless it should come from ${owner.source}`, step) : step;
}
