import { say } from "../../client/explanations/phrase.js";
import { evidenceOf } from "../causes/containers.js";
import { activeContainersOf } from "../containers/inspected.js";
import { findInnermostMount } from "../containers/server-directory.js";
import type { CheckRule } from "../context.js";
import type { RawFinding } from "../findings/finding.js";
import { claimRefOf } from "../objects/volumes.js";
import { startEmpty } from "../storage/recipes.js";

export const checkUnfinishedScripts: CheckRule = (context, subject) =>
  activeContainersOf(context, subject).flatMap((target): RawFinding[] => {
    const folder = evidenceOf(context, target).unfinishedFolder;
    if (folder === undefined) return [];
    const { pod, container } = target;
    const mount = findInnermostMount(container, folder);
    const claim = pod.spec.volumes?.find(({ name }) => name === mount?.name)?.persistentVolumeClaim?.claimName;
    const place = claim ? say`claim ${claim}` : folder;
    return [
      {
        severity: "warning",
        code: "IncompleteData",
        object: subject.ref,
        field: "",
        message: say`the database in pod ${pod.metadata.name} may lack data, because its first start ended before its init scripts had finished`,
        facts: [say`init scripts run only in an empty data directory, and ${place} already has a database`],
        fix: claim ? startEmpty([claimRefOf(pod.metadata.namespace, claim)]) : undefined,
      },
    ];
  });
