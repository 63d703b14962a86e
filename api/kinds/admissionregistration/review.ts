/**
 * Builds AdmissionReview requests and reads the responses. Source: apiserver
 * pkg/admission/plugin/webhook/request/admissionreview.go.
 */
import { quote } from "../../machinery/field.js";
import { goJson } from "../../machinery/go-json.js";
import type { ResourceRef } from "../resources.js";
import { formatGroupVersionKind, type ReviewVersion } from "../reviews.js";
import type { GroupVersionKind, Status } from "../schema/api/meta.v1.js";

export const ADMISSION_GROUP = "admission.k8s.io";
const KIND = "AdmissionReview";

/** The contents of an admission request. Objects and options are JSON text, undefined if there are none. */
export interface AdmissionRequestAttributes {
  /**
   * The kind that the webhook's rule matched. It may differ from `requestKind`, which the client sent. Likewise for
   * `resource` and `requestResource`.
   */
  readonly kind: GroupVersionKind;
  readonly resource: ResourceRef;
  readonly requestKind: GroupVersionKind;
  readonly requestResource: ResourceRef;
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
  readonly oldObject: string | undefined;
  readonly dryRun: boolean;
  readonly options: string | undefined;
}

const typeText = ({ group, version, kind }: GroupVersionKind): string => goJson({ group, version, kind });
const resourceText = ({ group, version, resource }: ResourceRef): string => goJson({ group, version, resource });
const optionalField = (name: string, value = ""): string => (value === "" ? "" : `"${name}":${goJson(value)},`);

function userText({ name, uid, groups, extra }: AdmissionRequestAttributes["user"]): string {
  return goJson({
    ...(name ? { username: name } : {}),
    ...(uid ? { uid } : {}),
    ...(groups.length ? { groups } : {}),
    ...(extra && Object.keys(extra).length ? { extra } : {}),
  });
}

/**
 * Serializes the fields of an admission request, without the UID and the enclosing braces, which
 * `serializeAdmissionReview` adds. The result contains everything that can affect the response.
 */
export const admissionRequestText = (request: AdmissionRequestAttributes): string =>
  `"kind":${typeText(request.kind)},` +
  `"resource":${resourceText(request.resource)},` +
  optionalField("subResource", request.subresource) +
  `"requestKind":${typeText(request.requestKind)},` +
  `"requestResource":${resourceText(request.requestResource)},` +
  optionalField("requestSubResource", request.subresource) +
  optionalField("name", request.name) +
  optionalField("namespace", request.namespace) +
  `"operation":${goJson(request.operation)},` +
  `"userInfo":${userText(request.user)},` +
  `"object":${request.object ?? "null"},` +
  `"oldObject":${request.oldObject ?? "null"},` +
  `"dryRun":${request.dryRun},` +
  `"options":${request.options ?? "null"}`;

export const serializeAdmissionReview = (version: ReviewVersion, uid: string, request: string): string =>
  `{"kind":"${KIND}","apiVersion":"${ADMISSION_GROUP}/${version}","request":{"uid":${goJson(uid)},${request}}}\n`;

/** A webhook's AdmissionReview, after its field types have been checked. */
export interface DecodedAdmissionReview {
  readonly kind?: string;
  readonly apiVersion?: string;
  readonly response?: {
    readonly uid?: string;
    readonly allowed?: boolean;
    readonly status?: Status;
    /** The base64-encoded patch. */
    readonly patch?: string;
    readonly patchType?: string;
    readonly auditAnnotations?: Readonly<Record<string, string>>;
    readonly warnings?: readonly string[];
  };
}

export interface AdmissionWebhookResult {
  readonly allowed: boolean;
  readonly result: Status | undefined;
  /** The serialized JSON patch, or "" if there is none. */
  readonly patch: string;
  readonly patchType: string;
  readonly auditAnnotations: Readonly<Record<string, string>>;
  readonly warnings: readonly string[];
}

/** Validates a v1 response. Upstream does not validate v1beta1 responses. */
function verifyAdmissionResponse(
  { kind = "", apiVersion = "", response = {} }: DecodedAdmissionReview,
  uid: string,
  mutating: boolean,
): string | undefined {
  const { uid: responseUid = "", patch = "", patchType } = response;
  if (responseUid !== uid) return `expected response.uid=${quote(uid)}, got ${quote(responseUid)}`;
  const expected = `${ADMISSION_GROUP}/v1`;
  if (kind !== KIND || apiVersion !== expected)
    return `expected webhook response of ${formatGroupVersionKind(expected, KIND)}, got ${formatGroupVersionKind(apiVersion, kind)}`;

  if (!mutating) {
    if (patch !== "") return "validating webhook may not return response.patch";
    return patchType === undefined ? undefined : "validating webhook may not return response.patchType";
  }
  if (patch !== "" && patchType === undefined) return "webhook returned response.patch but not response.patchType";
  if (patch === "" && patchType !== undefined) return "webhook returned response.patchType but not response.patch";
  return patchType === "" ? 'webhook returned invalid response.patchType of ""' : undefined;
}

/** Extracts the response from an AdmissionReview, or reports why it is invalid. Source: VerifyAdmissionResponse. */
export function readAdmissionResponse(
  review: DecodedAdmissionReview,
  version: ReviewVersion,
  uid: string,
  mutating: boolean,
): AdmissionWebhookResult | { readonly fault: string } {
  const { response } = review;
  if (!response) return { fault: "webhook response was absent" };
  const error = version === "v1" ? verifyAdmissionResponse(review, uid, mutating) : undefined;
  if (error !== undefined) return { fault: error };

  const { allowed = false, status, patch = "", patchType = "", auditAnnotations = {}, warnings = [] } = response;
  const patchText = mutating ? Buffer.from(patch, "base64").toString("utf8") : "";
  // In v1beta1, any patch is taken to be a JSON patch.
  const impliedType = patchText === "" ? "" : "JSONPatch";
  const type = version === "v1" ? patchType : impliedType;
  return { allowed, result: status, patch: patchText, patchType: type, auditAnnotations, warnings };
}
