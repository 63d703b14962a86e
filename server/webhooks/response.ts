/** Decodes the responses of webhooks. Source: the decoder of apiserver pkg/util/webhook ClientManager. */

import { expectedMessage } from "../../api/machinery/engine-errors.js";
import { parseJson } from "../codec/json.js";
import { yamlToJson } from "../codec/yaml.js";
import { WebhookError } from "./client.js";

/**
 * The value of a response; an empty one is an empty object. Upstream's decoder reads text as YAML unless it begins
 * like JSON.
 */
export async function parseWebhookResponse(text: string): Promise<unknown> {
  try {
    return /^\s*\{/.test(text) ? parseJson(text) : ((await yamlToJson(text)).value ?? {});
  } catch (error) {
    throw new WebhookError(`couldn't get version/kind; json parse error: ${expectedMessage(error)}`);
  }
}
