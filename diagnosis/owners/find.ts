/** Finds the tool that keeps an object as its own source says, and so refuses or undoes a change by hand. */

import { advise, type Fix, type NamedObject, type Phrase, say } from "../../client/explanations/phrase.js";
import type { Informers } from "../../client/index.js";
import type { CheckContext } from "../context.js";
import { formatObject } from "../findings/finding.js";
import { hasGeneratedName } from "../objects/generated-names.js";
import { type GitOpsOwner, gitOpsOwnerOf } from "../objects/gitops-marks.js";
import {
  findReleaseOfHook,
  type HelmRevision,
  includesObject,
  listCurrent,
  listReleases,
  listRevisionsOf,
  wasUninstalled,
} from "../objects/helm-records.js";
import { type CheckSubject, helmHooksOf, subjectOf, WORKLOADS } from "../objects/workloads.js";
import { findObject } from "../references/names.js";
import { podReferences } from "../references/table.js";

export interface ObjectOwner {
  readonly name: Phrase;
  /** Where the user makes a change. */
  readonly source: Phrase;
  /** What brings that change to the cluster, in the imperative. */
  readonly apply: Phrase;
  /** Set if a changed object gets a new name, so that the old one need not be deleted. */
  readonly renames?: true;
}

export interface ManagedSubject {
  readonly subject: CheckSubject;
  readonly owner: ObjectOwner;
}

export const changeIn = ({ source, apply }: ObjectOwner, ref: NamedObject): Fix =>
  advise`change ${formatObject(ref)} in ${source}, and ${apply}`;

export function helmOwner(release: string): ObjectOwner {
  const name = say`Helm release ${release}`;
  return { name, source: say`the chart or the values of ${name}`, apply: say`upgrade the release` };
}

function gitOpsOwner({ kind, namespace, name: own }: GitOpsOwner): ObjectOwner {
  const qualified = namespace ? `${namespace}/${own}` : own;
  if (kind === "Application") {
    const name = say`Argo CD's Application ${qualified}`;
    return { name, source: say`the source of ${name}`, apply: say`let Argo CD sync it` };
  }
  const name = say`Flux's ${kind} ${qualified}`;
  const source = kind === "HelmRelease" ? say`the chart or the values of ${name}` : say`the source of ${name}`;
  return { name, source, apply: say`let Flux reconcile it` };
}

const GENERATOR: ObjectOwner = {
  name: say`a kustomization's generator`,
  source: say`the kustomization that generates it`,
  apply: say`apply that again`,
  renames: true,
};

const KUSTOMIZATION: ObjectOwner = {
  name: say`a kustomization`,
  source: say`its kustomization`,
  apply: say`apply that again`,
};

/** Only kustomize writes the hash into a reference. */
const usesGeneratedObject = (subject: CheckSubject): boolean =>
  WORKLOADS.has(subject.ref.kind) &&
  !subject.object.metadata.ownerReferences?.length &&
  podReferences(subject).some(hasGeneratedName);

/** An object that a release has left behind keeps its annotations, but no upgrade touches it. */
function findRelease(informers: Informers, { ref, object }: CheckSubject): string | undefined {
  if (helmHooksOf(object).length > 0) return findReleaseOfHook(informers, ref)?.name;
  const revisions = listCurrent(listRevisionsOf(informers, object));
  return revisions.find((revision) => revision.read().isUnreadable || includesObject(revision, ref))?.release;
}

const isGenerated = ({ ref, object }: CheckSubject): boolean =>
  hasGeneratedName(ref) && !object.metadata.ownerReferences?.length;

/** A HelmRelease runs Helm itself. A chart can copy the marks of the others, and a generator is a part of their source. */
function findOwner(informers: Informers, subject: CheckSubject): ObjectOwner | undefined {
  const marked = gitOpsOwnerOf(subject.object);
  if (marked?.kind === "HelmRelease") return gitOpsOwner(marked);
  const release = findRelease(informers, subject);
  if (release) return helmOwner(release);
  if (isGenerated(subject)) return GENERATOR;
  if (marked) return gitOpsOwner(marked);
  return usesGeneratedObject(subject) ? KUSTOMIZATION : undefined;
}

export function findOwnerOf(context: CheckContext, ref: NamedObject): ManagedSubject | undefined {
  const object = findObject(context, ref);
  const subject = object && subjectOf(ref.kind, object);
  const owner = subject && findOwner(context.informers, subject);
  return owner && { subject, owner };
}

export interface FormerOwner {
  readonly latest: HelmRevision;
  /** The last revision that has the object. */
  readonly holder: HelmRevision;
}

/** Finds the release that has or had a missing object. One that is installed comes first, and then one that still has it. */
export function findFormerOwner(informers: Informers, ref: NamedObject): FormerOwner | undefined {
  const owners = listReleases(informers).flatMap((revisions) => {
    const holder = revisions.find((revision) => includesObject(revision, ref));
    return holder ? { latest: revisions[0], holder } : [];
  });
  const installed = owners.filter(({ latest }) => !wasUninstalled(latest));
  return installed.find(({ latest, holder }) => latest === holder) ?? installed.at(0) ?? owners.at(0);
}
