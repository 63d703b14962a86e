/** A container's `imagePullPolicy`. */
import type { FieldError } from "../../../machinery/field.js";
import { isLatest, parseReference } from "../../../machinery/image-reference.js";
import { validateOneOf } from "../../validation/core.js";

export const PULL_POLICIES = ["Always", "IfNotPresent", "Never"];

export const validatePullPolicy = (policy: string | undefined, path: string): FieldError[] =>
  validateOneOf(policy, PULL_POLICIES, path);

/** Source: pkg/apis/core/v1/defaults.go SetDefaults_Container. */
export function defaultPullPolicy(image = ""): string {
  const reference = parseReference(image);
  return typeof reference !== "string" && isLatest(reference) ? "Always" : "IfNotPresent";
}
