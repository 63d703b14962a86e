/** What a rehearsal takes from the recording of a cluster. The sets have the keys of `keyOfObject`. */
import type { NamedObject } from "../../../client/explanations/phrase.js";
import type { ManifestObject } from "../../../cluster/manifests/read.js";

export interface RecordedState {
  /** The objects of the old revision, and those that the new one would overwrite. The rehearsal needs each of them. */
  readonly own: readonly ManifestObject[];
  /** What else the upgrade would meet. */
  readonly surroundings: readonly ManifestObject[];
  /** Whether the recording has the cluster's StorageClasses, which then replace those of the platform. */
  readonly hasClasses: boolean;
  /** The groups that the cluster may serve. */
  readonly groups: ReadonlySet<string>;
  /** The kinds, as `Kind.group`, that the cluster may serve although the recording has no CRD for them. */
  readonly typesWithoutCrd: ReadonlySet<string>;
  /** What must get no stand-in, because it is loaded, or because the rehearsal is to show the effect of its absence. */
  readonly withoutStandIn: ReadonlySet<string>;
  /** Of the needs, those that the cluster is known to meet, and those that it is known not to meet. */
  readonly metNeeds: ReadonlySet<string>;
  readonly missingNeeds: ReadonlySet<string>;
  /** The names of the release's values that the flags change or leave out, such as `image.tag`. */
  readonly otherValues: readonly string[];
  /** The values of the release, and those of the loaded Secrets, that the path does not show itself. */
  readonly privateValues: { readonly ofRelease: readonly string[]; readonly ofSecrets: readonly string[] };
  /** The claims whose pods run no simulated program. */
  readonly opaqueClaims?: ReadonlySet<string>;
  /** Gets each of the surroundings that the rehearsal's cluster has refused. */
  onUnloaded?(object: NamedObject): void;
}
