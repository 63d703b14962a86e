/**
 * Finds files of one volume that overwrite each other. Source: pkg/api/pod/warnings.go
 * warningsForOverlappingVirtualPaths.
 */
import { quote } from "../../../machinery/field.js";
import type { Volume, VolumeProjection } from "../../schema/api/core.v1.js";

interface PathAndSource {
  readonly path: string;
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

/**
 * Finds pairs of equal or nested paths, up to a limit. Sorting puts each path directly before its descendants, so a
 * stack can track the current ancestors.
 */
function findOverlaps(paths: readonly string[]): OverlapPair[] {
  // With a trailing slash, a prefix test finds both equal and nested paths. Empty paths are dropped.
  const sorted = paths.map((path, place) => ({ place, path: `${path}/` })).filter(({ path }) => path !== "/");
  sorted.sort((a, b) => {
    if (a.path < b.path) return -1;
    return a.path > b.path ? 1 : a.place - b.place;
  });
  /** Returns the number of pairs among the first `limit` paths, and calls `visit` with the indexes of each pair. */
  const countPairs = (limit: number, visit?: (a: number, b: number) => void): number => {
    const ancestors: typeof sorted = [];
    let pairs = 0;
    for (const item of sorted) {
      if (item.place >= limit) continue;
      while (ancestors.length > 0 && !item.path.startsWith((ancestors.at(-1) as typeof item).path)) ancestors.pop();
      pairs += ancestors.length;
      if (visit) for (const other of ancestors) visit(item.place, other.place);
      ancestors.push(item);
    }
    return pairs;
  };
  // If there are more than MAX_WARNINGS pairs, consider only the first `limit` paths. Binary-search for the smallest
  // `limit` that still yields more than MAX_WARNINGS.
  let low = 0;
  let limit = paths.length;
  if (countPairs(limit) > MAX_WARNINGS)
    while (limit - low > 1) {
      const middle = (low + limit) >> 1;
      if (countPairs(middle) > MAX_WARNINGS) limit = middle;
      else low = middle;
    }
  const pairs: OverlapPair[] = [];
  countPairs(limit, (a, b) => pairs.push(a > b ? [a, b] : [b, a]));
  return pairs
    .sort(([laterA, earlierA], [laterB, earlierB]) => laterA - laterB || earlierA - earlierB)
    .slice(0, MAX_WARNINGS);
}

/** Describes each pair of overlapping paths as "a with b". */
const describeOverlaps = (paths: readonly PathAndSource[]): string[] =>
  findOverlaps(paths.map(({ path }) => path)).map(
    ([later, earlier]) => `${formatPath(paths[later])} with ${formatPath(paths[earlier])}`,
  );

const itemPaths = (items: readonly { path?: string }[] | undefined, source: string): PathAndSource[] =>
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

export function overlappingPathWarnings(volumes: readonly Volume[] | undefined): string[] {
  return (volumes ?? []).flatMap((volume) => {
    const formatWarnings = (volumeType: string, overlaps: readonly string[]): string[] =>
      overlaps.map((body) => `volume ${quote(volume.name ?? "")} (${volumeType}): overlapping paths: ${body}`);
    const result: string[] = [];
    if (volume.configMap?.items)
      result.push(
        ...formatWarnings(
          `ConfigMap ${quote(volume.configMap.name ?? "")}`,
          describeOverlaps(itemPaths(volume.configMap.items, "")),
        ),
      );
    if (volume.secret?.items)
      result.push(
        ...formatWarnings(
          `Secret ${quote(volume.secret.secretName ?? "")}`,
          describeOverlaps(itemPaths(volume.secret.items, "")),
        ),
      );
    if (volume.downwardAPI?.items)
      result.push(...formatWarnings("DownwardAPI", describeOverlaps(itemPaths(volume.downwardAPI.items, ""))));
    if (volume.projected) {
      const sources = volume.projected.sources ?? [];
      for (const source of sources)
        if (isEmpty(source)) result.push(`volume ${quote(volume.name ?? "")} (Projected) has no sources provided`);
      result.push(...formatWarnings("Projected", describeOverlaps(sources.flatMap(projectionPaths))));
    }
    return result;
  });
}
