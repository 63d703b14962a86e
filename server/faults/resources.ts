/**
 * Finds the resources that a selection means: kubectl's names, as the cluster knows them at the time of each request.
 * Pure.
 */
import type { Kind } from "../../api/kinds/kind.js";
import { didYouMean, nearest, slipOf } from "../../api/kinds/nearest.js";
import { kindNamed } from "../../api/kinds/resource-name.js";
import { invalidFault, oneOf } from "./check.js";
import { compilePattern } from "./pattern.js";

/** The kinds that a cluster serves. A change makes a new list. */
export interface ServedKinds {
  readonly all: readonly Kind[];
}

export interface RequestedResource {
  readonly group: string;
  /** Absent where it is unknown. */
  readonly version?: string;
  readonly resource: string;
  readonly subresource: string;
}

type ResourceMatcher = (request: RequestedResource) => boolean;

/** `pods/status` → pods, status */
const splitSubresource = (text: string): readonly [string, string | undefined] => {
  const [word = "", below] = text.split("/", 2);
  return [word, below];
};

/** `deployments.v1.apps` → deployments, v1.apps */
const splitGroup = (word: string): readonly [string, string | undefined] => {
  const dot = word.indexOf(".");
  return dot < 0 ? [word, undefined] : [word.slice(0, dot), word.slice(dot + 1)];
};

/** The plural as in URLs, or a prefix of it. */
function matchPlural(word: string): ResourceMatcher {
  const [name, behind] = splitGroup(word);
  const [resource, group] = [compilePattern(name), behind === undefined ? () => true : compilePattern(behind)];
  return (request) => resource(request.resource) && group(request.group);
}

/**
 * The resource that kubectl would find for the word. A word without a group matches the resource of this name in every
 * group, as its plural does.
 */
function matchKubectlName(word: string, known: ServedKinds): ResourceMatcher {
  const behind = splitGroup(word)[1]?.toLowerCase();
  let seen: readonly Kind[] | undefined;
  let kind: Kind | undefined;
  return ({ group, version, resource }) => {
    if (seen !== known.all) {
      seen = known.all;
      kind = kindNamed(seen, word);
    }
    if (kind?.resource !== resource) return false;
    return (
      behind === undefined ||
      (group === kind.group && (behind === kind.group || version === undefined || version === kind.version))
    );
  };
}

/** `pods`, `po`, `Pod`, `deployment.apps`, `deploy/scale`, `pod*`. */
export function compileResourceMatcher(text: string, known: ServedKinds): ResourceMatcher {
  const [word, below] = splitSubresource(text);
  const [written, meant] = [matchPlural(word), word.endsWith("*") ? () => false : matchKubectlName(word, known)];
  const subresource = below === undefined ? () => true : compilePattern(below);
  return (request) => subresource(request.subresource) && (written(request) || meant(request));
}

const subresourcesOf = ({ status, scale, views = [], connect = [] }: Kind): string[] => [
  ...(status ? ["status"] : []),
  ...(scale ? ["scale"] : []),
  ...[...views, ...connect].map(({ name }) => name),
];

/** The built-in kind that the fault's author probably meant. Undefined: it may be a kind that is defined later. */
function suggestBuiltIn(all: readonly Kind[], word: string): string | undefined {
  const own = all.filter(({ schema }) => schema.builtIn);
  const [first, behind] = splitGroup(word.toLowerCase());
  const name = first.replace(/[-_ ]/g, "");
  const namesOf = (kinds: readonly Kind[]): string[] => kinds.flatMap(({ resource, singular }) => [resource, singular]);
  if (behind === undefined) return slipOf(name, namesOf(own));
  const group = behind.replace(/^v\d\w*\.?/, "");
  const withGroup = (found: string, of: string): string => (of ? `${found}.${of}` : found);
  const beside = own.filter((kind) => kind.group === group);
  // the group of a CustomResourceDefinition must have a dot, so a group without one is built in
  const found = group.includes(".") ? slipOf(name, namesOf(beside)) : nearest(name, namesOf(beside));
  if (found !== undefined) return withGroup(found, group);
  const named = own.filter(({ resource, singular }) => [resource, singular].includes(name));
  const alike =
    named.find((kind) => slipOf(group, [kind.group]) !== undefined) ?? (group.includes(".") ? undefined : named[0]);
  return alike && withGroup(name, alike.group);
}

function checkResourceName(word: string, all: readonly Kind[]): void {
  if (word === "") throw invalidFault("resource must name a resource, such as pods");
  if (word.endsWith("*") || kindNamed(all, word)) return;
  const meant = suggestBuiltIn(all, word);
  if (meant === undefined) return;
  const custom = word.includes(".") ? "" : ` A kind that is defined later is named with its group: ${word}.example.com`;
  throw invalidFault(
    `the server doesn't have a resource type ${JSON.stringify(word)}. Did you mean ${JSON.stringify(meant)}?${custom}`,
  );
}

/**
 * Throws a 400 for a misspelled built-in kind, and for a subresource that it does not have: no request would ever
 * match.
 */
export function checkResource(text: string, { all }: ServedKinds): void {
  const [word, below] = splitSubresource(text);
  checkResourceName(word, all);
  if (below === undefined) return;
  const kind = word.endsWith("*") ? undefined : kindNamed(all, word);
  if (!kind?.schema.builtIn) {
    checkSubresource(below, { all });
    return;
  }
  // a resource with the same name in another group may have other subresources, such as the pods of metrics.k8s.io
  const there = all.filter(({ resource }) => resource === kind.resource).flatMap(subresourcesOf);
  if (below === "" || there.some(compilePattern(below))) return;
  const has = there.length > 0 ? `, only ${oneOf([...new Set(there)])}.` : ".";
  throw invalidFault(`${kind.resource} have no subresource ${JSON.stringify(below)}${has}${didYouMean(below, there)}`);
}

/** Throws a 400 for a misspelled subresource. Aggregated APIs may have any other subresource. */
export function checkSubresource(text: string, { all }: ServedKinds): void {
  const names = new Set(all.flatMap(subresourcesOf));
  const meant = text === "" || text.endsWith("*") || names.has(text) ? undefined : slipOf(text, names);
  if (meant !== undefined)
    throw invalidFault(`there is no subresource ${JSON.stringify(text)}. Did you mean ${JSON.stringify(meant)}?`);
}
