/** Reports a claim that nothing names, beside a database that has no lasting volume. A template may have dropped the volume. */
import type { PersistentVolumeClaim } from "../../client/api.js";
import { say } from "../../client/explanations/phrase.js";
import { parentAndOrdinal } from "../../controllers/statefulset/identity.js";
import { findInnermostMount, findServerDirectory } from "../containers/server-directory.js";
import { currentConfig } from "../containers/settings.js";
import type { CheckContext, CheckRule } from "../context.js";
import { withOfficialImages } from "../evidence/mapped-servers.js";
import { findSetsByClaimPrefix, listClaimsByIndex } from "../objects/volumes.js";
import { podSpecField, podSpecOf, podsOf, templateOf } from "../objects/workloads.js";
import { select } from "../references/selectors.js";
import { findLastMount } from "../storage/users.js";

/** The workloads after which a claim may be named: `shop-db-data` gives `shop`, `shop-db` and itself. */
function namesakeKeys({ metadata: { namespace, name = "" } }: PersistentVolumeClaim): string[] {
  const words = name.split("-");
  return words.map((_, i) => `${namespace}/${words.slice(0, i + 1).join("-")}`);
}

/** A claim that was mounted once has the findings about data that is left behind. */
function isUnused(context: CheckContext, { metadata, spec }: PersistentVolumeClaim): boolean {
  const { namespace = "", name = "", deletionTimestamp, ownerReferences } = metadata;
  if (deletionTimestamp || ownerReferences || findLastMount(context, namespace, spec.volumeName)) return false;
  if (findSetsByClaimPrefix(context.informers, namespace, parentAndOrdinal(name).parent).length > 0) return false;
  return [...select(context, { kind: "Pod", namespace }, {})]
    .flatMap((workload) => templateOf(workload)?.spec?.volumes ?? [])
    .every(({ persistentVolumeClaim }) => persistentVolumeClaim?.claimName !== name);
}

export const checkUnusedClaims: CheckRule = (context, subject) => {
  const { informers } = context;
  const { ref } = subject;
  const spec = withOfficialImages(context, podSpecOf(subject), podsOf(informers, subject));
  const find = currentConfig(informers, ref.namespace);
  const [unsaved] = spec.containers.flatMap((container) => {
    const directory = findServerDirectory(spec, container, find)?.directory;
    const mount = directory ? findInnermostMount(container, directory) : undefined;
    const isTemporary = spec.volumes?.some(({ name, emptyDir }) => name === mount?.name && emptyDir);
    return directory && (!mount || isTemporary) ? { directory, isTemporary } : [];
  });
  if (!unsaved) return [];
  const { directory, isTemporary } = unsaved;
  const namesakes = listClaimsByIndex(informers, "namesake", namesakeKeys, `${ref.namespace}/${ref.name}`);
  const claim = namesakes.find((namesake) => isUnused(context, namesake));
  if (!claim) return [];
  return [
    {
      // An emptyDir may be meant, as for a cache.
      severity: isTemporary ? "note" : "warning",
      code: "UnmountedClaim",
      field: podSpecField(ref, "volumes"),
      isMismatch: true,
      message: isTemporary
        ? say`no workload uses claim ${claim.metadata.name}, and the data directory ${directory} is on an emptyDir, so its data ends with the pod`
        : say`no workload uses claim ${claim.metadata.name}, and the data directory ${directory} is on no volume, so its data ends with the container`,
    },
  ];
};
