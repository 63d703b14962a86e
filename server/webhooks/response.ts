/** Decodes the responses of webhooks. Source: the decoder of apiserver pkg/util/webhook ClientManager. */

import { messageOrRethrow } from "../../api/machinery/engine-errors.js";
import { parseJson } from "../../api/machinery/json.js";
import { yamlToJson } from "../codec/yaml.js";
import { WebhookError } from "./errors.js";

/**
 * Parses a webhook response as YAML, unless it starts like JSON, as upstream does. An empty body is an empty object.
 */
export async function parseWebhookResponse(text: string): Promise<unknown> {
  try {
    return /^\s*\{/.test(text) ? parseJson(text) : ((await yamlToJson(text)).value ?? {});
  } catch (error) {
    throw new WebhookError(`couldn't get version/kind; json parse error: ${messageOrRethrow(error)}`);
  }
}
