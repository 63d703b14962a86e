/**
 * Builds the error for the client when a webhook refuses a request. Source: apiserver
 * pkg/admission/plugin/webhook/errors/statuserror.go.
 */

import type { Status as WebhookStatus } from "../../../../api/kinds/schema/api/meta.v1.js";
import { quote } from "../../../../api/machinery/field.js";
import { ApiError, type Status } from "../../../errors.js";

export function webhookDeniedError(webhook: string, result: WebhookStatus = {}): ApiError {
  const { message, reason, details, metadata, status: outcome, code = 0 } = result;
  const explanation = message || reason;
  const denied = `admission webhook ${quote(webhook)} denied the request`;
  const status: Status = {
    kind: "Status",
    apiVersion: "v1",
    metadata: metadata ?? {},
    status: (outcome && outcome !== "Success" ? outcome : "Failure") as Status["status"],
    message: explanation ? `${denied}: ${explanation}` : `${denied} without explanation`,
    ...(reason ? { reason } : {}),
    ...(details ? { details } : {}),
    code: Math.max(code, 400),
  };
  return new ApiError(status);
}
