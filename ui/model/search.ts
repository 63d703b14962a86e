/** Matches a search query against objects. Pure. */
import { type ObjectSummary, parseSummaryKey } from "../history/summary.js";

/** kubectl's short names. */
const SHORT_KINDS: ReadonlyMap<string, string> = new Map([
  ["PersistentVolumeClaim", "pvc"],
  ["PersistentVolume", "pv"],
  ["Service", "svc"],
  ["StatefulSet", "sts"],
  ["Deployment", "deploy"],
]);

/** No view lists these kinds, so a search for one of the kind's names does. */
export const UNLISTED_KINDS: ReadonlyMap<string, string> = new Map([
  ["ConfigMap", "configmaps"],
  ["Secret", "secrets"],
  ["NetworkPolicy", "networkpolicy networkpolicies netpol"],
]);

/** Controllers fill these labels with hashes and UIDs, which a part of a name can match by chance. */
const GENERATED_LABEL = /(?:^|\/)(?:controller-revision-hash|pod-template-hash|controller-uid)$/;

const IPV4_ADDRESS = /^\d+(?:\.\d+){3}$/;

/** Splits a query into words. Commas separate a selector's labels, and a DNS name may end with a dot. */
export const termsOf = (query: string): string[] =>
  query
    .toLowerCase()
    .split(/[\s,]+/)
    .map((term) => (/[a-z]/.test(term) ? term.replace(/\.$/, "") : term))
    .filter(Boolean);

/** Returns the ways to write an object's name: `db-7` and, if `isQualified`, `payments/db-7` and `pod/db-7`. */
function spellingsOf(key: string, isQualified: boolean): string[] {
  const { kind, namespace, name } = parseSummaryKey(key.toLowerCase());
  if (!isQualified) return [name];
  const prefixes = [namespace, kind, `${kind}s`, SHORT_KINDS.get(parseSummaryKey(key).kind)].filter(Boolean);
  return [name, ...prefixes.map((prefix) => `${prefix}/${name}`)];
}

/** Finds those of the `keys` whose whole name is a word of the query. */
export function findExactNames(query: string, keys: readonly string[]): string[] {
  const terms = termsOf(query);
  return keys.filter((key) => spellingsOf(key, query.includes("/")).some((name) => terms.includes(name)));
}

/**
 * As in kubectl's selector, a label's name and value are complete, although its prefix may be left out. So is an
 * address, and a number at the end of the whole name of one of the `keys`: `db-1` does not match `db-10`.
 */
function patternOf(term: string, keys: readonly string[]): RegExp {
  const text = RegExp.escape(term);
  if (/.=/.test(term)) return new RegExp(`(?<![^ /])${text}${term.endsWith("=") ? "" : "(?![^ ])"}`);
  if (IPV4_ADDRESS.test(term)) return new RegExp(`(?<!\\d)${text}(?!\\d)`);
  const isWholeName = /\d$/.test(term) && findExactNames(term, keys).length > 0;
  return new RegExp(isWholeName ? `${text}(?![a-z\\d])` : text);
}

/** Tests the object with this key, which has `text` besides its name, and is in these `states`. */
export type SearchMatcher = (key: string, text?: string, states?: readonly string[]) => boolean;

const asOneWord = (state: string): string => state.toLowerCase().replaceAll(" ", "");

/** Joins the words of each state that the query has, so that `not ready` is one term, and the same as `NotReady`. */
export function joinStateWords(query: string, states: Iterable<string>): string {
  const longestFirst = [...new Set(states)].filter((state) => state.includes(" ")).sort((a, b) => b.length - a.length);
  const spaced = ` ${query.toLowerCase().replace(/[\s,]+/g, " ")} `;
  return longestFirst.reduce(
    (text, state) => text.replace(` ${state.toLowerCase()} `, ` ${asOneWord(state)} `),
    spaced,
  );
}

/**
 * Returns a case-insensitive predicate for objects that have every word of the query, or have it as their namespace. A
 * state matches only from its start, so `ready` does not find `not ready`.
 */
export function createMatcher(query: string, keys: readonly string[]): SearchMatcher {
  const tests = termsOf(query).map((term) => ({ term, pattern: patternOf(term, keys) }));
  return (key, text = "", states = []) => {
    const { namespace } = parseSummaryKey(key);
    const all = [...spellingsOf(key, query.includes("/")), text.toLowerCase()].join(" ");
    return tests.every(
      ({ term, pattern }) =>
        term === namespace || pattern.test(all) || states.some((state) => asOneWord(state).startsWith(term)),
    );
  };
}

/** Lists an object's labels, with those of a workload's pods and the selector of a Service. */
function searchableLabelsOf(object: ObjectSummary): [string, string][] {
  const selector = "selector" in object ? object.selector : undefined;
  const podLabels = "podLabels" in object ? object.podLabels : undefined;
  return [object.labels, podLabels, selector].flatMap((labels) => Object.entries(labels ?? {}));
}

/** Returns an object's status as `kubectl get` prints it. `NotReady` is left to the states, because it contains `ready`. */
function statusWordOf(object: ObjectSummary): string | undefined {
  if (object.deleting) return "Terminating";
  return "status" in object && object.status !== "NotReady" ? object.status : undefined;
}

/** Joins an object's searchable fields, apart from its name and its states, into one string. */
export function searchTextOf(object: ObjectSummary, query: string): string {
  const parts = [statusWordOf(object), UNLISTED_KINDS.get(object.kind)];
  if ("ip" in object) parts.push(object.ip);
  if ("storageClass" in object) parts.push(object.storageClass);
  if ("reclaimPolicy" in object) parts.push(object.reclaimPolicy);
  if (object.kind === "Pod") parts.push(object.node);
  if ("routes" in object) parts.push(...object.routes.map(({ from }) => from));
  for (const [name, value] of searchableLabelsOf(object))
    if (query.includes("=") || !GENERATED_LABEL.test(name)) parts.push(`${name}=${value}`);
  return parts.join(" ");
}
