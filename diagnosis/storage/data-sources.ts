/** Compares the data source of a pending claim with the claims and snapshots that exist. */
import type { PersistentVolumeClaim } from "../../client/api.js";
import { type NamedObject, type Phrase, say } from "../../client/explanations/phrase.js";
import { dataSourceOf, hasPopulator } from "../../controllers/volume/provisioner/source.js";
import type { CheckContext } from "../context.js";
import { formatList } from "../findings/finding.js";
import { timeOf } from "../objects/fields.js";
import { listCustom } from "../references/custom-kinds.js";
import { findObject, namespacesWith, similarNames } from "../references/names.js";

const MAX_SIMILAR = 3;

/** Returns the near misses of a data source that does not exist. */
export function describeMissingSource(context: CheckContext, claim: PersistentVolumeClaim): Phrase[] {
  const source = dataSourceOf(claim);
  if (!source || hasPopulator(claim) || claim.spec.dataSourceRef?.namespace) return [];
  const { kind, name } = source;
  const target = { kind, namespace: claim.metadata.namespace, name };
  if (findObject(context, target)) return [];
  const isItself = (otherKind: string, other: string): boolean =>
    otherKind === "PersistentVolumeClaim" && other === claim.metadata.name;

  const facts: Phrase[] = [];
  const namespaces = namespacesWith(context, target);
  if (namespaces.length > 0)
    facts.push(
      say`${kind} ${name} exists in namespace ${formatList(namespaces)}`,
      say`a data source is looked up only in the claim's own namespace, ${target.namespace}`,
    );
  const twin = kind === "VolumeSnapshot" ? "PersistentVolumeClaim" : "VolumeSnapshot";
  if (!isItself(twin, name) && findObject(context, { ...target, kind: twin }))
    facts.push(say`there is a ${twin} with this name`);
  const similar = similarNames(context, target).filter((other) => !isItself(kind, other));
  return [...facts, ...similar.slice(0, MAX_SIMILAR).map((other) => say`a similar name exists: ${other}`)];
}

/** Finds the latest usable snapshot of a claim's name. Those of the `successor`, a later claim of that name, lack the files. */
export function findSnapshotOf(context: CheckContext, claim: NamedObject, successor?: PersistentVolumeClaim) {
  const until = timeOf(successor?.metadata.creationTimestamp) || Infinity;
  return listCustom<{ source?: { persistentVolumeClaimName?: string } }>(context, "VolumeSnapshot", claim.namespace)
    .filter((each) => each.spec?.source?.persistentVolumeClaimName === claim.name && Object(each).status?.readyToUse)
    .filter(({ metadata }) => !metadata.deletionTimestamp && timeOf(metadata.creationTimestamp) < until)
    .sort((a, b) => timeOf(a.metadata.creationTimestamp) - timeOf(b.metadata.creationTimestamp))
    .at(-1)?.metadata.name;
}
