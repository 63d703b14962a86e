/** Words the removals that nobody has acknowledged, and joins them with the diagnosis's findings about the same claims. Pure. */
import { LOSS_CODES } from "../../diagnosis/data/findings.js";
import type { FindingCode } from "../../diagnosis/findings/codes.js";
import { formatList, formatObject, keyOfObject } from "../../diagnosis/findings/finding.js";
import { type Allowances, groupNameOf } from "./allowances.js";
import { createFinding } from "./findings.js";
import { withFact } from "./judge-findings.js";
import { indexOf } from "./needs.js";
import type { ObservedFinding } from "./record.js";
import type { Removal } from "./removals.js";
import type { FileFinding, RenderedUnit } from "./types.js";

const DELETIONS: Readonly<Record<string, string>> = {
  CustomResourceDefinition: "the upgrade deletes this CRD, and with it every object of its kind in the cluster",
  Namespace: "the upgrade deletes this Namespace, and with it every object in it",
  PersistentVolume: "the upgrade deletes this PersistentVolume",
};

const CONDITIONS = {
  manual: "Argo CD deletes it only when a person asks it to prune, or confirms the deletion",
  race: "its owner changes, and the old one deletes it unless the new one has taken it over by then",
};

const isWarning = ({ harm, condition }: Removal): boolean =>
  harm === "protected" || harm === "moved" || condition === "manual";

function describe(group: readonly Removal[]): [FindingCode, string] {
  const [{ harm, object, movedTo, condition }] = group;
  const data = `the data on claim ${formatList(group.map((removal) => removal.object.name))}`;
  if (harm === "deleted") return ["DeletedObject", DELETIONS[object.kind]];
  if (harm === "moved")
    return [
      "MovedObject",
      `it has moved to ${movedTo}. If this path is pruned before that one is applied, it is deleted`,
    ];
  if (harm === "erased" && condition) return ["ErasedClaim", `${data} can be erased`];
  if (harm === "erased") return ["ErasedClaim", `${data} is erased, because the upgrade deletes the claim`];
  if (harm === "released")
    return ["StrandedClaim", `${data} is left behind: the upgrade deletes the claim, and its volume is retained`];
  if (harm === "protected")
    return ["StrandedClaim", `${data} is left behind: the claim is protected, and its workload is removed`];
  return ["StrandedClaim", `${data} is left behind: no workload uses the claim any more`];
}

/** The claims of a template share a finding. */
const groupRemovals = (removals: readonly Removal[]): Removal[][] => [
  ...Map.groupBy(removals, (each) =>
    keyOfObject({ ...each.object, name: `${groupNameOf(each)} ${each.harm}` }),
  ).values(),
];

/** The claims of a template are reported at their StatefulSet. */
function describeRemovals({ old, path }: RenderedUnit, removals: readonly Removal[]): [FileFinding, Removal[]][] {
  const definitions = old && indexOf(old);
  return groupRemovals(removals).map((group) => {
    const [first] = group;
    const [code, cause] = describe(group);
    const object = first.template?.set ?? first.object;
    const users = first.template ? [] : (first.users ?? []);
    const facts = users.length > 0 ? [`before: ${formatList(users.map(formatObject))} used it`] : [];
    if (first.condition) facts.unshift(CONDITIONS[first.condition]);
    // The line of the old definition says nothing about the new file.
    const place = { file: definitions?.get(keyOfObject(object))?.file ?? path };
    const finding = createFinding(code, object, [cause, ...facts].join("\n"), place);
    return [{ ...finding, severity: isWarning(first) ? "warning" : "error" }, group];
  });
}

export function reportRemovals(
  unit: RenderedUnit,
  observed: readonly ObservedFinding[],
  removals: readonly Removal[],
  allowed: Allowances,
): FileFinding[] {
  const byKey = new Map(removals.map((removal) => [keyOfObject(removal.object), removal]));
  const unreported = new Set(removals.filter((removal) => !allowed.covers(removal)));
  function withAdvice(finding: FileFinding, about: readonly Removal[]): FileFinding {
    const lines = groupRemovals(about).map(([first]) => allowed.adviseOn(unit, first));
    return withFact(finding, lines.join("\n"));
  }

  /** A later step shows an erasure again once it has happened, and what still names a deleted object is its effect. */
  function isRepetition({ finding: { code }, subject }: ObservedFinding, open: readonly Removal[]): boolean {
    if (code === "ErasedClaim") return open.length > 0 && !open.some((removal) => unreported.has(removal));
    const removal = code === "UndefinedObject" && subject ? byKey.get(keyOfObject(subject)) : undefined;
    return removal !== undefined && !allowed.covers(removal) && !isWarning(removal);
  }

  // An error of the diagnosis has more evidence than the ledger, so it stands for the removal. Anything milder gives way,
  // and so does an error that would state as certain what has a condition.
  const findings: FileFinding[] = [];
  for (const observation of observed) {
    const { finding, claims = [] } = observation;
    const about = claims.flatMap((claim) => byKey.get(keyOfObject(claim)) ?? []);
    const open = about.filter((removal) => !allowed.covers(removal) && !isWarning(removal) && !removal.condition);
    if (isRepetition(observation, open)) continue;
    const isLoss = LOSS_CODES.has(finding.code);
    const isAccountedFor = (isLoss || finding.isAboutFiles) && claims.length > 0 && about.length === claims.length;
    if (isLoss && finding.severity === "error" && open.length > 0) {
      for (const removal of open) unreported.delete(removal);
      findings.push(withAdvice(finding, open));
    } else if (!isAccountedFor) findings.push(finding);
  }
  const described = describeRemovals(unit, [...unreported]);
  return [...findings, ...described.map(([finding, group]) => withAdvice(finding, group))];
}
