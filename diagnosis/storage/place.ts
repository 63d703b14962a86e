/** Says on which node or in which zone a volume is, and how to give the cluster a node there. */

import { HOSTNAME_LABEL } from "../../api/kinds/core/node/labels.js";
import { isObject } from "../../api/kinds/go-fmt.js";
import { NODES, type Node, type PersistentVolume } from "../../client/api.js";
import { hasUserPath } from "../../client/disks/disk-identity.js";
import { command, kubectlCreate } from "../../client/explanations/commands.js";
import { advise, type Fix, type Phrase, say } from "../../client/explanations/phrase.js";
import type { Informers } from "../../client/index.js";
import { volumeFitsNode } from "../../controllers/volume/match.js";
import type { CheckContext } from "../context.js";
import { formatList } from "../findings/finding.js";
import { either } from "../findings/fix-steps.js";
import { claimRefOf } from "../objects/volumes.js";
import { followRecipe } from "./recipes.js";

export interface Place {
  readonly kind: "node" | "zone";
  /** The volume can be used in any of these. */
  readonly names: readonly string[];
}

export const isZoneKey = (key: string): boolean => key.endsWith("/zone");

/** Returns undefined if the volume has no node affinity, or requires other labels. */
export function placeOf({ spec }: PersistentVolume): Place | undefined {
  const requirements = (spec.nodeAffinity?.required?.nodeSelectorTerms ?? [])
    .flatMap(({ matchExpressions = [] }) => matchExpressions)
    .filter(({ operator }) => operator === "In");
  const valuesOf = (isKey: (key: string) => boolean): string[] =>
    requirements.flatMap(({ key, values = [] }) => (isKey(key) ? values : []));
  // Drivers for local disks have keys of their own, such as topology.hostpath.csi/node.
  const nodes = valuesOf((key) => key === HOSTNAME_LABEL || /\/node(name)?$/.test(key));
  if (nodes.length > 0) return { kind: "node", names: nodes };
  const zones = valuesOf(isZoneKey);
  return zones.length > 0 ? { kind: "zone", names: zones } : undefined;
}

/** Whether no node is in the volume's place. A node there may still lack another label that the volume requires. */
export function isPlaceMissing(informers: Informers, volume: PersistentVolume): boolean {
  const place = placeOf(volume);
  const nodes = informers.informer(NODES);
  if (!place || (place.kind === "node" && place.names.some((name) => nodes.get("", name)))) return false;
  const isThere = ({ metadata: { labels = {} } }: Node): boolean =>
    volumeFitsNode(volume, labels) || Object.values(labels).some((value) => place.names.includes(value));
  return !nodes.list().some(isThere);
}

export const describePlace = ({ kind, names }: Place): Phrase =>
  kind === "node" ? say`on node ${formatList(names)}` : say`in zone ${formatList(names)}`;

export const describeMissingPlace = ({ kind, names }: Place): Phrase =>
  kind === "node"
    ? say`on node ${formatList(names)}, which does not exist`
    : say`in zone ${formatList(names)}, where the cluster has no node`;

/** `labels` are those that the node needs besides its hostname. */
export function addNodeAt({ kind, names: [name] }: Place, labels: Readonly<Record<string, string>> = {}): Fix {
  if (kind === "zone") return advise`add a node in zone ${name}: ${command("mockube", "node", "add", "--zone", name)}`;
  const metadata = { name, labels: { [HOSTNAME_LABEL]: name, ...labels } };
  return advise`add node ${name}: ${kubectlCreate({ apiVersion: "v1", kind: "Node", metadata })}`;
}

/** Returns labels that satisfy the first term of the volume's node affinity. */
function requiredLabelsOf({ spec }: PersistentVolume): Record<string, string> {
  const [{ matchExpressions = [] } = {}] = spec.nodeAffinity?.required?.nodeSelectorTerms ?? [];
  return Object.fromEntries(
    matchExpressions.flatMap(({ key, operator, values = [] }) => (operator === "In" ? [[key, values[0]]] : [])),
  );
}

/** Gives a volume's place a node. A hand-made volume without files may as well have the wrong name, so that comes first. */
export function reachVolume(
  { volumeFiles }: Pick<CheckContext, "volumeFiles">,
  volume: PersistentVolume,
  place: Place,
): Fix {
  const add = addNodeAt(place, requiredLabelsOf(volume));
  if (place.kind !== "node" || !hasUserPath(volume) || volumeFiles.hasFiles(volume)) return add;
  const { claimRef } = volume.spec;
  // The node affinity of a volume cannot change.
  const declare = advise`if ${formatList(place.names)} is the wrong name, create a volume with a new name and an existing node in its nodeAffinity`;
  if (!claimRef?.uid) return either(declare, add);
  const purpose = say`${declare}, and to move the claim to that volume`;
  return either(followRecipe(purpose, "deleted-claim", [claimRefOf(claimRef.namespace, claimRef.name)]), add);
}

const NOT_SOURCES = ["capacity", "claimRef", "nodeAffinity"];

/** Lists what it takes to declare a volume again whose PersistentVolume was deleted. */
export function describeDeletedVolume(volume: PersistentVolume): Phrase {
  const [field, value] =
    Object.entries(volume.spec).find(([key, each]) => isObject(each) && !NOT_SOURCES.includes(key)) ?? [];
  const place = placeOf(volume);
  const source = `${field}: ${JSON.stringify(value)}`;
  return say`PersistentVolume ${volume.metadata.name} was deleted, and had ${place ? say`${source}, ${describePlace(place)}` : source}`;
}
