import type { SecretReference } from "../../api/kinds/schema/api/core.v1.js";
import { SECRETS } from "../../client/api.js";
import type { Client } from "../../client/client.js";
import { errorMessage } from "../../client/errors.js";

/**
 * Checks that the Secret for a CSI driver call can be read, and throws otherwise. Its content is not checked, because
 * simulated drivers accept anything. `errorPrefix` defaults to the wording of the provisioner and the resizer.
 */
export async function requireSecret(
  client: Client,
  ref: SecretReference | undefined,
  errorPrefix = `error getting secret ${ref?.name} in namespace ${ref?.namespace}`,
): Promise<void> {
  if (!ref) return;
  try {
    await client.resource(SECRETS).get(ref.namespace ?? "", ref.name ?? "");
  } catch (error) {
    throw new Error(`${errorPrefix}: ${errorMessage(error)}`);
  }
}
