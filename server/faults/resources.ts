/** Matches requests against resource names as kubectl accepts them, using the kinds served at request time. */
import type { Kind } from "../../api/kinds/kind.js";
import { correctTypo, didYouMean, findClosestWord } from "../../api/kinds/nearest.js";
import { findKindByResourceName } from "../../api/kinds/resource-name.js";
import { formatAlternatives, invalidFault } from "./check.js";
import { compilePattern } from "./pattern.js";

/** The kinds that a cluster serves. Each change replaces the `all` array, so callers can detect a change with `!==`. */
export interface ServedKinds {
  readonly all: readonly Kind[];
}

export interface RequestedResource {
  readonly group: string;
  /** The API version of the request, if known. */
  readonly version?: string;
  readonly resource: string;
  readonly subresource: string;
}

type ResourceMatcher = (request: RequestedResource) => boolean;

/** Splits `pods/status` into resource and subresource. */
const splitSubresource = (text: string): readonly [string, string | undefined] => {
  const [resourceName = "", subresourceName] = text.split("/", 2);
  return [resourceName, subresourceName];
};

/** Splits `deployments.v1.apps` into `deployments` and `v1.apps`. */
const splitGroup = (resourceName: string): readonly [string, string | undefined] => {
  const dot = resourceName.indexOf(".");
  return dot < 0 ? [resourceName, undefined] : [resourceName.slice(0, dot), resourceName.slice(dot + 1)];
};

/** Matches a resource by its plural name, which may end with a wildcard. */
function matchPlural(resourceName: string): ResourceMatcher {
  const [name, qualifier] = splitGroup(resourceName);
  const matchesResource = compilePattern(name);
  const matchesGroup = qualifier === undefined ? () => true : compilePattern(qualifier);
  return (request) => matchesResource(request.resource) && matchesGroup(request.group);
}

/** Matches a resource name as kubectl resolves it. A name without a group matches in every group. */
function matchKubectlName(resourceName: string, servedKinds: ServedKinds): ResourceMatcher {
  const qualifier = splitGroup(resourceName)[1]?.toLowerCase();
  let resolvedAgainst: readonly Kind[] | undefined;
  let kind: Kind | undefined;
  return ({ group, version, resource }) => {
    // Resolve the name again whenever the served kinds change, which replaces the array.
    if (resolvedAgainst !== servedKinds.all) {
      resolvedAgainst = servedKinds.all;
      kind = findKindByResourceName(resolvedAgainst, resourceName);
    }
    if (kind?.resource !== resource) return false;
    if (qualifier === undefined) return true;
    const isQualifiedByGroupOnly = qualifier === kind.group;
    return group === kind.group && (isQualifiedByGroupOnly || version === undefined || version === kind.version);
  };
}

/** Compiles a resource pattern such as `pods`, `po`, `Pod`, `deployment.apps`, `deploy/scale` or `pod*`. */
export function compileResourceMatcher(text: string, servedKinds: ServedKinds): ResourceMatcher {
  const [resourceName, subresourceName] = splitSubresource(text);
  const matchesPlural = matchPlural(resourceName);
  const matchesAlias = resourceName.endsWith("*") ? () => false : matchKubectlName(resourceName, servedKinds);
  const matchesSubresource = subresourceName === undefined ? () => true : compilePattern(subresourceName);
  return (request) => matchesSubresource(request.subresource) && (matchesPlural(request) || matchesAlias(request));
}

const subresourcesOf = ({ status, scale, views = [], connect = [] }: Kind): string[] => [
  ...(status ? ["status"] : []),
  ...(scale ? ["scale"] : []),
  ...[...views, ...connect].map(({ name }) => name),
];

/**
 * Suggests the built-in kind that a misspelt name refers to. Returns undefined if the name could be a custom kind that
 * is defined later.
 */
