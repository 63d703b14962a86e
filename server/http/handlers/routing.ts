import type { Kind, Verb } from "../../../api/kinds/kind.js";
import { isUpstreamResource } from "../../../api/kinds/upstream.js";
import { type ApiError, resourceNotImplemented, unknownResource } from "../../errors.js";
import type { PatchType } from "../../pipeline/patch.js";
import type { ResourcePath } from "../request-info.js";
import type { ResourceCall } from "./call.js";

/**
 * Routing rules and errors, which differ between built-in and custom resources. kube-apiserver has one route per verb
 * for built-in kinds (`builtin.ts`), but a single handler for all custom kinds (`custom.ts`).
 */
export interface KindRouting {
  /** Whether upstream's router checks the Accept header before the handler, which changes the message of a 406. */
  readonly hasRouter: boolean;
  /** The Scale kind, with the table columns to use for `/scale`. */
  readonly scaleKind: Kind;
  /** Drops the parts of the path that the handlers ignore. */
  pathFor(path: ResourcePath, method: string): ResourcePath;
  /** Returns the verb for an HTTP method on a collection's path. */
  collectionVerb(method: string): Verb | undefined;
  /** Throws if the namespace is missing in the path of an object. */
  checkNamespace(call: ResourceCall): void;
  /** Throws if the kind does not support the patch type. */
  checkPatch(type: PatchType, path: ResourcePath): void;
  /** Builds the error for an HTTP method that the path does not support. */
  methodError(call: ResourceCall): ApiError;
  /** The error for a subresource that the kind does not have. */
  subresourceError(call: ResourceCall): ApiError;
  /** Converts an error from decoding a Scale into the error that the client gets. */
  scaleError(error: unknown): unknown;
}

/**
 * Builds the 404 for an unknown resource. If kube-apiserver has the resource, the message says that mockube does not
 * implement it.
 */
export function unknownResourceError({ group, version }: ResourcePath, name: string): ApiError {
  return isUpstreamResource(group, version, name)
    ? resourceNotImplemented(group ? `${name}.${group}` : name)
    : unknownResource();
}
