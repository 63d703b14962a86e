/**
 * Finds files of one volume that overwrite each other. Source: pkg/api/pod/warnings.go
 * warningsForOverlappingVirtualPaths.
 */

import { compareValues } from "../../../machinery/compare.js";
import { quote } from "../../../machinery/field.js";
import type { Volume, VolumeProjection } from "../../schema/api/core.v1.js";

function trimTrailingSlashes(path = ""): string {
  let end = path.length;
  while (path[end - 1] === "/") end--;
  return path.slice(0, end);
}

/** Stop at this many warnings, which already exceeds what response headers can hold. */
const MAX_WARNINGS = 4096;

type OverlapPair = readonly [later: number, earlier: number];

interface NumberedPath {
  /** The path's position in the volume. */
  readonly index: number;
  /** The path with a trailing slash, so that a prefix test finds both equal and nested paths. */
  readonly path: string;
}

/** Sorts the paths, which puts each directly before its descendants. Empty paths are dropped. */
function sortPaths(paths: readonly string[]): NumberedPath[] {
  const numbered = paths.map((path, index) => ({ index, path: `${path}/` })).filter(({ path }) => path !== "/");
  return numbered.sort((a, b) => compareValues(a.path, b.path) || a.index - b.index);
}

/** Visits each of the volume's first `limit` paths, with the preceding sorted paths that equal or contain it. */
function visitWithAncestors(
  sorted: readonly NumberedPath[],
  limit: number,
  visit: (item: NumberedPath, ancestors: readonly NumberedPath[]) => void,
): void {
  const ancestors: NumberedPath[] = [];
  for (const item of sorted) {
    if (item.index >= limit) continue;
    while (ancestors.length > 0 && !item.path.startsWith(ancestors[ancestors.length - 1].path)) ancestors.pop();
    visit(item, ancestors);
    ancestors.push(item);
  }
}

function countOverlaps(sorted: readonly NumberedPath[], limit: number): number {
  let count = 0;
  visitWithAncestors(sorted, limit, (_, ancestors) => {
    count += ancestors.length;
  });
  return count;
}

/**
 * Returns how many of the volume's paths to consider. If there are more than MAX_WARNINGS overlaps, a binary search
 * finds the smallest number of paths that still yields more than MAX_WARNINGS.
 */
function findPathLimit(sorted: readonly NumberedPath[], pathCount: number): number {
  if (countOverlaps(sorted, pathCount) <= MAX_WARNINGS) return pathCount;
  let low = 0;
  let limit = pathCount;
  while (limit - low > 1) {
    const middle = (low + limit) >> 1;
    if (countOverlaps(sorted, middle) > MAX_WARNINGS) limit = middle;
    else low = middle;
  }
  return limit;
}

/** Finds the indexes of up to MAX_WARNINGS pairs of equal or nested paths. */
function findOverlaps(paths: readonly string[]): OverlapPair[] {
  const sorted = sortPaths(paths);
  const pairs: OverlapPair[] = [];
  visitWithAncestors(sorted, findPathLimit(sorted, paths.length), ({ index }, ancestors) => {
    for (const other of ancestors) pairs.push([Math.max(index, other.index), Math.min(index, other.index)]);
  });
  return pairs
    .sort(([laterA, earlierA], [laterB, earlierB]) => laterA - laterB || earlierA - earlierB)
    .slice(0, MAX_WARNINGS);
}

/** A file of a volume, with the kind and name of the source that writes it. */
interface SourcedFile {
  readonly path: string;
  readonly kind: string;
  readonly name?: string;
}

const filesFrom = (items: readonly { path?: string }[], kind: string, name?: string): SourcedFile[] =>
  items.map(({ path }) => ({ path: trimTrailingSlashes(path), kind, name }));

const describeOrigin = ({ kind, name }: SourcedFile): string => (name === undefined ? kind : `${kind} ${quote(name)}`);

/** Lists the files of one source. If it is invalid and has several types, only the first counts. */
function listFiles(source: VolumeProjection): SourcedFile[] {
  const { configMap, secret, downwardAPI, serviceAccountToken, clusterTrustBundle: bundle, podCertificate } = source;
  if (configMap?.items) return filesFrom(configMap.items, "ConfigMap", configMap.name ?? "");
  if (secret?.items) return filesFrom(secret.items, "Secret", secret.name ?? "");
  if (downwardAPI?.items) return filesFrom(downwardAPI.items, "DownwardAPI");
  if (serviceAccountToken) return filesFrom([serviceAccountToken], "ServiceAccountToken");
  if (bundle) return filesFrom([bundle], "ClusterTrustBundle", bundle.name ?? bundle.signerName ?? "");
  if (!podCertificate) return [];
  return [
    ...filesFrom([{ path: podCertificate.certificateChainPath }], "PodCertificate chain"),
    ...filesFrom([{ path: podCertificate.keyPath }], "PodCertificate key"),
    ...filesFrom([{ path: podCertificate.credentialBundlePath }], "PodCertificate credential bundle"),
  ];
}

/** Describes the overlaps among files. In a projected volume, each file is shown with its own origin. */
function describeOverlaps(files: readonly SourcedFile[], isProjected = false): string[] {
  if (files.length < 2) return [];
  const show = (file: SourcedFile): string => quote(file.path) + (isProjected ? ` (${describeOrigin(file)})` : "");
  return findOverlaps(files.map(({ path }) => path)).map(([later, earlier]) => {
    const group = isProjected ? "Projected" : describeOrigin(files[later]);
    return `(${group}): overlapping paths: ${show(files[later])} with ${show(files[earlier])}`;
  });
}

const isEmptySource = (source: VolumeProjection): boolean => Object.values(source).every((value) => value == null);

export function overlappingPathWarnings(volumes: readonly Volume[] | undefined): string[] {
  return (volumes ?? []).flatMap(({ name = "", configMap, secret, downwardAPI, projected }) => {
    const sources = projected?.sources ?? [];
    return [
      ...describeOverlaps(listFiles({ configMap })),
      ...describeOverlaps(listFiles({ secret: secret && { name: secret.secretName, items: secret.items } })),
      ...describeOverlaps(listFiles({ downwardAPI })),
      ...sources.filter(isEmptySource).map(() => "(Projected) has no sources provided"),
      ...describeOverlaps(sources.flatMap(listFiles), true),
    ].map((text) => `volume ${quote(name)} ${text}`);
  });
}
