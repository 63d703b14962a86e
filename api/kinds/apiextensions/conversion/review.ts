/**
 * Builds ConversionReview requests and reads the responses. Source: apiextensions-apiserver
 * pkg/apiserver/conversion/webhook_converter.go.
 */
import { quote } from "../../../machinery/field.js";
import { goJson } from "../../../machinery/go-json.js";
import { jsonKind } from "../../go-fmt.js";
import { formatGroupVersionKind, knownReviewVersion, type ReviewVersion, validateReviewType } from "../../reviews.js";
import { isMap } from "../objects/values.js";

/** A failed conversion. The message is the same as in Go. */
export class ConversionReviewError extends Error {
  override name = "ConversionFault";
}

const GROUP = "apiextensions.k8s.io";
const KIND = "ConversionReview";

/** Returns the first of the CRD's `conversionReviewVersions` that mockube supports. */
export function reviewVersion(versions: readonly string[] | null | undefined): ReviewVersion {
  const found = knownReviewVersion(versions);
  if (!found) throw new ConversionReviewError("no supported conversion review versions");
  return found;
}

/** Builds the request body for one serialized object. Upstream also converts lists one object at a time. */
export const serializeConversionReview = (
  version: ReviewVersion,
  uid: string,
  desiredApiVersion: string,
  object: string,
): string =>
  `{"kind":"${KIND}","apiVersion":"${GROUP}/${version}","request":{"uid":${goJson(uid)},"desiredAPIVersion":${goJson(desiredApiVersion)},"objects":[${object}]},` +
  `"response":{"uid":"","convertedObjects":null,"result":{"metadata":{}}}}\n`;

/**
 * The response fields whose JSON type is checked. `field` and `type` are Go's names for error messages, in which
 * `VERSION` stands for the review version.
 */
const RESPONSE_FIELD_TYPES: readonly {
  readonly path: readonly string[];
  readonly json: string;
  readonly field: string;
  readonly type: string;
}[] = [
  { path: ["response"], json: "object", field: "ConversionReview.response", type: "VERSION.ConversionResponse" },
  { path: ["response", "uid"], json: "string", field: "ConversionResponse.response.uid", type: "types.UID" },
  {
    path: ["response", "convertedObjects"],
    json: "array",
    field: "ConversionResponse.response.convertedObjects",
    type: "[]runtime.RawExtension",
  },
  { path: ["response", "result"], json: "object", field: "ConversionResponse.response.result", type: "v1.Status" },
  { path: ["response", "result", "status"], json: "string", field: "Status.response.result.status", type: "string" },
  { path: ["response", "result", "message"], json: "string", field: "Status.response.result.message", type: "string" },
];

const valueAtPath = (value: unknown, path: readonly string[]): unknown =>
  path.reduce<unknown>((found, key) => (isMap(found) ? found[key] : undefined), value);
const textAt = (value: unknown, path: readonly string[]): string => (valueAtPath(value, path) ?? "") as string;

/** Checks that a response is a ConversionReview of the version that was sent. */
function checkType(review: unknown, version: ReviewVersion): void {
  const error = validateReviewType(review, GROUP, KIND, version);
  if (error !== undefined) throw new ConversionReviewError(error);
  for (const { path, json, field, type } of RESPONSE_FIELD_TYPES) {
    const value = valueAtPath(review, path);
    if (value === undefined || value === null || jsonKind(value) === json) continue;
    throw new ConversionReviewError(
      `json: cannot unmarshal ${jsonKind(value)} into Go struct field ${field} of type ${type.replace("VERSION", version)}`,
    );
  }
}

/**
 * Extracts the objects from a response. Throws ConversionReviewError if the response is invalid or reports a failure.
 */
export function convertedObjects(review: unknown, version: ReviewVersion, uid: string): readonly unknown[] {
  checkType(review, version);
  const { kind = "", apiVersion = "", response } = review as { kind?: string; apiVersion?: string; response?: unknown };
  // Upstream applies the strict response checks only to v1.
  const isStrict = version === "v1";
  if (isStrict && (kind !== KIND || apiVersion !== `${GROUP}/v1`))
    throw new ConversionReviewError(
      `expected webhook response of ${formatGroupVersionKind(`${GROUP}/v1`, KIND)}, got ${formatGroupVersionKind(apiVersion, kind)}`,
    );
  if (!response) throw new ConversionReviewError("no response provided");
  const responseUid = textAt(response, ["uid"]);
  if (isStrict && responseUid !== uid)
    throw new ConversionReviewError(`expected response.uid=${quote(uid)}, got ${quote(responseUid)}`);

  const status = textAt(response, ["result", "status"]);
  if (status !== "Success")
    throw new ConversionReviewError(
      textAt(response, ["result", "message"]) || `response.result.status was '${status}', not 'Success'`,
    );
  return (valueAtPath(response, ["convertedObjects"]) ?? []) as readonly unknown[];
}
