import type { ResourceAttributes } from "../auth/authorizer.js";
import { checkStrings, formatAlternatives, invalidFault } from "./check.js";
import { compilePattern } from "./pattern.js";
import {
  checkResource,
  checkSubresource,
  compileResourceMatcher,
  type RequestedResource,
  type ServedKinds,
} from "./resources.js";

export const VERBS = ["get", "list", "watch", "create", "update", "patch", "delete", "deletecollection"] as const;
export type RequestVerb = (typeof VERBS)[number];

/** A value, or an array of alternatives. */
export type OneOrMore<T> = T | readonly T[];

/**
 * Selects API requests. An omitted field matches everything, and a value may end with `*`, as in
 * `system:serviceaccount:shop:*`.
 */
export interface RequestSelection {
  /** The API verb. */
  readonly verb?: OneOrMore<RequestVerb>;
  /**
   * The resource, named as in kubectl: `pods`, `po`, `Pod`, `deployment.apps`, `pods/status`. It may be a custom
   * resource that is defined later.
   */
  readonly resource?: OneOrMore<string>;
  /**
   * A subresource such as `status` or `scale`, or `""` for the object itself. Default: the object and all its
   * subresources.
   */
  readonly subresource?: OneOrMore<string>;
  /** The namespace of the request. */
  readonly namespace?: OneOrMore<string>;
  /** The name of the object. */
  readonly name?: OneOrMore<string>;
  /** The user who makes the request, or the impersonated user. */
  readonly user?: OneOrMore<string>;
}

export const SELECTION_OPTIONS = ["verb", "resource", "subresource", "namespace", "name", "user"] as const;

/** Validates the request selection options. Throws a 400 that lists the allowed values. */
export function checkSelection(selection: RequestSelection, kinds: ServedKinds): void {
  checkStrings(selection as Readonly<Record<string, unknown>>, SELECTION_OPTIONS);
  for (const verb of [selection.verb ?? []].flat())
    if (!VERBS.includes(verb)) throw invalidFault(`there is no verb ${verb}, only ${formatAlternatives(VERBS)}`);
  for (const resource of [selection.resource ?? []].flat()) checkResource(resource, kinds);
  for (const subresource of [selection.subresource ?? []].flat()) checkSubresource(subresource, kinds);
}

/** The parts of a request that a selection needs. */
export type Selectable = Pick<ResourceAttributes, "verb" | "namespace" | "name"> &
  RequestedResource & { readonly user: string };

type RequestMatcher = (request: Selectable) => boolean;

/** Compiles a selection into a function that tests whether a request matches all of its fields. */
export function compileRequestSelection(
  { verb, resource, subresource, namespace, name, user }: RequestSelection,
  kinds: ServedKinds,
): RequestMatcher {
  const tests: RequestMatcher[] = [];
  const addFieldTest = (wanted: OneOrMore<string> | undefined, readField: (request: Selectable) => string): void => {
    if (wanted === undefined) return;
    const patterns = [wanted].flat().map(compilePattern);
    tests.push((request) => {
      const text = readField(request);
      return patterns.some((matches) => matches(text));
    });
  };

  addFieldTest(verb, (request) => request.verb);
  if (resource !== undefined) {
    const wanted = [resource].flat().map((text) => compileResourceMatcher(text, kinds));
    tests.push((request) => wanted.some((matches) => matches(request)));
  }
  addFieldTest(subresource, (request) => request.subresource);
  addFieldTest(namespace, (request) => request.namespace);
  addFieldTest(name, (request) => request.name);
  addFieldTest(user, (request) => request.user);
  return (request) => tests.every((matches) => matches(request));
}
