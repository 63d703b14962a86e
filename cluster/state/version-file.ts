/** Records the Kubernetes version and the feature gates of a state folder. */

import { existsSync, readFileSync } from "node:fs";
import path from "node:path";
import {
  formatGateSettings,
  type GateSettings,
  parseGateSettings,
  toGateOverrides,
  validateGate,
} from "../../api/kinds/releases/gate-overrides.js";
import { getRelease, isOlderVersion, parseKubernetesVersion } from "../../api/kinds/releases/index.js";
import type { KubernetesVersion, Release } from "../../api/kinds/releases/types.js";
import { replaceFileSync } from "../../host/files/replace-file.js";
import type { ClusterOptions } from "../options/index.js";

/**
 * The Kubernetes version assumed for a state folder that has no version file. Do not update this value when the default
 * version changes.
 */
const UNRECORDED_VERSION = "1.36";

/**
 * Returns the path of the version file. Its first line is the Kubernetes version, and an optional second line lists
 * feature gates.
 */
const versionFilePath = (folder: string): string => path.join(folder, "kubernetes-version");

/**
 * Returns the Kubernetes version and feature gates to start with. Requested settings override the recorded ones. Throws
 * if a gate cannot be set. Also throws on a downgrade, because stored objects may have newer fields.
 */
export function resolveRelease(
  folder: string | undefined,
  { kubernetesVersion, featureGates }: Pick<ClusterOptions, "kubernetesVersion" | "featureGates"> = {},
): Release {
  const stored =
    folder !== undefined && existsSync(path.join(folder, "store.db")) ? readVersionFile(folder) : undefined;
  const { version } = getRelease(kubernetesVersion ?? stored?.version);
  // A store without a version file may be the empty one of a killed first start. That is checked once it is open.
  if (folder && stored && existsSync(versionFilePath(folder))) refuseDowngrade(folder, stored.version, version);

  for (const [gate, isOn] of Object.entries(stored?.gates ?? {})) {
    const isOverridden = featureGates?.[gate] !== undefined;
    if (isOverridden) continue;
    const reason = validateGate(gate, isOn, version);
    if (reason)
      throw new Error(
        `the cluster in ${folder} has the feature gate ${gate}=${isOn}, but ${reason}. To upgrade it, pass --feature-gates ${gate}=${!isOn}`,
      );
  }
  return getRelease(version, toGateOverrides({ ...stored?.gates, ...featureGates }, version));
}

export function refuseDowngrade(folder: string, stored: KubernetesVersion, requested: KubernetesVersion): void {
  if (isOlderVersion(requested, stored))
    throw new Error(
      `the cluster in ${folder} is Kubernetes ${stored} and cannot be downgraded to ${requested}. For a new cluster, use another --name or --state`,
    );
}

/**
 * Reads the recorded Kubernetes version and feature gates. Throws if the version is unsupported, because using another
 * version would upgrade or downgrade the cluster.
 */
function readVersionFile(folder: string): { version: KubernetesVersion; gates: GateSettings } {
  const [text, gates = ""] = (readIfPresent(folder).trim() || UNRECORDED_VERSION).split(/\s*\n/);
  const version = parseKubernetesVersion(text);
  if (version) return { version, gates: parseGateSettings(gates) };
  throw new Error(
    `the cluster in ${folder} is Kubernetes ${text}, which this mockube does not support. Use the mockube that wrote it, or another folder (--state)`,
  );
}

function readIfPresent(folder: string): string {
  const file = versionFilePath(folder);
  // Ignore NUL bytes, because a power failure can leave the file filled with them.
  return existsSync(file) ? readFileSync(file, "utf8").replaceAll("\0", "") : "";
}

export function writeVersionFile(folder: string, { version, gateOverrides }: Release): void {
  const file = versionFilePath(folder);
  const text = `${version}\n${formatGateSettings(gateOverrides)}`.trim();
  if (readIfPresent(folder).trim() === text) return;
  // Skip the slow flush for UNRECORDED_VERSION, because a file emptied by a power failure is read as that version
  // anyway.
  replaceFileSync(file, `${text}\n`, { flush: text !== UNRECORDED_VERSION });
}
