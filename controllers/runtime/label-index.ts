/** Finds objects by label without scanning their namespace, which can have thousands of workloads. */

import type { ApiObject } from "../../client/api.js";
import type { Informer } from "../../client/client.js";

/**
 * The maximum number of label indexes per informer. It is limited because every index slows down updates. Most clusters
 * select by only a few keys, such as `app`.
 */
const MAX_LABEL_INDEXES = 16;

/** The keys of labels for which an informer has an index. */
const indexedLabelKeys = new WeakMap<object, Set<string>>();

export const byName = (a: ApiObject, b: ApiObject): number =>
  (a.metadata.name ?? "") < (b.metadata.name ?? "") ? -1 : 1;

/** Adds an index for a label key if it is missing. Returns false if the informer has no room for another index. */
function ensureIndex<T extends ApiObject>(informer: Informer<T>, key: string): boolean {
  const keys = indexedLabelKeys.getOrInsertComputed(informer, () => new Set());
  if (keys.has(key)) return true;
  if (keys.size === MAX_LABEL_INDEXES) return false;
  keys.add(key);
  informer.addIndex(`label/${key}`, ({ metadata: { namespace, labels } }) =>
    labels?.[key] === undefined ? [] : [`${namespace}/${labels[key]}`],
  );
  return true;
}

/**
 * Lists the objects in a namespace that `matches` accepts, sorted by name. `requiredLabels` are labels that every match
 * is known to have; they narrow the search through an index.
 */
export function listByLabels<T extends ApiObject>(
  informer: Informer<T>,
  namespace: string,
  requiredLabels: Readonly<Record<string, string>> | undefined,
  matches: (object: T) => boolean,
): T[] {
  let smallestCandidateList: readonly T[] | undefined;
  for (const [key, value] of Object.entries(requiredLabels ?? {})) {
    const hasIndex = ensureIndex(informer, key);
    if (!hasIndex) continue;
    const candidates = informer.byIndex(`label/${key}`, `${namespace}/${value}`);
    if (!smallestCandidateList || candidates.length < smallestCandidateList.length) smallestCandidateList = candidates;
  }
  if (!smallestCandidateList) return informer.list(namespace).filter(matches);
  return smallestCandidateList.filter(matches).sort(byName);
}

const BY_SELECTOR = "selector";
const selectorIndexKey = (namespace = "", label: readonly string[] = []): string => `${namespace}/${label.join("=")}`;

/**
 * Indexes objects that have a selector, such as Services. The returned function takes a labelled object, such as a pod,
 * and lists the objects that may select it, sorted by name. `requiredLabelsOf` returns the labels that an object's
 * selector requires.
 */
export function indexBySelector<T extends ApiObject>(
  informer: Informer<T>,
  requiredLabelsOf: (object: T) => Readonly<Record<string, string>> | undefined,
): (labelled: ApiObject) => T[] {
  // Index each object under the first label that it requires, or under its namespace alone if it requires none.
  informer.addIndex(BY_SELECTOR, (object) => [
    selectorIndexKey(object.metadata.namespace, Object.entries(requiredLabelsOf(object) ?? {})[0]),
  ]);
  return ({ metadata: { namespace, labels = {} } }) => {
    const found = [...informer.byIndex(BY_SELECTOR, selectorIndexKey(namespace))];
    for (const key in labels)
      found.push(...informer.byIndex(BY_SELECTOR, selectorIndexKey(namespace, [key, labels[key]])));
    return found.sort(byName);
  };
}
