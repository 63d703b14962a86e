import { formatGroupVersionKind } from "../../../api/kinds/reviews.js";

/**
 * Parses a review request of the given kind and versions, or returns an error message. `formatDecodeError` formats the
 * message for a body that is not JSON, or lacks a kind or apiVersion.
 */
export function readReview<T extends { readonly kind?: string; readonly apiVersion?: string }>(
  text: string,
  expectedKind: string,
  versions: readonly string[],
  formatDecodeError: (reason: string) => string,
): T | string {
  let value: T | null;
  try {
    value = JSON.parse(text) as T | null;
  } catch (error) {
    return formatDecodeError(`couldn't get version/kind; json parse error: ${(error as Error).message}`);
  }
  const { kind = "", apiVersion = "" } = value ?? {};
  if (kind === "") return formatDecodeError(`Object 'Kind' is missing in '${text}'`);
  if (apiVersion === "") return formatDecodeError(`Object 'apiVersion' is missing in '${text}'`);
  if (kind === expectedKind && versions.includes(apiVersion)) return value as T;
  return `Unsupported group version kind: ${formatGroupVersionKind(apiVersion, kind)}`;
}