function suggestBuiltIn(kinds: readonly Kind[], resourceName: string): string | undefined {
  const builtInKinds = kinds.filter(({ schema }) => schema.builtIn);
  const [rawName, qualifier] = splitGroup(resourceName.toLowerCase());
  const name = rawName.replace(/[-_ ]/g, "");
  const namesOf = (kinds: readonly Kind[]): string[] => kinds.flatMap(({ resource, singular }) => [resource, singular]);
  if (qualifier === undefined) return correctTypo(name, namesOf(builtInKinds));

  // Remove a version, such as the `v1.` of `v1.apps`.
  const group = qualifier.replace(/^v\d\w*\.?/, "");
  const withGroup = (found: string, groupName: string): string => (groupName ? `${found}.${groupName}` : found);
  const inGroup = builtInKinds.filter((kind) => kind.group === group);
  // Only a group with a dot can belong to a CRD. In any other group the user must mean a built-in kind, so even a less
  // similar name is worth suggesting.
  const mayBeCustomGroup = group.includes(".");
  const found = mayBeCustomGroup ? correctTypo(name, namesOf(inGroup)) : findClosestWord(name, namesOf(inGroup));
  if (found !== undefined) return withGroup(found, group);

  // The name may be right and the group wrong, so look for the name in other groups.
  const sameName = builtInKinds.filter(({ resource, singular }) => [resource, singular].includes(name));
  const inSimilarGroup = sameName.find((kind) => correctTypo(group, [kind.group]) !== undefined);
  if (inSimilarGroup) return withGroup(name, inSimilarGroup.group);
  if (mayBeCustomGroup || sameName.length === 0) return undefined;
  return withGroup(name, sameName[0].group);
}

function checkResourceName(resourceName: string, kinds: readonly Kind[]): void {
  if (resourceName === "") throw invalidFault("resource must name a resource, such as pods");
  if (resourceName.endsWith("*") || findKindByResourceName(kinds, resourceName)) return;
  const suggestion = suggestBuiltIn(kinds, resourceName);
  if (suggestion === undefined) return;
  const customKindHint = resourceName.includes(".")
    ? ""
    : ` A kind that is defined later is named with its group: ${resourceName}.example.com`;
  throw invalidFault(
    `the server doesn't have a resource type ${JSON.stringify(resourceName)}. Did you mean ${JSON.stringify(suggestion)}?${customKindHint}`,
  );
}

/**
 * Throws a 400 if `text` is a misspelled built-in resource, or names a subresource that the resource lacks. Such a
 * pattern would never match a request.
 */
export function checkResource(text: string, { all }: ServedKinds): void {
  const [resourceName, subresourceName] = splitSubresource(text);
  checkResourceName(resourceName, all);
  if (subresourceName === undefined) return;
  const kind = resourceName.endsWith("*") ? undefined : findKindByResourceName(all, resourceName);
  if (!kind?.schema.builtIn) {
    checkSubresource(subresourceName, { all });
    return;
  }

  // Collect the subresources from every group that has a resource of this name. For example, metrics.k8s.io also has
  // `pods`.
  const subresources = all.filter(({ resource }) => resource === kind.resource).flatMap(subresourcesOf);
  if (subresourceName === "" || subresources.some(compilePattern(subresourceName))) return;
  const available = subresources.length > 0 ? `, only ${formatAlternatives([...new Set(subresources)])}.` : ".";
  throw invalidFault(
    `${kind.resource} have no subresource ${JSON.stringify(subresourceName)}${available}${didYouMean(subresourceName, subresources)}`,
  );
}

/**
 * Throws a 400 if `text` looks like a typo of a known subresource. Other unknown names are allowed, because aggregated
 * APIs can define their own.
 */
export function checkSubresource(text: string, { all }: ServedKinds): void {
  const names = new Set(all.flatMap(subresourcesOf));
  if (text === "" || text.endsWith("*") || names.has(text)) return;
  const suggestion = correctTypo(text, names);
  if (suggestion !== undefined)
    throw invalidFault(`there is no subresource ${JSON.stringify(text)}. Did you mean ${JSON.stringify(suggestion)}?`);
}
