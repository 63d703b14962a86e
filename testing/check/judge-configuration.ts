/** Finds the changes of an upgrade that do not take effect, and the Secrets that change although nobody has asked. Pure. */
import path from "node:path";
import { isDeepStrictEqual } from "node:util";
import type { NamedObject } from "../../client/explanations/phrase.js";
import { isCrd } from "../../cluster/manifests/order.js";
import { formatList } from "../../diagnosis/findings/finding.js";
import { ignoredCodesOf } from "../../diagnosis/findings/ignored.js";
import type { Conclusion } from "./findings.js";
import type { RehearsedRevisions } from "./judge-findings.js";
import { indexOf, nameOf } from "./needs.js";
import type { ChangedSecret, StaleVariables } from "./record.js";
import { asksForRestart } from "./restarters.js";

/** Selects the Secrets that have a `StaleSecret` finding, which says more. */
type IsReported = (secret: NamedObject) => boolean;

function isIntended(stale: StaleVariables): boolean {
  const isSilencedSecret = stale.source.kind === "Secret" && stale.silencedCodes.includes("StaleSecret");
  return stale.holdsPodsBack || isSilencedSecret || asksForRestart(stale);
}

export function judgeVariables(all: readonly StaleVariables[], isReported: IsReported): Conclusion[] {
  const unintended = all.filter((stale) => !stale.isInvented && !isIntended(stale) && !isReported(stale.source));
  return unintended.map(({ workload, source, variables, silencedCodes }) => ({
    severity: "warning",
    code: "StaleVariables",
    object: workload,
    cause: `${source.kind} ${source.name} has changed, but the running pods keep their old variables: ${formatList(variables)}`,
    facts: ["the upgrade does not replace these pods, so each gets the change only at its next start"],
    fix: `add an annotation with a checksum of the ${source.kind}'s data to the pod template`,
    silencedCodes,
  }));
}

export function judgeSecrets(secrets: readonly ChangedSecret[], isReported: IsReported): Conclusion[] {
  return secrets.flatMap(({ object, keys, isHook, isReadByWorkload, silencedCodes }): Conclusion[] => {
    const generated = keys.filter(({ change }) => change === "generated").map(({ key }) => key);
    const isOnlyForHooks = isHook && !isReadByWorkload;
    if (generated.length === 0 || isOnlyForHooks || isReported(object)) return [];
    return [
      {
        severity: "warning",
        code: "RegeneratedSecret",
        object,
        cause: `every upgrade generates new values for Secret ${object.name} (keys: ${formatList(generated.sort())})`,
        facts: ["old pods, clients and stored data may still have the previous ones"],
        fix: "keep the existing values with Helm's function lookup, or take them from the chart's values",
        silencedCodes,
      },
    ];
  });
}

/** The folder of the chart or of a subchart, unlike `templates/crds`. */
const CRDS_FOLDER = /^(charts\/[^/]+\/)*crds\//;

/** Helm installs that folder with a release, and ignores it in an upgrade. A change of metadata alone affects no object. */
export function judgeCrdsFolder({ current, old }: RehearsedRevisions, chartPath: string): Conclusion[] {
  if (!current.chart || !old) return [];
  const former = indexOf(old);
  const conclusions: Conclusion[] = [];
  for (const [key, item] of indexOf(current)) {
    const file = path.relative(chartPath, item.file).replaceAll(path.sep, "/");
    const before = former.get(key);
    if (!isCrd(item.object) || !CRDS_FOLDER.test(file)) continue;
    if (isDeepStrictEqual(before?.object.spec, item.object.spec)) continue;
    conclusions.push({
      severity: "warning",
      code: "UnappliedCRD",
      object: nameOf(item, current),
      cause: `this CRD ${before ? "has changed" : "is new"}, but helm upgrade never applies the folder crds`,
      facts: [],
      fix: "apply the file with kubectl apply --server-side before the upgrade",
      silencedCodes: ignoredCodesOf(item.object),
    });
  }
  return conclusions;
}
