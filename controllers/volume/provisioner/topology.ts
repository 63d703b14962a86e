/**
 * Chooses the node, and so the zone, of a new volume. Sources: external-provisioner pkg/controller/topology.go
 * (GenerateAccessibilityRequirements), csi-translation-lib TranslateInTreeStorageClassToCSI.
 */
import { ZONE_LABEL } from "../../../api/kinds/core/node/labels.js";
import { keyOf, type Node, type PersistentVolumeClaim } from "../../../client/api.js";
import { migratedDriver } from "../../../client/helpers/attachable-volumes.js";
import type { StorageClass } from "../api.js";
import type { ContentSource } from "../driver/driver.js";
import { DriverError } from "../driver/errors.js";
import { volumeFitsNode } from "../match.js";

/**
 * One entry of a StorageClass's `allowedTopologies`: the allowed values for each node label. A node must match at least
 * one term.
 */
type TopologyTerm = readonly { readonly key: string; readonly values: readonly string[] }[];

/** Maps a driver's zone label, which simulated nodes may lack, to the standard zone label. */
const standardKey = (key: string): string => (key.endsWith("/zone") ? ZONE_LABEL : key);

const matches = ({ metadata: { labels = {} } }: Node, term: TopologyTerm): boolean =>
  term.every(({ key, values }) => values.includes(labels[key] ?? labels[standardKey(key)]));

/**
 * Returns the topologies that a StorageClass allows, from `allowedTopologies` or an in-tree plugin's `zone` or `zones`
 * parameter. An empty list means no restriction.
 */
function allowedTerms({ provisioner, parameters = {}, allowedTopologies = [] }: StorageClass): TopologyTerm[] {
  const zonesParameter =
    migratedDriver(provisioner) && Object.entries(parameters).find(([key]) => /^zones?$/i.test(key));
  if (!zonesParameter) return allowedTopologies.map((term) => (term.matchLabelExpressions ?? []) as TopologyTerm);
  if (allowedTopologies.length > 0)
    throw new Error(
      "failed to translate storage class: cannot simultaneously set allowed topologies and zone/zones parameters",
    );
  const [, zoneList] = zonesParameter;
  return [[{ key: ZONE_LABEL, values: zoneList.split(",").map((zone) => zone.trim()) }]];
}

function hashString(text: string): number {
  let hash = 0;
  for (const char of text) hash = (hash * 31 + char.charCodeAt(0)) >>> 0;
  return hash;
}

/**
 * Chooses a node for a claim that has no selected node. It hashes the claim's key, so the choice is deterministic and a
 * StatefulSet's claims are spread out. If the chosen zone has no nodes, returns a made-up Node that has only the zone's
 * labels.
 */
export function chooseNode(
  claim: PersistentVolumeClaim,
  storageClass: StorageClass,
  nodes: readonly Node[],
): Node | undefined {
  const hash = hashString(keyOf(claim));
  const terms = allowedTerms(storageClass);
  if (terms.length === 0) return nodes[hash % nodes.length];

  // Divide the hash by the number of terms. The remainder picks a term, and the quotient picks one value for each label
  // of that term.
  const quotient = Math.floor(hash / terms.length);
  const topology = terms[hash % terms.length].map(({ key, values }) => ({
    key,
    values: [values[quotient % values.length]],
  }));
  const matching = nodes.filter((node) => matches(node, topology));
  if (matching.length > 0) return matching[hash % matching.length];

  const labels = Object.fromEntries(topology.map(({ key, values }) => [standardKey(key), values[0]]));
  return { metadata: { labels }, spec: {} };
}

const acceptsPods = ({ spec }: Node): boolean =>
  !spec.unschedulable && (spec.taints ?? []).every(({ effect }) => effect === "PreferNoSchedule");

/**
 * Chooses the node of a driver that runs as a single pod: the oldest that the class allows, and that accepts pods if any
 * does. Adding nodes therefore does not move the driver. Returns undefined if the class allows no node.
 */
export function chooseDriverNode(storageClass: StorageClass, nodes: readonly Node[]): Node | undefined {
  const terms = allowedTerms(storageClass);
  const allowed = nodes.filter((node) => terms.length === 0 || terms.some((term) => matches(node, term)));
  const ageKey = ({ metadata }: Node): string => `${metadata.creationTimestamp} ${metadata.name}`;
  const oldestFirst = allowed.toSorted((a, b) => (ageKey(a) < ageKey(b) ? -1 : 1));
  return oldestFirst.find(acceptsPods) ?? oldestFirst.at(0);
}

/**
 * Returns a node in the same topology as a clone's source, preferring `chosen`. Throws if there is none. Source:
 * aws-ebs-csi-driver checkSourceTopology, gce-pd cloningLocationRequirements.
 */
export function chooseNodeNearSource(
  chosen: Node | undefined,
  source: ContentSource | undefined,
  storageClass: StorageClass,
  nodes: () => readonly Node[],
): Node | undefined {
  if (!source || !("volume" in source) || !chosen) return chosen;
  const terms = allowedTerms(storageClass);
  const matchesNode = (node: Node): boolean =>
    volumeFitsNode(source.volume, node.metadata.labels ?? {}) &&
    (terms.length === 0 || terms.some((term) => matches(node, term)));
  const compatible = matchesNode(chosen) ? chosen : nodes().find(matchesNode);
  if (compatible) return compatible;
  throw new DriverError("ResourceExhausted", "Cannot provision clone with the specified topology constraints");
}
