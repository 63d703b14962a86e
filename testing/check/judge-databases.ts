/** Decides whether the new image of a database can open the data of the old one, without running either. Pure. */
import type { NamedObject } from "../../client/explanations/phrase.js";
import { formatList } from "../../diagnosis/findings/finding.js";
import { findDataConflict } from "../../simulation/images/data-formats.js";
import type { Conclusion } from "./findings.js";
import type { Inventory, StockedDatabase, StockedObject } from "./record.js";

const listDatabases = ({ objects }: Inventory): [StockedDatabase, StockedObject][] =>
  [...objects.values()].flatMap((owner) =>
    (owner.workload?.databases ?? []).map((database): [StockedDatabase, StockedObject] => [database, owner]),
  );

const sharesData = (old: StockedDatabase, current: StockedDatabase): boolean =>
  old.folder === current.folder && old.disks.some((disk) => current.disks.includes(disk));

function compare(old: StockedDatabase, current: StockedDatabase, owner: StockedObject): Conclusion | undefined {
  const conflict = findDataConflict(old.release, current.release);
  if (!conflict) return undefined;
  const doubts: string[] = [];
  if (!conflict.isCertain) doubts.push("whether the server refuses the data depends on what the old one has written");
  if (!old.isOfficial || !current.isOfficial)
    doubts.push("mockube knows only the official image, and another one may convert the data by itself");
  if (current.converters.length > 0) doubts.push(`${formatList(current.converters)} may convert the data first`);
  return {
    severity: doubts.length > 0 ? "warning" : "error",
    code: "IncompatibleData",
    object: owner.object,
    cause: `${current.image} ${doubts.length > 0 ? "may not" : "cannot"} open the data that ${old.image} has left on volume ${current.volume}`,
    facts: [conflict.reason, ...doubts],
    fix: `keep the version of ${old.image} in container ${current.container} until you have migrated the data`,
    silencedCodes: owner.silencedCodes,
  };
}

/** `isFailing` selects the workloads with an error of their own, such as a simulated server that has refused the data. */
export function judgeDatabases(
  { before, after }: { readonly before: Inventory; readonly after: Inventory },
  isFailing: (object: NamedObject) => boolean,
): Conclusion[] {
  const former = listDatabases(before).map(([database]) => database);
  return listDatabases(after).flatMap(([current, owner]) => {
    const old = former.find((each) => sharesData(each, current));
    return (old && !isFailing(owner.object) && compare(old, current, owner)) || [];
  });
}
