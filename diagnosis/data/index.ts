/** Reports what changes have done to the data on persistent volumes. No finding ever says that data is safe. */

import { NAMESPACES } from "../../client/api.js";
import { say } from "../../client/explanations/phrase.js";
import type { CheckContext } from "../context.js";
import { formatObject, keyOfObject, namesOf, type RawFinding } from "../findings/finding.js";
import { IGNORE_WARNINGS, ignoredCodesOf, isIgnored } from "../findings/ignored.js";
import { findClaim } from "../objects/volumes.js";
import { isSilenced } from "../rules/index.js";
import { describeLoss, type FindingAddress, LOSS_CODES, reportLeftData } from "./findings.js";
import { findLeftData } from "./left-behind.js";
import { findChangedPasswords } from "./passwords.js";
import { createScope } from "./scope.js";

function withSilencingHint({ rehearsal }: CheckContext, finding: RawFinding): RawFinding {
  // The check of a path has a way to acknowledge one loss, whereas the annotation would cover later ones too.
  if (finding.severity === "note" || (rehearsal && LOSS_CODES.has(finding.code))) return finding;
  const hint = say`if this is deliberate, the annotation ${`${IGNORE_WARNINGS}=${finding.code}`} on ${formatObject(finding.object)} silences it`;
  return { ...finding, facts: [...(finding.facts ?? []), hint] };
}

/** `home` is the namespace of the findings. It differs from `namespace` if a release in `home` has dropped that. */
function checkNamespace(context: CheckContext, namespace: string, home = namespace): RawFinding[] {
  const { informers, dataHistory } = context;
  const volumes = dataHistory.volumesOf(namespace)?.entries;
  if (!volumes?.size) return [];
  const scope = createScope(context, namespace, volumes);
  // The workload may be gone, so its claims and its namespace can silence a finding too.
  const isIgnoredByUser = (finding: FindingAddress): boolean =>
    isSilenced(context, finding) ||
    isIgnored(finding, ignoredCodesOf(informers.informer(NAMESPACES).get("", home))) ||
    finding.concerns?.every(({ name }) => isIgnored(finding, ignoredCodesOf(findClaim(informers, namespace, name)))) ===
      true;
  const passwords = findChangedPasswords(scope, dataHistory.forNamespace(namespace)?.hooks.entries.values() ?? []);
  return [
    ...reportLeftData(scope, findLeftData(scope), isIgnoredByUser),
    ...passwords.filter((finding) => !isIgnoredByUser(finding)),
  ].map((finding) => withSilencingHint(context, finding));
}

/** Data that was on the claim needs its old directory back. The fix for a new database would start an empty one. */
export function withoutRivalFixes(findings: readonly RawFinding[]): RawFinding[] {
  const hidden = new Set(findings.flatMap(({ code, object }) => (code === "HiddenData" ? keyOfObject(object) : [])));
  return findings.filter(({ code, object }) => code !== "DataNotOnClaim" || !hidden.has(keyOfObject(object)));
}

/** Says how a change has left behind each volume that is about to be erased. */
export function explainDoomedData(context: CheckContext, namespace: string) {
  const scope = createScope(context, namespace, context.dataHistory.volumesOf(namespace)?.entries ?? new Map());
  return findLeftData(scope)
    .filter(({ fate }) => fate === "doomed")
    .map((left) => ({ volume: left.volume, facts: describeLoss(scope, [left]) }));
}

export function findDataProblems(context: CheckContext, namespace?: string): RawFinding[] {
  const { informers, dataHistory } = context;
  const names = namespace ? [namespace] : namesOf(informers.informer(NAMESPACES).list());
  const ofDropped = dataHistory.listDroppedNamespaces().flatMap((name) => {
    const records = [...(dataHistory.volumesOf(name)?.entries.values() ?? [])];
    const home = records.find(({ droppedBy }) => droppedBy)?.droppedBy?.namespace;
    return home && [undefined, name, home].includes(namespace || undefined) ? checkNamespace(context, name, home) : [];
  });
  return [
    ...names.flatMap((name) => (dataHistory.forNamespace(name) ? checkNamespace(context, name) : [])),
    ...ofDropped,
  ];
}
