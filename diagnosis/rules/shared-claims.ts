/** Reports claim templates and Helm releases that give the same claim name. A StatefulSet uses whichever claim has that name. */

import { isKind } from "../../api/kinds/conventions.js";
import { matchesLabelSelector } from "../../api/kinds/labels.js";
import type { StatefulSet } from "../../client/api.js";
import { say } from "../../client/explanations/phrase.js";
import type { Informers } from "../../client/index.js";
import { isOrdinalInRange, startOrdinal } from "../../controllers/statefulset/identity.js";
import type { CheckRule } from "../context.js";
import { nameFrom } from "../findings/cause-id.js";
import { formatList, type RawFinding } from "../findings/finding.js";
import { includesObject, isKeptByUpgrade, listCurrent, listReleases, releaseNameOf } from "../objects/helm-records.js";
import { findClaim, findSetsByClaimPrefix } from "../objects/volumes.js";

const templateNamesOf = ({ spec }: StatefulSet): string[] =>
  (spec.volumeClaimTemplates ?? []).map(({ metadata }) => metadata?.name ?? "");

/** Returns the lowest ordinal that both sets have. */
function findSharedOrdinal(a: StatefulSet, b: StatefulSet): number | undefined {
  const ordinal = Math.max(startOrdinal(a), startOrdinal(b));
  return isOrdinalInRange(a, ordinal) && isOrdinalInRange(b, ordinal) ? ordinal : undefined;
}

/** Returns the set's first claim, if its labels show that the other set has created it. */
function findTakenClaim(
  informers: Informers,
  set: StatefulSet,
  other: StatefulSet,
  prefix: string,
): string | undefined {
  const claim = findClaim(informers, set.metadata.namespace, `${prefix}-${startOrdinal(set)}`);
  const isFrom = ({ spec }: StatefulSet): boolean => matchesLabelSelector(spec.selector, claim?.metadata.labels);
  return set.spec.replicas !== 0 && isFrom(other) && !isFrom(set) ? claim?.metadata.name : undefined;
}

export const checkSharedClaims: CheckRule = ({ informers }, { ref, object }) => {
  if (!isKind(object, "StatefulSet", ref.kind)) return [];
  const names = templateNamesOf(object);
  return [...new Set(names)].flatMap((name) => {
    const prefix = `${name}-${ref.name}`;
    const field = `spec.volumeClaimTemplates[${name}]`;
    const common = { severity: "warning", code: "SharedClaim", object: ref, field, isMismatch: true } as const;
    const findings: RawFinding[] = [];
    if (names.indexOf(name) !== names.lastIndexOf(name)) {
      const message = say`several claim templates are named ${name}, so each pod gets only one claim, from the last of them`;
      findings.push({ ...common, message });
    }
    for (const other of findSetsByClaimPrefix(informers, ref.namespace ?? "", prefix)) {
      const { name: otherName = "", deletionTimestamp } = other.metadata;
      if (otherName === ref.name || deletionTimestamp) continue;
      const ordinal = findSharedOrdinal(object, other);
      const taken = ordinal === undefined && findTakenClaim(informers, object, other, prefix);
      if (ordinal === undefined && !taken) continue;
      // The order is fixed, so that both sets have the same finding, which a report prints once.
      const [first, second] = [ref.name, otherName].sort();
      const describe = (set: string) => say`template ${prefix.slice(0, -set.length - 1)} of statefulset ${set}`;
      findings.push({
        ...common,
        field: "",
        message: taken
          ? say`it has taken over the claim ${taken}, which statefulset ${otherName} has retained`
          : say`${first}-${ordinal} and ${second}-${ordinal} get the same claim, ${prefix}-${ordinal}`,
        facts: [say`${describe(first)} and ${describe(second)} both give that name`],
      });
    }
    return findings;
  });
};

/** Helm checks an object's owner only when a release first gets it, and not at all with `--take-ownership`. */
export const checkReleasesOfClaim: CheckRule = ({ informers }, { ref, object }) => {
  if (!releaseNameOf(object)) return [];
  const names = listReleases(informers)
    .filter((revisions) => listCurrent(revisions).some((revision) => includesObject(revision, ref)))
    .map(([{ namespace, release }]) => nameFrom(ref.namespace, { namespace, name: release }));
  if (names.length < 2) return [];
  const message = say`Helm releases ${formatList(names.sort())} each contain this claim`;
  const facts = isKeptByUpgrade(object)
    ? []
    : [say`Helm may delete it as soon as one of them drops it or is uninstalled`];
  return [{ severity: "warning", code: "SharedClaim", message, facts }];
};
