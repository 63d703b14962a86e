/**
 * The question to admission webhooks, and how their answers are read. Source: apiserver
 * pkg/admission/plugin/webhook/request/admissionreview.go.
 */
import { quote } from "../../machinery/field.js";
import { goJson } from "../../machinery/go-json.js";
import { kindText, type ReviewVersion } from "../reviews.js";
import type { GroupVersionKind, Status } from "../schema/api/meta.v1.js";

export const ADMISSION_GROUP = "admission.k8s.io";
const KIND = "AdmissionReview";

export interface ResourceName {
  readonly group: string;
  readonly version: string;
  readonly resource: string;
}

/** What the webhook is asked about. Objects and options are JSON text, undefined where there are none. */
export interface AdmissionQuestion {
  /** The type by the webhook's rule, and by the request. */
  readonly kind: GroupVersionKind;
  readonly resource: ResourceName;
  readonly requestKind: GroupVersionKind;
  readonly requestResource: ResourceName;
  readonly subresource: string;
  readonly name: string;
  readonly namespace: string;
  readonly operation: string;
  readonly user: {
    readonly name?: string;
    readonly uid?: string;
    readonly groups: readonly string[];
    readonly extra?: object;
  };
  readonly object: string | undefined;
  readonly old: string | undefined;
  readonly dryRun: boolean;
  readonly options: string | undefined;
}

const typeText = ({ group, version, kind }: GroupVersionKind): string => goJson({ group, version, kind });
const resourceText = ({ group, version, resource }: ResourceName): string => goJson({ group, version, resource });
const given = (name: string, value = ""): string => (value === "" ? "" : `"${name}":${goJson(value)},`);

function userText({ name, uid, groups, extra }: AdmissionQuestion["user"]): string {
  return goJson({
    ...(name ? { username: name } : {}),
    ...(uid ? { uid } : {}),
    ...(groups.length ? { groups } : {}),
    ...(extra && Object.keys(extra).length ? { extra } : {}),
  });
}

/** The request in a review without its uid: everything that the answer depends on. */
export const questionText = (asked: AdmissionQuestion): string =>
  `"kind":${typeText(asked.kind)},"resource":${resourceText(asked.resource)},${given("subResource", asked.subresource)}` +
  `"requestKind":${typeText(asked.requestKind)},"requestResource":${resourceText(asked.requestResource)},${given("requestSubResource", asked.subresource)}` +
  `${given("name", asked.name)}${given("namespace", asked.namespace)}"operation":${goJson(asked.operation)},"userInfo":${userText(asked.user)},` +
  `"object":${asked.object ?? "null"},"oldObject":${asked.old ?? "null"},"dryRun":${asked.dryRun},"options":${asked.options ?? "null"}`;

/** The whole review. */
export const reviewText = (version: ReviewVersion, uid: string, question: string): string =>
  `{"kind":"${KIND}","apiVersion":"${ADMISSION_GROUP}/${version}","request":{"uid":${goJson(uid)},${question}}}\n`;

/** An AdmissionReview from a webhook; its fields have the right types. */
export interface Reviewed {
  readonly kind?: string;
  readonly apiVersion?: string;
  readonly response?: {
    readonly uid?: string;
    readonly allowed?: boolean;
    readonly status?: Status;
    /** Base64. */
    readonly patch?: string;
    readonly patchType?: string;
    readonly auditAnnotations?: Readonly<Record<string, string>>;
    readonly warnings?: readonly string[];
  };
}

export interface AdmissionVerdict {
  readonly allowed: boolean;
  readonly result: Status | undefined;
  /** Text of a JSON patch, "" for none. */
  readonly patch: string;
  readonly patchType: string;
  readonly auditAnnotations: Readonly<Record<string, string>>;
  readonly warnings: readonly string[];
}

/** What is wrong with the answer of a webhook that speaks v1. Version v1beta1 was never strict. */
function verifyAdmissionResponse(
  { kind = "", apiVersion = "", response = {} }: Reviewed,
  uid: string,
  mutating: boolean,
): string | undefined {
  const { uid: answered = "", patch = "", patchType } = response;
  if (answered !== uid) return `expected response.uid=${quote(uid)}, got ${quote(answered)}`;
  const expected = `${ADMISSION_GROUP}/v1`;
  if (kind !== KIND || apiVersion !== expected)
    return `expected webhook response of ${kindText(expected, KIND)}, got ${kindText(apiVersion, kind)}`;
  if (!mutating) {
    if (patch !== "") return "validating webhook may not return response.patch";
    return patchType === undefined ? undefined : "validating webhook may not return response.patchType";
  }
  if (patch !== "" && patchType === undefined) return "webhook returned response.patch but not response.patchType";
  if (patch === "" && patchType !== undefined) return "webhook returned response.patchType but not response.patch";
  return patchType === "" ? 'webhook returned invalid response.patchType of ""' : undefined;
}

/** The answer in a review, or what is wrong with it. Source: VerifyAdmissionResponse. */
export function verdictOf(
  review: Reviewed,
  version: ReviewVersion,
  uid: string,
  mutating: boolean,
): AdmissionVerdict | { readonly fault: string } {
  const { response } = review;
  if (!response) return { fault: "webhook response was absent" };
  const fault = version === "v1" ? verifyAdmissionResponse(review, uid, mutating) : undefined;
  if (fault !== undefined) return { fault };
  const { allowed = false, status, patch = "", patchType = "", auditAnnotations = {}, warnings = [] } = response;
  const text = mutating ? Buffer.from(patch, "base64").toString("utf8") : "";
  const type = version === "v1" ? patchType : text && "JSONPatch";
  return { allowed, result: status, patch: text, patchType: type, auditAnnotations, warnings };
}
