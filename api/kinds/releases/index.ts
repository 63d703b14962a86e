/**
 * The Kubernetes versions that a cluster can emulate. Code checks a fact, such as a feature gate, instead of comparing
 * version numbers.
 */
import { NEWEST_RELEASE, OLDER_RELEASES } from "./facts.js";
import type { ReleaseFacts } from "./types.js";

export type KubernetesVersion = keyof typeof OLDER_RELEASES | typeof NEWEST_RELEASE.version;

export interface Release extends ReleaseFacts {
  readonly version: KubernetesVersion;
}

export const NEWEST: Release = {
  ...NEWEST_RELEASE,
  missingResources: [],
  unknownFields: {},
  disabledFields: {},
  missingWarnings: [],
  disabledGates: [],
};

const RELEASES: readonly Release[] = [
  ...Object.entries(OLDER_RELEASES).map(([version, facts]) => ({ version, ...facts }) as Release),
  NEWEST,
];

export const KUBERNETES_VERSIONS: readonly KubernetesVersion[] = RELEASES.map(({ version }) => version);

/**
 * Parses a version as kind and envtest accept it: `1.33`, `v1.33.4` or `1.33.x`. Ignores the patch version. Returns
 * undefined if the version is not supported.
 */
export function findRelease(text: string): Release | undefined {
  const [, wanted] = /^v?(\d+\.\d+)(?:\.(?:\d+|x))?$/.exec(text) ?? [];
  return RELEASES.find(({ version }) => version === wanted);
}

/** The release for an option that has been checked. */
export const releaseOf = (text: string | undefined): Release => findRelease(text ?? NEWEST.version) ?? NEWEST;

/** Whether a feature gate of the newest version is off in this one. */
export const lacks = (release: Release, gate: string): boolean => release.disabledGates.includes(gate);

export const serves = (
  release: Release,
  { group, version, resource }: Readonly<Record<"group" | "version" | "resource", string>>,
): boolean => !release.missingResources.includes(`${group}/${version}/${resource}`);
