/** A failed call to a webhook. */
export class WebhookError extends Error {
  override name = "WebhookError";
}

/**
 * The webhook cannot be called, because its configuration is invalid. Upstream's text is "could not get REST client".
 */
export class WebhookConfigError extends WebhookError {
  override name = "UnusableAddress";
}

/**
 * The pods of the webhook's service are simulated, so they cannot answer. Admission continues without the response, and
 * sends the client `warning`, which is the same for all webhooks of a service. With strict webhooks this error does not
 * occur.
 */
export class SimulatedServiceError extends WebhookError {
  override name = "SimulatedService";

  constructor(
    message: string,
    readonly warning: string,
  ) {
    super(message);
  }
}
