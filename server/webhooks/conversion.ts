/** Calls a CRD's conversion webhook. Source: apiextensions-apiserver pkg/apiserver/conversion/webhook_converter.go. */
import { readConvertedObject } from "../../api/kinds/apiextensions/conversion/converted.js";
import {
  ConversionReviewError,
  convertedObjects,
  reviewVersion,
  serializeConversionReview,
} from "../../api/kinds/apiextensions/conversion/review.js";
import type { Conversion } from "../../api/kinds/kind.js";
import type { ApiObject } from "../../api/kinds/object.js";
import { formatGroupVersionKind } from "../../api/kinds/reviews.js";
import type { WebhookConversion } from "../../api/kinds/schema/api/apiextensions.v1.js";
import { DecodeError } from "../../api/machinery/decode-error.js";
import { withSortedKeys } from "../../api/machinery/sorted-keys.js";
import { storedText } from "../codec/encode.js";
import { bareInternalError } from "../errors.js";
import type { WebhookClient } from "./client.js";
import { SimulatedServiceError, WebhookError } from "./errors.js";
import { parseWebhookResponse } from "./response.js";

const TIMEOUT_SECONDS = 30;

/**
 * Returns a function that converts a custom object through its CRD's webhook. As upstream, its errors have no Status
 * `reason`.
 */
export function createWebhookConverter(
  client: WebhookClient,
  { clientConfig, conversionReviewVersions }: WebhookConversion,
  uid: () => string,
): Conversion {
  const callWebhook = async (object: ApiObject, apiVersion: string): Promise<readonly unknown[]> => {
    const version = reviewVersion(conversionReviewVersions);
    const id = uid();
    const review = serializeConversionReview(version, id, apiVersion, storedText(withSortedKeys(object)).trimEnd());
    try {
      const responseText = await client.post(clientConfig ?? {}, review, TIMEOUT_SECONDS);
      return convertedObjects(await parseWebhookResponse(responseText), version, id);
    } catch (error) {
      if (!(error instanceof WebhookError || error instanceof ConversionReviewError)) throw error;
      // Unlike an admission webhook, a conversion webhook cannot be skipped if its pods are only simulated. Fail with
      // the explanatory warning instead.
      const reason = error instanceof SimulatedServiceError ? error.warning : error.message;
      throw new ConversionReviewError(
        `conversion webhook for ${formatGroupVersionKind(object.apiVersion ?? "", object.kind ?? "")} failed: ${reason}`,
      );
    }
  };
  return async (object, apiVersion) => {
    try {
      return readConvertedObject(object, await callWebhook(object, apiVersion), apiVersion);
    } catch (error) {
      throw error instanceof ConversionReviewError || error instanceof DecodeError
        ? bareInternalError(error.message)
        : error;
    }
  };
}
