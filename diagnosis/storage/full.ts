/** Explains a claim that has no room left, and says how claims can grow. */

import { addQuantity, formatQuantity, quantityValue } from "../../api/machinery/quantity.js";
import type { PersistentVolumeClaim } from "../../client/api.js";
import { command, formatPatch, kubectlPatch } from "../../client/explanations/commands.js";
import { refOf } from "../../client/explanations/journal.js";
import { advise, type Fix, type Phrase, say, writing } from "../../client/explanations/phrase.js";
import { migratedDriver } from "../../client/helpers/attachable-volumes.js";
import type { Informers } from "../../client/index.js";
import { claimClass, type StorageClass } from "../../controllers/volume/api.js";
import { findDriverModel } from "../../controllers/volume/driver/models.js";
import type { CheckContext } from "../context.js";
import { inSteps } from "../findings/fix-steps.js";
import { findClass } from "../objects/volumes.js";
import type { ClaimStorage, VolumeUsage } from "./record.js";

const UNITS = ["Ki", "Mi", "Gi", "Ti", "Pi"];

/** Formats a size with at most one decimal place, such as `3.5Mi`. */
function formatSize(bytes: number): string {
  const exponent = Math.min(UNITS.length, Math.floor(Math.log2(Math.max(1, bytes)) / 10));
  return exponent === 0 ? `${bytes} B` : `${Number((bytes / 1024 ** exponent).toFixed(1))}${UNITS[exponent - 1]}`;
}

export const describeUsage = ({ usedBytes, capacityBytes }: VolumeUsage): Phrase =>
  say`${formatSize(usedBytes)} of ${formatSize(capacityBytes)} used (${Math.round((100 * usedBytes) / Math.max(1, capacityBytes))} %)`;

export const hasExpandingDriver = (storageClass: StorageClass | undefined): storageClass is StorageClass =>
  !!storageClass && !!findDriverModel(migratedDriver(storageClass.provisioner) ?? storageClass.provisioner)?.expand;

/** Returns undefined if the driver of the claims' class cannot expand volumes. The claims must have the same class. */
export function expandClaims(
  informers: Informers,
  claims: readonly PersistentVolumeClaim[],
  size: string,
): Fix | undefined {
  const [{ metadata }] = claims;
  const storageClass = findClass(informers, claimClass(claims[0]));
  if (!hasExpandingDriver(storageClass)) return undefined;

  const names = claims.map((claim) => claim.metadata.name ?? "");
  const patch = formatPatch({ spec: { resources: { requests: { storage: size } } } });
  const targets = ["pvc", ...names, "-n", metadata.namespace ?? ""];
  const args = ["--type=merge", "-p", patch];
  // Several claims come from one template, so the first stands for all.
  const object = refOf("PersistentVolumeClaim", claims[0]);
  const expand = writing({ object, verb: "patch", args }, command("kubectl", "patch", ...targets, ...args));
  const allow = kubectlPatch(refOf("StorageClass", storageClass), { allowVolumeExpansion: true });
  return inSteps([
    ...(storageClass.allowVolumeExpansion ? [] : [advise`allow the class to expand volumes: ${allow}`]),
    advise`expand the claims: ${expand}`,
  ]);
}

/** Also for a claim that a write has found full, whatever its usage is now. */
export function adviseOnFullClaim(
  { informers }: CheckContext,
  { ref, claim, volume, usage }: ClaimStorage,
): { readonly cause: Phrase; readonly facts: readonly Phrase[]; readonly fix: Fix | undefined } {
  const cause = usage ? say`claim ${ref.name} is full: ${describeUsage(usage)}` : say`claim ${ref.name} is full`;
  const capacity = volume?.spec.capacity?.storage ?? "0";
  const request = claim?.spec.resources?.requests?.storage ?? "0";
  if (quantityValue(request) > quantityValue(capacity))
    return { cause, facts: [say`it already requests ${request}, but its volume has not grown yet`], fix: undefined };

  const doubled = formatQuantity(addQuantity(capacity, capacity));
  const expand = claim && expandClaims(informers, [claim], doubled);
  return expand
    ? { cause, facts: [], fix: expand }
    : { cause, facts: [say`no driver can expand its volume`], fix: advise`free some space on claim ${ref.name}` };
}
