/** Rules for paths inside containers and volumes. Source: pkg/apis/core/validation. */
import { type FieldError, invalid } from "../../../machinery/field.js";

export function validatePathNoBacksteps(target: string, path: string): FieldError[] {
  return target.split("/").includes("..") ? [invalid(path, target, "must not contain '..'")] : [];
}

export function validateLocalDescendingPath(target: string, path: string): FieldError[] {
  return [
    ...(target.startsWith("/") ? [invalid(path, target, "must be a relative path")] : []),
    ...validatePathNoBacksteps(target, path),
  ];
}

/**
 * Validates a relative path without `..` segments. A leading `..` is forbidden too, because the kubelet reserves such
 * names.
 */
export function validateLocalNonReservedPath(target: string, path: string): FieldError[] {
  const errors = validateLocalDescendingPath(target, path);
  if (target.startsWith("..") && !target.startsWith("../"))
    errors.push(invalid(path, target, "must not start with '..'"));
  return errors;
}
