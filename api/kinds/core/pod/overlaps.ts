/**
 * Finds files of one volume that overwrite each other. Source: pkg/api/pod/warnings.go
 * warningsForOverlappingVirtualPaths.
 */

import { compareValues } from "../../../machinery/compare.js";
import { quote } from "../../../machinery/field.js";
import type { Volume, VolumeProjection } from "../../schema/api/core.v1.js";

interface PathAndSource {
  readonly path: string;
  /** The projection that provides the file. Empty unless the volume is projected. */
  readonly source: string;
}

const formatPath = ({ path, source }: PathAndSource): string => (source ? `${quote(path)} (${source})` : quote(path));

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

/** Describes each pair of overlapping paths as "a with b". */
const describeOverlaps = (paths: readonly PathAndSource[]): string[] =>
  findOverlaps(paths.map(({ path }) => path)).map(
    ([later, earlier]) => `${formatPath(paths[later])} with ${formatPath(paths[earlier])}`,
  );

const itemPaths = (items: readonly { path?: string }[] | undefined, source = ""): PathAndSource[] =>
  (items ?? []).map((item) => ({ path: trimTrailingSlashes(item.path), source }));

function projectionPaths(source: VolumeProjection): PathAndSource[] {
  if (source.configMap?.items)
    return itemPaths(source.configMap.items, `ConfigMap ${quote(source.configMap.name ?? "")}`);
  if (source.secret?.items) return itemPaths(source.secret.items, `Secret ${quote(source.secret.name ?? "")}`);
  if (source.downwardAPI?.items) return itemPaths(source.downwardAPI.items, "DownwardAPI");
  if (source.serviceAccountToken) return itemPaths([source.serviceAccountToken], "ServiceAccountToken");
  const { clusterTrustBundle: bundle, podCertificate: certificate } = source;
  if (bundle) return itemPaths([bundle], `ClusterTrustBundle ${quote(bundle.name ?? bundle.signerName ?? "")}`);
  if (!certificate) return [];
  return [
    [certificate.certificateChainPath, "chain"],
    [certificate.keyPath, "key"],
    [certificate.credentialBundlePath, "credential bundle"],
  ].flatMap(([path, content]) => (path ? itemPaths([{ path }], `PodCertificate ${content}`) : []));
}

const isEmpty = (source: VolumeProjection): boolean =>
  Object.values(source).every((value) => value === undefined || value === null);

function volumeWarnings({ name, configMap, secret, downwardAPI, projected }: Volume): string[] {
  const warnings: string[] = [];
  const warnOfOverlaps = (volumeType: string, paths: readonly PathAndSource[]): void => {
    for (const overlap of describeOverlaps(paths))
      warnings.push(`volume ${quote(name ?? "")} (${volumeType}): overlapping paths: ${overlap}`);
  };

  if (configMap?.items) warnOfOverlaps(`ConfigMap ${quote(configMap.name ?? "")}`, itemPaths(configMap.items));
  if (secret?.items) warnOfOverlaps(`Secret ${quote(secret.secretName ?? "")}`, itemPaths(secret.items));
  if (downwardAPI?.items) warnOfOverlaps("DownwardAPI", itemPaths(downwardAPI.items));
  if (!projected) return warnings;

  const sources = projected.sources ?? [];
  for (const source of sources) {
    if (isEmpty(source)) warnings.push(`volume ${quote(name ?? "")} (Projected) has no sources provided`);
  }
  warnOfOverlaps("Projected", sources.flatMap(projectionPaths));
  return warnings;
}

export function overlappingPathWarnings(volumes: readonly Volume[] | undefined): string[] {
  return (volumes ?? []).flatMap(volumeWarnings);
}
