/** Tells the user of `up` or `exec`, once, that a claim waits for a default StorageClass. */

import {
  keyOf,
  PERSISTENT_VOLUME_CLAIMS,
  PERSISTENT_VOLUMES,
  type PersistentVolume,
  type PersistentVolumeClaim,
} from "../../../client/api.js";
import type { Informers } from "../../../client/index.js";
import type { Cluster } from "../../../cluster/index.js";
import { CLASSES, type StorageClass } from "../../../controllers/volume/api.js";
import {
  defaultClassCommand,
  needsDefaultClass,
  START_CLUSTER_WITH_STORAGE,
} from "../../../controllers/volume/default-class.js";
import { suggestCommand } from "../../advice/suggest-command.js";

/** The delay before warning. It lets the claim bind, or a StorageClass later in the same manifest be created. */
const GRACE_MS = 1000;

type NoticeCluster = Pick<Cluster, "informers" | "kubeconfigFile">;

/** Returns the command that gives this cluster a default StorageClass, if one of its classes can be that. */
export function suggestDefaultClass(cluster: NoticeCluster, classes: readonly StorageClass[]): string | undefined {
  const words = defaultClassCommand(classes);
  return words && suggestCommand(cluster.kubeconfigFile, ...words);
}

function suggestFix(command: "up" | "exec", annotate: string | undefined): string {
  if (command === "up") return `Run: ${annotate ?? START_CLUSTER_WITH_STORAGE}`;
  return `Use mockube exec --environment kind${annotate ? `, or run: ${annotate}` : ""}`;
}

/** A claim may be meant for such a volume, and `mockube why` says why the two do not match. */
const hasSpareVolume = (informers: Informers): boolean =>
  informers
    .informer<PersistentVolume>(PERSISTENT_VOLUMES)
    .list()
    .some(({ spec, status }) => !spec.storageClassName && status?.phase === "Available");

/**
 * Watches for a claim that is stuck because there is no default StorageClass, and warns once. Returns a function that
 * runs a final check and stops the watch.
 */
export function watchForMissingDefaultClass(
  cluster: NoticeCluster,
  command: "up" | "exec",
  warn: (line: string) => void,
): () => void {
  const { informers } = cluster;
  const claims = informers.informer<PersistentVolumeClaim>(PERSISTENT_VOLUME_CLAIMS);
  /** The claims without a class that were created since the last check. */
  const candidates: PersistentVolumeClaim[] = [];
  let timer: NodeJS.Timeout | undefined;

  const warnIfClaimIsWaiting = (): void => {
    clearTimeout(timer);
    timer = undefined;
    if (candidates.length === 0) return;

    const classes = informers.informer<StorageClass>(CLASSES).list();
    const newClaims = candidates.splice(0);
    const waitingClaim = newClaims
      .map(({ metadata: { namespace = "", name = "" } }) => claims.get(namespace, name))
      .find((claim) => claim && needsDefaultClass(claim, classes));
    if (!waitingClaim || hasSpareVolume(informers)) return;

    unwatch();
    const fix = suggestFix(command, suggestDefaultClass(cluster, classes));
    warn(`claim ${keyOf(waitingClaim)} is waiting, because this cluster has no default StorageClass. ${fix}`);
  };

  const add = (claim: PersistentVolumeClaim): void => {
    // Pass no StorageClasses, to test only whether the claim relies on a default. Whether a default exists is checked
    // after the delay.
    if (!needsDefaultClass(claim, [])) return;
    candidates.push(claim);
    timer ??= setTimeout(warnIfClaimIsWaiting, GRACE_MS).unref();
  };

  // Existing claims are parsed and passed to `add` only if their JSON contains "Pending".
  const unwatch = claims.handle({ add }, ['"Pending"']);
  warnIfClaimIsWaiting();
  return () => {
    warnIfClaimIsWaiting();
    unwatch();
  };
}
