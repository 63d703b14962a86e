/** Rules for paths inside containers and volumes. Source: pkg/apis/core/validation. */
import { type FieldError, invalid } from "../../../machinery/field.js";

export const PARENT_SEGMENT = /(?:^|\/)\.\.(?:\/|$)/;

const ABSOLUTE = { pattern: /^\//, detail: "must be a relative path" };
const BACKSTEP = { pattern: PARENT_SEGMENT, detail: "must not contain '..'" };
/** The kubelet keeps its own files in a volume under names such as `..data`. */
const RESERVED = { pattern: /^\.\.(?!\/)/, detail: "must not start with '..'" };

const rejecting =
  (...flaws: { pattern: RegExp; detail: string }[]) =>
  (target: string): string[] =>
    flaws.filter(({ pattern }) => pattern.test(target)).map(({ detail }) => detail);

/** An absolute or relative path without `..`. */
export const directPathFormat = rejecting(BACKSTEP);
/** A path that stays below the directory that it starts from. */
export const subPathFormat = rejecting(ABSOLUTE, BACKSTEP);
/** The path of a file that the kubelet writes into a volume. */
export const volumeFileFormat = rejecting(ABSOLUTE, BACKSTEP, RESERVED);

export function validateLocalDescendingPath(target: string, path: string): FieldError[] {
  return subPathFormat(target).map((text) => invalid(path, target, text));
}

export function validateLocalNonReservedPath(target: string, path: string): FieldError[] {
  return volumeFileFormat(target).map((text) => invalid(path, target, text));
}
