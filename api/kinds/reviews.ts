/** Helpers shared by the AdmissionReview and ConversionReview protocols. */
import { quote } from "../machinery/field.js";
import { isObject, jsonKind } from "./go-fmt.js";

/** The supported versions of AdmissionReview and ConversionReview. */
export const REVIEW_VERSIONS = ["v1", "v1beta1"] as const;
export type ReviewVersion = (typeof REVIEW_VERSIONS)[number];

/** Returns the first version that both a webhook and mockube know. */
export const knownReviewVersion = (versions: readonly string[] | null | undefined): ReviewVersion | undefined =>
  versions?.find((version): version is ReviewVersion => (REVIEW_VERSIONS as readonly string[]).includes(version));

/** Formats a GroupVersionKind as Go does, as in `apiextensions.k8s.io/v1, Kind=ConversionReview`. */
export const formatGroupVersionKind = (apiVersion: string, kind: string): string =>
  `${apiVersion.includes("/") ? apiVersion : `/${apiVersion}`}, Kind=${kind}`;

/** The Go type into which apiVersion and kind are decoded, as it appears in errors. */
const HEADER =
  'struct { APIVersion string "json:\\"apiVersion,omitempty\\""; Kind string "json:\\"kind,omitempty\\"" }';

/**
 * Returns Go's error message if a response is not a review of the expected version. Source: the decoder of a
 * webhook.ClientManager.
 */
export function validateReviewType(
  response: unknown,
  group: string,
  review: string,
  version: ReviewVersion,
): string | undefined {
  if (!isObject(response))
    return `couldn't get version/kind; json parse error: json: cannot unmarshal ${jsonKind(response)} into Go value of type ${HEADER}`;

  const { kind = "", apiVersion = "" } = response as { kind?: string; apiVersion?: string };
  const conversionError = (from: string): string =>
    `converting (${from}) to (${version}.${review}): unknown conversion`;
  if (kind === "Status" && apiVersion === "v1") return conversionError("v1.Status");

  // A missing kind or apiVersion defaults to the expected one.
  const isReview = kind === "" || kind === review;
  const actualVersion = apiVersion === "" ? version : REVIEW_VERSIONS.find((item) => apiVersion === `${group}/${item}`);
  if (!isReview || actualVersion === undefined)
    return `no kind ${quote(kind)} is registered for version ${quote(apiVersion)} in scheme "pkg/runtime/scheme.go:111"`;
  return actualVersion === version ? undefined : conversionError(`${actualVersion}.${review}`);
}
