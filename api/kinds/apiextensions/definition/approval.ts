/**
 * Validates the API approval annotation, which CRDs in k8s.io and kubernetes.io groups require. Source:
 * apiextensions-apiserver pkg/apihelpers/helpers.go.
 */
import { type FieldError, invalid, quote, required } from "../../../machinery/field.js";
import { parseURL } from "../../../machinery/url.js";
import type { ObjectMeta } from "../../object.js";

const ANNOTATION = "api-approved.kubernetes.io";
const SEE = "see https://github.com/kubernetes/enhancements/pull/1111";

interface Approval {
  readonly state: "Missing" | "Unapproved" | "Approved" | "Invalid";
  readonly reason: string;
}

/** Returns a group's API approval state, or undefined if it needs no approval. */
export function approvalOf(group: string, { annotations }: ObjectMeta): Approval | undefined {
  if (!/(^|\.)(k8s|kubernetes)\.io$/.test(group)) return undefined;
  const text = annotations?.[ANNOTATION] ?? "";
  const requirement = `protected groups must have approval annotation ${quote(ANNOTATION)}`;
  if (text === "") return { state: "Missing", reason: `${requirement}, ${SEE}` };
  if (text.startsWith("unapproved")) return { state: "Unapproved", reason: `not approved: ${quote(text)}` };
  const url = parseURL(text);
  if (!("error" in url) && url.scheme !== "" && url.host !== "")
    return { state: "Approved", reason: `approved in ${text}` };
  return {
    state: "Invalid",
    reason: `${requirement} with either a URL or a reason starting with "unapproved", ${SEE}`,
  };
}

/**
 * Validates the approval annotation. An update is accepted if the approval state is unchanged, even if it is invalid.
 */
export function validateApproval(group: string, metadata: ObjectMeta, old?: ObjectMeta): FieldError[] {
  const approval = approvalOf(group, metadata);
  if (!approval) return [];
  const isStateUnchanged = old && approvalOf(group, old)?.state === approval.state;
  if (isStateUnchanged) return [];

  const itemPath = `metadata.annotations[${ANNOTATION}]`;
  if (approval.state === "Missing") return [required(itemPath, approval.reason)];
  return approval.state === "Invalid" ? [invalid(itemPath, metadata.annotations?.[ANNOTATION], approval.reason)] : [];
}
