/** Says what a recording cannot tell, and what a rehearsal leaves out of it. Pure. */

import type { ManifestObject } from "../../../cluster/manifests/read.js";
import { pluralize } from "../../../diagnosis/check/report.js";
import { formatList, formatTarget, keyOfObject } from "../../../diagnosis/findings/finding.js";
import { WORKLOADS } from "../../../diagnosis/objects/workloads.js";
import { NoVerdictError } from "../types.js";
import type { ObjectName, Recording, RecordingGap } from "./folder.js";
import { AMBIENT_KINDS } from "./selection.js";

const ADVICE: Readonly<Record<RecordingGap, (object: ObjectName) => string>> = {
  kind: ({ kind }) => `Record again as a user who may list the kind ${kind}`,
  namespace: ({ namespace }) => `Record the namespace ${namespace} too, or name yours with -n`,
  "cluster scope": () => "Record again without -n",
};

/** The deletion of these loses data. */
const HOLDS_DATA = new Set(["Namespace", "PersistentVolume"]);

/**
 * Throws if the verdict depends on an object that the recording does not cover, and otherwise returns such objects.
 * `released` are those of the recorded release.
 */
export function assertRecorded(
  recording: Recording,
  defined: readonly ObjectName[],
  released: readonly ObjectName[],
): ObjectName[] {
  const kept = new Set(defined.map(keyOfObject));
  const unknown: ObjectName[] = [];
  for (const object of [...released, ...defined]) {
    const gap = recording.findGap(object);
    if (!gap) continue;
    // Users leave these two out on purpose.
    const isOptional = gap === "cluster scope" || (gap === "kind" && object.kind === "Secret");
    const mayLoseData = HOLDS_DATA.has(object.kind) && !kept.has(keyOfObject(object));
    if (!isOptional || mayLoseData) {
      const recorded =
        gap === "namespace" ? `. It has the namespaces: ${formatList(recording.scope.namespaces ?? [])}` : "";
      throw new NoVerdictError(
        `${recording.folder} does not cover ${formatTarget(object)}${recorded}\n${ADVICE[gap](object)}`,
      );
    }
    unknown.push(object);
  }
  return unknown;
}

const CALLERS = ["ValidatingWebhookConfiguration", "MutatingWebhookConfiguration", "APIService"];

/** The texts have no recorded value, and no name of another application. */
export function listOmissions(
  recording: Recording,
  namespaces: ReadonlySet<string>,
  loaded: readonly ManifestObject[],
  hasInventedVolumes: boolean,
): string[] {
  const { folder } = recording;
  const loadedEntries = new Set(loaded.map(({ exported }) => exported?.details));
  const countOthers = (kinds: readonly string[]): number =>
    recording.list(kinds).filter((entry) => !loadedEntries.has(entry)).length;
  const [namespace] = namespaces;
  const relevant = [...AMBIENT_KINDS, ...CALLERS, "Namespace", "CustomResourceDefinition", "HorizontalPodAutoscaler"];
  const unread = relevant.filter((kind) => recording.findGap({ kind, namespace }));
  const workloads = countOthers([...WORKLOADS.keys()]);
  const callers = countOthers(CALLERS);

  const omissions = [`the nodes of ${folder}${workloads > 0 ? `, and ${pluralize(workloads, "other workload")}` : ""}`];
  if (callers > 0)
    omissions.push(`the webhooks and APIServices of ${folder} (${callers}), which may refuse or change objects`);
  if (unread.length > 0) omissions.push(`the kinds that ${folder} does not cover: ${unread.join(", ")}`);
  if (loaded.some(({ object }) => object.kind === "PersistentVolumeClaim"))
    omissions.push("the files on the recorded volumes, and the limits of their drivers");
  if (hasInventedVolumes)
    omissions.push(`the reclaim policy of the volumes that ${folder} lacks, which counts as Delete`);
  return omissions;
}
